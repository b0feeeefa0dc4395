#!/bin/sh
#
# `eddy sim --bin`: system calls, faults, snapshots, a bug from its seed to its scenario, and what is refused.
# shellcheck disable=SC2046,SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='traced: '
. tests/programs/vtime/lib.sh
needs_tracing

export TMPDIR="$scratch/tmp"
mkdir "$TMPDIR"

ids() { sim -q -w unique-ids --node-count 3 --time-limit 8 --nemesis kill --bin tests/programs/vtime/ids.py "$@"; }

raft="-w lin-kv --bin $build/bin/lin-kv --concurrency 2n --rate 20"
check 'Raft under all faults' repeats 3 $raft --nemesis partition,loss,duplicate,slow,pause,kill,clock,disk -- --data-dir data
check 'syncs take time' says 0 ' synced  n' sim $raft --nemesis disk --trace -- --data-dir data
check 'files survive kills' sim -q $(set_in cc) --nemesis kill --seeds 1..10 -- --data-dir data
check 'memory does not' expect 1 sim -q $(set_in cc) --nemesis kill --seeds 1..10
check 'a swarm' sim $(set_in cc) --swarm --seeds 1..10
check 'a search' says 0 ' states, ' sim $(set_in cc) --node-count 2 --explore --ops 2 --states 100
check 'a wrapper and a pipeline' repeats 2 --bin sh -- -c "cat | ${eddy%eddy}g-set"
check 'snapshots of C' as_in_sweep $(set_in cc)
has ruby && check 'snapshots of Ruby' as_in_sweep $(set_in ruby)
if has ruby; then
	check 'an exception in a thread of Ruby' says 255 'exited with status 1' calls --bin tests/programs/vtime/dies.rb
	check 'it is shown' grep -q 'the real cause (RuntimeError)' "$said"
fi
check 'no program' says 255 'a text without "#!": build it' sim --bin README.md --seeds 1..2
check 'an exit' says 255 'exited with status 3' sim --bin sh -- -c 'sleep 600 & exit 3'
check 'endless output' says 255 'without waiting' sim --turn-limit 0.05 --bin sh -- -c 'while :; do echo >&2; done'
for signal in KILL TERM; do
	check "no process outlives SIG$signal" leaves_nothing $signal 20 --bin sh -- \
		-c "setsid sh -c 'sleep 1000000; :' \$0 & ${eddy%eddy}g-set"
done

if has python3; then
	for function in $kernel_functions; do
		check $function calls $function
	done
	check 'each run has empty directories' calls files --node-count 2 --seeds 1..3 --jobs 1 -q
	power='--nemesis kill,disk --nemesis-interval 1 --time-limit 30 --minimise=false --seeds 1..2'
	check 'a file is made longer at once' calls long_files $power
	check 'also without writeback' calls long_files $power --writeback never
	check 'raw sockets' says 2 'it uses sockets' calls raw_socket
	check 'the program and the call are named' has_line 'python.* called socket\(\)$'
	check 'semaphores of System V' says 2 'python.* called semget\(\)$' calls semaphores
	check 'a program that needs what is absent' says 255 'python.* called io_uring_setup\(\), got' calls needs_ring
	check 'one that has done without it' says 255 'exited with status 1' calls needs_no_ring
	check 'is told nothing of that' lacks '^[^|]*io_uring'
	check 'only its listing may have the word' expect 1 sh -c "grep -v -E '^ +[0-9]+ [* ] [|]' '$said' | grep io_uring"
	check 'spinning' says 2 'computed for 1 s without waiting' calls spinning --turn-limit 1
	check 'a call that waits in the kernel' says 2 'in a system call that cannot' calls file_lock --turn-limit 5
	check 'it is named' has_line 'python.* called flock\(\)$'
	check 'a crash in a thread' says 255 'killed by signal 11' calls crash
	check 'a kill from outside' says 255 'killed by signal 9' calls killed
	for call in ptrace process_vm_readv; do
		check "a system that forbids $call" says 255 "trace programs \($call: " \
			tests/programs/vtime/forbid.py $call "$eddy" sim -w g-set $(set_in cc) --seeds 1..2
	done
	check 'cooperation works there' tests/programs/vtime/forbid.py ptrace "$eddy" sim -w g-set --node-count 1 --turn-limit 600 \
		--cooperative --bin examples/cooperation/g_set.py

	check 'snapshots of Python' as_in_sweep $(set_in python3)
	check 'a sweep of ten seeds' ids --node-count 1 --nemesis partition --seeds 1..10 --jobs 1 "open('$scratch/starts', 'a').write('x')"
	check 'starts the program twice' grep -qx xx "$scratch/starts"
	for prefix in 'random.random()' 'os.getpid()' 'time.time_ns()'; do
		check "$prefix differs between nodes and restarts" ids --seeds 1..3 --jobs 1 "$prefix"
	done
	check 'runs that differ' says 0 'second run: .*init_ok' ids --quiet=false --seeds 1..1 'os.readlink("/proc/self")'

	broadcast='-w broadcast --bin tests/programs/vtime/broadcast.py --rate 20'
	check 'a bug is found and minimised' says 1 'minimised .* still workload:lost' \
		sim $broadcast --node-count 2 --time-limit 3 --latency 50 --seeds 1..50 -- --hasty
	check 'it is explained' grep -q -e 'It needs[ :]' -e 'It fails without any fault' "$said"
	check 'its scenario fails' says 1 'deliver .*gossip_ok' "$eddy" sim --replay "$scratch/scenario" --trace
	sed 's/ -- --hasty//' "$scratch/scenario" >"$scratch/repaired"
	check 'but not without the bug' "$eddy" sim --replay "$scratch/repaired"
	check 'the right node passes a sweep' sim -q $broadcast --seeds 1..10
fi
check 'no directory is left' eventually rmdir "$TMPDIR"
finish
