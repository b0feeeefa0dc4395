#!/bin/sh
#
# config.sh FILE STATIC 'LIBRARY...' COMPILER [FLAG...] writes build/config.mk, which tells the Makefile how to use the
# libraries. They have the names that pkg-config knows. If STATIC is "yes", programs are linked statically where
# the compiler can do that.
# shellcheck disable=SC2086 # libraries and their flags are words

set -u
file=$1 static=$2 libraries=$3
shift 3

# links 'FLAG...' COMPILER [FLAG...]: tries these flags of the linker with an empty program.
links() {
	linking=$1
	shift
	echo 'int main(void) { return 0; }' | "$@" -o "$file.new" -x c - -x none $linking 2>/dev/null
}

static_libs="-static $(pkg-config --static --libs $libraries) -lm"
if [ "$static" = yes ] && links "$static_libs" "$@"; then
	program_libs=$static_libs
else
	# shellcheck disable=SC2016 # for make
	program_libs='$(pkg_libs)'
fi

# Each test has most of eddy in it, and gold links that in half the time.
test_linker=-fuse-ld=gold
links $test_linker "$@" || test_linker=

# The same holds for nodes. But people use those, so gold must show that it can link a program that runs.
fast_linker=$test_linker
links "$fast_linker $static_libs" "$@" && "$file.new" 2>/dev/null || fast_linker=

# lld halves the time of the tests again, if it starts no threads and merges no strings.
lld='-fuse-ld=lld -Wl,--threads=1,-O0'
! links "$lld" "$@" || test_linker=$lld

# Users link our libraries with their own linker. Debian 12's turns a relocation of newer assemblers for x86-64 into
# wrong code: a push becomes a call.
old_relocations=-Wa,-mrelax-relocations=no
links "-Werror $old_relocations" "$@" || old_relocations=

# These may have the version of a library in their names, as Homebrew's do.
header_folders=$(for flag in $(pkg-config --cflags-only-I $libraries); do [ ! -d "${flag#-I}" ] || printf ' %s' "${flag#-I}"; done)

# make must never read half of the file.
cat >"$file.new" <<END && mv "$file.new" "$file"
pkg_cflags := $(pkg-config --cflags $libraries)
header_folders :=$header_folders
pkg_libs := $(pkg-config --libs $libraries) -lm
program_libs := $program_libs
test_linker := $test_linker
fast_linker := $fast_linker
old_relocations := $old_relocations
END
