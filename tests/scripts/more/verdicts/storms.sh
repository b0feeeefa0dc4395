#!/bin/sh
#
# More message storms and chatty nodes than tests/scripts/quick/storms.sh has, and minimising a storm.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='storms: '
. tests/programs/vtime/lib.sh
. tests/programs/storms/lib.sh

check 'with fresh msg_ids and latency' storms rpc "pass .message: [0-9]+. pass_ok $often" \
	--node-count 3 --topology total --latency 100
floods() {
	says 2 "$2.*<<too-many-messages>>" unwrapped "$eddy" sim -w broadcast --bin tests/programs/storms/node.py --rate 10 \
		--node-count 3 --topology total --message-limit 2000 -- "$1"
}
check 'a rising count of hops only reaches the limit' floods hops "pass .message: 0, hops: [0-9]+.( :[0-9]+)? $often"
check 'so do messages that a thread sends a moment later' floods thread "pass .message: [0-9]+. $often"
check 'in batches' storms batch '<<storm-multiplied>>' --node-count 4 --topology total --latency 100
check 'acknowledged acknowledgements' storms ack-ack 'n0 -> n1 pass_ok_ok.* n1 -> n0 pass_ok_ok' --node-count 2
check 'acknowledged heartbeats' storms beat-ack 'n0 -> n1 beat_ok_ok.* n1 -> n0 beat_ok_ok' --node-count 2
check 'retries at a service' storms retry-service "no reply in 5.0 s.* lin-kv read [^}]*. error [^}]*. $often" \
	--node-count 1 --transit 2000
check 'retries at a peer' storms retry-peer "n0 -> n1 unknown .message: 0. error .code: 10[^}]*. $often" \
	--node-count 2 --latency 2
check 'a storm is minimised' storms error-error 'shrunk to 2 nodes and 1 operation' --node-count 2 --latency 50 \
	--time-limit 2 --rate 3 --minimise --minimise-budget 600 --scenario "$scratch/scenario"
check 'and is still one' has_line ' 1 of [0-9]* operations.*still storm'
check 'and replayed' says 1 '^<<storm>>' "$eddy" sim --replay "$scratch/scenario" --minimise-budget 0
for way in gossip token ping-pong; do
	check "$way is none" is_chatty $way --node-count 2 --transit 600
done
check 'a token stays below the limit on messages' is_chatty token --node-count 2 --recovery 7
check 'gossip beside a thread is none' is_chatty thread-gossip --node-count 2 --latency 20
check 'retries during a partition are none' is_chatty resend --node-count 2 --nemesis partition --nemesis-interval 0.3
check 'contention is none' is_chatty cas --node-count 2 --concurrency 20 --rate 200 --latency 2
check 'a countdown is none' is_chatty ttl --node-count 4 --topology total --rate 50 --latency 100
check 'gossip of news is none' is_chatty on-change --node-count 3 --topology total --rate 200 --latency 20
finish
