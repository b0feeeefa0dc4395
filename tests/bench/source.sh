#!/bin/bash
#
# The part "source" of `make bench`: how much longer a failure takes to report with its source lines.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
export XDG_CACHE_HOME="$scratch/cache" GOCACHE="$scratch/go"

seconds() {
	local TIMEFORMAT=%R

	{ time "$build/bin/eddy" sim --store "$scratch/store" "$@" >"$scratch/output" 2>&1; } 2>&1
}

# Prints the ratio, and the two times, if the screen has a line of source that ran.
measure() {
	local without with

	without=$(EDDY_SOURCE=off seconds "$@") with=$(seconds "$@")
	grep -q -E '^ +[0-9]+ \* \| ' "$scratch/output" && echo "$(calc %.2f "$with / $without") $without $with"
}

compare() {
	local name=$1 ratio without with
	shift

	read -r ratio without with < <(for _ in 1 2 3 4 5; do measure "$@"; done | median)
	row "$name, from $without s to $with s" "$ratio" times "${bound[@]}"
	commands+=("eddy sim $*")
}

broadcast=(-w broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition)
commands=()
table 'against EDDY_SOURCE=off'
bound=() # Its run is so short that the fixed time to read eddy's symbols decides the ratio.
compare 'a node that is a part of eddy' "${broadcast[@]}" --node broken:broadcast-once
bound=('<=' 1.25)
compare 'a C file that is linked in' "${broadcast[@]}" --node tests/broken/broadcast-once.c
compare 'a program in C' "${broadcast[@]}" --bin "$build/broken/broadcast-once"
compare 'one in Python' "${broadcast[@]}" --latency 10 --seeds 1..50 --bin tests/programs/vtime/broadcast.py -- --hasty
! command -v go >/dev/null || compare 'one in Go' -w echo --time-limit 10 --bin tests/programs/source/echo.go -- wrong
for command in "${commands[@]}"; do
	command_line "$command"
done
