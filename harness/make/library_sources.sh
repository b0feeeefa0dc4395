#!/bin/sh
#
# library_sources.sh FOLDER unpacks Debian's source packages of jansson and zlib, for a build whose target has no such
# libraries. FOLDER/jansson and FOLDER/zlib each get the headers, the C files that eddy needs, and a file LICENSE.
# Compile them with -DHAVE_STDINT_H -DHAVE_UNISTD_H. A FOLDER that is there already stays as it is.

set -u
folder=$1
[ ! -d "$folder" ] || exit 0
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

take_both() {
	[ -n "$(debian_mirror Debian)" ] && own_sources deb-src && own_apt update && take_jansson && take_zlib
}

if take_both >"$scratch/log" 2>&1; then
	mkdir -p "$(dirname "$folder")" && mv "$scratch/chosen" "$folder"
else
	cat "$scratch/log" >&2
	echo "apt cannot fetch Debian's sources of jansson and zlib. This needs Debian (a container of debian:12 will do)," \
		"a network, and the lists of 'apt-get update'." >&2
	exit 1
fi
