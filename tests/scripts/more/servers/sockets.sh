#!/bin/sh
#
# Simulated sockets: the kernel's results, nothing for the real network, whole nodes, and --ordered-links.
# tests/scripts/more/servers/traced.sh has the calls that wait.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='sockets: '
. tests/programs/vtime/lib.sh
needs_tracing

seeds='1 150'
all=partition,loss,duplicate,slow,pause,clock

# The kernel delivers a moment after a call, and a busy machine may be later still. So it has several tries.
as_the_kernel() {
	rm -rf "$scratch/calls"
	sim -q -w echo --node-count 1 --time-limit 1 --init-timeout 10000 --store "$scratch/calls" \
		--bin "$scratch/socket_calls" -- $seeds "$build_path/bin/echo" || return
	grep '^seed ' "$scratch/calls/echo/latest/node-logs/n0.log" >"$scratch/simulated"
	for _ in 1 2 3 4 5; do
		"$scratch/socket_calls" $seeds 2>"$scratch/real" && cmp -s "$scratch/real" "$scratch/simulated" && return
	done
	diff "$scratch/real" "$scratch/simulated" | head -n 20
	return 1
}

check 'the comparison compiles' ${CC:-cc} -D_GNU_SOURCE -o "$scratch/socket_calls" tests/programs/vtime/socket_calls.c
check 'random calls have the results of the kernel' as_the_kernel
for result in 'accept: [0-9]' 'reset by peer' 'Broken pipe' 'refused' 'already in use' 'recvmsg: [1-9].*:#'; do
	check "among them is '$result'" grep -q "$result" "$scratch/simulated"
done

if has python3; then
	check 'also in Docker' in_docker as_the_kernel
	check 'a listener of the host is not reached' tests/programs/vtime/unreached.py \
		"$eddy" sim -w echo --node-count 1 --time-limit 1 --turn-limit 600 --bin tests/programs/vtime/calls.py -- strangers

	tcp='--bin tests/programs/vtime/tcp_set.py --node-count 3 --time-limit 10'
	check 'a set over TCP repeats' repeats 3 $tcp --nemesis $all
	check 'it runs as without the shim' same_without_shim $tcp --nemesis $all
	check 'and as in a sweep' as_in_sweep --bin tests/programs/vtime/tcp_set.py
	check 'it passes a swarm' sim -q $tcp --swarm --nemesis $all --seeds 1..12
	check 'nodes may have any names' sim -q --bin tests/programs/vtime/tcp_set.py --time-limit 3 --nodes alpha,beta
	check '--trace shows the bytes' says 0 'deliver n0 -> n1 .*"connection":"n0:[0-9]* to n1:7000".*"text":"\[0' sim $tcp --trace
	check 'a read may get half a line' says 255 'half a line' sim $tcp --minimise=false -- --hasty
	check 'a kill loses what was not passed on' says 1 'minimised .* 1 of [0-9]* faults' \
		sim $tcp --nemesis kill --rate 20 --seeds 1..10
	check 'nothing is concluded from the bytes' expect 1 grep 'never reached\|no message of' "$said"
	check 'the finding needs only the history' has_line '^<<missing-value how=acknowledged>>'

	counting='-w echo --bin tests/programs/vtime/in_order.py --rate 50 --time-limit 5 --latency-dist exponential'
	check 'messages overtake each other' says 255 'out of order' sim $counting --minimise=false
	check 'but not on ordered links' sim -q $counting --ordered-links --swarm --nemesis $all --seeds 1..10
fi
check 'Raft passes on ordered links' "$eddy" sim -q -w lin-kv --node lin-kv --ordered-links --swarm --seeds 1..30
check 'the flag is part of a run' says 0 '^drawn: .* --ordered-links' "$eddy" sim -w lin-kv --node lin-kv --ordered-links --swarm --seed 1

if has go; then
	check 'a set over UDP compiles' go build -o "$scratch/udp-set" tests/programs/vtime/udp_set.go
	check 'it repeats' repeats 3 --bin "$scratch/udp-set" --nemesis $all
	check 'and passes a swarm' sim -q --bin "$scratch/udp-set" --swarm --nemesis $all --time-limit 10 --seeds 1..8
fi
finish
