#!/bin/sh
#
# Transcripts show the steps that a node tells on stderr, in place of segments. And what else real servers need:
# minimising in few runs, none of which takes all the budget, and a hint for a slow start.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='steps: '
. tests/programs/vtime/lib.sh
needs_tracing
has_python 9 || skip_rest 'steps: no Python 3.9'
run=$scratch/store/latest
node="-w txn-list-append --bin $PWD/tests/scripts/more/servers/stepper.py --consistency-models serializable"

# skew ARGUMENT FLAG...: two transactions at n1 each read what the other one writes. Two equal ones come before them, or
# after them if `last` is set.
skew() {
	[ -z "${last:-}" ] && second=3 || second=0
	sort -s -n -k 2,2 >"$scratch/events" <<-END
		op $second.100 1 txn [[:r 1 nil] [:append 2 1]]
		op $second.101 3 txn [[:r 2 nil] [:append 1 1]]
		fault 0.5 start pause - {"n0" []}
		fault 0.6 stop pause
		op 1 1 txn [[:r 3 nil]]
		op ${last:-2} 1 txn [[:r 3 nil]]
	END
	cat - "$scratch/events" >"$scratch/skew" <<-END
		format 2
		run $node --seed 1 --node-count 2 --concurrency 4 --turn-limit 600 --time-limit 200000 --nemesis pause -- $1
	END
	shift
	"$eddy" sim --replay "$scratch/skew" "$@"
}

has_schedule() {
	says 1 . skew "$@" && sed -n 's/^ *[0-9.]* s  c[0-9]*: //p' "$said" | xargs | grep -x \
		'BEGIN SELECT 3 COMMIT BEGIN SELECT 3 COMMIT BEGIN BEGIN SELECT 1 SELECT 2 INSERT 2 INSERT 1 COMMIT COMMIT'
}
has_step_of_first_witness() {
	jq -e --arg what "$1" '.rows | map(select(.witness))[0].row == map(select(.what == $what))[0]["step-of"]' "$run/explanation.json"
}
hash_of() { skew "$1" | grep -o '^hash [0-9a-f]*'; }

check 'sessions interleave, and equal ones are not folded' has_schedule plain
check 'steps leave the hash alone' test "$(hash_of plain)" = "$(hash_of silent || echo none)"
check 'the same with a store and datagrams' has_schedule datagrams --store "$scratch/store"
check 'which are not shown' lacks 'n1 -> n0'
check 'but counted' has_line "shows $(grep -c '^{"type":"send".*"socket"' "$run/messages.jsonl") TCP or UDP segments"
check 'faults remain' has_line '0.500 s .*pause'
check 'the page has steps' has_line '<button.*: INSERT 2</button>' "$run/report.html"
check 'so has the JSON' has_step_of_first_witness 'INSERT 2'
check 'and eddy why' says 0 ': INSERT 2$' "$eddy" why "$run"
check 'also for a value' says 0 ': SELECT 3$' "$eddy" why "$run" 3
check '--transcript has the datagrams' says 0 'n1 -> n0 +udp' "$eddy" why --transcript "$run"
check 'so has a run without steps' says 1 'n1 -> n0 +udp' skew 'datagrams silent'

check 'too many steps are counted' says 1 'shows 46 steps of these rows' skew many
check 'the last one stays' has_line ': COMMIT$'
check '--transcript has all' says 1 ': SAVEPOINT 19$' skew many --transcript

check 'odd bytes are harmless' says 1 ': <script> \[2J .* odd$' skew odd --store "$scratch/store"
check 'a long step loses its middle' has_line ' \.\.\. long'
check 'a line without a request is no step' lacks '^[^|]*stray'
without_source() (export EDDY_SOURCE=off && "$@")
check 'without the source' says 1 ' odd$' without_source skew odd
check 'it is nowhere on the screen' lacks stray
check 'but it is in the log' has_line stray "$run/node-logs/n1.log"
check 'the page escapes steps' lacks ': <script>' "$run/report.html"
check 'the log of messages is still JSON' python3 -m json.tool --json-lines "$run/messages.jsonl"
# shellcheck disable=SC2086 # flags
check 'steps in real time' says 1 ': COMMIT$' "$eddy" test $node --node-count 2 --rate 100 --time-limit 1 \
	--key-count 1 --store "$scratch/store"

check 'a slow start gets a hint' says 255 'still starting.*--init-timeout' skew slow
check 'which helps' says 1 G2-item skew slow --init-timeout 30

# Without its first transaction, this run has a hundred million events.
last=100000
check 'an endless experiment is cut short' says 1 'It needs: row 2 .*Time ran out' unwrapped skew restless
check 'so is an endless attempt' says 1 ' 2 of 4 operations' skew restless --minimise --scenario "$scratch/small"
# shellcheck disable=SC2086 # flags
check 'a server shrinks to its witnesses in a few runs' says 1 'minimised in .* [23] of [0-9]{3} operations' \
	"$eddy" sim $node --node-count 1 --concurrency 8 --rate 200 --time-limit 3 --seed 1 --turn-limit 600 \
	--minimise-work 1 -- server
finish
