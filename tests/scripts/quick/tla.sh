#!/bin/sh
#
# `eddy tla` without TLC: the export, and what eddy makes of the answers of a stand-in. `make specs` has the real TLC.
# tests/scripts/specs/run/ is a small run with a doubled message, a lost one, and kills in the middle of steps.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='tla: '
. tests/programs/vtime/lib.sh
run="$scratch/a run"
export ANSWERS="$scratch/answers" TLA2TOOLS="$PWD/LICENSE" PATH="$PWD/tests/scripts/specs:$PATH"
mkdir "$ANSWERS"

# edit COMMAND: makes the run anew, with this edit of its states.
edit() { rm -rf "$run" && cp -R tests/scripts/specs/run "$run" && sed "$1" tests/scripts/specs/run/states.jsonl >"$run/states.jsonl"; }
prints() { prints_status=$1 prints_regex=$2 && shift 2 && says "$prints_status" "$prints_regex" "$eddy" "$@"; }

# ---- export -----------------------------------------------------------------------

exports() { "$eddy" tla export "$run" | diff tests/scripts/specs/run/trace.ndjson -; }

# The trace of a real run has every message that a node has sent or received.
is_complete() {
	"$eddy" sim -w "$1" --node "$2" --node-count 3 --concurrency 2n --time-limit 10 --seed 1 --latency 20 \
		--nemesis kill,duplicate --nemesis-interval 1 --minimise-budget 0 --store "$scratch/store" -- --data-dir data
	"$eddy" tla export --store "$scratch/store" >"$scratch/trace" || return
	messages=$scratch/store/latest/messages.jsonl
	sent=$(sed 's/.*"sent":\[//' "$scratch/trace" | grep -o '"id":[0-9]*,"src":"n' | wc -l)
	[ "$sent" -eq "$(grep -c '^{"type":"send",[^{]*{"src":"n' "$messages")" ] &&
		[ "$(grep -c '"received":{"id"' "$scratch/trace")" -eq \
			"$(grep -c '^{"type":"recv",[^{]*{"src":"[^"]*","dest":"n' "$messages")" ] &&
		grep -q "\"state\":{.*\"$3\":.*\"restarted\":true" "$scratch/trace"
}

edit ''
check 'exports a run' exports
check 'exports all of Raft' is_complete lin-kv lin-kv-plain voted_for
check 'exports all of two-phase commit' is_complete bank bank-2pc balances
check 'no such run' prints 254 'nowhere/messages.jsonl: No such file' tla export "$scratch/nowhere"
check 'no command' prints 254 '^usage: eddy tla export' tla
edit d
check 'no states' prints 254 'no node has reported its state. Print "@state' tla export "$run"
edit '4s/}$//'
check 'a damaged line' prints 254 'states.jsonl: line 4: ' tla export "$run"
printf '{"type":"%s","place":0,"node":"n0","state":{}}\n' state interrupt gap >"$run/states.jsonl"
check 'no steps' prints 254 'no node has reported its state' tla export "$run"
edit 's/"restart"/"gap"/'
check 'a gap' prints 0 'warning: the trace ends at 0.007 s' tla export "$run"

# ---- validate ---------------------------------------------------------------------

# answer NAME JSON: the search with this name reports that furthest place.
answer() {
	printf '"%s"\n' "$(printf '{"eddy":%s,"rules":{"once":"An add counts once.","other":"Else."},"notes":["Noted."]}' "$2" |
		sed 's/"/\\"/g')" >"$ANSWERS/$1"
}
validates() { prints "$1" "$2" tla validate PlainRaftTrace "$run"; }
with() (export "${1?}" && shift && "$@")

printf 'add(n) ==\n  Rule("once", TRUE)\n' >"$ANSWERS/Sum.tla"
answer other '{"line":8,"sent":0}'
check 'accepts a beginning' validates 2 'accepted, 5 steps; the trace ends at 0.007 s'
edit ''
check 'accepts a run' validates 0 'a run: accepted, 7 steps$'
check 'leaves nothing behind' test ! -e "$run/tlc"
check 'takes a run once' prints 0 'accepted, 7 steps$' tla validate PlainRaftTrace "$run" "$run/."
check '... and prints no sum' test "$(wc -l <"$said")" -eq 1

answer without-once '{"line":5,"sent":0}'
answer other '{"line":4,"sent":0,"program":{"sum":1},"specification":{"sum":0}}'
check 'rejects a state' validates 1 'rejected at step 4 of 7$'
check '... with the step' has_line '^  step     At 0.004 s n1 received add from n0 \{amount: 1\}$'
check '... the change' has_line '^  changed  sum: 0 -> 1$'
check '... the nearest state' has_line '^  nearest  sum is 1 in the program, but 0 in the specification$'
check '... the notes' has_line '^  known    Noted.$'
check '... the rule' has_line '^  rule     An add counts once.$'
check '... its place' has_line 'It is once in add \(Sum.tla:2\).$'
check '... no other rule' expect 1 grep Else "$said"
check '... the link' has_line '^Page .*/a run/report.html#at=n1,4000,6$'
check '... and the trace' cmp "$run/tlc/trace.ndjson" tests/scripts/specs/run/trace.ndjson
check '... and the state before' has_line '^  before   \{sum: 0\}$'
edit "s/\"sum\":0/&,\"log\":[\"$(printf %0200d 0)\"]/"
check 'shows the scalars of a large state' validates 1 '^  before   \{sum: 0\} and more$'
edit ''
answer other '{"line":3,"sent":0}'
check 'rejects a message' validates 1 '^  refused  The specification does not let n0 send this add message to n1.$'
answer without-once '{"line":3,"sent":0}'
touch "$scratch/Mine.tla"
check 'doubts the module of a user' prints 1 '^  hint     No single rule' tla validate "$scratch/Mine" "$run"

answer other '{"line":8,"sent":0}'
check 'does not believe a TLC that has failed' with STATUS=75 validates 255 'no result, since TLC has failed'
echo 'Model checking completed.' >"$ANSWERS/other"
check 'needs a report' validates 255 'TLC printed no report'
printf 'Error: No such field.\nError: The behavior up to this point is:\nline = 3\nline = 4\n' >"$ANSWERS/other"
check 'quotes an error' with STATUS=75 validates 255 '^Error: No such field.$'
check '... with its step' has_line 'At 0.004 s n1 received add'
echo 'Error: Invariant Small is violated.' >"$ANSWERS/other"
check 'a violated invariant' with STATUS=12 validates 1 'rejected, since an invariant is violated'

echo 'Error: Error: unrecognized option: -noGenerateSpecTE' >"$ANSWERS/other"
check 'TLC 1.7.4' with STATUS=1 validates 255 '^This TLC is too old'
check '... with the version that is needed' has_line 'version 1.8.0 or later'
check 'no TLC' with TLA2TOOLS= validates 254 'TLA2TOOLS is not set. Download tla2tools.jar'
check 'no such TLC' with TLA2TOOLS=/nowhere.jar validates 254 'names /nowhere.jar, which is not a file'
check 'no such module' prints 254 'there is no specification Paxos.tla' tla validate Paxos "$run"
edit '1s/.*/{"type":"real-time"}/'
check 'a run in real time' validates 254 'ran in real time.* Use eddy sim'
finish
