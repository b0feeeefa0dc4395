#!/bin/sh
#
# cross.sh BUILD arm64|amd64 [ARGUMENT...] runs make for Linux on that processor, in BUILD/cross/arm64 or amd64. It
# uses Clang with Debian's cross tools. Debian's libraries are unpacked beside that folder: the machine's packages stay
# as they are. The exit status is 69 if the compiler or the libraries cannot be had.
# It optimises as a plain `make` does, unless CROSS_CFLAGS has flags for every file.

set -eu
. harness/package/own_apt.sh
build=$1 architecture=$2
shift 2
case $architecture in
arm64) triple=aarch64-linux-gnu ;;
amd64) triple=x86_64-linux-gnu ;;
*) echo "cross.sh: not arm64 or amd64: $architecture" >&2 && exit 254 ;;
esac
mkdir -p "$build/cross"
root=$(cd "$build/cross" && pwd)/$architecture-root

lacks() {
	echo "cannot build for $architecture: $1" >&2
	echo "Use Debian, or \`make archive\` on a machine with that processor." >&2
	exit 69
}

fetch_libraries() (
	scratch=$(mktemp -d) || exit
	trap 'rm -rf "$scratch"' EXIT
	cd "$scratch" && own_sources deb || exit
	set -- -o APT::Architecture="$architecture" -o APT::Architectures="$architecture" -o Dir::State::status=/dev/null
	own_apt "$@" update && own_apt "$@" download libjansson-dev libbsd-dev libmd-dev zlib1g-dev libutf8proc-dev || exit
	for package in ./*.deb; do
		dpkg-deb -x "$package" root || exit
	done
	rm -rf "$root" && mv root "$root"
)

./run.sh --deps "cross_$architecture" >&2 || lacks "no Clang 22, or no $triple-gcc"
[ -e "$root/usr/include/utf8proc.h" ] || said=$(fetch_libraries 2>&1) ||
	lacks "apt did not get Debian's libraries: $said"

if [ -n "${CROSS_CFLAGS:-}" ]; then savings=no; else savings=yes; fi
export PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR="$root/usr/lib/$triple/pkgconfig" PKG_CONFIG_SYSROOT_DIR="$root"
exec ${MAKE:-make} --no-print-directory BUILD="$build/cross/$architecture" HOST_EDDY="$build/bin/eddy" \
	CC="$(harness/make/llvm.sh clang) --target=$triple" AR="$triple-ar" OBJCOPY="$triple-objcopy" STRIP="$triple-strip" \
	NODE_CC=cc CFLAGS="${CROSS_CFLAGS:--O2}" SAVINGS=$savings DEBUG_INFO= PORTABLE=no STATIC=yes "$@"
