#!/bin/sh
#
# `eddy sim --bin` on arm64 with programs in C, Python and Go, as it is and as in Docker. tests/arm/traced.sh runs this.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
release=$(uname -r | cut -d . -f 1,2)
. tests/vtime/lib.sh

brief='--node-count 2 --time-limit 2 --recovery 2'
hasty='-w broadcast --bin tests/vtime/broadcast.py --rate 20 --node-count 2 --time-limit 3 --latency 50'

# counter_repeats: two runs read the same from the cycle counter.
counter_repeats() { prints_the_same counter "$build_path/bin/counter"; }

# everything WRAPPER RUNS
everything() {
	for program in build/bin/g-set tests/vtime/set.py build/bin/set-go; do
		check "$program, $2 runs" $1 repeats "$2" $brief --bin $program
	done
	for program in build/bin/g-set build/bin/set-go; do
		check "$program loses elements when it is killed" $1 says 1 'lost' \
			sim $brief --time-limit 8 --nemesis kill --seeds 1..20 --minimise-budget 0 --bin $program
	done
	check 'the bug in Python is found' $1 says 1 'workload:lost' sim $hasty --seeds 1..50 --minimise-budget 0 -- --hasty
	check 'Raft under all faults' $1 repeats 2 -w lin-kv --bin build/bin/lin-kv --concurrency 2n --rate 20 \
		--nemesis partition,loss,duplicate,slow,pause,kill,clock,disk -- --data-dir data
	check 'snapshots' $1 as_in_sweep --bin tests/vtime/set.py
	check 'they are used' $1 starts_twice
	check 'addresses repeat' $1 prints_the_same addresses "$build_path/bin/addresses"
	for function in $kernel_functions; do
		check $function $1 calls $function
	done
	check 'sockets' $1 says 255 'it uses sockets' calls sockets
	check 'a crash in a thread' $1 says 255 'killed by signal 11' calls crash
}

about="arm64, Linux $release: "
everything '' 10
if [ "$release" = 6.1 ]; then
	check 'the cycle counter stays real' expect 1 counter_repeats
else
	check 'the cycle counter is hidden' counter_repeats
fi
about="arm64, Linux $release, as in Docker: "
everything in_docker 3
finish
