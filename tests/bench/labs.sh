#!/bin/bash
#
# `make bench PARTS=labs`: the processor time of `eddy lab` for a complete solution of each lab on retries and
# membership, and how that time grows with the number of runs. Prints Markdown.
#
#	LANGUAGES='c python'	the languages of the solutions

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
. tests/programs/labs/lib.sh
export XDG_CACHE_HOME="$scratch/cache"
student=$scratch/student
declare -A suffixes=([c]=c [python]=py)

# seconds FLAG...: prints the processor time of the lab, or nothing if the solution fails.
seconds() {
	"$build/bench/usage" "$scratch/usage" "$eddy" lab --in "$student" --secret secret "$@" >"$scratch/output" 2>&1 &&
		awk '{ printf "%.1f", $1 + $2 }' "$scratch/usage"
}

# growth: prints how many times as long ten times as many runs take.
growth() {
	local few many

	few=$(seconds --stage 3 --run 1 --rates 3) && many=$(seconds --stage 3 --run 1 --rates 30) && calc %.1f "$many / $few"
}

table 'processor time of a complete solution'
for lab in lin-kv-exactly-once lin-kv-primary-backup lin-kv-shards; do
	for language in ${LANGUAGES:-c python}; do
		rm -rf "$student"
		"$eddy" lab start $lab --lang "$language" --out "$student" >/dev/null || exit 1
		solve $lab "${suffixes[$language]}" "$student"
		row "\`$lab\` in $language, all stages" "$(seconds)" s
		row 'ten times as many runs of stage 3' "$(growth)" 'times as long' '<=' 15
	done
done
command_line 'eddy lab --in STUDENT --secret secret [--stage 3 --run 1 --rates 3|30]'
