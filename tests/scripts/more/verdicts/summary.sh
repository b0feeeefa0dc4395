#!/bin/sh
#
# A pass on a terminal says what it has shown, claims nothing else, and ends with a command that works.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='summary: '
root=$PWD bin=$(cd "$build/bin" && pwd)
has python3 || skip_rest 'the summary of a pass'
cd "$scratch" || exit 1
export NO_COLOR=1 XDG_CACHE_HOME="$scratch/cache"

shows() { says 0 ': VALID' python3 "$root/tests/tools/terminal.py" 110 "$bin/eddy" "$@"; }
next_ends() { expect "$1" sh -c "$(sed -n 's/--seeds 100/--seeds 20/; s/^Next: //p' "$said" | grep . || echo exit 9)"; }

has_the_counts_of_stats() {
	counts=$("$bin/eddy" "$@" | sed -n 's/^  stats .* operations \([0-9]*\), ok \([0-9]*\),.*/\2 of \1/p')
	shows "$@" &&
		has_line "^$counts operations succeeded|^[0-9]+ of ${counts##* } operations were answered \(${counts%% *} succeeded,"
}

for workload in "$root"/workloads/*/cases; do
	workload=$(basename "${workload%/*}")
	node=$(cd "$root" && "$bin/eddy" cases --list --no-broken --workload "$workload" | awk 'NR == 1 { print $2 }')
	check "$workload counts as :stats does" has_the_counts_of_stats sim "$workload" "$node"
	check 'and has no EDN' lacks '[{[]| :[a-z]|\(null\)'
done

check 'kafka' shows sim kafka-plain
check 'names node and workload' has_line '^kafka-plain on the workload kafka: VALID$'
check 'a promise of the checker' has_line '^  no poll skips a message.* [1-9][0-9]* polls$'
check 'one of the inspection' has_line '^  every node has every message in the end +5 nodes$'
check 'what was not tried' has_line '^Not tried: .*--nemesis partition$'
check 'and a swarm' has_line '^Next: .*eddy.? sim kafka-plain --swarm --seeds 100$'

printf '%s\n' 'format 2' 'run -w g-counter --node g-counter-plain' 'op 1 0 add 1' 'final 5 0 read nil' >uninspected
check 'a scenario without an inspection' shows sim uninspected
check 'claims nothing of the rules' lacks 'in the end|so far'

printf '%s\n' 'format 3' 'run -w kafka --node kafka-plain' 'op 1 0 assign ["0"]' >unsent
check 'a scenario without a send' shows sim unsent
check 'has not tested the offsets' has_line '^  an offset always has the same message +not tested$'

check 'partitions between silent nodes' shows sim echo --nemesis partition
check 'are not counted' has_line '^The run had no fault that touched anything'

check 'a weak model' shows sim -w txn-rw-register --node txn-rw-register-plain -c read-uncommitted
check 'is named' has_line '^  no anomaly violates read-uncommitted '
check 'an eventual register' shows sim register register-abd -c eventual
check 'is not called linearizable' lacks linearizable

check 'bounds on progress' shows sim g-counter-plain --availability total --liveness 10 --seed 3
check 'are promises' has_line '^  every operation succeeds$'
check 'but no part of the swarm, which has other faults' next_ends 0

check 'a real run' shows test -w echo --bin "$bin/echo" --time-limit 2 --rate 50 --test-count 1 -- --data-dir 'a b'
[ "$(uname)" != Linux ] || check 'leads to a simulation' has_line " sim -w echo .* 50 --swarm --seeds 100 -- --data-dir 'a b'\$"

check 'a mistake that Jepsen overlooks' shows sim kafka "$root/docs/tutorial/steps/5.3/kafka-plain.c" --node-count 2 \
	--as-maelstrom
check 'is a warning' has_line '^warning: a commit .* is missing'
check 'and no promise is claimed' lacks '^  [a-z]'
check 'the next command shows it' next_ends 1

check 'a sweep' shows sim unique-ids --seeds 3
check 'has the promise' has_line '^  no id is given out twice +[1-9][0-9]* ids$'
check 'and its totals' has_line '^seeds 1\.\.3: .*all valid$'
finish
