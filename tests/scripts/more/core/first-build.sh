#!/bin/sh
#
# Tests the first ./run.sh of a checkout, which runs cases before the build is complete. Works on a copy of the tree with
# its objects, so that little is compiled.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='first build: '

mkdir -p "$scratch/tree/tests/programs" "$scratch/tree/build" &&
	cp -a Makefile run.sh common harness nodes workloads "$scratch/tree" &&
	cp -a tests/broken "$scratch/tree/tests" && cp -a tests/programs/labs "$scratch/tree/tests/programs" &&
	(cd "$build" && cp -a config.mk obj main gen "$scratch/tree/build") && cd "$scratch/tree" || exit 1
export BUILD=build MAKEFLAGS='' MAKELEVEL=0

# The first eddy must have the node of each case that ./run.sh runs for the six workloads, and no other one.
has_the_six() {
	make -s build/first/eddy || return
	sed -n 's/^workload \([^ ]*\).*/\1/p' workloads/lab-kit/glomers | while read -r workload; do
		build/first/eddy cases --list --brief --workload "$workload"
	done | awk '{ print $2 }' | sort -u >wanted
	sed -n 's/^{"\([^"]*\)".*/\1/p' build/first/registry.c | sort | diff wanted - && [ ! -e build/bin/lin-kv ]
}

compiles_no_other_algorithm() {
	make -n BUILD=new new/first/eddy >planned && has_line 'CC nodes/quorums/isr/' planned &&
		lacks 'CC nodes/(byzantine|consensus/paxos)/' planned
}

# From here on there are two short cases. Only the first belongs to one of the six workloads.
# Their seeds are random, so neither has an operation that succeeds only by chance, as a cas does.
two_cases() {
	rm workloads/*/cases
	for workload in echo g-set; do
		echo "$workload valid --node-count 1 --concurrency 2 --time-limit 2 --rate 20" >"workloads/$workload/cases"
	done
}

builds_all() {
	says 0 '^2 passed, 0 failed' ./run.sh && build/bin/eddy list lin-kv >/dev/null && make >output &&
		lacks '^[A-Z][A-Z] ' output
}

# run_with_error FILE STATUS REGEX: a first run while that node has an error, which it must show.
run_with_error() {
	rm -f build/bin/eddy
	echo 'int unfinished = ;' >>"$1"
	says "$2" "$3" ./run.sh && has_line "^$1:.* error: "
}

check 'the first eddy has the nodes of the six workloads' has_the_six
check 'it needs no other algorithm' compiles_no_other_algorithm
two_cases
check 'the run ends with a complete build' builds_all
check 'a node with an error does not stop the others' run_with_error nodes/unfinished.c 0 '^2 passed, 0 failed'
check 'it fails its own case' run_with_error nodes/echo.c 1 '^1 passed, 1 failed'
finish
