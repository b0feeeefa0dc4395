#!/bin/sh
#
# The screen of each scenario in the tutorial's chapters on Raft has its first wrong step.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='screens of Raft: '
[ -x "$build/eddy-symbols" ] || skip_rest "${about}eddy was built without libdw"
needs_tracing
export XDG_CACHE_HOME="$scratch/cache" EDDY_SHOW_WITHIN=100000 NO_COLOR=1

# shows SCENARIO REGEX...: the screen must have each of these.
shows() {
	scenario=$1
	shift
	check "$scenario fails" says 1 . python3 tests/tools/terminal.py 120x50 \
		"$build/bin/eddy" sim "harness/playground/tutorial/$scenario.scenario" --store "$scratch/store"
	for pattern; do
		check "$scenario shows its step" has_line "$pattern"
	done
	check "$scenario shows no handle and no freed value as a number" lacks '^[^|]*_timer = [0-9]|[0-9]{19}'
}

shows 10-1 '^> .* write '
shows 10-2 ' is killed'
shows 10-3 '^> .* write .*value: 2'
shows 10-4 'claims leader of term 1 = n' 'makes this claim'
shows 10-5 'n1 -> n0 +request_vote \{term: 2\}.*vote_granted: true' 'claims leader of term 2 = n1' 'makes this claim'
shows 10-6 'n2 -> n0,n1 +request_vote \{term: 1\}'
shows 11-1 '^> .* write ' 'store\["0"\] = 1'
shows 11-2 'n1: log\[2\] = \{term: 1, command: \{.*key: 1.*value: 3'
shows 11-3 '^> .* n0 +write \{key: 0, value: 2\} +write_ok'
shows 11-4 '^> .* n1 +write \{key: 0, value: 2\}' '^> .* n0 +read '
shows 11-5 'n2 -> n1 +request_vote \{term: 2\}.*vote_granted: true' 'n1: log\[2\]\.term = 2, was 1' \
	'log\[2\]\.command\.value = NULL, was 2'
shows 11-6 ' store\["0"\] = 1' 'n2 -> n1 +request_vote \{term: 4' 'log\[1\]\.command\.key = 1, was 0'
shows 11-7 'n1 restarts in row' ' log\[2\] is gone, was '
shows 11-8 'n1: .*voted_for = -1, was 0' 'n2 -> n1 +request_vote \{term: 1'
finish
