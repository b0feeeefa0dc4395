#!/bin/sh
#
# Builds the playground, and compares its WebAssembly with the native eddy (wasm.py). SEEDS=n for so many runs of each
# node.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='wasm: '

./run.sh --deps playground >/dev/null 2>&1 || skip_rest 'the playground: no emscripten'
harness/make/library_sources.sh "$build/wasm/libraries" 2>/dev/null ||
	skip_rest "the playground: apt cannot fetch Debian's sources of jansson and zlib"

builds() {
	MAKEFLAGS='' ${MAKE:-make} -s -j "$(getconf _NPROCESSORS_ONLN)" BUILD="$build" playground >"$said" 2>&1 ||
		{ cat "$said" && return 1; }
	lacks 'warning:'
}

compare() { tests/more/wasm.py "$build" "$scratch" "$1"; }

check 'the playground builds without a warning' builds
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
