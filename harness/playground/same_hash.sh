#!/bin/sh
#
# same_hash.sh FOLDER EDDY fails unless the folder's WebAssembly gives a run the hash that the native eddy gives it. The
# node has tasks, which depend most on the toolchain (context.c). Many of them wait at a time.

set -eu
folder=$1 eddy=$2
node=txn-list-append-spanner
hang_s=600
nodejs=$(command -v node || command -v nodejs)
to_job='JSON.stringify({ head: fs.readFileSync(0, "utf8"), request: "judge" })'

"$eddy" sim $node --rate 50 --time-limit 3 --latency 10 --record "$folder/tasks.scenario" >"$folder/tasks.native"
native=$(sed -n 's/^hash \([0-9a-f]*\).*/\1/p' "$folder/tasks.native")
found=$("$nodejs" -p "$to_job" <"$folder/tasks.scenario" | timeout $hang_s "$nodejs" tests/scripts/more/pages/wasm.js "$folder" |
	tee "$folder/tasks.answer" | sed -n 's/.*\\"hash\\":\\"\([0-9a-f]*\).*/\1/p')

if [ "${found:-none}" != "$native" ]; then
	echo "$node has the hash ${found:-none} in WebAssembly, but $native natively (see $folder/tasks.answer)." \
		"The playground would show wrong runs. Emscripten 4.0.9 is known to work." >&2
	exit 1
fi
