#!/bin/sh
#
# Mutants show that the rules demand enough. This shows that they demand no more: a right node that draws its free
# choices from the seed passes all further tests of the Gossip Glomers, and a swarm of SEEDS runs on each workload.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='free choices: '
root=$PWD
eddy=$(cd "$build/bin" && pwd)/eddy
node=$root/tests/programs/findings/free.c
cd "$scratch" || exit 1

passes() { says 0 'all valid' "$eddy" sim --node "$node" --jobs 1 --minimise=false "$@"; }
swarm() { passes --swarm --seeds "${SEEDS:-30}" "$@"; }

awk '$1 == "workload" { workload = $2 }
	($1 == "search" || $1 == "beyond") && !/--race-detector/ { print "-w", workload substr($0, index($0, " --")) }' \
	"$root/workloads/lab-kit/glomers" | sort -u >searches
check 'there are further tests' test -s searches
while read -r flags; do
	# shellcheck disable=SC2086 # words
	check "$flags" passes $flags </dev/null
done <searches

for workload in echo unique-ids broadcast g-counter kafka; do
	check "a swarm on $workload" swarm -w $workload
done
sed -E 's/(define ABORTS_TXNS +)false/\1true/' "$node" >free.c
node=./free.c
check 'a swarm on transactions that abort' swarm -w txn-rw-register -c read-committed
finish
