#!/bin/sh
#
# Builds the playground, and writes nodes in it. An argument chooses tests, as playing.py says.
# ALL_CHALLENGES=1 tests each solution on all challenges of its workload, not only on the first.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/emscripten.sh

need_emscripten
./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'the editor of the playground: no Chromium with its driver'
./run.sh --deps firefox >/dev/null 2>&1 # without it, one test is skipped
if builds_playground; then
	tests/more/editor.py "$build" "$scratch" "$@"
else
	fail 'the playground builds without a warning'
	finish
fi
