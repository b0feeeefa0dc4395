#!/bin/sh
#
# Tests the workloads register and bank: their checkers against brute force, their nodes
# in Python, what their pages show, and how eddy check tells them from the models.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='storage: '
eddy=$build/bin/eddy

# explains STATUS WORDS ARGUMENT...: eddy must end with this status and print the words, however lines are broken.
explains() {
	explains_status=$1 words=$2
	shift 2
	says_text "$explains_status" "$words" unwrapped "$eddy" "$@"
}

check 'sloppy quorums are not linearizable' explains 1 '<<register-should-hold before=<<register-read value=null...>>>>' \
	sim -w register --node register-dynamo --nemesis partition --store "$scratch/dynamo"
check 'nor is their recorded history' explains 1 'does not fit' check -w register "$scratch/dynamo/register/latest"
check 'but they agree in the end' explains 0 ':key-count' check --consistency-models eventual "$scratch/dynamo/register/latest"
check 'majorities need disks' explains 1 '<<register-should-hold before=<<register-read value=null...>>>>' \
	sim -w register --node register-abd --nemesis kill --nemesis-interval 2
check 'so do sloppy quorums' says 1 'write_ok .* is killed .* restarts .*value: null.* It needs: .* is killed' unwrapped "$eddy" \
	sim --minimise-budget 3600 -w register --node register-dynamo --nemesis kill --nemesis-interval 2 --consistency-models eventual
# All rows between the write and the read are requests of clients.
check 'a value that nobody sent' says 1 'whole run:([ >0-9.]+ s c[0-9]+ -> [^>]*)+value: null.( [a-z.-]*:[0-9]+)? It needs:' \
	unwrapped "$eddy" sim -w register --node broken:register-island --consistency-models eventual

check 'a half-done transfer' explains 1 '<<bank-total kind=read node=n1 actual=97 expected=100 (row 3)>>.' \
	sim -w bank --node bank-saga --node-count 3 --latency 50 --time-limit 5 --store "$scratch/saga"
grep -v ':f :snapshot' "$scratch/saga/bank/latest/history.edn" >"$scratch/jepsen.edn"
check "Jepsen's model sees it, too" explains 1 ':first-error' check -m bank --total-amount 100 "$scratch/jepsen.edn"
check 'the end is right' explains 0 ':read-count 3' check --consistency-models eventual "$scratch/jepsen.edn"
check 'two-phase commit blocks' explains 1 'did not vote in time' \
	sim -w bank --node bank-2pc --nemesis kill --availability 0.9 -- --data-dir disk
check 'more nodes than accounts' explains 0 'Valid' sim -w bank --node bank-2pc --node-count 12 --latency 5
check 'no other workload is eventual' explains 254 "has no model 'eventual'" \
	sim -w txn-list-append --node txn-list-append --consistency-models eventual
check 'a model names its workload' explains 254 "has no model 'at-least-once'; consumer-group has" \
	sim -w bank --node bank-2pc --consistency-models at-least-once

for history in "$scratch/dynamo/register" "$scratch/saga/bank"; do
	sed '$s/:type :ok/:type :fail/' "$history/latest/history.edn" >"$scratch/failed.edn"
	check "${history##*/}: a final read that fails" explains 2 'a final read failed' \
		check --consistency-models eventual "$scratch/failed.edn"
	grep -v ':final?' "$history/latest/history.edn" >"$scratch/open.edn"
	check "${history##*/}: no final read" explains 2 'a final read failed, or ' \
		check -w "${history##*/}" --consistency-models eventual "$scratch/open.edn"
done

if command -v python3 >/dev/null; then
	for checker in linearizable converged bank saga; do
		check "brute force: $checker" python3 tests/scripts/more/storage_histories.py "$eddy" "$scratch" $checker
	done
	for workload in register bank; do
		check "$workload in Python" "$eddy" test --store "$scratch" -w $workload --node-count 3 --time-limit 3 \
			--bin workloads/$workload/example.py --recovery 1 --rate 50 --liveness 60
	done
else
	echo 'skipped brute force and nodes in Python for register and bank: no python3'
fi
finish
