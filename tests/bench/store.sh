#!/bin/bash
#
# `make bench PARTS=store`: what `eddy sim --store` costs in three tests of README.md, as a multiple of the same run
# without a store. Both runs take turns, and the figure is the median of these pairs. Prints Markdown.
#
#	PAIRS=9		the number of pairs

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
pairs=${PAIRS:-9}
limit=1.75

# seconds ARGUMENT...: prints the processor time of a valid simulation, that of the system included.
seconds() {
	"$build/bench/usage" "$scratch/usage" "$build/bin/eddy" sim "$@" >"$scratch/output" 2>&1 &&
		awk '{ printf "%.3f", $1 + $2 }' "$scratch/usage"
}

# pair ARGUMENT...: prints the ratio, and then both times.
pair() {
	local with without

	rm -rf "$scratch/store"
	without=$(seconds "$@") && with=$(seconds "$@" --store "$scratch/store") &&
		echo "$(calc %.2f "$with / $without") $with $without"
}

# measure NODE FLAG...: prints the row of one test.
measure() {
	local ratio with without

	set -- "$@" --time-limit 20 --seed 1
	for _ in $(seq "$pairs"); do pair "$@"; done >"$scratch/pairs"
	read -r ratio with without < <(median <"$scratch/pairs")
	[ "$(wc -l <"$scratch/pairs")" -eq "$pairs" ] || ratio=
	row "\`$1\`: $with s with a store, $without s without" "$ratio" times '<=' $limit
	command_line "$build/bin/eddy sim $* [--store DIR]" >>"$scratch/commands"
}

table "processor time: the median of $pairs pairs"
measure kafka-plain --node-count 2 --concurrency 2n --rate 1000
measure txn-rw-register-plain --node-count 2 --concurrency 2n --rate 1000 --nemesis partition --availability total \
	--consistency-models read-committed
measure broadcast-plain --node-count 25 --rate 100 --latency 100
cat "$scratch/commands"
