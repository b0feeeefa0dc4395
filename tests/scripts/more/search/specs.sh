#!/bin/sh
#
# A short `make specs`, if this machine has TLC. tests/scripts/quick/tla.sh needs none.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

if [ -n "${TLA2TOOLS:-}" ]; then
	check 'make specs' env SEEDS=3 tests/scripts/specs/specs.sh
else
	tests/scripts/specs/specs.sh --list | cut -d / -f 1 | sort -u | sed 's/.*/skipped specs: &: no TLC in TLA2TOOLS/'
fi
finish
