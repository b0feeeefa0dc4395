#!/bin/sh
#
# links.svg of unusual clusters. Chapter 3 of the tutorial has the usual topologies.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='links.svg: '
picture=$scratch/store/latest/links.svg

# draws LINES PATTERN ARGUMENT...: the picture of this run has so many lines, these words, and no place outside of it.
draws() {
	lines=$1 pattern=$2
	shift 2
	"$build/bin/eddy" sim "$@" --time-limit 5 -q --store "$scratch/store" && cat "$picture" &&
		[ "$(grep -c '^<path' "$picture")" -eq "$lines" ] && grep -q "$pattern" "$picture" &&
		! grep -E '["ML ](-[0-9]|-?nan|-?inf\b)' "$picture"
}

check 'one node' draws 0 '>n0<' echo --node-count 1
check 'nodes that only talk to clients' draws 0 '>n2<' echo --node-count 3
check 'a service' draws 3 '>seq-kv<' g-counter-seq-kv --node-count 3
check 'both directions are one link' draws 6 'in use: 6\.<' g-counter-plain --node-count 4
check 'the most nodes' draws 0 '>n99<' echo --node-count 100
check 'too many nodes' draws 0 'too many to draw' echo --node-count 101
finish
