#!/bin/sh
#
# Every built-in node performs the writes that it acknowledges when a script runs twice, and gives no wrong answer after
# the restarts without data that it promises to survive. restarts.py has the details.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='restarts: '
bin=$(cd "$build/bin" && pwd)
restarts() { tests/scripts/more/nodes/restarts.py "$bin" "$scratch" "$@"; }

has python3 || skip_rest "${about}all"
check 'nodes that restart empty give right answers or errors' restarts empty -
can_trace || skip_rest 'traced programs: no tracer'
check 'the proxy that counts msg_id anew builds' "${CC:-cc}" -std=c23 -D_GNU_SOURCE -pthread -o "$scratch/renumber" \
	tests/programs/extending/renumber.c -ljansson
check 'a node refuses --data-dir, or performs a script twice' restarts twice "$scratch/renumber"
finish
