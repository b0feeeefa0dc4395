#!/bin/sh
#
# A run, its recording, its Replay command, its shrunk scenario and `eddy check` of its store all give one verdict.
# Each node of the workloads' cases gets DRAWS commands (1 by default), with low rates, short limits, --liveness, --core
# and any faults. FIRST_DRAW chooses other commands. An argument chooses nodes by a regular expression.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

has_python 9 || skip_rest 'repeats: it needs Python 3.9'
tests/scripts/more/search/repeats.py "$build" "$scratch" "$@"
