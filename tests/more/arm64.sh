#!/bin/sh
#
# Builds all programs for Linux on arm64 with Debian's gcc, as `make` does there,
# and has the emulated eddy repeat a run of this one. Debian's libraries for arm64
# are unpacked into the build directory: the machine's packages stay as they are.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='arm64: '
mkdir -p "$build/cross" && root=$(cd "$build/cross" && pwd)/arm64-root || exit 1

lacks() {
	echo "skipped the build for arm64: $1"
	finish
	exit
}

fetch_libraries() (
	[ ! -d "$root" ] || return 0
	cd "$scratch" && own_sources deb || return
	set -- -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Dir::State::status=/dev/null
	own_apt "$@" update && own_apt "$@" download libjansson-dev libbsd-dev libmd-dev zlib1g-dev || return
	for package in ./*.deb; do
		dpkg-deb -x "$package" root || return
	done
	mv root "$root"
)

builds() {
	MAKEFLAGS='' PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR=$root/usr/lib/aarch64-linux-gnu/pkgconfig \
		PKG_CONFIG_SYSROOT_DIR=$root ${MAKE:-make} -s -k BUILD="$build/cross/arm64" CC=aarch64-linux-gnu-gcc \
		AR=aarch64-linux-gnu-ar OBJCOPY=aarch64-linux-gnu-objcopy CFLAGS=-O2 PORTABLE=no STATIC=yes all
}

hash_of() { "$@" sim -w lin-kv --node lin-kv --swarm --seed 1 | grep '^hash '; }

same_run() {
	here=$(hash_of "$build/bin/eddy") && there=$(hash_of qemu-aarch64 "$build/cross/arm64/bin/eddy") &&
		[ "$here" = "$there" ]
}

{ command -v dpkg && ./run.sh --deps arm64; } >/dev/null 2>&1 || lacks 'no aarch64-linux-gnu-gcc or qemu-aarch64'
fetch_libraries >"$scratch/log" 2>&1 || lacks "apt cannot fetch Debian's libraries"
check 'all programs build' builds
check 'a seed gives the same run' same_run
finish
