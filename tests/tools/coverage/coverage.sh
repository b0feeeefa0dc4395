#!/bin/sh
#
# `make coverage`: lists the lines of nodes/ and of the libraries in common/ that SEEDS (1000) seeds of a swarm of each
# node never run, and the share of each engine that does run. NODES='one another' swarms only some, and JOBS sets
# eddy's --jobs. The exit status is 1 if a seed fails. tests/tools/coverage/coverage.awk says which lines count as
# refusals.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
eddy=$build/coverage/eddy
seeds=${SEEDS:-1000}

# The workers of a sweep add their counts to the files when they exit. A sweep that ended at the first failure would
# kill the others, so this one goes on. Only a stored run calls describe().
swarm() {
	"$eddy" sim -w "$1" --node "$2" --swarm --seeds "1..$seeds" --failures "$seeds" --minimise-budget 0 \
		${JOBS:+--jobs "$JOBS"} && "$eddy" sim -w "$1" --node "$2" --swarm --seed 1 --store "$scratch/$2"
}

"$build/bin/eddy" cases --list --no-broken | awk '{ print $2, $1 }' | sort -u >"$scratch/workloads"
find "$build/coverage" -name '*.gcda' -exec rm {} +
for node in ${NODES:-$(cut -d ' ' -f 1 "$scratch/workloads")}; do
	workload=$(awk -v node="$node" '$1 == node { print $2; exit }' "$scratch/workloads")
	[ -n "$workload" ] || { echo "coverage.sh: there is no node '$node'" >&2 && exit 254; }
	check "$node" swarm "$workload" "$node"
done

# The arguments are the objects that count their lines.
"${GCOV:-gcov}" --stdout "$@" >"$scratch/counts" || exit 1
awk -f tests/tools/coverage/coverage.awk "$scratch/counts"
finish
