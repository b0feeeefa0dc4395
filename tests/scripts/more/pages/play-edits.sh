#!/bin/sh
#
# Edits programs while `eddy play` serves them to Chromium. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'edits during eddy play: no Chromium with its driver'
tests/scripts/more/pages/play_edits.py "$build" "$scratch" "$@"
