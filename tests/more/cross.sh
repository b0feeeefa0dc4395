#!/bin/sh
#
# cross.sh [TARGET...] compiles and links all programs for other systems, with zig as the
# C compiler, and with jansson and zlib from Debian's source packages. Nothing is run,
# and a warning is an error.
# zig is $ZIG, or on the PATH, or installed by micromamba. Without a target, as in
# `make test-more`, it takes one, and is skipped if something cannot be had.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. harness/package/own_apt.sh
about='cross: '
mkdir -p "$build/cross" && cross=$(cd "$build/cross" && pwd) || exit 1
export ZIG_GLOBAL_CACHE_DIR="$scratch/zig" ZIG_LOCAL_CACHE_DIR="$scratch/zig"
asked=$#

give_up() {
	if [ $asked -eq 0 ]; then echo "skipped the build for macOS: $1"; else cat "$scratch/log" && fail "$1"; fi
	finish
	exit
}

find_zig() {
	cached=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy/zig
	zig=${ZIG:-$(command -v zig || echo "$cached/bin/zig")}
	"$zig" version || { [ -z "${ZIG:-}" ] && micromamba create -y -q -p "$cached" -c conda-forge zig=0.15.2 && "$zig" version; }
}

fetch_sources() (
	[ ! -d "$cross/source" ] || return 0
	mkdir -p "$scratch/source/jansson" "$scratch/source/zlib" && cd "$scratch" || return
	own_sources deb-src && own_apt update && own_apt source --download-only jansson zlib &&
		tar -xf jansson_*.orig.tar.*[z2] -C source/jansson --strip-components=1 &&
		tar -xf zlib_*.orig.tar.*[z2] -C source/zlib --strip-components=1 &&
		sed 's/@json_inline@/inline/; s/@json_[a-z_]*@/1/' source/jansson/src/jansson_config.h.in \
			>source/jansson/src/jansson_config.h && : >source/jansson/src/jansson_private_config.h &&
		mv source "$cross"
)

# library NAME FOLDER FILE...: builds it for the target, and describes it for pkg-config. Unless fdopen is a macro
# already, zlib takes macOS for a system without it.
library() (
	name=$1 folder=$cross/source/$2
	shift 2
	mkdir -p "$out/$name" && cd "$out/$name" || return
	for file; do
		$cc -w -DHAVE_STDINT_H -DHAVE_UNISTD_H -Dfdopen=fdopen -I"$folder" -c -o "$(basename "$file" .c).o" "$file" || return
	done
	"$zig" ar rcs "lib$name.a" ./*.o &&
		printf '%s\n' "Name: $name" 'Description: for a cross build' 'Version: 0' "Cflags: -isystem $folder" \
			"Libs: -L$out/$name -l$name" >"$out/$name.pc"
)

links() {
	case $1 in
	*-macos) system=Darwin version=.12.3 mark=libSystem ;;
	*-freebsd) system=FreeBSD version='' mark=ld-elf.so ;;
	*-netbsd) system=NetBSD version='' mark=ld.elf_so ;;
	*) echo 'expected PROCESSOR-macos, -freebsd or -netbsd' && return 1 ;;
	esac
	out=$cross/$1 cc="$zig cc -target $1$version -O0 -g0 -fno-sanitize=undefined"
	[ -e "$out/jansson.pc" ] || library jansson jansson/src "$cross"/source/jansson/src/*.c || return
	[ -e "$out/zlib/zutil.o" ] || (
		cd "$cross/source/zlib" &&
			library zlib zlib "$PWD"/adler32.c "$PWD"/compress.c "$PWD"/crc32.c "$PWD"/deflate.c "$PWD"/inffast.c \
				"$PWD"/inflate.c "$PWD"/inftrees.c "$PWD"/trees.c "$PWD"/zutil.c
	) || return
	MAKEFLAGS='' PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR=$out ${MAKE:-make} -s -k -j "${JOBS:-$(getconf _NPROCESSORS_ONLN)}" \
		BUILD="$build/cross/$1" SYSTEM="$system" PORTABLE=yes CC="$cc" AR="$zig ar" CFLAGS=-Werror STATIC=no all &&
		grep -q "$mark" "$out/bin/eddy"
}

find_zig >"$scratch/log" 2>&1 || give_up 'no zig: put version 0.15 on the PATH, or set ZIG'
fetch_sources >"$scratch/log" 2>&1 || give_up "apt cannot fetch Debian's sources of jansson and zlib"
for target in "${@:-aarch64-macos}"; do
	check "all programs link for $target" links "$target"
done
finish
