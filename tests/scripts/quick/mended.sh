#!/bin/sh
#
# Runs in which a swarm once showed a bug of one of our nodes. Each must now be valid.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='mended: '

for scenario in tests/scenarios/mended/*; do
	check "${scenario##*/}" "$build/bin/eddy" sim --replay "$scenario"
done
finish
