#!/bin/sh
#
# Whatever eddy blames for a failure must be needed, and its times must be in order: causes.py checks that by replay.
# The broken nodes and most bugs of the Python Raft take long, so they are left to `make soak`, which
# sets ALL=1.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh

if command -v patch >/dev/null && python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then
	tests/more/causes.py "$build" "$([ -n "${ALL:-}" ] || echo '^(?!broken:|Raft: [^a])')"
else
	echo "skipped $0: no patch, or no python3 from 3.10 on"
	finish
fi
