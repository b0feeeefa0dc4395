#!/bin/sh
#
# Builds the playground, and goes through its challenges as a learner does. An argument chooses tests, as playing.py
# says. The first solution of each workload also takes the further tests; with ALL_TESTS=1 all do.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/emscripten.sh

tests_playground tests/scripts/more/pages/challenges.py "$@"
