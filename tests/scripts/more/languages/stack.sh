#!/bin/sh
#
# A screen follows the call stack at a crash or a wait. It leaves out libraries.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='the stack: '
. tests/programs/source/lib.sh

tells() { tr -s ' \n' '  ' <"$said" | grep -E "$1" || { cat "$said" && return 1; }; }
builds() { cc -g -o deep "$1" -ljansson; }

check 'it builds' builds deep.c
check 'a wrong message' echoes 1 --bin ./deep -- wrong
check 'has its sender and all that it called' tells 'SENDS.* NEAR.* FAR'
check 'eddy why --code has the frames of a row' says 0 . "$eddy" why --code 3
check 'up to main' tells 'The stack of n0 [^:]*row 3[^:]*: main \(deep.c:[0-9]+\) handle_echo \(deep.c:[0-9]+\) reply '

for type in init echo; do
	check "a crash at $type" echoes 255 --bin ./deep -- crashes-$type
	check 'is marked where it is' points_at deep.c CRASHES 'crashes here'
	check 'below its stack' tells 'The stack of n0 [^:]*: main \(deep.c:[0-9]+\) act .* in main .* and in act '
	check 'and the last lines name it' tells "was killed by signal [^:]*, at deep\\.c:$(line_of deep.c CRASHES)\\. "
done
check 'a comment is not taken for code' has_line '^ +[0-9]+   \| .* COMMENTED'
check 'an exit' echoes 255 --bin ./deep -- exits-echo
check 'is marked where it is' points_at deep.c EXITS 'exits here'
check 'below its stack' tells 'The stack of n0 [^:]*: main \(deep.c:[0-9]+\) act '
sed 's/s:O/s:o/' "$root/nodes/echo.c" >frees.c
check 'a crash in the runtime' echoes 255 frees.c
check 'is not placed at the last line that ran' tells 'is your last line before the crash'
check 'a wait at init' echoes 255 --bin ./deep -- waits-init
check 'is marked where it is' points_at deep.c WAITS 'waits here'
check 'a challenge shows the simulated crash of the set-up' says 1 'crashes here' "$eddy" glomers 1 ./deep -- crashes-init
check 'a request that stays in the buffer of stdio' echoes 1 --races calls --concurrency 4 --rate 200 --seeds 20 \
	--bin ./deep -- nothing
check 'shows where the node waits' points_at deep.c POLLS 'waits here'

check 'a program that writes its JSON by hand builds' cc -g -o reader reader.c -pthread -ljansson
check 'its wrong message' echoes 1 --bin ./reader -- wrong
check 'is sent by the handler, not by the helper' points_at reader.c SENDS 'sends the reply in row 2'
check 'a thread that reads stdin, and returns' echoes 1 --bin ./reader -- ends
check 'is named' has_line '^No thread of n0 reads stdin since row 1\.$'
check 'with its last line' has_line '^ +[0-9]+ \* \|.* ENDS'

# in_library PATH: the first two functions are in that file.
in_library() {
	mkdir -p "$(dirname "$1")" && sed '/^static void/,$d' deep.c >"$1" &&
		{ echo "#include \"$PWD/$1\"" && sed -n '/^static void/,$p' deep.c; } >rest.c && builds rest.c &&
		echoes 1 --bin ./deep -- wrong && has_line SENDS && lacks 'NEAR|two_away'
}
check 'a folder with a library' in_library external/far.h
check 'a copied library' in_library cJSON.c
cp deep.c external && builds external/deep.c
check 'a program in such a folder' echoes 1 --bin ./deep -- wrong
check 'is no library' has_line NEAR
printf '__attribute__((constructor)) static void begin(void)\n{\n\t*(volatile int *)0 = 1; /* DIES */\n}\n' >external/dies.c
cc -g -o deep deep.c external/dies.c -ljansson
check 'a library alone on the stack' says 255 'DIES.*crashes here' "$eddy" sim echo ./deep --node-count 1
finish
