#!/bin/sh
#
# The installed runtime as an ordinary C library: with gcc and clang, from a Makefile and from CMake, and in clangd.
# shellcheck disable=SC2046 # lists of objects

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='library: '
tree=$PWD built=$(cd "$build" && pwd) prefix="$scratch/a prefix"
eddy=$prefix/bin/eddy

# Other tests use the build meanwhile, so it is taken as it is.
check 'make install' "${MAKE:-make}" -s -o all BUILD="$build" PREFIX="$prefix" install
unset MAKEFLAGS MAKELEVEL
export PKG_CONFIG_PATH="$prefix/lib/pkgconfig" XDG_CACHE_HOME="$scratch/cache"
mkdir -p "$scratch/work/include" && cd "$scratch/work" || exit 1

# ---- a user's project ---------------------------------------------------------

cp "$tree/tests/programs/library/own-names.c" .
echo 'enum { OWN_QUORUM };' >include/quorum.h
printf '#include "quorum.h"\nint quorum = OWN_QUORUM;\n' >own-header.c
cat >Makefile <<'END'
made-by-$(CC): own-names.c own-header.c
	$(CC) -std=c11 -Wall -Werror $(shell pkg-config --cflags eddy-node) -Iinclude -o $@ $^ \
	    $(shell pkg-config --libs eddy-node)
checked: main.c
	$(CC) -g -Wall -Werror $(shell pkg-config --cflags eddy-node-checked) -o $@ $^ $(shell pkg-config --libs eddy-node-checked)
END
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(mine C)
find_package(PkgConfig REQUIRED)
pkg_check_modules(EDDY REQUIRED IMPORTED_TARGET eddy-node)
add_executable(mine own-names.c own-header.c)
target_link_libraries(mine PkgConfig::EDDY)
target_include_directories(mine PRIVATE include)
END

passes() { "$eddy" sim -q -w echo --cooperative --time-limit 2 --turn-limit 600 --bin "$1"; }
by_make() { "${MAKE:-make}" CC="$1" && passes "./made-by-$1"; }
by_cmake() { CC=$1 cmake -B "cmake-$1" -DCMAKE_BUILD_TYPE=Release && cmake --build "cmake-$1" && passes "cmake-$1/mine"; }

defines_gnu_source() {
	for value in '' 1; do
		{ echo "#define _GNU_SOURCE $value" && cat own-names.c; } >gnu.c &&
			pkg-config --cflags eddy-node | xargs "$1" -Werror -fsyntax-only gnu.c &&
			CC=$1 CFLAGS=-Werror "$eddy" build gnu.c || return
	done
}

# is_checked COMPILER 'SED SCRIPT' STATUS REGEX: edits our echo node, and simulates the checked build of the result.
is_checked() {
	sed "$2" "$tree/nodes/echo.c" >main.c && "${MAKE:-make}" -B CC="$1" checked &&
		says "$3" "$4" "$eddy" sim echo ./checked --checked --cooperative --time-limit 2 --turn-limit 600 --minimise-budget 0 &&
		lacks 'no effect'
}

for compiler in gcc clang; do
	has $compiler || continue
	check "a Makefile with $compiler" by_make $compiler
	! has cmake || check "CMake with $compiler" by_cmake $compiler
	check "a program may define _GNU_SOURCE with $compiler" defines_gnu_source $compiler
done
check 'the checked build passes a correct node' is_checked "${CC:-cc}" '' 0 '^Valid'
check 'it finds a borrowed value' is_checked "${CC:-cc}" 's/s:O/s:o/' 255 'main\.c:[0-9]+: json_pack.. took over'
check 'and the line of a bad index' is_checked "${CC:-cc}" \
	'12s/.*/char *volatile bytes = malloc(2); bytes[2] = 1;/' 255 'main\.c:12: it was allocated here'

if [ -x "$built/eddy-symbols" ] && ! lacks_tracer; then
	cp "$tree/tests/programs/source/third.c" .
	pkg-config --cflags --libs eddy-node | xargs "${CC:-cc}" -g -o third third.c
	check 'a program that was built so shows its state, with lines' says 1 'n0: count = 3, was 2 +handle_echo, third.c:' \
		"$eddy" sim -w echo --node-count 1 --rate 10 --time-limit 1 --turn-limit 600 --bin ./third
fi

# ---- what it exports ----------------------------------------------------------

names() { nm -g -P "$@" | awk 'NF > 1 { print $1 }' | sort -u; }

# Prints the runtime's names that a file in nodes/ uses, and that the library lacks.
lacking() {
	names --defined-only "$built"/obj/common/*/*.o >runtime
	names -u $(cd "$tree" && find nodes -name '*.c' | sed "s,^,$built/obj/,; s,c\$,o,") | comm -12 - runtime | comm -23 - exported
}

links_all_nodes() {
	pkg-config --libs eddy-node |
		xargs "${CC:-cc}" -o all $(cd "$tree" && printf '%s\n' nodes/*.c nodes/*/*.c | sed "s,^,$built/obj/,; s,c\$,o,")
}

names --defined-only "$prefix/lib/libeddy-node.a" >exported
check 'no private name is exported' lacks '^node_(new|free|turn)$' exported
check 'all that nodes/ uses of the runtime is' test -z "$(lacking)"
check 'all built-in nodes link' links_all_nodes

# ---- clangd -------------------------------------------------------------------

clangd=$("$tree/harness/make/llvm.sh" clangd)
understands() { "$clangd" --check-lines=1 --check="$1" ${2:+"--compile-commands-dir=$2"}; }

if has "$clangd"; then
	check 'clangd in the checkout' understands "$tree/nodes/consensus/lin-kv.c" "$built"
	check 'a lab starts' "$eddy" lab start echo --lang c --out lab
	check 'clangd in its folder' understands lab/node.c
fi
finish
