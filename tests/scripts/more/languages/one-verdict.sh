#!/bin/sh
#
# A program in C gets the same finding at the same line, however it is given to whichever command. It runs a seeded part
# of that table, or with ALL=1 all of it. An argument chooses cells by a regular expression.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh

needs_tracing
{ has_python 9 && has gdb; } || skip_rest 'one verdict: it needs Python 3.9 and gdb'
XDG_CACHE_HOME=$scratch/cache tests/scripts/more/languages/one_verdict.py "$build" "$scratch" "$@"
