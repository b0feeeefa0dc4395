#!/bin/sh
#
# What lin-kv-primary-backup promises about its first node. The mutants backup-* test its other mechanisms.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='primary-backup: '

# serves FLAG...: while the faults last, most nodes never go three seconds without a success.
serves() {
	"$build/bin/eddy" sim -w lin-kv --node lin-kv-primary-backup --concurrency 2n --rate 50 --time-limit 60 --latency 2 \
		--clients unique --nemesis-interval 8 --max-down 1 --seeds 1..3 --minimise-budget 0 --budgets 'stall-ms<=3000' "$@"
}

check 'the servers work while the view service is paused' serves --node-count 4 --nemesis pause --spare n1,n2,n3
check 'with three nodes, one server works alone' serves --node-count 3 --nemesis kill --spare n0
check 'with two nodes, the first one is a server' "$build/bin/eddy" sim -w lin-kv --node lin-kv-primary-backup \
	--node-count 2 --concurrency 2n --rate 20 --time-limit 30 --nemesis kill --nemesis-interval 2 --spare n0 --max-down 1 \
	--liveness 10 --seeds 1..3

# With fewer than two servers, even a correct program would lose its data in a kill.
check 'a missed restart is shrunk to a run with two servers' says 1 'shrunk to 3 nodes' \
	"$build/bin/eddy" sim -w lin-kv --node lab:lin-kv-primary-backup --node-count 4 --concurrency 2n --time-limit 10 \
	--nemesis kill --nemesis-interval 0.1 --spare n0 --max-down 1 --seeds 1..20 --minimise-work 3 \
	--scenario "$scratch/restart" -- --bug 5
check 'which the correct program passes' "$build/bin/eddy" sim "$scratch/restart" -- --bug 20
finish
