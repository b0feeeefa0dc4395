#!/bin/sh
#
# A missed budget is a failure like any other: it is shrunk as far as that is fair, stored and replayed.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$build/bin/eddy scenario=$scratch/scenario
about='budgets: '

# misses BUDGETS SIGNATURE FLAG...: a correct node misses the first of them that is named, and gets a scenario.
misses() {
	budgets=$1 signature=$2
	shift 2
	check "$budgets" says 1 "still budgets:$signature( |\$)" "$eddy" sim -w broadcast --node broadcast-plain \
		--node-count 5 --rate 10 --time-limit 4 --budgets "$budgets" --scenario "$scenario" "$@"
	cp "$said" "$scratch/first"
	check 'its scenario fails alike' says 1 "budgets +invalid +missed \"$signature\"" "$eddy" sim "$scenario"
}

check 'a run within them is valid' says 0 '^Valid' "$eddy" sim -w broadcast --node broadcast-plain --time-limit 2 \
	--budgets 'peers<=4,servers.send-count>=1,service-messages=0'
misses 'fastest-ms>=0,message-bytes<=5,servers.msgs-per-op<0.1' message-bytes --store "$scratch/store"
check 'a maximum needs at most one operation' test "$(grep -c '^op ' "$scenario")" -le 1
check 'and the scenario has no other budget' has_line "budgets 'message-bytes<=5'" "$scenario"
check 'a stored run has the same finding' says 0 'bytes in the longest body' "$eddy" why --transcript "$scratch/store/latest"
misses 'servers.msgs-per-op<0.1' servers.msgs-per-op --nemesis partition --nemesis-interval 1
check 'a ratio keeps its nodes and operations' has_line '5 of 5 nodes, ([0-9]+) of \1 operations, 0 of [1-9]' "$scratch/first"
misses 'servers.send-count>=100000' servers.send-count --nemesis partition --nemesis-interval 1
check 'a lower bound keeps the faults, too' has_line '([0-9]+) of \1 operations, ([1-9]) of \2 faults' "$scratch/first"

check 'another failure comes first' says 1 'still workload:' "$eddy" sim -w broadcast --node broken:broadcast-once \
	--nemesis partition --nemesis-interval 1 --time-limit 5 --budgets 'peers<=0' --scenario "$scenario"
check 'and loses the budgets' lacks budgets "$scenario"
check 'a figure that the run lacks gives no verdict' says 2 'no figure pears' \
	"$eddy" sim -w echo --node echo --time-limit 1 --budgets 'pears<=3'
check 'a word that is no bound is refused' says 254 'bounds such as' "$eddy" sim -w echo --node echo --budgets peers
finish
