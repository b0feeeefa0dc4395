#!/bin/sh
#
# The nodes that the catalogue calls always available answer every request, also when requests are rare and the network
# is slow. SEEDS (10) is the number of runs at each rate.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='always: '
eddy=$build/bin/eddy

# answers NODE WORKLOAD RATE
answers() {
	latency=500 model=strict-serializable
	case $1 in
	causal-total) model=prefix ;;
	mapreduce) latency=100 ;;
	register-kademlia) latency=200 model=eventual ;;
	txn-rw-register-hat) model=causal-cerone ;;
	txn-rw-register-plain) model=read-atomic ;;
	esac
	"$eddy" sim -w "$2" --node "$1" --consistency-models $model --rate "$3" --latency $latency --recovery 20 \
		--nemesis partition --availability total --seeds "1..${SEEDS:-10}" --jobs 1 -q
}

swarm_demands_it() {
	"$eddy" sim -w "$2" --node "$1" --swarm --nemesis partition --liveness 60 --seed 1 |
		grep '^drawn: .* --availability total'
}

awk -F ' *[|] *' '$5 ~ /^always(,|$)/ { split($2, name, /[][]/); print name[2] }' nodes/README.md nodes/*/README.md >"$scratch/nodes"
check 'the manual names such nodes' grep -qx broadcast "$scratch/nodes"
while read -r node; do
	workload=$("$eddy" cases --list --no-broken | awk -v node="$node" '$2 == node { print $1; exit }')
	for rate in 0.2 0.5 1 2; do
		check "$node at rate $rate" answers "$node" "$workload" $rate
	done
	# Its promise is only for jobs that finish within 4 s, and a swarm also draws stragglers and overload.
	[ "$node" = mapreduce ] || check "a swarm holds $node to it" swarm_demands_it "$node" "$workload"
done <"$scratch/nodes"
finish
