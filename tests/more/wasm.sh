#!/bin/sh
#
# Builds the playground, and compares its WebAssembly with the native eddy (wasm.py). SEEDS=n for so many runs of each
# node.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/emscripten.sh
about='wasm: '

need_emscripten

compare() { tests/more/wasm.py "$build" "$scratch" "$1"; }

check 'the playground builds without a warning' builds_playground
check 'each node has the native hash and verdict under its faults' compare right_nodes
check 'so has each broken node' compare broken_nodes
check 'so has the reference of each lab' compare labs
check 'histories get the native results' compare histories
check 'other programs are refused' compare refusals
check 'a crash names the node, and a lack of memory does not' compare endings
for browser in pages firefox; do
	./run.sh --deps $browser >/dev/null 2>&1 || skip_rest 'the playground in browsers: no Chromium or no Firefox'
done
check 'the engine runs in Chromium and Firefox' compare browsers
finish
