#!/bin/sh
#
# `eddy sim` takes a C node with global variables, as the labs allow them. Each incarnation has its own.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='global variables: '
eddy=$(cd "$build/bin" && pwd)/eddy
cp docs/tutorial/steps/2.1/unique-ids.c "$scratch/original.c" && cd "$scratch" && mkdir tmp || exit 1
export TMPDIR="$scratch/tmp"

# The node counts its ids. If the count were shared, or survived a kill, all runs would be valid.
simulate() { "$eddy" sim "$@" --time-limit 10 --minimise-budget 0; }

cp original.c unique-ids.c
check 'a node without them is linked' says 0 '^Valid' simulate unique-ids unique-ids.c --node-count 1 --record linked
check 'and gets no note' lacks 'global variables'

sed 's/struct unique_ids \*u = node_state(n)/static struct unique_ids ids; struct unique_ids *u = \&ids/' original.c >unique-ids.c
check 'one node is right' says 0 '^Valid' simulate -w unique-ids --node unique-ids.c --node-count 1
check 'a note names them' has_line 'global variables:.*ids'
check 'nodes do not share them' says 1 '<<id-repeated>>' simulate unique-ids unique-ids.c --node-count 2
check 'a kill resets them' says 1 '<<id-repeated>>' \
	simulate unique-ids unique-ids.c --node-count 1 --nemesis kill --nemesis-interval 1
check 'a scenario from before still runs' says 0 '^Valid' "$eddy" sim linked
check 'no files are left' rmdir tmp
finish
