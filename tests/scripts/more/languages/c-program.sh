#!/bin/sh
#
# What eddy says about a program in C beside its verdict: its sources, how it runs, the compiler's warnings, and how much
# was checked. one-verdict.sh has the verdicts.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh
about='a program in C: '
eddy=$(cd "$build/bin" && pwd)/eddy
needs_tracing
cp nodes/echo.c nodes/crdts/g-set.c tests/recorded/data/linked/* "$scratch" && cp -R tests/maelstrom/echo-crash "$scratch" && cd "$scratch" || exit 1
export XDG_CACHE_HOME="$scratch/cache"

# with_code CODE: node.c is echo.c with this code in line 12.
with_code() { sed "12s|.*|$1|" echo.c >node.c; }
simulate() { "$eddy" sim echo "$@" --node-count 2 --time-limit 2 --minimise-budget 0; }

# ---- compilers --------------------------------------------------------------------

# with_only NAME COMPILER COMMAND...: runs it on a machine whose only compiler has this name.
with_only() {
	rm -rf some && mkdir some &&
		find /usr/bin/ -mindepth 1 -maxdepth 1 ! -name cc ! -name 'gcc*' ! -name 'clang*' -exec ln -s -t some {} + &&
		ln -s "$(command -v "$2")" "some/$1" && shift 2 && env -u CC PATH="$PWD/some" "$@"
}

if has gcc-12; then
	check 'an older compiler builds a node' with_only cc gcc-12 "$eddy" build echo.c
	check 'but no constexpr' says 255 "uses C23's constexpr, and your compiler is too old" with_only cc gcc-12 "$eddy" build g-set.c
fi
! has clang-22 || check 'a compiler is found under a versioned name' with_only clang-21 clang-22 "$eddy" build g-set.c

# ---- sources ----------------------------------------------------------------------

with_code 'int other(void); other();'
printf '#include "zero.h"\nint other(void) { return ZERO + FLAG; }\n' >other.c && echo '#define ZERO 0' >zero.h
check 'a missing file' says 255 'name them all' simulate node.c
check 'a word after -- is no source' says 255 'does not link' "$eddy" sim echo node.c -- other.c
check 'nor in a challenge' says 255 'does not link' "$eddy" glomers 1 node.c -- other.c
check 'a file that is no program' says 255 'must define main' env CFLAGS=-DFLAG "$eddy" build other.c
sed s/echo_program/second/ echo.c >second.c
check 'two programs' says 255 'several programs: echo_program second' "$eddy" build node.c second.c

CFLAGS=-DFLAG "$eddy" build node.c other.c && mkdir elsewhere && cp node elsewhere
from_elsewhere() (cd elsewhere && simulate ./node)
check 'a binary knows its folder and its flags' says 0 'the run was checked' from_elsewhere
echo >>zero.h
check 'a header has changed' says 0 'zero.h has changed .* only that binary' simulate ./node
check 'so nothing is checked' lacks 'was checked'
check 'and --checked is refused' says 254 'build it again' simulate ./node --checked
rm other.c
check 'a source is gone' says 0 'other.c is gone' simulate ./node
check 'our own binary needs no compiler' says 0 '^Valid' env PATH= LIBRARY_PATH=/lib "$eddy" sim echo "${eddy%/*}/echo"
check 'and gets no note' lacks '^eddy: [^[]'
check '--checked says that it cannot check it' says 0 'checked has no effect' simulate "${eddy%/*}/echo" --checked

# ---- linking ----------------------------------------------------------------------

check 'nodes have their own pids' says 0 'since it uses getpid' "$eddy" sim unique-ids pid.c
check 'also in a scenario that an earlier release has linked' says 0 '^Valid' "$eddy" sim pid.scenario
check 'which says that its failure is gone' has_line "was recorded as 'workload:duplicated'"
sed 's/getpid()/0/' pid.c >fixed.c
check 'a linked node fails' expect 1 "$eddy" sim unique-ids fixed.c --scenario new
cp pid.c fixed.c
check 'its scenario gives the fix processes' says 0 '^Valid' "$eddy" sim new
with_code 'long time(long *); time(NULL);'
check 'a clock that is not simulated' says 0 'node_now_ms' simulate node.c --cooperative
with_code 'srand(1); node_claim(n, "nothing", 0, 0, 0);'
check 'claims that are not compared' says 0 'no invariant of node_claim' env CFLAGS='-include node_claims.h' "$eddy" sim echo node.c
echo 'int shared;' >>g-set.c
check 'a swarm gives processes the disk that their record needs' "$eddy" sim g-set.c --swarm --seeds 3

# ---- a class ----------------------------------------------------------------------

mkdir class && "$eddy" lab start echo --lang c --out class/ann >/dev/null
with_code 'int other(void); other();' && cp node.c class/ann && cp echo.c class/ann/old.c
printf '/* "other.c" */\nint other(void) { return 0; }\n#ifdef TEST\nint main(void) {}\n#endif\n' >class/ann/other.c
check 'the files beside node.c, but no older copy' says 0 '^20 of 20' "$eddy" lab --in class/ann --stage 1
check 'it says how much was checked' has_line '^Of stage 1, [1-9][0-9]* runs? w[a-z]+ checked for memory errors'
check 'also in a class' says 0 'ann +[1-9][0-9]+' "$eddy" lab grade --lab echo --secret 1 --out marks class

# ---- the compiler -----------------------------------------------------------------

with_code 'node_unpack(n, m, "{}");'
check 'an ignored node_unpack() gets a warning' says 0 'node.c:12:.*warning: ignoring return value' "$eddy" build node.c
check 'also in C11' says 0 'node.c:12:.*warning: ignoring return value' env CFLAGS=-std=gnu11 "$eddy" build node.c

wrong='json_object_set_new(m->body, "echo", json_null());'
if echo | ${CC:-cc} -fanalyzer -fsyntax-only -x c - 2>/dev/null; then
	unset='int *p = malloc(sizeof(*p)); node_log(n, LOG_LEVEL_TRACE, "%d", *p + 1); free(p);'
	with_code "$unset $wrong"
	check 'a failure' says 1 . simulate node.c
	check "has the compiler's warning" has_line 'node.c:12: the compiler says: .*uninitialized'
	check 'once' test "$(grep -c 'compiler says' "$said")" -eq 1
	with_code "char id[3]; snprintf(id, sizeof(id), \"%d\", (int)m->msg_id); $wrong"
	check 'a text that is cut' says 1 'node.c:12: the compiler says: .*truncated' "$eddy" glomers 1 node.c
	printf '#include <stdlib.h>\nint *grow(int *p) { p = realloc(p, 8); p[1] = 1; return p; }\n' >grow.c && with_code "$wrong"
	check 'a realloc(3) that may fail' says 1 . simulate node.c grow.c
	check 'gets no warning' lacks 'compiler says'
	printf 'int one(void) {}\nint two(void) {}\n' >twice.c && with_code "$wrong"
	check 'a text is not repeated for each line' says 1 'twice.c:1, 2: the compiler says: control' simulate node.c twice.c
	cat >unpack.c <<-'EOF'
		#include <stdarg.h>
		int vunpack(const char *, va_list);
		static int unpack(const char *format, ...) {
			va_list list;
			int status;
			va_start(list, format);
			status = vunpack(format, list);
			va_end(list);
			return status;
		}
		int unpacked(void) { int key; return unpack("i", &key) ? key + 1 : 0;
		}
		int never_set(void) { int key; return key + 1; }
	EOF
	printf '#include <stdarg.h>\nint vunpack(const char *f, va_list l) { return *va_arg(l, int *) = *f; }\n' >vunpack.c
	check 'a variable that is never set' says 1 'unpack.c:13: the compiler says: .*uninitialized' \
		simulate node.c unpack.c vunpack.c
	check 'but not one that is set through a format' lacks 'unpack.c:11.*compiler says'
	with_code "$unset json_array_size(m->body);"
	check 'a pass' says 0 '^Valid' simulate node.c
	check 'has neither these nor doubts' lacks '^eddy: warning'
fi

# ---- how much was checked ---------------------------------------------------------

check 'a sweep' says 0 ' 3 of 9 seeds were checked' simulate echo.c --seeds 9
check 'all of it' says 0 'all runs were checked' simulate echo.c --seeds 2 --checked
check 'a challenge' says 0 '^1 run was checked for memory errors\.$' "$eddy" glomers 1 echo.c --search 0
check 'real time' says 0 'the run was checked' "$eddy" test echo echo.c --node-count 1 --time-limit 1 --rate 50
printf 'run -w echo --node echo.c\nop 0 0 echo "a"\nop 1 0 echo "\\":7319428650174600003"\n' >digits
check 'a text that looks like a freed value' says 0 '^Valid' "$eddy" sim digits

# It stands in for a sanitizer that crashes on some kernels.
cat >dies.h <<'END'
#include "memory.h"
#include <signal.h>
__attribute__((constructor)) static void die(void) { if (MEMORY_WATCHED) raise(SIGKILL); }
END
for command_status in sim:2 'sim --seeds 2:2' test:0; do
	command=${command_status%:*}
	# shellcheck disable=SC2086 # words
	check "$command: a checked build that cannot run" says ${command_status#*:} 'checked build died at its start' \
		env CFLAGS='-include dies.h' "$eddy" $command echo echo.c --node-count 1 --time-limit 1 --rate 50
done
check 'with --checked that leaves no verdict' says 2 'UNKNOWN.*not the program.s fault' \
	env CFLAGS='-include dies.h' "$eddy" sim echo echo.c --checked
echo 'static int deep(int n) { volatile char a[2] = {0}; return n == 0 ? 0 : deep(n - 1) + a[n % 2]; }' >deep.h
with_code 'if (deep(100000) != 0) return;'
# On a busy machine, the report may take longer than a client waits.
check 'a stack that only the checks fill' says 0 'checked build broke off' \
	env CFLAGS='-include deep.h' "$eddy" test echo node.c --node-count 1 --time-limit 15 --rate 1
"$eddy" build --checked -o checked echo.c
! has readelf || check 'it has a fixed address' says 0 'Type: +EXEC' readelf -h checked

# ---- races ------------------------------------------------------------------------

with_code 'static int shared; pthread_t t; pthread_create(\&t, 0, count, \&shared); shared++; pthread_join(t, 0);'
printf '#include <pthread.h>\nstatic void *count(void *p) { ++*(int *)p; return p; }\n' >count.h
CFLAGS='-include count.h' "$eddy" build node.c
check 'threads get the race detector' says 0 'the race detector: run 1 fails' "$eddy" glomers 1 ./node --search 600
check 'which names the line' has_line 'node.c:12$'

# ---- after a real run -------------------------------------------------------------

with_code "$wrong"
"$eddy" build node.c
check 'a real run fails' expect 1 "$eddy" test echo ./node --node-count 1 --time-limit 1 --rate 50
check 'the simulation names its program' says 1 'simulating .*: \./node$' "$eddy" sim store/latest --store store
check 'the same command works again' says 1 'in the same way' unwrapped "$eddy" sim store/latest
with_code 'exit(3);'
"$eddy" build node.c
check 'another failure is shown' says 255 'in another way.* exited with status 3' \
	unwrapped "$eddy" sim store/latest --seeds 2
with_code 'json_decref(json_pack("i", m->msg_id));'
"$eddy" build node.c
check 'an error in C ends the search, also with --checked' says 255 'Its seed 1 misuses memory or the runtime' \
	unwrapped "$eddy" sim store/latest --checked
with_code ''
"$eddy" build node.c
check 'it tests the fix' says 0 'No simulation failed' "$eddy" sim store/latest --seeds 2

sed "s|--bin .*|--bin touch -- $scratch/marker|" echo-crash/jepsen.log >log && mv log echo-crash/jepsen.log
check 'a program from PATH must be named' says 254 'from PATH: touch .*--bin touch' "$eddy" sim echo-crash
check 'and has not run' test ! -e marker
finish
