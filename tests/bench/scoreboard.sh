#!/bin/bash
#
# The part "scoreboard" of `make bench`: what `eddy glomers .` costs on a repository in Go. As in most repositories, some
# of its programs are only meant for the first challenges of their workload. The limits are on the two counts whose
# product is most of the time: the simulated messages, and the stops of a traced node for each.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
source=$PWD/tests/programs/labs/glomers/node.go
eddy=$(cd "$build" && pwd)/bin/eddy usage=$(cd "$build" && pwd)/bench/usage
export XDG_CACHE_HOME="$scratch/cache" CGO_ENABLED=0 GOCACHE="${GOCACHE:-$scratch/go}"
if ! command -v go >/dev/null || ! command -v strace >/dev/null || ! can_trace || ! can_confine; then
	echo 'This part needs Go, strace, the tracer and Landlock.'
	exit
fi
mkdir "$scratch/repository" && cd "$scratch/repository" || exit 1

# program FOLDER WORKLOAD [SCRIPT]: adds a solution for this workload, which the script of sed changes.
program() {
	mkdir "$1" && sed -e "s/workloads\[os.Args\[1\]\]/workloads[\"$2\"]/" -e "${3:-}" "$source" >"$1/main.go"
}

program echo echo
program 3a broadcast 's/go tell(node)/_ = tell/'
program 3b broadcast 's/mistake == "once"/true/; s/(node == nodes\[0\]) != (me == nodes\[0\])/node != me/'
program 3e broadcast
program counter g-counter

# Each run's output ends with a line such as "hash 219083ff02889520  seed 1  19968 messages  10.0 s simulated".
messages_in() { awk '$1 == "hash" { sum += $5 } END { if (sum > 0) print sum }' "$@"; }

counter=(sim g-counter ./counter --node-count 3 --rate 100 --time-limit 20 -q)
stops_per_message() {
	strace -c -e trace=wait4 -o "$scratch/calls" "$eddy" "${counter[@]}" >"$scratch/output" 2>&1 || return
	calc %.2f "$(awk '$NF == "wait4" { print $4 }' "$scratch/calls") / $(messages_in "$scratch/output")"
}

"$usage" "$scratch/used" "$eddy" glomers . --out "$scratch/out" >"$scratch/board" 2>/dev/null

table 'five programs in Go'
row 'challenges that are passed' "$(sed -n 's/^\([0-9]*\) of .* passed.*/\1/p' "$scratch/board")" '' '>=' 7
row 'processor time' "$(awk '{ printf "%.1f", $1 + $2 }' "$scratch/used")" s
row 'simulated messages' "$(messages_in "$scratch"/out/*/*/output.txt)" '' '<=' 95000
if [ "$(uname -m)" = x86_64 ]; then # other processors have no handovers
	row "the counter's stops for each message" "$(stops_per_message)" '' '<=' 2.2
fi
command_line 'eddy glomers .'
command_line "strace -c -e trace=wait4 eddy ${counter[*]}"
