#!/bin/sh
#
# What servers ask of their computer: the clock's steps, disks, interfaces, random numbers and asynchronous I/O.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='facilities: '
. tests/programs/vtime/lib.sh
needs_tracing

log=$scratch/store/echo/latest/node-logs/n0.log

# logged FLAG...: runs one node, whose stderr is then in $log.
logged() {
	rm -rf "$scratch/store"
	sim -q -w echo --node-count 1 --time-limit 1 --init-timeout 10000 --store "$scratch/store" "$@"
}

# uses FACILITY FLAG...
uses() {
	facility=$1
	shift
	logged --bin "$scratch/facilities" "$@" -- "$facility" "$build_path/bin/echo"
}

# as_the_kernel FACILITY FLAG...
as_the_kernel() {
	uses "$@" && grep '^same ' "$log" >"$scratch/simulated" &&
		(cd "$scratch" && ./facilities "$1" 2>&1) | grep '^same ' | diff - "$scratch/simulated"
}

# compare FACILITY: the log of the last run stays.
compare() {
	check "$1: the results are the kernel's" as_the_kernel "$1"
	if has python3; then
		check "$1: also in Docker" in_docker as_the_kernel "$1"
	fi
	check "$1: also in a sweep with races" as_the_kernel "$1" --races locks --seeds 1..4 --jobs 1
}

# node_lacks PATTERN FILE: no line of the file matches for a node.
node_lacks() { logged --bin sh -- -c "! grep -E '$1' $2 >&2 && exec $build_path/bin/echo"; }

loses_only_hasty() {
	uses durable --time-limit 40 --nemesis kill,disk --nemesis-interval 1 &&
		test "$(grep '^node has lost' "$log" | sort -u)" = 'node has lost hasty'
}

# shellcheck disable=SC2086 # the compiler may have flags
check 'the program compiles' ${CC:-cc} -D_GNU_SOURCE -pthread -o "$scratch/facilities" tests/programs/vtime/facilities.c

compare clock

compare disks
check 'a disk has a constant size' grep -qx 'node has 128 GiB' "$log"
check 'half of it is free' grep -qx 'node has 16777216 free blocks' "$log"

compare interfaces
check 'a node has two' grep -qx 'node has 1=lo 2=eth0 lo=127.0.0.1/255.0.0.0 eth0=10.0.0.10/255.0.0.0' "$log"
check "the host's routes do not show" node_lacks . /proc/net/route
check 'nor does its traffic' node_lacks '[1-9]' /proc/net/dev

compare random
if [ "$(uname -m)" != x86_64 ] || grep -qw cpuid_fault /proc/cpuinfo; then
	check 'the processor has no random numbers' grep -qx 'node has no random numbers' "$log"
else
	echo "skipped ${about}this processor cannot hide rdrand"
fi
check '/proc/cpuinfo names none' node_lacks ' (rdrand|rdseed|rng)( |$)' /proc/cpuinfo

compare aio
check 'only a write without a sync is lost' loses_only_hasty
check 'a slow sync does not cut a batch short' expect 1 grep 'SYS_io_submit.*: [^5]' "$log"

finish
