#!/bin/sh
#
# Finds a C compiler. The build needs GCC 16, or a Clang that has C23's #embed, as 19 and later do.
#
#	compiler.sh			prints the first such compiler of this machine, or else cc
#	compiler.sh COMMAND...		returns whether this compiler is one
#	compiler.sh --for-nodes COMMAND	prints the compiler for a user's node; eddy has this script in it for that

builds_eddy() {
	printf '%s\n' '#if __STDC_VERSION__ < 202311L || !defined(__has_embed) || (!defined(__clang__) && __GNUC__ < 16)' \
		'#error' '#endif' | "$@" -std=c23 -E -x c - >/dev/null 2>&1
}

# A copy of one of our nodes needs no more of C23 than this. GCC has had it since version 14. Only GCC answers
# -dumpfullversion, and that takes a fifth of the time of a compilation.
builds_nodes() {
	case $("$@" -dumpfullversion 2>/dev/null) in 1[4-9].* | [2-9][0-9].*) return ;; esac
	printf '%s\n' '#include <stdckdint.h>' 'constexpr int limit = 1;' | "$@" -std=gnu2x -fsyntax-only -x c - >/dev/null 2>&1
}

exists() { command -v "$1" >/dev/null; }

# versions_of NAME: prints the programs on the PATH that are called NAME-19, NAME19 or NAME-mp-19, the newest first.
versions_of() (
	names='' IFS=:
	for folder in $PATH; do
		for path in "$folder/$1"[0-9]* "$folder/$1"-[0-9]* "$folder/$1"-mp-[0-9]*; do
			[ ! -x "$path" ] || names="${path##*/} $names"
		done
	done
	echo "$names"
)

# first TEST COMPILER...: prints the first compiler that passes the test.
first() {
	test=$1
	shift
	for compiler; do
		# shellcheck disable=SC2086 # a command with its flags
		! $test $compiler || { echo "$compiler" && return; }
	done
	return 1
}

# shellcheck disable=SC2046 # a list of names
find_one() {
	first "$1" ${2:+"$2"} cc gcc || first "$1" $(versions_of gcc) clang $(versions_of clang) ||
		{ exists brew && first "$1" "$(brew --prefix llvm 2>/dev/null)/bin/clang"; } # it is not on the PATH
}

case ${1:-} in
'') find_one builds_eddy || echo cc ;;
--for-nodes) find_one builds_nodes "$2" || find_one exists "$2" || echo cc ;;
*) builds_eddy "$@" ;;
esac
