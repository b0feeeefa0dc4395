#!/bin/sh
#
# The fault `membership`: what the administrator accepts, and what a wipe does in a simulation and in real time.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$build/bin/eddy

# members COMMAND WAY FLAGS...: runs a node that answers the administrator in this way.
members() {
	command=$1 way=$2
	shift 2
	"$eddy" "$command" -w echo --bin tests/programs/extending/members.py --node-count 4 --rate 20 --time-limit 4 \
		--nemesis membership --nemesis-interval 0.3 --seed 1 --store "$scratch/store" "$@" \
		-- "$way" --data-dir "${data:-data}"
}
stored() { has_line "$1" "$scratch/store/latest/$2"; }

check 'a node that does not know the requests fails' says 1 '<<changes-refused>>' unwrapped "$eddy" sim g-set \
	--nemesis membership --scenario "$scratch/unknown"
check 'also in its shrunk run' says 1 '<<changes-refused>>' unwrapped "$eddy" sim --replay "$scratch/unknown"
check 'one node shows nothing' says 2 '<<nobody-to-remove>>' unwrapped "$eddy" sim lin-kv --node-count 1 --nemesis membership
check 'Raft passes, although disks are wiped' "$eddy" sim lin-kv --nemesis membership --nemesis-interval 2 \
	--budgets 'wiped-nodes>=3,membership-changes>=10' -- --data-dir data
check 'spared nodes stay' "$eddy" sim lin-kv --node-count 3 --nemesis membership --nemesis-interval 1 --spare n0,n1 \
	--budgets 'wiped-nodes=1' -- --data-dir data

has python3 || finish
data=$scratch/data
check 'in real time, a wiped node has none of its files' members test accepts --time-limit 8
check 'and some node was wiped' stored ':wiped-nodes [1-9]' results.edn
check "but eddy has deleted nothing in the user's folder" test "$(find "$data" -type f | wc -l)" -eq 4
data=data
can_trace || skip_rest 'traced programs: no tracer'
check 'a traced node loses its files' members sim accepts --budgets 'wiped-nodes>=2'
check 'also if it can lose power' members sim accepts --nemesis membership,disk --max-down 1 --down-gap 1 --time-limit 20 \
	--budgets 'wiped-nodes>=1'
check 'the history has no request of the administrator' lacks 'remove_member' "$scratch/store/latest/history.edn"
check 'a change may concern a group' members sim pairs
check 'whose nodes are all wiped' stored ':wiped-nodes [24]' results.edn
check 'a node that has left may answer error 40' members sim outsider
check 'which is definite' stored ':type :fail, .*:error .:not-a-member' history.edn
check 'a group with an unknown node is malformed' says 1 'answered remove_member with a malformed reply' unwrapped members sim stranger
check 'a cluster that refuses all changes fails' says 1 '<<changes-refused>>' unwrapped members sim refuses
check 'so does one that takes no node back' says 1 '<<additions-refused>>' unwrapped members sim never-adds
check 'one that lets a single node go passes' members sim only-first --nemesis-interval 1000
check 'an open change is no pass' says 2 '<<change-open>>' unwrapped members sim hesitates
check 'and fails --liveness' says 1 '<<change-stuck>>' unwrapped members sim hesitates --liveness 5
finish
