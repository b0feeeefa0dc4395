#!/bin/bash
#
# `make renew`: keeps the planted bugs alive while the code changes. A patch whose code has moved is written anew. If its
# known seed or scenario no longer shows the bug, a sweep over SEEDS (2000) seeds looks for another. What still holds
# stays as it is. The table in tests/broken/README.md follows the patches. Read the difference before you commit it.
#
#	tests/gallery/renew.sh [NAME...]

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/parts.sh
. tests/gallery/patches.sh
seeds=${SEEDS:-2000}

# move PATCH: succeeds if the patch applies, if need be after it was rewritten.
move() {
	! patch_copies "$1" "$scratch/copies" >/dev/null 2>&1 || return 0
	tests/gallery/move.py "$1" || return
	echo "moved   $1"
}

# ---- bugs in C, with a seed -------------------------------------------------------

# find_seed PATCH EDDY SEED: prints the first later seed that fails. It goes on behind one whose verdict is unknown.
find_seed() {
	local seed=$3 output status=2

	while [ $status -eq 2 ] && [ $((seed += 1)) -le "$seeds" ]; do
		output=$(patch_simulate "$1" "$2" --minimise-budget 0 -q --seeds "$seed..$seeds")
		status=$?
		seed=$(first_failing_seed <<<"$output")
		[ -n "$seed" ] || break
	done
	[ $status -ne 2 ] && [ -n "$seed" ] && echo "$seed"
}

# write_seed PATCH SEED: the line is the last of the description, and is indented like the first.
write_seed() {
	awk -v seed="$2" 'NR == 1 { blank = substr($0, length("Bug:") + 1, 1) }
		!written && /^Seed:/ { next }
		!written && /^(--- |$)/ { print "Seed:" blank seed; written = 1 }
		{ print }' "$1" >"$scratch/written" && cp "$scratch/written" "$1"
}

is_caught() { QUICK=1 tests/gallery/gallery.sh --brief "$1"; }

part_seed() {
	local patch directory=$build/gallery/$1 seed=0
	patch=$(patch_of "$1")

	move "$patch" || return
	if [ -e "${patch%.patch}.scenario" ]; then # it was written by hand
		is_caught "$1"
		return
	elif [ -n "$(patch_field "$patch" Seed)" ] && is_caught "$1" >"$scratch/said" 2>&1; then
		pass "$1 holds"
		finish
		return
	fi
	patch_copies "$patch" "$directory" && patch_link "$directory" "$build" || return
	# A seed may also show the bug in another way than its patch says.
	while seed=$(find_seed "$patch" "$directory/eddy" "$seed"); do
		write_seed "$patch" "$seed"
		is_caught "$1" >"$scratch/said" 2>&1 || continue
		echo "renewed $patch: seed $seed"
		cat "$scratch/said"
		return
	done
	fail "$1: none of $seeds seeds shows it. Try more with SEEDS=n, or narrow its run"
	finish
}

# ---- bugs of the Raft in Python, with a scenario ------------------------------------

is_explained() { tests/more/causes.py "$build" "^Raft: $1\\.patch"; }

# A scenario was written or shrunk with care, so it first gets other seeds. Only then does a swarm look for a new one.
part_scenario() {
	local patch=tests/search/raft/$1.patch scenario=tests/search/raft/$1.scenario seed
	local broken=(--bin "$scratch/raft/tests/search/raft.py" --turn-limit 600)

	move "$patch" || return
	! is_explained "$1" >"$scratch/said" 2>&1 || { pass "$1 holds" && finish && return; }
	patch_copies "$patch" "$scratch/raft" && cp tests/search/turns.py "$scratch/raft/tests/search" &&
		cp "$scenario" "$scratch/old" || return
	for seed in $(seq 100); do
		sed "/^run /s/ --seed [0-9]*/ --seed $seed/" "$scratch/old" >"$scenario"
		! "$build/bin/eddy" sim --replay "$scenario" -q "${broken[@]}" >/dev/null 2>&1 || continue
		! is_explained "$1" >"$scratch/said" 2>&1 || { echo "renewed $scenario: seed $seed" && cat "$scratch/said" && return; }
	done
	cp "$scratch/old" "$scenario"
	"$build/bin/eddy" sim -w lin-kv --cooperative --swarm --nemesis partition,kill,pause,loss,duplicate,slow \
		"${broken[@]}" --seeds "1..$seeds" --minimise-work 600 --scenario "$scratch/new" >"$scratch/said" 2>&1
	[ -e "$scratch/new" ] || { tail -n 5 "$scratch/said" && return 1; }
	sed '/^run /s/ --bin [^ ]*//' "$scratch/new" >"$scenario"
	echo "renewed $scenario: another run, without the comments of the old one"
	is_explained "$1"
}

list_parts() {
	printf '%s\n' tests/search/raft/*.patch tests/broken/*.patch tests/search/mutants/*.patch |
		sed 's,\.patch$,,; s,^tests/search/raft,scenario,; s,^tests/.*/,seed/,'
}

begin_suite "$@"
run_parts "$processors" <"$scratch/chosen"
{ sed '/^| name /,$d' tests/broken/README.md && patch_table; } >"$scratch/page" && cp "$scratch/page" tests/broken/README.md
rows "$scratch/chosen" | print_counts
