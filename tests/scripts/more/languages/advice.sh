#!/bin/sh
#
# What eddy proposes for a program that it cannot start works when it is typed.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='advice: '
. tests/programs/source/lib.sh

# shellcheck disable=SC2016 # backquotes of the message
follow() { sh -c "$(sed -n 's/.*Run `\([^`]*\)`.*/\1/p' "$said")"; }
passes() { says 0 PASSED "$eddy" glomers 1 --search 0 "$@"; }

{ cat deep.c && printf '#include <string>\nstd::string text(99, 0);\n'; } >deep.cpp && echo 'int class;' >other.c
if has c++; then
	check 'C++ is built, also together with C' passes deep.cpp other.c
	check 'and checked' lacks 'not checked|broke off|error in C'
fi
chmod +x deep.c
check 'so is a C file that is executable' passes deep.c

mkdir 'my project' && printf 'node:\n\tcc -g -o node ../deep.c -ljansson\n' >'my project/Makefile'
check 'a Makefile' says 254 'make -C .* -g ' "$eddy" glomers 1 'my project'
check 'the advice builds it' follow
check 'and the program passes' passes 'my project/node'
mkdir -p above/sources && cp other.c deep.c above/sources && cp other.c above
check 'a folder of C files is tested whole' says 0 '^\| 1 echo +\| .above/sources. \| passed' "$eddy" glomers 1 above
check 'a file that is no program is not' lacks other.c

echo 'const a = 1;' | tee node.ts node.zig >node.lisp
check 'Zig' says 254 'zig build-exe node.zig' "$eddy" glomers 1 node.zig
check 'TypeScript' says 255 'tsc .* node.ts' "$eddy" sim echo node.ts
! has tsc || check 'the advice builds it' follow
check 'another language' says 255 'build it and name the program' unwrapped "$eddy" sim echo node.lisp
check 'is not made executable' lacks chmod

cp 'my project/node' sleep && mkdir true
check 'a program here and in PATH' says 0 'uses \./sleep, not /.*/sleep' "$eddy" sim echo sleep --time-limit 2
check 'a folder here and a program in PATH' says 255 'uses /.*/true, since \./true' "$eddy" sim echo true

printf '#!/bin/sh\nsleep 15\nexec "%s/sleep"\n' "$PWD" >slow && chmod +x slow
check 'a slow start' says 1 'with --init-timeout' "$eddy" glomers 1 ./slow
check 'the command on that screen takes the flag' says 0 '^Valid' \
	sh -c "$(sed -n 's/^Replay  *//p' "$said") --init-timeout 60"
check 'a challenge takes that flag, and the one for turns' passes ./slow --init-timeout 60 --turn-limit 600
finish
