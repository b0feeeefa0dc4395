#!/bin/bash
#
# `make renew`: rewrites all that a change has outdated, and lists the files that it has changed. Read their difference
# before you commit it. It first carries reworded findings to the pages (tests/tools/sentences/reword.py). Its parts
# are:
#
#	seed/NAME		the context and the known seed of a planted bug in C
#	scenario/NAME		the context and the scenario of a bug of the Raft in Python
#	bench/simulated		the table of simulated figures in docs/reference/benchmarks.md
#	unit|quick|more/NAME	each test in these folders that reads the variable REWRITE; make builds the unit tests
#
#	tests/tools/renew.sh [--list] [PART...]
#
# A part is skipped if it has passed here before, and its sources have not changed since. SEEDS (2000) limits the sweeps.
# tests/bench/counts is left out on purpose: it guards against slower code, so rewriting it must be a decision.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/parts.sh
. tests/tools/gallery/patches.sh
seeds=${SEEDS:-2000}
stamps=$build/renew

# ---- tests that rewrite what they compare with --------------------------------------

part_unit() { REWRITE=1 check "$1" "$build/unit/$1"; finish; }
part_quick() { SEEDS='' REWRITE=1 "tests/scripts/quick/$1.sh"; }
part_more() { SEEDS='' REWRITE=1 env tests/scripts/more/*/"$1.sh"; }
part_bench() { check "$1" "tests/bench/$1.sh"; finish; }
part_seed() { QUICK='' REWRITE=1 tests/tools/gallery/gallery.sh --brief "$1"; }

# ---- bugs of the Raft in Python, with a scenario ------------------------------------

is_explained() { tests/scripts/more/verdicts/causes.py "$build" "^Raft: $1\\.patch"; }

# A scenario was written or shrunk with care, so it first gets other seeds. Only then does a swarm look for a new one.
part_scenario() {
	local patch=tests/broken/raft/$1.patch scenario=tests/broken/raft/$1.scenario seed
	local broken=(--bin "$scratch/raft/tests/programs/search/raft.py" --turn-limit 600)

	tests/tools/gallery/plant.py "$patch" || return
	! is_explained "$1" >"$said" 2>&1 || { pass "$1 holds" && finish && return; }
	patch_copies "$patch" "$scratch/raft" && cp tests/programs/search/turns.py "$scratch/raft/tests/programs/search" &&
		cp "$scenario" "$scratch/old" || return
	for seed in $(seq 100); do
		sed "/^run /s/ --seed [0-9]*/ --seed $seed/" "$scratch/old" >"$scenario"
		! "$build/bin/eddy" sim --replay "$scenario" -q "${broken[@]}" >/dev/null 2>&1 || continue
		! is_explained "$1" >"$said" 2>&1 || { echo "renewed $scenario: seed $seed" && cat "$said" && return; }
	done
	cp "$scratch/old" "$scenario"
	"$build/bin/eddy" sim -w lin-kv --cooperative --swarm --nemesis partition,kill,pause,loss,duplicate,slow \
		"${broken[@]}" --seeds "1..$seeds" --minimise-work 600 --scenario "$scratch/new" >"$said" 2>&1
	[ -e "$scratch/new" ] || { tail -n 5 "$said" && return 1; }
	sed '/^run /s/ --bin [^ ]*//' "$scratch/new" >"$scenario"
	echo "renewed $scenario: another run, without the comments of the old one"
	is_explained "$1"
}

# ---- what is up to date -------------------------------------------------------------

# Prints the checksum, the size and the path of each file of the project.
checksums() {
	find . \( -name '.?*' -o -name __pycache__ -o -path ./build -o -path "./${build#"$PWD"/}" -o -path ./store \) \
		-prune -o -type f -exec cksum {} + | sed 's, \./, ,' | sort -k 3
}

# stamp_of PART CHECKSUMS: prints a checksum of the files that the part may depend on. No part reads the patch of
# another one, and planted bugs read no pages.
stamp_of() {
	local ignored='patch|scenario'

	[[ $1 != seed/* && $1 != scenario/* ]] || ignored+='|md|svg'
	{ grep -v -E "\.($ignored)\$" "$2" && grep -F "/${1#*/}." "$2"; } | cksum
}

outdated_parts() {
	local part

	while read -r part; do
		[ "$(stamp_of "$part" "$scratch/reworded")" = "$(cat "$stamps/${part/\//+}" 2>/dev/null)" ] || echo "$part"
	done <"$scratch/chosen"
}

# Reads rows, and remembers the parts that have passed.
write_stamps() {
	local part

	mkdir -p "$stamps"
	awk '$3 == 0 && $4 == 0 { print $1 }' | while read -r part; do
		stamp_of "$part" "$scratch/after" >"$stamps/${part/\//+}"
	done
}

# ---- all of them --------------------------------------------------------------------

list_parts() {
	grep -l -E '\$\{?REWRITE|"REWRITE"' tests/unit/*.c tests/scripts/quick/*.sh tests/scripts/more/*/*.sh |
		sed 's,^tests/,,; s,^scripts/,,; s,/.*/,/,; s,\.[a-z]*$,,'
	echo bench/simulated
	printf '%s\n' tests/broken/raft/*.patch tests/broken/*.patch tests/broken/mutants/*.patch |
		sed 's,\.patch$,,; s,^tests/broken/raft/,scenario/,; s,^tests/.*/,seed/,'
}

write_table() {
	{ sed '/^| name /,$d' "$1" && patch_table; } >"$scratch/page" &&
		{ cmp -s "$scratch/page" "$1" || cp "$scratch/page" "$1"; }
}

begin_suite "$@"
checksums >"$scratch/before"
tests/tools/sentences/reword.py || exit
checksums >"$scratch/reworded"
outdated_parts >"$scratch/outdated"
echo "$(grep -c . "$scratch/outdated") of $(grep -c . "$scratch/chosen") parts may be outdated."
run_parts "$processors" <"$scratch/outdated"
write_table tests/broken/README.md
checksums >"$scratch/after"
rows "$scratch/outdated" >"$scratch/table"
write_stamps <"$scratch/table"
[ ! -s "$scratch/table" ] || print_counts <"$scratch/table"
status=$?
diff "$scratch/before" "$scratch/after" | sed -n 's/^> [0-9]* [0-9]* /changed /p' | grep . || echo 'No file has changed.'
[ $status -eq 0 ]
