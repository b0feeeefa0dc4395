#!/bin/sh
#
# eddy must judge the histories of tests/corpus/ as Maelstrom's own checkers did, and the pages must have that
# count.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='corpus: '

check 'verdicts and kinds of anomaly' says 0 '^[0-9,]+ of [0-9,]+$' tests/corpus/check.py "$build/bin/eddy"
count=$(tail -n 1 "$said")
for page in README.md docs/maelstrom.md; do
	check "the count in $page" grep -q -F "$count" "$page"
done
finish
