#!/bin/sh
#
# A pass claims only what was tested, and a run has the same verdict in every command. spoiled.sh and figures.sh have
# the general tests of replies and of budgets.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='evidence: '
programs=$PWD/tests/programs/evidence eddy=$(cd "$build" && pwd)/bin/eddy
export XDG_CACHE_HOME="$scratch/cache"
cd "$scratch" || exit 1
has_python 9 || skip_rest "${about}no python3 from 3.9 on"

sim() { "$eddy" sim --minimise=false "$@"; }

# scant WORKLOAD MODE FLAG...
scant() {
	workload=$1 mode=$2
	shift 2
	sim -w "$workload" --bin "$programs/scant.py" --cooperative --node-count 1 --rate 20 --time-limit 4 "$@" -- "$mode"
}

# scenario NAME FLAGS LINE...
scenario() (
	name=$1 flags=$2
	shift 2
	printf '%s\n' 'format 3' "run $flags" "$@" >"$name"
)

# ---- nodes that stop serving

check 'a node that starts refusing writes fails' says 1 '<<refused-when-retried before=.*write.*>>' \
	unwrapped scant lin-kv tires --concurrency 2 --time-limit 6
check 'also in a sweep' says 1 'first failing seed 1;' scant lin-kv tires --concurrency 2 --time-limit 6 --seeds 1..3
check 'one that serves again after the run passes' says 0 '^Valid' scant lin-kv naps --concurrency 2 --time-limit 6
check 'a long series fails' says 1 :always-refused scant lin-kv tires --concurrency 2 --time-limit 20 --store store
check 'also as a stored history' says 1 . "$eddy" check store/latest/history.edn
check 'a counter that only adds 0 fails' says 1 :always-refused scant g-counter stays-zero
check "but not in Maelstrom's way" says 0 '^Valid for Maelstrom, but <<kind-refused-for-good>>' \
	scant g-counter stays-zero --time-limit 20 --as-maelstrom
scenario zeros '-w g-counter --node-count 1' 'demand successes' 'op 1 0 add 0' 'op 2 0 add 3' 'final 20 0 read nil'
check 'one refused add proves nothing, and passes nothing' says 2 'no add that raises succeeded' \
	sim --replay zeros --bin "$programs/scant.py" --cooperative -- stays-zero

# ---- alone and in a sweep

# agrees COMMAND...: each of some seeds has the same status alone and as a sweep of one seed.
agrees() {
	for seed in 1 2 3 4 5 6; do
		"$@" -q --seed $seed >/dev/null
		expect $? "$@" -q --seeds $seed..$seed || return
	done
}
check 'short runs of Raft agree' agrees sim lin-kv --time-limit 2
check 'so do runs with hardly any operation' agrees sim g-set --rate 0.2 --time-limit 3
check 'and with hardly any transaction' agrees sim txn-list-append --node-count 1 --rate 1 --time-limit 2
check 'and short runs that miss a budget' agrees sim lin-kv --time-limit 1 --budgets 'peers<=1'
check 'and the seeds of a swarm' agrees sim lin-kv --swarm --time-limit 1 --liveness 0

moody() { scant g-set moody --time-limit 2 --jobs 1 -q "$@"; }
statuses=$(for seed in 1 2 3 4 5 6 7 8 9 10 11 12; do moody --seed $seed >/dev/null 2>&1; printf %s $?; done)
before=${statuses%%21*}
unknown=$((${#before} + 1))
check "an invalid seed follows an unknown one in $statuses" test "$before" != "$statuses"
check 'the sweep continues to it' says 1 "^first failing seed $((unknown + 1));" \
	moody --seeds $unknown..12 --summary summary --part part
check 'its totals agree' has_line ': 2 runs, .*: not valid$'
check 'and so does its summary' has_line "\"unknown\": 1, \"first_failing_seed\": $((unknown + 1))" summary
check 'and a merge' says 1 "^first failing seed $((unknown + 1));" "$eddy" merge --seeds $unknown..12 part
check 'a sweep with only that unknown seed is unknown' says 2 ': unknown$' moody --seeds $unknown..$unknown

# ---- correct programs

for mode in objects mixed surrogates; do
	check "ids may be $mode" says 0 '^Valid' scant unique-ids $mode --node-count 2
done
check 'equal objects are duplicates' says 1 '<<id-repeated>>' scant unique-ids equal-objects --node-count 2
check 'objects have no order' says 2 'cannot be compared' scant unique-ids objects --ordered-ids 10
check 'Maelstrom cannot sort them' says 2 'cannot be compared' scant unique-ids objects --as-maelstrom
check 'and it confuses surrogates' says 1 '<<id-repeated>>' scant unique-ids surrogates --as-maelstrom

for finals in conclude 'inspect none'; do
	scenario words '-w kafka --node kafka-plain --node-count 3 --latency 100' 'op 0 0 send [[:send "orders" 7]]' \
		'op 1 1 assign ["orders"]' 'op 1.1 1 poll [[:poll]]' 'fault 0.101 drop n1 n0 0' "$finals"
	check "a word is a key, with '$finals'" says 0 '^Valid' sim words
done

# ---- scenarios

scenario twice '-w broadcast --node broadcast-plain --node-count 2' 'op 1 0 broadcast 4' 'op 2 1 broadcast 4'
check 'a value that is added twice has no verdict' says 2 '^Unknown: <<cannot-judge-operation refusal=line 4: ...>>' \
	sim twice --transcript --store store
check 'but both requests are sent' test "$(grep -c ':type :ok, .*:f :broadcast' store/latest/history.edn)" = 2
check 'and the stored run opens' says 0 'line 4' "$eddy" why store/latest
scenario odd '-w bank --node bank-2pc' 'op 1 0 transfer {:from 0}' 'op 2 0 read nil'
check 'a scenario opens even if no client can send an operation' says 2 '^Unknown: <<cannot-judge-operation>>' sim odd

scenario missed '-w broadcast --node broadcast-plain --node-count 2' 'op 1 0 broadcast 7' 'fault 3 drop n0 n1 0' conclude
check 'a drop without a message leaves no verdict' says 2 '^Unknown: the fault <<hit-nothing>>' sim missed
check "in Maelstrom's way it gets a warning" says 0 '^warning: the fault <<hit-nothing>>' sim missed --as-maelstrom

check 'a crash in a timer is shrunk' says 255 'shrunk to' \
	unwrapped scant echo timer --minimise --scenario timer.scenario
check 'to a scenario that crashes' says 255 ZeroDivisionError sim timer.scenario

# ---- what was tried

check 'a partition without messages counts for nothing' says 0 '^Tried: .*; 0 faults\.' \
	sim echo --node-count 3 --nemesis partition,loss,duplicate,slow,disk --nemesis-interval 1
scenario cuts '-w broadcast --node broadcast-plain --node-count 2' 'op 3 0 broadcast 7' 'fault 0.1 cut n0 n1' \
	'fault 0.2 heal n0 n1' 'fault 2.5 cut n0 n1' 'fault 5 heal n0 n1' conclude
check 'of two cuts, only the one with a message counts' says 0 '^Tried: .*; 1 fault\.' sim cuts
for fault in partition loss duplicate slow disk kill pause clock; do
	check "$fault counts if it touches something" says 0 '^Tried: .*; [1-9][0-9]* faults?\.' \
		sim lin-kv --nemesis $fault --nemesis-interval 2 --rate 20 --time-limit 20 --liveness 60 -- --data-dir disk
done
for fault in service lag; do
	check "$fault counts if it touches something" says 0 '^Tried: .*; [1-9][0-9]* faults?\.' \
		sim g-counter-seq-kv --nemesis $fault --nemesis-interval 2 --rate 20 --time-limit 20
done
scenario refusals '-w lin-kv --node lin-kv --node-count 1 --concurrency 2' 'op 3 0 read [0 nil]' 'op 4 0 write [0 1]' 'op 5 0 cas [0 [2 3]]'
check 'correct refusals are counted apart' says 0 '^Tried: 1 of 3 .*; 2 correct refusals; ' sim refusals

# ---- the models of a workload outside the tree

# modelled MODEL [wrong]
modelled() {
	MODEL=$1 "$eddy" sim -w "$programs/models" --bin "$programs/models/workload.py" --cooperative --node-count 1 \
		--concurrency 1 --rate 20 --time-limit 3 --minimise=false -q -- node "$@"
}
keyed() (export KEYS=2 && "$@")

models=$("$eddy" list | awk '/^[Mm]odels/ { is_on = 1; next } !/^ / { is_on = 0 } is_on { print $1 }')
check 'eddy lists models' test -n "$models"
for model in $models; do
	check "$model passes a correct node" says 0 '^Valid' modelled $model
	check "$model fails a wrong one" says 1 '^Invalid' modelled $model wrong
done
for model in kv register fifo-queue counter; do
	check "$model judges each key by itself" says 0 '^Valid' keyed modelled $model
	check 'and fails a wrong node' says 1 '^Invalid' keyed modelled $model wrong
done
finish
