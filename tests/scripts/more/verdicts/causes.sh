#!/bin/sh
#
# Whatever eddy blames for a failure must be needed, and its times must be in order: causes.py checks that by replay.
# The broken nodes take long, so they are left to `make soak`.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

if has_python 10; then
	tests/scripts/more/verdicts/causes.py "$build" '^(?!broken:)'
else
	echo "skipped $0: no python3 from 3.10 on"
	finish
fi
