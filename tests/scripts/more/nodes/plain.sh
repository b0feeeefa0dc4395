#!/bin/sh
#
# The plain nodes include no header of ours but node.h. They pass their challenges of the Gossip Glomers, and none of
# the further tests finds anything.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='plain: '
eddy=$build/bin/eddy

for file in nodes/*-plain.c nodes/*/*-plain.c; do
	check "$file includes only node.h" test "$(grep '#include "' "$file")" = '#include "node.h"'
done

needs_tracing

passes() { # NODE CHALLENGE
	"$eddy" glomers "$2" "$build/bin/$1" --search 1200 --stage-limit 1200 --out "$scratch/$2" >"$scratch/report" &&
		grep -q ': PASSED$' "$scratch/report" && grep -q ': nothing found in' "$scratch/report" &&
		! grep -s first_failing_seed "$scratch/$2"/*/summary.json && return
	cat "$scratch/report"
	return 1
}

for pair in broadcast:'3a 3b 3c 3d 3e' g-counter:4 kafka:'5a 5b 5c' txn-rw-register:'6a 6b 6c'; do
	for challenge in ${pair#*:}; do
		check "${pair%:*}-plain passes $challenge" passes "${pair%:*}-plain" "$challenge"
	done
done
finish
