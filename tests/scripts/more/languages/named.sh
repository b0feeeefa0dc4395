#!/bin/sh
#
# eddy tests the program that the user named, says what it did not check, and starts nothing because a folder says so.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh
about='the named program: '
eddy=$(cd "$build/bin" && pwd)/eddy
needs_tracing
mkdir "$scratch/small" && cp docs/tutorial/steps/8.10/node.h "$scratch/small" && cp nodes/echo.c "$scratch" && cd "$scratch" || exit 1
export XDG_CACHE_HOME="$scratch/cache"

# with_code CODE: node.c is echo.c with this code in line 12.
with_code() { sed "12s|.*|$1|" echo.c >node.c; }
simulate() { "$eddy" sim echo "$@" --node-count 1 --time-limit 2 --minimise-budget 0; }
wrong='json_object_set_new(m->body, "echo", json_null());'

# ---- real time --------------------------------------------------------------------

with_code "if (MEMORY_WATCHED \\&\\& remove(\"$scratch/once\") == 0) node_peer(n, 7);" && touch once
check 'a finding counts although it does not recur' says 255 'node.c:12: node_peer' \
	env CFLAGS='-include memory.h' "$eddy" test echo node.c --node-count 1 --time-limit 3 --rate 50

# ---- a stale binary ---------------------------------------------------------------

with_code "$wrong" && "$eddy" build node.c && printf '\n\n' | cat - echo.c >node.c && cp node copy
check 'a copy of a stale binary fails' says 1 'only that binary' "$eddy" sim echo ./copy
check 'without lines of the new source' lacks 'node\.c:[0-9]'

# ---- the runtime of chapter 8 -----------------------------------------------------

with_code 'char *volatile p = malloc(64); free(p); p[40] = 1;' && mv node.c small
check 'the small runtime needs no flags' says 255 'node.c:12: ' simulate small/node.c
# shellcheck disable=SC2046 # flags are words
${CC:-cc} -w -DPROGRAM=echo_program -o small/node small/node.c $(pkg-config --cflags --libs jansson libbsd-overlay)
check 'a pass of its binary proposes the source' says 0 'did not look for memory errors.*--bin small/node.c' simulate small/node
check 'also in a challenge' says 0 'did not look for memory errors' "$eddy" glomers 1 small/node --search 0
check 'a pass says that the checks are off' says 0 'Unset EDDY_CHECKED' env EDDY_CHECKED=off "$eddy" sim echo echo.c

# ---- folders and headers ----------------------------------------------------------

mkdir src include && echo 'int mine(void);' >include/quorum.h && echo '#define MINE 0' >include/memory.h
printf '#include "memory.h"\nint mine(void) { return MINE; }\n' >src/a.c
with_code '(void)\&mine; mine();' && echo '#include "quorum.h"' | cat - node.c >src/parrot.c
check 'a folder with headers that have the names of ours' says 0 'the run was checked' simulate ./src
check 'gets all checks' lacks 'checked without'
mv include other
check 'CFLAGS come first, too' env CFLAGS=-Iother "$eddy" build src
check 'the program is named after its entry' test -x parrot

# ---- memory -----------------------------------------------------------------------

with_code 'char *volatile p = malloc(64); p[-12] = 1;'
check 'a distant block is not blamed' says 255 'is in no allocation' unwrapped simulate node.c
if has valgrind timeout && ! grep -q fsanitize "${eddy%/*}/../gen/toolchain.h"; then
	with_code "int *volatile p = malloc(4); if (*p == 77) node_log(n, LOG_LEVEL_TRACE, \"77\"); free(p); $wrong"
	check 'Valgrind names unset memory' says 1 'warning: node.c:12: Valgrind says: .*never set' simulate node.c
	check 'also after a sweep' says 1 'Valgrind says' simulate node.c --seeds 2
	check 'and in real time' says 1 'Valgrind says' "$eddy" test echo node.c --node-count 1 --time-limit 2 --rate 50
	with_code "char *volatile p = malloc(16); *p = 1;\nif (write(2, p, 16) < 0) abort(); free(p); $wrong"
	check 'it names the use in a call of the system, and in a short run' says 1 'node.c:12: Valgrind.* used at node.c:13' \
		env CFLAGS='-include stdlib.h -include unistd.h' "$eddy" sim echo node.c --node-count 1 --time-limit 1
	with_code "$wrong"
	check 'another failure' says 1 . simulate node.c
	check 'gets no such warning' lacks Valgrind
fi

# ---- commands that only read ------------------------------------------------------

# eddy builds a source again for the replay, and this compiler leaves a mark.
printf '#!/bin/sh\ntouch "%s/started"\nexec %s "$@"\n' "$scratch" "${CC:-cc}" >marking && chmod +x marking
starts() { rm -f started && CC=$scratch/marking "$@" >/dev/null && test -e started; }
starts_nothing() { rm -f started && CC=$scratch/marking "$@" >/dev/null && test ! -e started; }
simulate echo.c --store own >/dev/null 2>&1
check "the user's own run is replayed" starts "$eddy" why own/latest
check 'but not with another cache' starts_nothing env XDG_CACHE_HOME="$scratch/empty" "$eddy" why own/latest
sed 's/echo\.c/node.c/' own/latest/replay.json >edited && cat edited >own/latest/replay.json
check 'nor with another command' starts_nothing "$eddy" why own/latest
mkdir outside && cp marking outside/workload
echo '{"command": "eddy sim ./outside ./parrot --swarm=true"}' >own/latest/test.json
check 'a stored swarm loads no workload' starts_nothing "$eddy" check -w echo own/latest
finish
