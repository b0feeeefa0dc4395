#!/bin/sh
#
# Each scenario of a bug that is planted in kafka-isr fails, and the right node passes it. The table on the page of the
# workload has the figures of today's nodes; REWRITE=1 writes it anew.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='kafka-isr: '
eddy=$build/bin/eddy

for source in tests/broken/kafka-isr-*.c; do
	bug=${source#*/kafka-isr-}
	scenario=tests/scenarios/kafka/${bug%.c}
	check "$scenario" says 1 '^Message.* offset' "$eddy" sim --replay "$scenario" --minimise-budget 0 \
		--store "$scratch/store"
	check "$scenario, unbroken" says 0 '^Valid' "$eddy" sim --replay "$scenario" --node kafka-isr
done
check 'the table of the nodes' env REWRITE="${REWRITE:-}" tests/scripts/more/nodes/kafka_table.py "$eddy"
finish
