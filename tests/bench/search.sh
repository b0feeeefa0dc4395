#!/bin/bash
#
# `make bench PARTS=search`: how soon a swarm finds planted bugs. Prints Markdown, and fails if a limit is missed. It
# takes about an hour.
#
#	ROUNDS=3		ranges of seeds, which start at 1, 1000001, ...; the figures are their medians
#	SEEDS=1000		seeds in a range; a bug that none of them shows is missed
#	MUTANTS='DIR...'	folders of patches in place of tests/broken/mutants
#	NAMES='NAME...'		only these patches
#	JOBS=1			seeds at a time; with more, the times include runs beyond the failing one
#
# A mutant patches an engine or a node. It begins with lines "Key: value":
#
#	Bug:		one sentence
#	Node:		the node that has the bug
#	Run:		-w WORKLOAD and flags of eddy sim [-- of the node]
#	Breaks:		an execution in which the node breaks a promise
#	Harmless:	why there is no such execution; the patch is then listed, and not counted
#
# The patches in tests/broken/raft/ are for tests/programs/search/raft.py, which runs once plain and once with claims.

set -u
cd "$(dirname "$0")/../.." || exit 1
[ -n "${COMPILE:-}" ] || exec make -s bench-search # which builds, and comes back with the compiler's flags
. tests/scripts/lib.sh
. tests/tools/gallery/patches.sh
. tests/bench/figures.sh
rounds=${ROUNDS:-3}
seeds=${SEEDS:-1000}
stride=1000000 # from the first seed of a range to that of the next
sweep_flags=(--minimise-budget 0 -q --jobs "${JOBS:-1}")
python_flags=(-w lin-kv --cooperative --swarm --nemesis 'partition,kill,pause,loss,duplicate,slow')

# ---- one bug ----------------------------------------------------------------------

# sweep FIRST LAST EDDY ARGUMENT...: sweeps these seeds until one fails, and returns the exit status of eddy.
sweep() {
	rm -f "$scratch/summary"
	"$3" sim --seeds "$1..$2" --summary "$scratch/summary" "${sweep_flags[@]}" "${@:4}" \
		>"$scratch/output" 2>&1 </dev/null
}

# summary KEY: prints a number of the last sweep, if it has one.
summary() { sed -n "s/.*\"$1\": \([0-9]*\).*/\1/p" "$scratch/summary"; }

# Prints the failing seed of the last sweep. There is none if the sweep only failed because nothing succeeded.
failing_seed() { summary first_failing_seed; }

# search FIRST: sweeps a range with the command in $broken. Prints the runs and CPU seconds until the bug is found, or
# "inf inf" and the runs in vain. It goes on behind a run that is unknown, and behind one that also fails with the
# command in $right.
search() {
	local last=$(($1 + seeds - 1)) seed=$(($1 - 1)) runs=0 status TIMEFORMAT='%U %S'

	: >"$scratch/times"
	while [ "$seed" -lt $last ]; do
		{ time sweep $((seed + 1)) $last "${broken[@]}"; } 2>>"$scratch/times"
		status=$?
		if [ ! -e "$scratch/summary" ] || { [ $status -gt 2 ] && [ $status -ne 255 ]; }; then
			cat "$scratch/output" >&2
			return 1
		fi
		runs=$((runs + $(summary runs)))
		seed=$(failing_seed)
		[ -n "$seed" ] || break
		[ $status -ne 2 ] || continue
		sweep "$seed" "$seed" "${right[@]}"
		if [ -z "$(failing_seed)" ]; then
			awk -v runs=$runs '{ s += $1 + $2 } END { print runs, s, runs }' "$scratch/times"
			return
		fi
		echo "seed $seed also fails without the bug: ${right[*]}" >&2
	done
	echo inf inf $runs
}

# middle COLUMN: prints the median over the rounds. Of two in the middle it takes the worse one.
middle() { cut -d ' ' -f "$1" "$scratch/rounds" | sort -g | sed -n "$((rounds / 2 + 1))p"; }

# Prints the two cells of a bug: its median runs and CPU seconds.
measure() {
	local round

	for ((round = 0; round < rounds; round++)); do
		search $((round * stride + 1)) || return
	done >"$scratch/rounds"
	if [ "$(middle 1)" = inf ]; then
		echo "none in $(middle 3) | "
	else
		echo "$(middle 1) | $(calc %.1f "$(middle 2)")"
	fi
}

# mutant PATCH: measures a mutant.
mutant() {
	local arguments

	patch_copies "$1" "$scratch/mutant" >&2 && patch_link "$scratch/mutant" "$build" >&2 || return
	read -ra arguments <<<"--node $(patch_field "$1" Node) $(patch_field "$1" Run)"
	broken=("$scratch/mutant/eddy" "${arguments[@]}")
	right=("$build/bin/eddy" "${arguments[@]}")
	measure
}

# python_bug PATCH [-- ARGUMENT]: measures a bug of the Raft in Python.
python_bug() {
	patch_copies "$1" "$scratch/python" >&2 && cp tests/programs/search/turns.py "$scratch/python/tests/programs/search" || return
	broken=("$build/bin/eddy" "${python_flags[@]}" --bin "$scratch/python/tests/programs/search/raft.py" "${@:2}")
	right=("$build/bin/eddy" "${python_flags[@]}" --bin tests/programs/search/raft.py "${@:2}")
	measure
}

# ---- tables -----------------------------------------------------------------------

# Prints the head of a table of bugs.
bug_table() { printf '\n| %s | runs | CPU s |\n|---|---|---|\n' "$1"; }

# bug_row GROUP mutant|python_bug PATCH [ARGUMENT...]: prints the row of a bug, if NAMES selects it. The rows that count
# are also kept in the file of their group.
bug_row() {
	local group=$1 kind=$2 patch name harmless cells
	patch=$(realpath "$3")
	name=$(basename "$3" .patch)
	shift 3

	[[ -z ${NAMES:-} || " $NAMES " == *" $name "* ]] || return 0
	harmless=$(patch_field "$patch" Harmless)
	if [ -n "$harmless" ]; then
		echo "| $name (harmless: $harmless) | | |"
		return
	fi
	cells=$("$kind" "$patch" "$@" || echo 'NOT measured | ')
	echo "| $name | $cells |" | tee -a "$scratch/group-$group"
}

# found GROUP RUNS: prints how many bugs were found within so many runs, and of how many.
found() {
	awk -F ' *[|] *' -v most="$2" '{ found += $3 ~ /^[0-9]+$/ && $3 <= most } END { print found + 0, NR }' \
		"$scratch/group-$1"
}

# share GROUP WHAT RUNS PERCENT: prints the row of a limit, unless NAMES has left the group empty.
share() {
	local count all

	[ -e "$scratch/group-$1" ] || return 0
	read -r count all < <(found "$1" "$3")
	row "$2 within $3 seeds" "$(calc %.1f "100 * $count / $all")" "% ($count of $all)" '>=' "$4"
}

# ---- all of it --------------------------------------------------------------------

echo "Runs and CPU seconds until a swarm finds a bug: medians of $rounds ranges of at most $seeds seeds."
bug_table mutant
for folder in ${MUTANTS:-tests/broken/mutants}; do
	for patch in "$folder"/*.patch; do
		bug_row mutants mutant "$patch"
	done
done
bug_table 'Raft in Python'
for patch in tests/broken/raft/*.patch; do
	bug_row plain python_bug "$patch"
done
bug_table 'Raft in Python, with claims'
for patch in tests/broken/raft/*.patch; do
	bug_row claims python_bug "$patch" -- --claims
done
echo
table found
{
	share mutants mutants 1000 95
	share mutants mutants 300 85
	share plain 'bugs in Python' 300 100
	share claims 'bugs in Python, with claims,' 100 100
} >"$scratch/shares"
[ -s "$scratch/shares" ] || row "no bug to count${NAMES:+ among $NAMES}" '' >"$scratch/shares"
cat "$scratch/shares"
command_line "eddy sim --node NODE -w WORKLOAD --swarm --seeds 1..$seeds ${sweep_flags[*]} --summary FILE"
command_line "eddy sim ${python_flags[*]} --bin raft.py ... [-- --claims]"
! grep -q 'NOT reached' "$scratch/shares"
