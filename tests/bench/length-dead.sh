#!/bin/bash
#
# `make bench PARTS=dead`: with a dead peer, a run that is ten times as long may need only the memory that its data
# requires. Every node runs for 20 s and for 200 s: without faults, with the first of five nodes dead, and with the
# third. Prints Markdown.
#
#	NODES='NAME...'		only these nodes
#
# Each figure says by how many KiB the largest node's heap is larger in the long run. The run without faults shows what
# the data requires.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
# So many clients keep up the load while some of them wait for their time-outs.
flags=(--node-count 5 --concurrency 20n --rate 25 --latency 5)

# The limit. Survivors take over the dead node's share, arrays double, and bounded queues fill.
factor=2 slack_kib=128

# allowance NODE GROWTH: what a node may add for messages that it must deliver if the peer returns (channel.h).
allowance() {
	case $1 in
	bank-2pc | bank-saga) echo 1024 ;; # a limited backlog, which takes longer than the short run to fill
	broadcast-bfs | broadcast-mst) echo "$2" ;; # one message per value
	*) echo 0 ;;
	esac
}

# heap VICTIM SECONDS FLAG...: the allocator's cache would count freed blocks as used.
heap() {
	GLIBC_TUNABLES=glibc.malloc.tcache_count=0 "$build/bench/length-dead" "$1" -q --time-limit "$2" "${flags[@]}" "${@:3}"
}

# growth VICTIM FLAG...
growth() {
	local short long

	short=$(heap "$1" 20 "${@:2}") && long=$(heap "$1" 200 "${@:2}") && echo $((long > short ? long - short : 0))
}

echo '| node | growth without faults, in KiB | n0 dead | n2 dead | at most | |'
echo '|---|---|---|---|---|---|'
"$build/bin/eddy" cases --list --brief --no-broken | while read -r workload node _; do
	case " ${NODES:-$node} " in *" $node "*) ;; *) continue ;; esac
	test=(-w "$workload" --node "$node")
	# The usual clients of lin-kv take new keys after time-outs, so a dead peer would mean more data.
	[ "$workload" != lin-kv ] || test+=(--clients unique)
	healthy='' first='' third='' limit='' verdict='NOT reached'
	if healthy=$(growth -1 "${test[@]}") && first=$(growth 0 "${test[@]}") && third=$(growth 2 "${test[@]}"); then
		limit=$((factor * healthy + slack_kib + $(allowance "$node" "$healthy")))
		((first > limit || third > limit)) || verdict=reached
	fi
	echo "| $node | $healthy | $first | $third | $limit | $verdict |"
done
command_line "$build/bench/length-dead -1|0|2 -w WORKLOAD --node NODE --time-limit 20|200 ${flags[*]}"
