#!/bin/sh
#
# Compares report.html, the list of `eddy serve` and the page of `eddy play` with the terminal, in Chromium and Firefox.
# An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'the reports in a browser: no Chromium with its driver'
./run.sh --deps firefox >/dev/null 2>&1 # without it, one test is skipped
tests/scripts/more/pages/reports.py "$build" "$scratch" "$@"
