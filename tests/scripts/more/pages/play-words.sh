#!/bin/sh
#
# Reads the operations and the rows in `eddy play`, in Chromium. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'the words of eddy play: no Chromium with its driver'
tests/scripts/more/pages/play_words.py "$build" "$scratch" "$@"
