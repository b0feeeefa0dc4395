#!/bin/sh
#
# library_sources.sh FOLDER NAME... unpacks Debian's source packages of jansson, zlib or utf8proc, for a build whose
# target has no such libraries. Each FOLDER/NAME gets the headers, the C files that eddy needs, and a file LICENSE.
# Compile them with -DHAVE_STDINT_H -DHAVE_UNISTD_H. A library that is there already stays as it is.

set -u
folder=$1 missing=
shift
for name; do
	[ -d "$folder/$name" ] || missing="$missing $name"
done
[ -n "$missing" ] || exit 0
. harness/package/own_apt.sh
scratch=$(mktemp -d) || exit 1
trap 'rm -rf "$scratch"' EXIT

# unpack NAME: downloads a package into $scratch/NAME.
unpack() (
	cd "$scratch" && mkdir -p "$1" "chosen/$1" && own_apt source --download-only "$1" &&
		tar -xf "$1"_*.orig.tar.*[z2] -C "$1" --strip-components=1
)

take_jansson() (
	unpack jansson && cd "$scratch/jansson" && cp LICENSE src/*.[ch] ../chosen/jansson &&
		sed 's/@json_inline@/inline/; s/@json_[a-z_]*@/1/' src/jansson_config.h.in \
			>../chosen/jansson/jansson_config.h && : >../chosen/jansson/jansson_private_config.h
)

take_zlib() (
	unpack zlib && cd "$scratch/zlib" &&
		cp LICENSE ./*.h adler32.c compress.c crc32.c deflate.c inffast.c inflate.c inftrees.c trees.c zutil.c \
			../chosen/zlib
)

# Its tables are a C file that the other one includes.
take_utf8proc() (
	unpack utf8proc && cd "$scratch/utf8proc" && cp utf8proc.h ../chosen/utf8proc &&
		cp LICENSE.md ../chosen/utf8proc/LICENSE && cp utf8proc_data.c ../chosen/utf8proc/utf8proc_data.h &&
		sed 's/utf8proc_data\.c/utf8proc_data.h/' utf8proc.c >../chosen/utf8proc/utf8proc.c
)

take_missing() {
	[ -n "$(debian_mirror Debian)" ] && own_sources deb-src && own_apt update || return
	for name in $missing; do
		case $name in
		jansson) take_jansson ;;
		zlib) take_zlib ;;
		utf8proc) take_utf8proc ;;
		esac || return
	done
}

if take_missing >"$scratch/log" 2>&1; then
	mkdir -p "$folder" && mv "$scratch"/chosen/* "$folder"
else
	cat "$scratch/log" >&2
	echo "apt cannot fetch Debian's sources of$missing. This needs Debian (a container of debian:12 will do)," \
		"a network, and the lists of 'apt-get update'." >&2
	exit 1
fi
