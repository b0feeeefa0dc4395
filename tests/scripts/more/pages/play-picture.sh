#!/bin/sh
#
# Looks at the picture of `eddy play`, in Chromium. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'the picture of eddy play: no Chromium with its driver'
tests/scripts/more/pages/play_picture.py "$build" "$scratch" "$@"
