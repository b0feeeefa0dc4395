#!/bin/sh
#
# A page shows the run that it names, with its witnesses in view, in Chromium and Firefox. An argument chooses tests, as
# playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'the page of one run: no Chromium with its driver'
./run.sh --deps firefox >/dev/null 2>&1 # without it, one test is skipped
tests/scripts/more/pages/one_run.py "$build" "$scratch" "$@"
