#!/bin/sh
#
# A rare race in a costly run is found again in a short one, and so it is shrunk within the usual budget.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='short runs: '
. tests/programs/vtime/lib.sh
needs_tracing
has python3 || skip_rest "${about}Python is missing"

check 'a poll skips a message' says 1 'still workload:.*poll-skip' "$eddy" sim -w kafka --node-count 2 --concurrency 2n \
	--time-limit 8 --rate 1000 --seed 1 --store "$scratch/store" --bin tests/programs/labs/glomers/log.py -- skips dawdles
check 'thousands of operations become fewer than ten' grep -E '^minimised .* [0-9] of [0-9]{4} operations' "$said"
finish
