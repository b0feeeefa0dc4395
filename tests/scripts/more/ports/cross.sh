#!/bin/sh
#
# cross.sh [TARGET...] compiles and links all programs for other systems, with zig as the
# C compiler, and with jansson, zlib and utf8proc from Debian's source packages. Nothing is run,
# and a warning is an error.
# zig is $ZIG, or on the PATH, or installed by micromamba. Without a target, as in
# `make test-more`, it takes one, and is skipped if something cannot be had.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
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

# library NAME [NAME FOR PKG-CONFIG]: builds it for the target, and describes it. Unless fdopen is a macro
# already, zlib takes macOS for a system without it.
library() (
	name=$1 folder=$cross/libraries/$1 description=$out/${2:-$1}.pc
	! grep -q -s -F "$folder" "$description" || return 0
	mkdir -p "$out/$name" && cd "$out/$name" || return
	for file in "$folder"/*.c; do
		$cc -w -DHAVE_STDINT_H -DHAVE_UNISTD_H -Dfdopen=fdopen -I"$folder" -c -o "$(basename "$file" .c).o" "$file" || return
	done
	"$zig" ar rcs "lib$name.a" ./*.o &&
		printf '%s\n' "Name: $name" 'Description: for a cross build' 'Version: 0' "Cflags: -isystem $folder" \
			"Libs: -L$out/$name -l$name" >"$description"
)

# write_compiler TARGET: writes the script $cc, which spares each file two steps that take longer than compiling it.
# `zig cc` would start zig once more as `zig clang`, so the script calls that with the same flags. And all our files begin
# with compat.h, so it is parsed only once.
# shellcheck disable=SC2086 # commands with their flags
write_compiler() {
	zig_cc="$zig cc -target $1 -O0 -g0 -fno-sanitize=undefined"
	: >"$scratch/empty.c"
	ZIG_VERBOSE_CC=1 $zig_cc -c -o "$scratch/empty.o" "$scratch/empty.c" 2>"$scratch/command"
	flags=$(sed -n 's/ -MD -MV -MF [^ ]*//; s/.*empty\.c \(.*\) -c -o .*/\1/p' "$scratch/command")
	[ -n "$flags" ] || { cat "$scratch/command" && echo 'zig does not tell its flags: use version 0.15' && return 1; }
	"$zig" clang $flags -std=c23 -Wall -Wextra -Wwrite-strings -Werror -D_GNU_SOURCE -ffp-contract=off \
		-x c-header -c -o "$scratch/compat.pch" common/portable/compat.h || return
	cat >"$cc" <<-END && chmod +x "$cc"
		#!/bin/sh
		case " \$* " in
		*' -ffreestanding '*) ;;
		*' compat.h '*' -c '*) exec $zig clang $flags -include-pch "$scratch/compat.pch" "\$@" ;;
		esac
		exec $zig_cc "\$@"
	END
}

links() {
	case $1 in
	*-macos) system=Darwin version=.12.3 mark=libSystem ;;
	*-freebsd) system=FreeBSD version='' mark=ld-elf.so ;;
	*-netbsd) system=NetBSD version='' mark=ld.elf_so ;;
	*) echo 'expected PROCESSOR-macos, -freebsd or -netbsd' && return 1 ;;
	esac
	out=$cross/$1 cc=$scratch/cc
	write_compiler "$1$version" && library jansson && library zlib && library utf8proc libutf8proc || return
	MAKEFLAGS='' PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR=$out ${MAKE:-make} -s -k -j "${JOBS:-$(getconf _NPROCESSORS_ONLN)}" \
		BUILD="$build/cross/$1" SYSTEM="$system" PORTABLE=yes CC="$cc" AR="$zig ar" CFLAGS=-Werror STATIC=no all &&
		grep -q "$mark" "$out/bin/eddy"
}

find_zig >"$scratch/log" 2>&1 || give_up 'no zig: put version 0.15 on the PATH, or set ZIG'
harness/make/library_sources.sh "$cross/libraries" jansson zlib utf8proc >"$scratch/log" 2>&1 ||
	give_up "apt cannot fetch Debian's sources of jansson, zlib and utf8proc"
for target in "${@:-aarch64-macos}"; do
	check "all programs link for $target" links "$target"
done
finish
