#!/bin/bash
#
# A swarm must still find Figure 8 of the Raft paper and late replies, by what clients see alone. And the table of the
# gallery must say what its patches do, and its check of rows must reject false ones.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/tools/gallery/patches.sh

# finds NAME SEEDS TACTIC: a swarm finds that bug of the Raft in Python, and the right one passes the same seed.
finds() {
	local swarm=("$build/bin/eddy" sim -w lin-kv --cooperative --swarm --nemesis 'partition,slow,duplicate'
		--adversary "$3" --node-count 3 --minimise-budget 0 --turn-limit 600)
	local seed

	patch_copies "tests/broken/raft/$1.patch" "$scratch/raft" || return
	cp tests/programs/search/turns.py "$scratch/raft/tests/programs/search"
	"${swarm[@]}" --bin "$scratch/raft/tests/programs/search/raft.py" --seeds "1..$2" >"$scratch/found"
	seed=$(first_failing_seed <"$scratch/found")
	grep 'workload  *invalid' "$scratch/found" && "${swarm[@]}" --bin tests/programs/search/raft.py --seed "$seed" -q
}

table_is_current() { diff <(sed -n '/^| name /,$p' tests/broken/README.md) <(patch_table); }

check 'the table of the gallery is as make renew writes it' table_is_current
if has_python 10; then
	check 'rows.py rejects corrupted screens' tests/tools/gallery/corrupt.py "$build/bin/eddy" "$scratch/store"
	check 'a swarm finds Figure 8' finds commits-old-term 100 isolate
	check 'a swarm finds that old votes count' finds believes-old-votes 10 comeback
else
	echo 'skipped corrupted screens and Figure 8: no python3 from 3.10 on'
fi
finish
