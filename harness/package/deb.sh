#!/bin/sh
#
# `make deb`: deb.sh BUILD VERSION packs a finished build into BUILD/deb/*.deb. Its objects
# are linked once more, with shared libraries, as Debian wants. DEBFULLNAME and DEBEMAIL
# name the maintainer.

set -eu
umask 022
build=$1 version=$2
work=$build/deb/eddy-$version
maintainer="${DEBFULLNAME:-The eddy authors} <${DEBEMAIL:-eddy@example.org}>"

rm -rf "$build/deb"
mkdir -p "$work/objects"
cp -a "$build/config.mk" "$build/gen" "$build/obj" "$build/main" "$work/objects"
find "$work" -name '*.d' -delete
# The nodes are small then, and Debian wants no hard links.
# The shared utf8proc has another name in each release of Debian, so that library is linked in.
# shellcheck disable=SC2016 # for make
${MAKE:-make} -s install BUILD="$work/objects" DESTDIR="$work/root" PREFIX=/usr \
	separate='$(nodes_c) $(wildcard tests/broken/*.c)' program_libs='-s -Wl,-z,relro,-z,now $(pkg_libs)' \
	utf8proc_libs=-l:libutf8proc.a
rm -r "$work/objects"

cp -R harness/package/debian "$work"
{ cat LICENSE && printf '\neddy contains utf8proc:\n\n' && cat /usr/share/doc/libutf8proc-dev/copyright; } \
	>"$work/debian/copyright"
MAINTAINER=$maintainer awk '$2 == "@MAINTAINER@" { $2 = ENVIRON["MAINTAINER"] } 1' harness/package/debian/control \
	>"$work/debian/control"
printf 'eddy (%s) unstable; urgency=medium\n\n  * Version %s.\n\n -- %s  %s\n' "$version" "$version" "$maintainer" \
	"$(date -R -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}")" >"$work/debian/changelog"
(cd "$work" && MAKEFLAGS='' dpkg-buildpackage -b -d -uc >../log 2>&1) || { cat "$build/deb/log" >&2 && exit 1; }
ls "$build"/deb/*.deb
