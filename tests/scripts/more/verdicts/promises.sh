#!/bin/sh
#
# Each promise in the READMEs of zookeeper, gfs, mapreduce, text, index and consumer-group is checked, or listed under
# what the checker cannot see. A node in tests/programs/promises/ breaks them one at a time, and says which verdict each
# of its modes must get.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='promises: '
eddy=$build/bin/eddy

command -v python3 >/dev/null || skip_rest 'promises: no python3'

sim() { "$eddy" sim --minimise-budget 0 --jobs 1 "$@"; }

# runs STATUS PATTERN FLAG...: the node of $workload in $mode must end with this status, and print such a line.
runs() {
	runs_status=$1 runs_pattern=$2
	shift 2
	says "$runs_status" "$runs_pattern" sim -w "$workload" --bin "tests/programs/promises/$workload.py" --cooperative \
		--turn-limit 600 "$@" -- "$mode"
}

# gets VERDICT FLAG...: a run without faults must get this verdict. A rare mistake may take a few seeds.
gets() {
	case $1 in
	valid) wanted_status=0 pattern='^Valid' seeds=1 ;;
	unknown) wanted_status=2 pattern='^Unknown' seeds=1 ;;
	stuck) wanted_status=1 pattern='^ *liveness *invalid' seeds=1 ;;
	malformed) wanted_status=1 pattern='with a malformed reply' seeds='1 2 3 4 5' ;;
	*) wanted_status=1 pattern=":bad-error-types .*:$1[ )]" seeds='1 2 3 4 5' ;;
	esac
	shift
	for seed in $seeds; do
		runs $wanted_status "$pattern" --seed "$seed" --rate 20 --time-limit 30 "$@" && return
	done
	return 1
}

for workload in zookeeper gfs mapreduce text index consumer-group; do
	mode=right
	check "$workload: the right node passes" runs 0 'all valid$' --strict --seeds 1..3
	check "$workload: the right node passes a swarm" runs 0 'all valid$' --swarm --seeds 1..5
	"tests/programs/promises/$workload.py" --list >"$scratch/modes"
	check "$workload: there are wrong modes" test -s "$scratch/modes"
	while read -r mode verdict flags; do
		# shellcheck disable=SC2086 # flags that are words
		check "$workload, $mode: $verdict" gets "$verdict" $flags
	done <"$scratch/modes"
done

workload=text mode=only-appends
check 'a short swarm finds refusals' runs 1 ':bad-error-types \(:refused-request\)' --swarm --seeds 1..10

# Only a scenario has invalid paths. Of these creates, the last three must succeed.
cat >"$scratch/paths" <<'END'
format 2
run -w zookeeper --node-count 3 --latency 5 --recovery 0
op 3.0 0 create {:path "/..", :data 1}
op 3.1 0 create {:path "/a/", :data 2}
op 3.2 0 create {:path "/b\u001b", :data 3}
op 3.3 0 create {:path "/c\u009b", :data 4}
op 3.4 0 create {:path "/d\ue000", :data 5}
op 3.5 0 create {:path "/e\ud83d\ude00", :data 6}
op 3.6 0 create {:path "/\u00e9", :data 7}
op 3.7 0 create {:path "/\u00e9/", :data 8, :sequential true}
op 3.8 0 create {:path "/.", :data 9, :sequential true}
END
check 'our node refuses invalid paths' says 0 'ok 3, fail 6, info 0' sim --replay "$scratch/paths" --node zookeeper
check 'that is no cause for a warning' expect 1 grep -i warning "$said"
if can_trace; then
	check 'the example refuses them' says 0 'ok 3, fail 6, info 0' sim --replay "$scratch/paths" \
		--bin workloads/zookeeper/example.py
fi
workload=zookeeper mode=right
check 'a node that accepts them fails' runs 1 ':bad-error-types .*:accepted-path' --replay "$scratch/paths"
finish
