#!/bin/sh
#
# Each command that shows a failure ends with the verdict, the finding and the next command. Every window gets the
# same rows and the same code as a pipe, in the same order.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='last lines: '
root=$PWD nodes=$(dirname "$eddy")
needs_tracing
cd "$scratch" || exit 1
mkdir bin && ln -s "$eddy" bin/eddy # the length of its path must not break the lines
export NO_COLOR=1 TERM=xterm XDG_CACHE_HOME="$scratch/cache" PATH="$scratch/bin:$PATH"
cp "$root/tests/broken/broadcast-once.c" once.c

# shows STATUS WINDOW WORDS...: runs eddy on a terminal of this size, or in a pipe, and keeps both its streams in `shown`.
shows() {
	shows_status=$1 window=$2
	shift 2
	if [ "$window" = pipe ]; then
		expect "$shows_status" eddy "$@" >shown 2>&1
	else
		expect "$shows_status" python3 "$root/tests/tools/terminal.py" "$window" sh -c 'exec eddy "$@" 2>&1' sh "$@" >shown
	fi || { cat shown && return 1; }
}

# closes REGEX STATUS WINDOW WORDS...: the last lines have this verdict and finding, and then the next command.
closes() {
	closing=$1
	shift
	shows "$@" && says 0 "$closing.* Next: eddy " unwrapped tail -n 8 shown
}

ends_with() { tail -n 1 shown | grep -E -e "$1"; }
rows() { "$root/tests/scripts/more/verdicts/rows.py" "$1"; }
has_all_rows() { [ -s all-rows ] && rows shown | diff all-rows -; }
code_lines() { grep -c -E '^ +[0-9]+ . \|' "$1"; }
has_all_code() { [ "$(code_lines whole)" -gt 20 ] && [ "$(code_lines shown)" -eq "$(code_lines whole)" ]; }

# ---- every command -------------------------------------------------------------------

once='broadcast broken:broadcast-once --node-count 3 --time-limit 5 --rate 20 --nemesis partition --nemesis-interval 2'
missing='<<missing-value value=[0-9]+ how=acknowledged node=n[0-9]>>\.'

# shellcheck disable=SC2086 # words
for window in 120x50 pipe; do
	about="last lines: $window: "
	check 'a single run' closes "broadcast-once on the workload broadcast: INVALID\. $missing" 1 $window sim $once --store store
	check 'eddy why' closes ": INVALID\. $missing" 0 $window why
	check 'with all rows' closes ": INVALID\. $missing" 0 $window why --transcript
	check 'a sweep' closes "INVALID\. $missing" 1 $window sim $once --seeds 1..5 --jobs 1
	check 'keeps its totals last' ends_with '^seeds 1\.\.[0-9]+: .*: not valid$'
	check 'a run that there was no time to shrink' closes "INVALID\. $missing" 1 $window sim $once --minimise-work 0.001
	check 'a challenge' closes "Challenge 3c \(.*\): FAILED\. $missing" 1 $window glomers 3c once.c
	check 'a further test' closes "Challenge 3b \(.*\): PASSED, but a further test has failed\. $missing" \
		0 $window glomers 3b "$nodes/../broken/broadcast-once" --search 600 --jobs 1
	check 'a missed bound' closes 'Challenge 3e \(.*\): FAILED\. <<misses-bound bound=messages between servers...>>' \
		1 $window glomers 3e "$nodes/broadcast-flood"
	rm -rf lab && eddy lab start echo --out lab >/dev/null
	check 'a lab' closes 'Stage 1 \(.*\): FAILED\. <<echo-refused>>\.' 1 $window lab --in lab --stage 1
	check 'keeps its points last' ends_with '^0 of 20 points\.'
done
about='last lines: '

check 'several challenges' closes "Challenge 3c \(.*\): FAILED\. $missing" 1 pipe glomers 3 "$nodes/../broken/broadcast-once"
check 'keep their count last' ends_with '^2 of 5 challenges passed\.'
check 'a replay' closes "INVALID\. $missing" 1 120x50 sim store/scenario-broadcast-1
check 'a real run' closes 'CRASHED\. n0 exited' 255 120x50 test echo "$nodes/../broken/echo-crashes" --node-count 1 \
	--time-limit 5 --rate 50 -- --mistake exit
check 'a report' shows 255 pipe test echo "$nodes/../broken/echo-crashes" --node-count 1 --time-limit 5 --rate 50 \
	-- --mistake exit
check 'has a command and the finding before its own verdict' says 0 'Again eddy .*CRASHED\. n0 exited .* Crashed: ' \
	unwrapped tail -n 9 shown

# ---- the window ----------------------------------------------------------------------

# simulates WINDOW
simulates() { shows 1 "$1" sim broadcast broken:broadcast-once --nemesis partition --time-limit 20 --store store; }

check 'a pipe' simulates pipe
rows shown >all-rows
cp shown whole
for window in 120x10 120x50 70x60; do
	check "a window of $window" simulates $window
	check 'has all rows' has_all_rows
	check 'and all code' has_all_code
	check 'in order' says 0 '^ *The functions that ran.* This is the whole run: .* It needs: .* <<missing-value-seen>>.* Next: ' \
		unwrapped sed -n "/^The functions/,\$p" shown
done
check 'eddy why' shows 0 120x10 why
check 'has all code, too' has_all_code
row=$(sed -n 's/^handle_read .* ran at rows* \([0-9]*\).*/\1/p' shown)

check 'the code of one row' says 0 "^n[0-9] ran the lines with \* for row $row, in handle_read " eddy why --code "$row"
check 'has that of no other' lacks 'handle_broadcast|learn'
check 'a run may come before the row' says 0 'in handle_read ' eddy why --code store/minimised/latest "$row"
check 'a row without code' says 1 "no code is stored for row 999\. Rows with code: .*$row" eddy why --code 999
check 'a word that is no row' says 254 'the number of a row, not first' eddy why --code first

# ---- a line that eddy knows ------------------------------------------------------------

# write_node NAME CODE: an echo node that runs this code in the middle of a long function, in line 43.
write_node() {
	{
		echo '#include "node.h"'
		echo 'static void work(struct node *n, const struct message *m) {'
		seq 40 | sed 's/.*/  node_log(n, LOG_LEVEL_TRACE, "&");/'
		echo "  $2"
		seq 30 | sed 's/.*/  node_log(n, LOG_LEVEL_TRACE, "&");/'
		echo '}'
		echo 'static void handle(struct node *n, const struct message *m) {'
		echo '  work(n, m);'
		echo '  node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));'
		echo '}'
		echo 'static const struct route routes[] = {{"echo", handle}, {0}};'
		echo 'const struct program node_program = {.name = "node", .routes = routes};'
	} >"$1"
}

write_node crash.c '*(volatile int *)(intptr_t)m->msg_id = 0;'
check 'a crash in a low window' closes 'CRASHED\. n0 <<crash-misuse>>.* a NULL pointer was used, at crash\.c:43\.' \
	255 120x10 sim echo crash.c --node-count 1
check 'has its line' has_line '^ +43 \* \| .*<- crashes here' shown
check 'and its stack' says 0 'handle \(crash\.c:76\) work \(crash\.c:43\)' unwrapped cat shown
check 'and its whole function' test "$(grep -c '| *node_log' shown)" -eq 70
check 'a challenge with that error' closes 'FAILED\. n0 <<crash-misuse>>' 1 120x50 glomers 1 crash.c

write_node warned.c 'int unset; if (unset == 7 || m->msg_id > 0) node_error(n, m, ERROR_CRASH, "no");'
sed -i.old 's/work(n, m);/& return;/' warned.c
check 'warnings' closes 'INVALID\. ' 1 120x50 sim echo warned.c --node-count 1
check 'come before the last lines' has_line '^eddy: warning: warned\.c:43: the compiler says' shown

write_node survived.c 'json_decref(json_pack("i", m->msg_id));'
check 'a pass with an error in C' closes 'PASSED, but the checked build failed\. n0 <<crash-misuse>>' \
	0 120x50 glomers 1 survived.c

# ---- what a node has printed -------------------------------------------------------------

sed 's/"pass", handle_pass/"other", handle_pass/' once.c >unrouted.c
check 'a message without a route' closes \
	'<<missing-value node=n[0-9]>>, and n[0-9] printed "dropped pass from n[0-9]: unknown type"' \
	1 pipe sim broadcast unrouted.c --node-count 3 --time-limit 2

cat >unawaited.py <<'END'
#!/usr/bin/env python3
import json, sys
values = []
async def keep(value):
    values.append(value)
for line in sys.stdin:
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    if body["type"] == "broadcast_ok":
        keep(m["body"]["message"])
    if body["type"] == "read_ok":
        body["messages"] = values
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
END
chmod +x unawaited.py
check "a runtime's warning" closes "RuntimeWarning: coroutine 'keep' was never awaited" 1 120x50 glomers 3a ./unawaited.py
check 'is quoted with its line' has_line '^  \|   keep\(m' shown

# ---- a lost write and a data race ----------------------------------------------------------

# write_forgetful NAME COUNT: a node for transactions with a harmless race. It keeps no write after so many requests.
write_forgetful() {
	cat >"$1" <<-END
		#include <pthread.h>
		#include "node.h"
		static int requests;
		static json_t *kept;
		static void *count(void *p) { requests++; return p; }
		static void handle(struct node *n, const struct message *m) {
			json_t *txn = json_object_get(m->body, "txn"), *table, *step;
			pthread_t thread;
			size_t i;
			if (kept == NULL) {
				pthread_create(&thread, NULL, count, NULL);
				requests++;
				pthread_join(thread, NULL);
				kept = json_object();
			}
			table = ++requests > $2 ? json_object() : json_incref(kept);
			json_array_foreach (txn, i, step) {
				char key[32];
				snprintf(key, sizeof(key), "%lld", json_integer_value(json_array_get(step, 1)));
				if (*json_string_value(json_array_get(step, 0)) == 'w')
					json_object_set(table, key, json_array_get(step, 2));
				else if (json_object_get(table, key) != NULL)
					json_array_set(step, 2, json_object_get(table, key));
			}
			json_decref(table);
			node_reply(n, m, json_pack("{s:s, s:O}", "type", "txn_ok", "txn", txn));
		}
		static const struct route routes[] = {{"txn", handle}, {0}};
		const struct program node_program = {.name = "node", .routes = routes};
	END
}

export EDDY_CHECKED=off
write_forgetful forgets.c 0
check 'a lost write is explained before a race' closes \
	'a further test has failed\. <<txn-invisible-write key=[0-9]+ writer=n0>>' \
	0 pipe glomers 6a forgets.c --search 600 --jobs 1
check 'which is named' has_line '^    Found: a data race\.$' shown
check 'but not shown' lacks 'ThreadSanitizer' shown
write_forgetful keeps.c 1000000
check 'a race alone is explained' closes 'a further test has failed\. n0 <<crash-race>>\.' \
	0 pipe glomers 6a keeps.c --search 600 --jobs 1
finish
