#!/bin/sh
#
# Builds the playground, and writes nodes in it. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/emscripten.sh

tests_playground tests/scripts/more/pages/editor.py "$@"
