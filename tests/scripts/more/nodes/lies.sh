#!/bin/sh
#
# The fault `lie`, as a user meets it: PBFT withstands it, and Raft and Paxos are caught.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$build/bin/eddy

sim() { "$eddy" sim --concurrency 2n --rate 20 --time-limit 3 --nemesis lie --minimise-budget 0 --node "$@"; }

for node in lin-kv lin-kv-paxos; do
	check "$node is caught" says 1 'does not fit.*begin to be lies' unwrapped sim $node --node-count 4 --seeds 1..2000 \
		--minimise-budget 3600 --scenario "$scratch/$node"
	check "$node is caught in the minimised run" says 1 'does not fit' unwrapped "$eddy" sim --replay "$scratch/$node"
	check "PBFT passes that run of $node" "$eddy" sim --replay "$scratch/$node" --node lin-kv-pbft
done

check 'PBFT serves clients while two of seven lie all the time' sim lin-kv-pbft --node-count 7 --time-limit 10 \
	--nemesis-interval 1000 --availability 0.4 --seeds 1..20
check 'PBFT in a swarm of lies' "$eddy" sim --node lin-kv-pbft --swarm --nemesis lie,partition,kill --seeds 1..150
check 'PBFT breaks with one liar of three' says 1 'does not fit' unwrapped sim lin-kv-pbft --node-count 3 --liars 1 --seeds 1..200
printf '%s\n' "$(grep -v '^fault' "$scratch/lin-kv")" 'fault 0 start lie - {"n0" [500 4]}' >"$scratch/tactic"
check 'there is no fifth tactic' says 254 'tactic: expected an integer from 0 to 3' \
	unwrapped "$eddy" sim --replay "$scratch/tactic"
check 'lies do not breed without end' says 1 'Invalid' unwrapped sim broadcast-flood -w broadcast --node-count 4 --seeds 1..20
check 'of three nobody lies' says 0 'false 0 .nobody lies' unwrapped sim lin-kv-pbft --node-count 3
check 'not all can lie' says 254 'need an honest node' unwrapped sim lin-kv-pbft --node-count 3 --liars 3

check 'real processes lie' says 0 ', false [1-9]' unwrapped "$eddy" test --bin "$build/bin/lin-kv-pbft" --node-count 4 \
	--concurrency 2n --rate 30 --time-limit 15 --nemesis lie --nemesis-interval 1000 --seed 3 --store "$scratch/real"

if command -v python3 >/dev/null; then
	check 'a stored run' sim lin-kv-pbft --node-count 7 --nemesis-interval 0.3 --store "$scratch/sim"
	check 'the same two lie, have no clients, and the page says how to sign' \
		tests/scripts/more/lies.py "$scratch/sim/latest" 2
else
	echo 'skipped signatures in Python: no python3'
fi
finish
