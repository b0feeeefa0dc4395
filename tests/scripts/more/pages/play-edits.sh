#!/bin/sh
#
# Edits programs while `eddy play` serves them to a browser. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'edits during eddy play: no Chromium with its driver'
./run.sh --deps firefox >/dev/null 2>&1 # without it, one test is skipped
tests/scripts/more/pages/play_edits.py "$build" "$scratch" "$@"
