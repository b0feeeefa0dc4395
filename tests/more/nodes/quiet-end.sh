#!/bin/sh
#
# Maelstrom may crash if a request to a service is in flight as a run ends. eddy must warn of that, and the built-in
# nodes must avoid it as far as docs/maelstrom.md says.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/lib.sh
about='the end of a run: '

sweep() { "$build/bin/eddy" sim --node-count 3 --time-limit 10 --seeds 20 --store "$scratch/store" "$@"; }
is_quiet() { says 0 'all valid' sweep "$@" && lacks 'in flight'; }

warning='a request from n. to lin-kv was in flight .* Maelstrom may crash'
check 'a lease gets a warning' says 0 "$warning" sweep lin-kv-chain --latency 100
check 'which does not fail --strict' says 0 "$warning" sweep lin-kv-chain --latency 100 --strict

for node in g-counter-seq-kv kafka-isr kafka-lin-kv lin-kv-proxy; do
	for latency in 0 100 250 500; do
		check "$node at $latency ms" is_quiet "$node" --concurrency 2n --rate 20 --latency "$latency"
	done
done
# A single client has no conflicts, so no transaction reaches its deadline.
for node in txn-list-append-datomic:500 txn-list-append-mvcc:250 txn-rw-register-mvcc:250; do
	for latency in 0 "${node#*:}"; do
		check "${node%:*} at $latency ms" is_quiet "${node%:*}" --node-count 1 --concurrency 1 --latency "$latency"
	done
done
finish
