#!/bin/bash
#
# The bugs that `make bench PARTS=search` plants must still apply to the sources, without fuzz.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/patches.sh

if command -v patch >/dev/null; then
	for patch in tests/search/*/*.patch; do
		check "$patch applies" patch_copies "$patch" "$scratch/patched"
	done
else
	echo 'skipped the patches of tests/search: no patch'
fi
finish
