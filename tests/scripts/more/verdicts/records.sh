#!/bin/sh
#
# Every command reports from the records of its runs. So none loses a warning or a flag, and none shares a secret.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='records: '
needs_tracing
. tests/programs/unanswered/lib.sh
export XDG_CACHE_HOME="$scratch/cache"

# write_node NAME: a node in Python. stdin has the lines that may change `body`, the reply to the request `m`.
write_node() {
	{
		printf '%s\n' '#!/usr/bin/env python3' 'import json, os, sys' 'count = 0' 'for line in sys.stdin:' \
			'    m, count = json.loads(line), count + 1' \
			'    body = dict(m["body"], type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"])'
		sed 's/^/    /'
		echo '    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)'
	} >"$1" && chmod +x "$1"
}

# ---- variables -----------------------------------------------------------------------

echo 'from mode import IS_RIGHT
if "echo" in body and not IS_RIGHT: body["echo"] = "wrong"' | write_node moody.py
printf 'import os\nIS_RIGHT = os.environ.get("ECHO_MODE", "").startswith("right")\n' >mode.py
challenge() { eddy glomers 1 ./moody.py "$@"; }
has_no_secret() { expect 1 grep -r -l --include '*.html' --include '*.log' --include '*.xml' --include output.txt -e hush "$@"; }

export ECHO_MODE=right
check 'a challenge names a withheld variable' says 1 'mode\.py names the variable ECHO_MODE.* --env ECHO_MODE' challenge
check 'and passes it on' says 0 'PASSED$' challenge --env ECHO_MODE --search 0
check 'without a note' lacks 'names the variable'
unset ECHO_MODE
check 'its further tests get it, too' says 0 'a swarm: nothing found' challenge --env 'ECHO_MODE=right hush' --search 600
check 'one that is not set is refused' says 254 ECHO_MODE challenge --env ECHO_MODE
check 'a lab takes none' says 254 'env does not apply to this command' eddy lab --env A=1

check 'a challenge with a secret fails' expect 1 challenge --env ECHO_MODE=hush --out failed --junit failed.xml
check 'and its logs lack the value' has_no_secret failed failed.xml
for command in 'sim' 'sim --swarm --seeds 2' 'test'; do
	rm -rf kept
	# shellcheck disable=SC2086 # words
	check "$command with secrets" expect 1 eddy $command echo ./moody.py --node-count 1 --time-limit 2 --rate 20 \
		--env A=hush --env "B=it's hush hush" '--env=C=a hush' --store kept --junit kept.xml
	check 'has them in no page, log or report' has_no_secret kept kept.xml
	check 'which name them' has_line ' --env A --env B --env C' kept/latest/jepsen.log
	check 'and the run can be checked again' says 1 . eddy check kept/latest
	check 'with its flags' lacks "flags of the run|run's flags"
done

# ---- the seeds of a challenge ----------------------------------------------------------

# A counter whose late reads are wrong for some large sums. Only the whole test has those.
sed 's/"value", value(n)/"value", value(n) + (value(n) > 1000 \&\& node_now_ms(n) > 25000 \&\& value(n) % 3 == 0)/' \
	"$root/nodes/g-counter-plain.c" >unlucky.c
deciding='-w g-counter --node-count 3 --time-limit 20 --rate 100 --nemesis partition --as-maelstrom'
counts_seeds() {
	valid=0
	for seed in 1 2 3 4 5 6 7 8 9 10; do
		# shellcheck disable=SC2086 # words
		! eddy sim -q $deciding --seed $seed --bin unlucky.c >/dev/null || valid=$((valid + 1))
	done
	[ $valid -lt 10 ] && says 0 "other seeds: passes $valid of 10 seeds\$" eddy glomers 4 unlucky.c --search 600
}
export EDDY_CHECKED=off
check 'a challenge counts the seeds that eddy sim passes' counts_seeds
check 'and explains one of the others' has_line '^Challenge 4 passed, but a further test'
unset EDDY_CHECKED

# Two seconds are too short for a cas to find its value.
brief='lin-kv-plain --node-count 3 --concurrency 2n --time-limit 2 --rate 10 --as-maelstrom --minimise=false'
counts_failures() {
	failed=0
	for seed in 1 2 3 4 5 6 7 8; do
		# shellcheck disable=SC2086 # words
		eddy sim -q $brief --seed $seed >/dev/null || failed=$((failed + 1))
	done
	# shellcheck disable=SC2086 # words
	expect 1 eddy sim -q $brief --seeds 8 --failures 8 --summary brief.json &&
		has_line "\"failures\": $failed," brief.json
}
check "a sweep in Maelstrom's way fails the seeds that fail alone" counts_failures

# ---- stages --------------------------------------------------------------------------------

# stage_of FLAGS: makes a lab with one stage of one run.
stage_of() {
	rm -rf staged one-lab && mkdir one-lab &&
		printf '%s\n' 'week 1 One' 'build 10 a run' "run $1" 'seeds 1' 'hint a' 'hint b' 'hint c' >one-lab/stages
}
stage() { eddy lab --lab ./one-lab --out staged --minimise-budget 0 "$@"; }
is_missing_in() { has_line '"signature":"workload:missing-message"' "$1/latest/test.json"; }
repeats() { expect 1 sh -c "$(sed 's/--transcript/--store again/' staged/replay.sh)" && is_missing_in again; }

# Jepsen's checker passes this node, and only the inspection shows what it lacks.
mkdir student && sed 's/offset == next_offset(k, key)/false/' "$root/nodes/kafka-plain.c" >student/node.c
log='-w kafka --node-count 2 --rate 20 --time-limit 3'
stage_of "$log"
export EDDY_CHECKED=off EDDY_SOURCE=off
# shellcheck disable=SC2086 # words
{
	check 'a node without copies passes for Maelstrom' eddy sim -q $log --node student/node.c --as-maelstrom
	check 'but not in eddy sim' expect 1 eddy sim -q $log --node student/node.c --store alone
}
check 'which misses a message' is_missing_in alone
check 'nor does it pass a stage' expect 1 stage --in student
check 'where it has the same signature' is_missing_in staged/runs
check "and so has the stage's own command" repeats
unset EDDY_CHECKED EDDY_SOURCE

# The inspection reads at the two nodes without a client, and they ask seq-kv.
counter='-w g-counter --node-count 3 --concurrency 1 --rate 10 --time-limit 2'
asked_in() { grep -c '"type":"send".*"dest":"seq-kv"' "$1/latest/messages.jsonl"; }
# shellcheck disable=SC2086 # words
eddy sim -q $counter --node g-counter-seq-kv --seed 1 --as-maelstrom --store uninspected >/dev/null
stage_of "$counter seq-kv-messages<=$(asked_in uninspected)"
check 'a budget leaves out the inspection' stage --node g-counter-seq-kv --stage 1
check 'which the run has had' test "$(asked_in staged/runs)" -gt "$(asked_in uninspected)"
stage_of "$counter seq-kv-messages<$(asked_in uninspected)"
check 'and nothing else' expect 1 stage --node g-counter-seq-kv

# ---- the checked build -------------------------------------------------------------------

cat >late.c <<'END'
#include <stdlib.h>
#include "node.h"
static void handle(struct node *n, const struct message *m) {
	int *count = node_state(n);
	volatile char *bytes = malloc(1);
	bytes[++*count == 5000] = 1;
	free((void *)bytes);
	node_reply(n, m, json_pack("{s:s, s:[i, i]}", "type", "generate_ok", "id", node_index(n), *count));
}
static const struct route routes[] = {{"generate", handle}, {0}};
const struct program node_program = {.name = "node", .state_size = sizeof(int), .routes = routes};
END
check 'an error late in a challenge is in the headline' says 0 '^Challenge 2 .*: PASSED, but the checked build failed$' \
	eddy glomers 2 late.c --junit late.xml
check 'with its line' has_line 'late\.c:6'
check 'and in the report' has_line '<system-out>' late.xml

# ---- warnings ------------------------------------------------------------------------------

# A request to a service is in flight as most runs of this test end.
lease='--node-count 3 --concurrency 2n --time-limit 10 --latency 100'
in_flight='a request from n. to lin-kv was in flight'
mkdir -p table/lin-kv my-lab
for seed in 1 2 3 4 5 6; do echo "lin-kv-chain valid $lease --seed $seed"; done >table/lin-kv/cases
printf '%s\n' 'week 1 Leases' 'build 10 a lease' "run -w lin-kv $lease --liveness 60 service-messages>0" 'seeds 6' \
	'hint a' 'hint b' 'hint c' >my-lab/stages
warns() { says 0 "$in_flight" "$@" --junit warned.xml && has_line "$in_flight" warned.xml; }

# shellcheck disable=SC2086 # words
{
	check 'a sweep warns' warns eddy sim lin-kv-chain $lease --seeds 6 --part warned.part
	seed=$(sed -n "s/.* first in seed \([0-9]*\): $in_flight.*/\1/p" "$said")
	check 'so does its first such seed' warns eddy sim lin-kv-chain $lease --seed "$seed"
	check 'a merge' warns eddy merge --seeds 6 warned.part
	check 'a table of cases' warns eddy cases --workloads-dir table --harness sim --seeds 1
	check 'and a lab' warns eddy lab --lab ./my-lab --node lin-kv-chain --out marks
}

check 'a row of several challenges has what eddy would fail' says 0 '^6a .* passed, but <<txn-invisible-write>>' \
	eddy glomers 6 "$root/tests/programs/labs/glomers/txn.py" forgets

check 'a sweep has its failure signature' says 1 '"signature": "workload' \
	eddy sim -q echo broken:echo-wrong --rate 30 --seeds 3 --summary /dev/stdout

check 'a valid sweep on a small terminal' says 0 ': VALID' python3 "$root/tests/tools/terminal.py" 120x24 \
	eddy sim broadcast ./forgets.py --as-maelstrom --node-count 1 --rate 10 --time-limit 3 --seeds 2 -- raises
check 'shows its time-out' has_line '^<<never-replied node=n0 request=a broadcast>>'
check 'and the code' has_line RAISES
finish
