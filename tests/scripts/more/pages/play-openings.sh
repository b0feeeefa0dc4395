#!/bin/sh
#
# Tests the run on which each node opens in `eddy play`. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

has_python 9 || skip_rest 'the openings of eddy play: no Python 3.9'
tests/scripts/more/pages/play_openings.py "$build" "$scratch" "$@"
