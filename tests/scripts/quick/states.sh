#!/bin/sh
#
# Every node but echo reports states that the page can draw, and reporting them does not change the run.
# SEEDS='1 2 3' also tries these seeds of a swarm.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='states: '
eddy=$build/bin/eddy

command -v python3 >/dev/null || skip_rest "${about}no python3"

hash_of() { "$eddy" sim --minimise-budget 0 "$@" | grep -o '^hash [0-9a-f]*'; }

same_run() { # NODE RUN FLAG...
	store=$scratch/stores/$1.$2
	workload=$(awk -v node="$1" '$2 == node { print $1; exit }' "$scratch/cases")
	program=$1
	shift 2
	set -- -w "$workload" --node "$program" "$@"
	plain=$(hash_of "$@") && [ "$(hash_of "$@" --store "$store")" = "$plain" ]
}

"$eddy" cases --list >"$scratch/cases"
echo 'or-set broken:or-set-last-writer' >>"$scratch/cases" # it has no case
mkdir "$scratch/stores"
for file in nodes/*.c nodes/*/*.c broken:broadcast-once broken:counter-maximum broken:kafka-reuses broken:lin-kv-stale \
	broken:or-set-last-writer broken:txn-lost-update broken:unique-ids-counter; do
	node=$(basename "$file" .c)
	[ "$node" != echo ] || continue
	check "$node runs the same" same_run "$node" short --seed 1 --node-count 4 --concurrency 2n --rate 15 \
		--time-limit 3 --latency 10 --nemesis partition --nemesis-interval 1
	for seed in ${SEEDS:-}; do
		check "$node runs the same in swarm $seed" same_run "$node" "$seed" --swarm --seed "$seed"
	done
done
check 'all are well-formed' tests/scripts/quick/states.py "$scratch"/stores/*
check 'all are small' awk 'length > 2048 { print FILENAME; exit 1 }' "$scratch"/stores/*.short/latest/states.jsonl
finish
