#!/bin/sh
#
# Tests what the playground teaches, in Chromium. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/lib.sh
. tests/emscripten.sh

tests_playground tests/more/pages/playground_lessons.py "$@"
