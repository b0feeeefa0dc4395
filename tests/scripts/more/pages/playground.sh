#!/bin/sh
#
# Builds the playground, and uses it in Chromium and Firefox. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/lib.sh
. tests/emscripten.sh

tests_playground tests/more/pages/playground.py "$@"
