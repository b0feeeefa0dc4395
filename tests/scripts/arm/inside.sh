#!/bin/sh
#
# `eddy sim --bin` on arm64 with programs in C, Python and Go. tests/scripts/arm/traced.sh runs this.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
release=$(uname -r | cut -d . -f 1,2)
. tests/programs/vtime/lib.sh

brief='--node-count 1 --time-limit 2 --recovery 1'
hasty='-w broadcast --bin tests/programs/vtime/broadcast.py --rate 20 --node-count 2 --time-limit 3 --latency 50'

# The emulator is slow, so each kernel takes one of the two ways. The newer one can hide the cycle counter.
if [ "$release" = 6.1 ]; then
	about="arm64, Linux $release: " way=''
	check 'the cycle counter stays real' expect 1 prints_the_same counter "$build_path/bin/counter"
else
	about="arm64, Linux $release, as in Docker: " way=in_docker
	check 'the cycle counter is hidden' $way prints_the_same counter "$build_path/bin/counter"
fi

for program in build/bin/g-set tests/programs/vtime/set.py build/bin/set-go; do
	check "$program, 10 runs" $way repeats 10 $brief --bin $program
done
for program in build/bin/g-set build/bin/set-go; do
	check "$program loses elements when it is killed" $way says 1 ':lost-count [1-9]' \
		sim $brief --time-limit 8 --nemesis kill --seeds 1..20 --minimise-budget 0 --bin $program
done
check 'the bug in Python is found' $way says 1 ':lost-count [1-9]' sim $hasty --seeds 1..50 --minimise-budget 0 -- --hasty
check 'Raft under all faults' $way repeats 2 -w lin-kv --bin build/bin/lin-kv --concurrency 2n --rate 20 \
	--nemesis partition,loss,duplicate,slow,pause,kill,clock,disk -- --data-dir data
check 'snapshots' $way as_in_sweep --bin tests/programs/vtime/set.py
check 'they are used' $way starts_twice
check 'restarts use them' $way restarts_from_snapshot
for program in build/bin/g-set build/bin/set-go; do
	check "$program runs as without the shim" $way same_without_shim --node-count 2 --time-limit 5 --bin $program
done
check 'addresses repeat' $way prints_the_same addresses "$build_path/bin/addresses"
mkdir -p /etc && echo '127.0.0.1 localhost' >/etc/hosts # as on any system; eddy replaces its text
echo 'hosts: files' >/etc/nsswitch.conf
for function in $kernel_functions $hot_functions; do
	check $function $way calls $function
done
mkdir -p /dev/shm "$scratch/outside"
for function in $process_functions; do
	check $function $way calls --bin tests/programs/vtime/processes.py --env "OUTSIDE=$scratch/outside" \
		--env "SHM_DEVICE=$(stat -c %d /dev/shm)" -w g-set -- $function "$build_path/bin/g-set"
done
check 'raw sockets' $way says 255 'it uses sockets' calls raw_socket
check 'a crash in a thread' $way says 255 'killed by signal 11' calls crash
finish
