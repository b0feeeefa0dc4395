#!/bin/sh
#
# --spare, --max-down and --down-gap hold for drawn faults, for the adversary's, and for those of a scenario.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$build/bin/eddy

# keeps MAX_DOWN GAP FLAGS...: records some runs, checks their faults, and replays them.
keeps() {
	most=$1 gap=$2
	shift 2
	for seed in 1 2 3 4 5 6; do
		"$eddy" sim lin-kv --node-count 5 --time-limit 40 --nemesis kill,pause,partition,retry --nemesis-interval 1 \
			--spare n0 --max-down "$most" --down-gap "$gap" --seed $seed --record "$scratch/run-$seed" "$@" \
			-- --data-dir data >"$scratch/first" 2>&1 || { cat "$scratch/first" && return 1; }
		"$eddy" sim --replay "$scratch/run-$seed" >"$scratch/again" 2>&1 || { cat "$scratch/again" && return 1; }
	done
	tests/programs/extending/bounded.py "$most" "$gap" n0 "$scratch"/run-?
}

# replay FLAGS FAULT...: replays these faults under the bounds.
replay() {
	printf '%s\n' 'format 3' "run -w echo --node echo --node-count 3 --nemesis kill $1" 'op 0 0 echo "a"' 'op 20 0 echo "b"' \
		>"$scratch/listed"
	shift
	printf 'fault %s\n' "$@" >>"$scratch/listed"
	unwrapped "$eddy" sim --replay "$scratch/listed"
}

check 'a scenario within the bounds' replay '--max-down 1' '5 kill n1' '6 restart n1' '11 kill n2' '12 restart n2'
check 'a spared node is not killed' says 2 'node of --spare' replay '--spare n1' '5 kill n1'
check 'a second node is not killed' says 2 'more nodes than --max-down' replay '--max-down 1 --down-gap 0' '5 kill n1' '6 kill n2'
check 'a kill does not come early' says 2 'time of --down-gap' replay '--max-down 1' '5 kill n1' '6 restart n1' '10 kill n2'
check 'a misspelt name is refused' says 254 "no node 'n7'" "$eddy" sim echo --node-count 3 --spare n7

check 'a run that is shorter than the rest has faults, too' expect 1 "$eddy" sim broadcast broken:broadcast-once -q \
	--node-count 3 --rate 20 --time-limit 4 --nemesis pause,partition --nemesis-interval 1 --max-down 1 --seeds 9 --minimise=false

# Each kind gets a turn before any gets its second one.
take_turns() {
	"$eddy" sim echo --node-count 3 --time-limit 1 --nemesis kill,pause,disk --max-down 1 --seed "$1" --record "$scratch/turns" &&
		[ "$(awk '$3 == "start" && n++ < 3 { print $4 }' "$scratch/turns" | sort | tr '\n' ' ')" = 'disk kill pause ' ]
}

for seed in 1 2 3; do
	check "three kinds take turns, seed $seed" take_turns $seed
done

# sweep FLAG...
sweep() { "$eddy" sim echo --time-limit 2 --nemesis-interval 0.2 --seeds 3 --summary "$scratch/summary" "$@"; }
spared='--node-count 2 --spare n0,n1 --nemesis partition,kill'
# shellcheck disable=SC2086 # flags that are words
check 'a sweep without the named kills is unknown' expect 2 sweep $spared --part "$scratch/part" --junit "$scratch/junit"
check 'its summary names them' has_line '"untested_faults": "kill"' "$scratch/summary"
check 'so does its report' has_line 'nemesis kill' "$scratch/junit"
check 'its merge is unknown, too' expect 2 "$eddy" merge --seeds 1..3 "$scratch/part"
check 'a partition counts even if it drops nothing' sweep --node-count 2 --nemesis partition
check 'a single node needs none' sweep --node-count 1 --nemesis partition

spared_survive() { # SEED
	"$eddy" sim lin-kv --node-count 3 --time-limit 2 --nemesis kill --liveness 30 --core majority,death --spare n0,n2 \
		--seed "$1" --store "$scratch/survivors" -- --data-dir data &&
		grep -F ':survivors {:nodes ["n0" "n2"]' "$scratch/survivors/latest/results.edn"
}

for seed in 1 2 3 4; do
	check "a lasting death finds the one node that is not spared, seed $seed" spared_survive $seed
done
check 'lin-kv runs with twelve nodes' "$eddy" sim lin-kv --node-count 12 --rate 50 --time-limit 10 --nemesis partition \
	--nemesis-interval 1
check 'every one of eleven nodes reads and writes' "$eddy" sim lin-kv --node-count 11 --concurrency 2n --liveness 10 \
	--time-limit 10 --rate 20
check 'a wrong node is still caught in a large cluster' expect 1 "$eddy" sim lin-kv-plain --node-count 12 --rate 100 --time-limit 10 \
	--nemesis retry --minimise-budget 0
check "but not in Maelstrom's way" says 254 'at most 10 nodes' unwrapped "$eddy" sim lin-kv --node-count 12 --concurrency 2n --as-maelstrom

has python3 || finish
check 'one at a time, with a rest' keeps 1 3
check 'two at a time, without one' keeps 2 0
check 'under the adversary, with a rest' keeps 1 2 --adversary mixed
check 'under the adversary, without one' keeps 2 0 --adversary mixed
finish
