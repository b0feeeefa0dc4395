#!/bin/bash
#
# `make bench PARTS=minimise`: how small and how soon planted bugs are minimised, with default flags and two jobs.
# Prints Markdown, and fails if a limit is missed. It takes about half an hour.
#
#	NAMES='NAME...'		only these bugs of tests/broken/raft/ and tests/broken/; "python" is all of the first
#	JOBS=2			attempts at a time, which does not change the scenarios
#
# The times are those of a whole sweep of the failing seed, with its explanation. Whether anything more can be left out
# of a scenario of the gallery is checked without the minimiser: each line is deleted in turn, and the rest replayed.
# The Python Raft has no such limit, and its scenarios are replayed only whole.

set -u
cd "$(dirname "$0")/../.." || exit 1
[ -n "${COMPILE:-}" ] || exec make -s bench-minimise # which builds, and comes back with the compiler's flags
. tests/scripts/lib.sh
. tests/tools/gallery/patches.sh
. tests/bench/figures.sh
python_flags=(-w lin-kv --cooperative --swarm --nemesis 'partition,kill,pause,loss,duplicate,slow')
scenario=$scratch/scenario

# The first seed at which a swarm finds each bug of the Raft in Python. If runs have shifted, the sweep goes on.
declare -A python_seeds=([accepts-old-leader]=17 [believes-old-replies]=48 [believes-old-votes]=17 [commits-old-term]=25
	[compares-by-length]=21 [installs-stale-snapshot]=14 [log-not-stored]=2 [match-from-own-log]=8
	[no-prev-term-check-in-heartbeats]=24 [no-prev-term-check]=2 [reads-locally]=2 [term-not-stored]=36
	[truncates-on-stale-append]=11 [vote-not-stored]=173)

# ---- one scenario -----------------------------------------------------------------

# outcome EDDY FILE: prints how a scenario ends. A replay tells its signature if the first line has another one. A
# broken invariant ends the process instead. Which operations a stalled node lacks is chance.
outcome() {
	{ echo '# valid' && sed 1d "$2"; } >"$scratch/replayed"
	{ "$1" sim --replay "$scratch/replayed" -q 2>&1 </dev/null || echo "status $?"; } 2>/dev/null |
		sed -n -e "s/.* now ends as '\(liveness\).*/\1/p" -e "s/.* now ends as '\([^']*\)'.*/\1/p" -e '/^status /p' \
			-e '/invariant broken: /{s/.*invariant broken: //;s/[,;(].*//;s/[^ ]*[0-9][^ ]*//g;p;}'
}

# needless EDDY: prints how many operations and faults the scenario does not need, each on its own.
needless() {
	local whole line count=0

	whole=$(outcome "$1" "$scenario")
	[ -n "$whole" ] || return 1
	[ "$group" = gallery ] || { echo - && return; }
	while read -r line; do
		sed "${line}d" "$scenario" >"$scratch/shorter"
		[ "$(outcome "$1" "$scratch/shorter")" != "$whole" ] || count=$((count + 1))
	done < <(grep -n -e '^op ' -e '^fault [^ ]* start ' "$scenario" | cut -d : -f 1)
	echo $count
}

# measure EDDY SEED COMMAND...: sweeps from that seed on. Prints the cells of the bug.
measure() {
	local TIMEFORMAT='%U %S %R' spare

	rm -f "$scenario"
	{ time "${@:3}" --seeds "$2..$(($2 + 999))" --jobs "${JOBS:-2}" --scenario "$scenario" \
		>"$scratch/output" 2>&1 </dev/null; } 2>"$scratch/times"
	if [ ! -e "$scenario" ] || ! spare=$(needless "$1"); then
		tail -n 20 "$scratch/output" >&2
		return 1
	fi
	echo "$(grep -c -e '^op ' -e '^final ' "$scenario") | $(grep -c '^fault [^ ]* start ' "$scenario") | $spare |" \
		"$(awk '{ printf "%.1f | %.1f", $1 + $2, $3 }' "$scratch/times")"
}

python_bug() {
	patch_copies "$2" "$scratch/python" >&2 && cp tests/programs/search/turns.py "$scratch/python/tests/programs/search" &&
		measure "$build/bin/eddy" "${python_seeds[$1]:-1}" \
			"$build/bin/eddy" sim "${python_flags[@]}" --bin "$scratch/python/tests/programs/search/raft.py"
}

gallery_bug() {
	local eddy=$build/gallery/$1/eddy seed

	seed=$(patch_field "$2" Seed)
	patch_copies "$2" "$build/gallery/$1" >&2 && patch_link "$build/gallery/$1" "$build" >&2 &&
		measure "$eddy" "${seed:-1}" patch_simulate "$2" "$eddy"
}

# ---- tables -----------------------------------------------------------------------

# bug_table python|gallery TITLE PATCH...: prints the bugs that NAMES selects, and keeps their rows.
bug_table() {
	local group=$1 title=$2 patch name
	shift 2

	for patch in "$@"; do
		name=$(basename "$patch" .patch)
		[[ -z ${NAMES:-} || " $NAMES " == *" $name "* || " $NAMES " == *" $group "* ]] || continue
		[ -e "$scratch/rows-$group" ] ||
			printf '\n| %s | operations | faults | needless | CPU s | s |\n|---|---|---|---|---|---|\n' "$title"
		echo "| $name | $("${group}_bug" "$name" "$patch" || echo 'inf | inf | inf | inf | inf') |" |
			tee -a "$scratch/rows-$group"
	done
}

# column GROUP NUMBER: prints a column of figures, in ascending order.
column() { awk -F ' *[|] *' -v n="$2" '{ print $(n + 2) }' "$scratch/rows-$1" | sort -g; }

# Of two in the middle it takes the worse one.
middle() { awk '{ v[NR] = $0 } END { print v[int(NR / 2) + 1] }'; }

limits() {
	if [ -e "$scratch/rows-python" ]; then
		row 'Raft in Python: median' "$(column python 1 | middle)" operations '<=' 15
		row 'Raft in Python: median' "$(column python 2 | middle)" faults '<=' 10
		row 'Raft in Python: longest' "$(column python 5 | tail -n 1)" s
	fi
	if [ -e "$scratch/rows-gallery" ]; then
		row 'gallery: an operation or fault can be dropped in' "$(column gallery 3 | grep -cvx 0)" bugs '<=' 0
		row 'gallery: longest' "$(column gallery 5 | tail -n 1)" s
	fi
}

bug_table python 'Raft in Python' tests/broken/raft/*.patch
bug_table gallery gallery tests/broken/*.patch
echo
table minimised
limits >"$scratch/limits"
[ -s "$scratch/limits" ] || row "no bug to count among ${NAMES:-}" '' >"$scratch/limits"
cat "$scratch/limits"
command_line "eddy sim ${python_flags[*]} --bin raft.py --seeds SEED..LAST --jobs ${JOBS:-2}"
! grep -q 'NOT reached' "$scratch/limits"
