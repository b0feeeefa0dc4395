#!/bin/sh
#
# Maelstrom may crash if a request to a service is in flight as a run ends. eddy must warn of that, and the built-in
# nodes must avoid it as far as docs/reference/maelstrom-runs.md says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='the end of a run: '

sweep() { "$build/bin/eddy" sim --node-count 3 --time-limit 10 --seeds 20 --store "$scratch/store" "$@"; }
is_quiet() { says 0 'all valid' sweep "$@" && lacks 'in flight'; }

warning='a request from n. to lin-kv was in flight .* Maelstrom may crash'
check 'a lease gets a warning' says 0 "$warning" sweep lin-kv-chain --latency 100
check 'which does not fail --strict' says 0 "$warning" sweep lin-kv-chain --latency 100 --strict
check 'another warning does not hide it' says 0 'a request from n. to .* was in flight' sweep lin-kv-bigtable --latency 50 --rate 20

# A final read fails here. eddy's way repeats it, so that run ends later than Maelstrom's would.
for way in '' --as-maelstrom; do
	check "a slow service gets it ${way:-by default}" says 0 'a request from n. to seq-kv was in flight' sweep g-counter-seq-kv \
		--node-count 5 --concurrency 2n --rate 10 --latency 250 --latency-dist exponential $way
	grep -o '^warning in .*: a request' "$said" >"$scratch/runs$way"
done
check 'in the same runs' cmp "$scratch/runs" "$scratch/runs--as-maelstrom"

for node in g-counter-seq-kv kafka-isr kafka-lin-kv lin-kv-proxy; do
	for latency in 0 100 250 500; do
		check "$node at $latency ms" is_quiet "$node" --concurrency 2n --rate 20 --latency "$latency"
	done
done
# In a slow network, conflicts make many transactions reach their deadlines.
for node in txn-list-append-plain:450 txn-list-append-datomic:500 txn-list-append-mvcc:300 txn-rw-register-mvcc:300; do
	for latency in 0 70 130 230 "${node#*:}"; do
		check "${node%:*} at $latency ms" is_quiet "${node%:*}" --concurrency 2n --rate 20 --latency "$latency"
	done
done
check 'a commit is reported, although its last lock outlasts the deadline' says 0 'stats .* info 0' \
	"$build/bin/eddy" sim txn-list-append-mvcc --node-count 1 --concurrency 1 --latency 300 --key-count 1000
finish
