#!/bin/sh
#
# Builds the playground, and runs JavaScript in its interpreter and in Node.js, without a browser. An argument chooses
# tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/emscripten.sh

need_emscripten
if builds_playground; then
	tests/scripts/more/pages/javascript.py "$build" "$scratch" "${1:-}"
else
	fail 'the playground builds without a warning'
	finish
fi
