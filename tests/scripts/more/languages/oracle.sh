#!/bin/sh
#
# Each change that eddy shows of a made-up node is in the log that this node writes itself
# (tests/tools/oracle/oracle.py). PROGRAMS=n tries so many of each kind.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='oracle: '
./run.sh --deps oracle >&2
[ -x "$build/eddy-symbols" ] || skip_rest "${about}eddy was built without libdw"
needs_tracing
EDDY_BUILD=$(cd "$build" && pwd)
export EDDY_BUILD TMPDIR="$scratch" XDG_CACHE_HOME="$scratch/cache" PYTHONDONTWRITEBYTECODE=1
programs=${PROGRAMS:-4} first=1

# agrees COMPILER WAY: each kind gets seeds of its own.
agrees() {
	check "$2, with $1" env CC="$1" tests/tools/oracle/oracle.py "$build/bin/eddy" "$2" "$first..$((first + programs - 1))"
	first=$((first + programs))
}

for compiler in gcc clang; do
	has $compiler || continue
	for way in source checked binary; do
		agrees $compiler $way
	done
done
agrees cc python
finish
