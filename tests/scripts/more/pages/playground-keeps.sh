#!/bin/sh
#
# Builds the playground, and tests that no click loses work, earns a false star, or makes a false violation. An argument
# chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/emscripten.sh

tests_playground tests/scripts/more/pages/playground_keeps.py "$@"
