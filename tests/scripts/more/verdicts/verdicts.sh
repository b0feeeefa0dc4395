#!/bin/sh
#
# "Valid" can be trusted: nodes that shirk fail, eddy says what it has tried and
# why it cannot tell, and right nodes pass in slow networks and large clusters.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='verdicts: '

sim() { "$build/bin/eddy" sim --minimise-budget 0 "$@"; }

# shirks STATUS PATTERN WORKLOAD VICE [FLAG...]
shirks() {
	status=$1 pattern=$2 workload=$3 vice=$4
	shift 4
	check "$workload $vice $*" says "$status" "$pattern" sim -w "$workload" --bin tests/programs/vtime/shirker.py --cooperative \
		--node-count 1 --concurrency 4n --rate 30 --time-limit 30 "$@" -- "$workload" "$vice"
}

for workload in lin-kv bank lock; do
	shirks 0 'all valid$' $workload '' --seeds 1..3 --strict
done
shirks 1 '<<never-succeeded>>' lin-kv refuses --seeds 1..3 --junit "$scratch/junit"
check 'the report for CI says so' has_line '<<never-succeeded>>' "$scratch/junit"
shirks 2 '^no cas succeeded in any seed' lin-kv refuses --seeds 1..3 --time-limit 1 --rate 3
shirks 1 :always-refused txn-list-append reads --seeds 1..2
shirks 1 '^Invalid' lin-kv refuses --swarm --seed 1 --liveness 0 --clients plain
shirks 2 'no operation succeeded on any path' lin-kv refuses --concurrency 2 --explore --ops 2
shirks 2 '^Unknown: no final read succeeded at n0' pn-counter forgets
shirks 1 :always-refused pn-counter stays-zero --seeds 1..2
shirks 2 '^Unknown: no final read succeeded at n0' g-set dodges
shirks 0 '^warning: no final read succeeded at n0' g-set dodges --as-maelstrom
shirks 0 '^Valid' g-set stumbles
shirks 2 '^Unknown: n0 failed to answer its last read' txn-rw-register dodges -c read-uncommitted --max-txn-length 1
shirks 0 '^warning: n0 failed to answer its last read' txn-rw-register dodges -c read-uncommitted --max-txn-length 1 \
	--as-maelstrom
shirks 1 '<<request-refused node=n0 request=\{"type":"add","element":[0-9]*\} error=abort...>>' g-set picky
shirks 1 ':refused-request' g-set picky --swarm --seeds 1..20
shirks 0 '^warning: n0 refused \{"type":"add"' g-set picky --as-maelstrom
shirks 0 '^warning: <<may-shed-load>>' g-set sheds
shirks 0 'all valid$' g-set sheds --seeds 1..3 --nemesis pause --recovery 2
shirks 1 '<<refused-when-retried before=<<refused-for-good node=n0 kind=an add>>>>' g-set too-busy
shirks 1 ':refused-request' g-set too-busy --seeds 1..2
shirks 1 'n0 refused \{"type":"transfer"' bank picky --as-maelstrom

# stored STATUS VICE FLAG...: eddy check must judge the stored run of a picky node as the run did.
stored() {
	stored_status=$1 stored_vice=$2
	shift 2
	says "$stored_status" refused sim -w g-set --bin tests/programs/vtime/shirker.py --cooperative --node-count 1 \
		--store "$scratch/store" "$@" -- g-set "$stored_vice" &&
		expect "$stored_status" "$build/bin/eddy" check "$scratch/store/latest"
}
check 'eddy check finds the refusals of a run' stored 1 picky
check 'also those that only a recheck has proved' stored 1 too-busy
check 'eddy check passes them with --as-maelstrom' stored 0 picky --as-maelstrom
shirks 1 '<<register-should-hold before=<<register-error kind=write key=[0-9]* code=20>>>>' lin-kv false-20 --strict
shirks 0 '^warning: key .*Jepsen ignores' lin-kv null --as-maelstrom
shirks 0 '^warning in 2 of 2 runs' lin-kv false-22 --seeds 1..2 --as-maelstrom --summary "$scratch/summary"
check 'the summary counts them' grep -q '"warnings": 2' "$scratch/summary"
shirks 1 '<<register-should-hold before=<<register-read key=[0-9]* value=n...>>>>' lin-kv null --strict
shirks 1 '<<register-should-hold before=<<register-error kind=cas key=[0-9]* code=22>>>>' lin-kv false-22 --swarm --seeds 1..3
shirks 1 '<<bank-out-of-bounds kind=read>>' bank cached
shirks 1 '<<bank-out-of-bounds kind=snapshot account=...<<bank-money-in-flight>>>>' bank frozen
shirks 1 'The snapshot at .* account .\. ' bank never-arrives --rate 1 --time-limit 200
shirks 1 ':false-refusal' bank keeps-one
shirks 1 '<<kind-always-refused kind=transfer>>' bank tires
shirks 1 '<<lock-holder-refused kind=release...>>' lock clings
shirks 1 '<<election-unknown-node>>' election ghost
shirks 1 ':release-ignored' lock deaf
shirks 1 ':lock-stuck' lock tires --latency 100
shirks 1 ':unstored-value' cache alone
shirks 1 ':changing-leader' election spins --node-count 3
shirks 1 'which was dead' election constant --node-count 3 --rate 5 --nemesis kill --seeds 1..100
shirks 1 'which was cut off' election constant --node-count 3 --rate 5 --swarm --seeds 1..100

# Messages take time.
shirks 1 'first failing seed [123];' g-counter races --node-count 3 --rate 100 --time-limit 5 --seeds 1..3
shirks 0 '^Valid' g-counter races --node-count 3 --rate 100 --time-limit 5 --transit 0
shirks 0 '^Valid' echo rally --node-count 2 --concurrency 1 --time-limit 1
for latency in 0 100; do # but none overtakes init
	shirks 0 'all valid$' echo gossips --node-count 2 --latency $latency --rate 5000 --time-limit 1 --nemesis kill \
		--nemesis-interval 0.05 --concurrency 3000 --seeds 1..1 -q
done

shirks 1 '^Invalid' causal refuses --time-limit 5 --seeds 1..2
shirks 1 :always-refused g-set refuses --time-limit 2 --recovery 1 --seeds 1..2 # eddy waits for the start to end
shirks 1 ':refused-request' g-set refuses # no start takes so long
check 'a seed without any add does not fail a sweep' says 0 'all valid$' sim -w g-set --node g-set --rate 0.2 \
	--time-limit 10 --seeds 1..50
check 'a search asks for no progress' says 0 'all were valid$' sim -w limit --node limit-bucket --node-count 2 \
	--concurrency 2n --explore --states 200
check 'too soon for members' says 2 '^Unknown: no client asked' sim -w members --node members-swim --time-limit 2 --recovery 1
check 'little was tried' says 0 '^Tried: .* 0 faults\. For more: --rate 100 --nemesis partition$' sim -w echo --node echo
check 'faults need time' says 0 'For more: --rate 100 --time-limit 60 --nemesis partition$' sim -w bank --node bank-2pc \
	--time-limit 10
check 'members need kills' says 0 'For more: .*--nemesis kill$' sim -w members --node members-swim
check 'faults that hit nobody' says 0 '; 0 faults\.' sim -w echo --node echo --node-count 1 --nemesis partition,lie
check 'much was tried' says 0 '^Tried: .* faults\.$' sim -w register --node register-abd --latency 50 --rate 50 \
	--nemesis partition --seeds 1..2

printf '%s\n' 'format 2' 'run -w register --node register-abd --node-count 2 --latency 10' 'op 3 0 write [0 1]' \
	'op 3.001 1 write [0 2]' 'op 4 0 read [0 nil]' 'fault 5 start kill - {"n0" []}' 'op 6 1 read [0 nil]' >"$scratch/four"
check 'what a scenario tried' says 0 '^Tried: 3 of 4 operations succeeded, 2 of them overlapping; 1 fault\.$' \
	sim --replay "$scratch/four"
old=tests/recorded/data/1/scenarios
check 'a replay that ends otherwise' says 0 "recorded as 'workload:lost', but now ends as 'valid'" \
	sim --replay $old/g-set-faults --node g-set -- --data-dir disk
for scenario in "$old"/*-*; do
	check "${scenario##*/} ends as recorded" \
		test -z "$("$build/bin/eddy" sim --replay "$scenario" 2>&1 | sed "s,$scenario,,g" | grep recorded)"
done
check 'an old scenario keeps its timing' says 1 '^hash db69eaf4b6ae83a2 ' sim --replay $old/broadcast-lost

# serves WORKLOAD NODE FLAG...
serves() {
	workload=$1 node=$2
	shift 2
	check "$node $*" says 0 'all valid$' sim -w "$workload" --node "$node" --strict --seeds 1..5 "$@"
}

for latency in 250 300 400 500; do
	for node in lin-kv lin-kv-sharded lin-kv-chain; do
		serves lin-kv $node --concurrency 2n --latency $latency --liveness 60
	done
	serves lock lock-lease --latency $latency --liveness 60
done
for pair in election:election-ring cache:cache causal:causal-total g-counter:g-counter-seq-kv kafka:kafka-lin-kv; do
	serves "${pair%:*}" "${pair#*:}" --latency 500 --liveness 60
	serves "${pair%:*}" "${pair#*:}" --latency 500 --node-count 25
done
serves election election-raft --swarm --latency 250 --latency-dist exponential --seeds 1..600
serves txn-list-append txn-list-append-mvcc --swarm --latency 300 --key-count 2 --max-txn-length 8 --seeds 1..20
# A definite error for commit_offsets makes Maelstrom's client skip messages.
serves kafka kafka-lin-kv --node-count 1 --concurrency 4 --key-count 1 --nemesis service --nemesis-interval 5 \
	--seeds 1..40
# It takes three requests at a time, and is slower than the first probes of --liveness come.
serves lin-kv lin-kv-pbft --node-count 4 --concurrency 4n --latency 50 --nemesis lie --time-limit 1 --liveness 60 \
	--clients unique --seeds 1..5 -- --small-limits 9063
serves broadcast broadcast-flood --swarm --latency 500 --node-count 25 --topology line --seeds 1..100
serves limit limit-bucket --rate 30 --nemesis duplicate
check 'flags that a workload cannot run are refused' says 254 'concurrency 2n' \
	sim -w lin-kv --node lin-kv-proxy --node-count 2 --rate 30 --time-limit 3
finish
