#!/bin/sh
#
# What the playground's colours, stars and links to lines mean. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/emscripten.sh

tests_playground tests/scripts/more/pages/playground_verdicts.py "$@"
