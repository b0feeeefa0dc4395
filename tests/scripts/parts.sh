# shellcheck shell=sh disable=SC2154,SC2034 # variables of tests/scripts/lib.sh, and for the suites
#
# Runs the parts of a suite side by side, and tells what each one cost. `make test`, `make test-more`, `make tidy` and
# `make soak` are such suites. Their scripts read this file after tests/scripts/lib.sh, and define:
#
#	list_parts	prints the name of each part, such as unit/test_raft. They start in this order
#	part_KIND	runs a part whose name begins with KIND. The other words of the name are its arguments
#
# A part ends with the line "N passed, N failed". One that fails without such a line counts as one failed check.
#
# ONLY='NAME...' chooses parts. A name is a shell pattern for one or more words in a row: unit, test_raft,
# 'test_raft*', swarm/lin-kv.

only=${ONLY:-}
unset ONLY # a part that runs another suite runs all of it
results=${PART_RESULTS:-$scratch/results}
processors=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)

# ---- choosing -----------------------------------------------------------------

# matching PATTERNS: copies the names on standard input that match one of them.
matching() (
	set -f
	while read -r name; do
		for pattern in ${1:-*}; do
			# shellcheck disable=SC2254 # a pattern
			case /$name/ in */$pattern/*) echo "$name" && break ;; esac
		done
	done
)

# Writes the names of all parts to $scratch/all, and the chosen ones to $scratch/chosen. Refuses an unknown name.
choose_parts() {
	list_parts | awk '!seen[$0]++' >"$scratch/all"
	set -f
	for pattern in $only; do
		! grep -q -x -F -e "$pattern" "$scratch/all" || continue
		[ -z "$(matching "$pattern" <"$scratch/all")" ] || continue
		echo "There is no part '$pattern'. The names of parts begin with:" \
			"$(cut -d / -f 1 "$scratch/all" | sort -u | xargs). \`$0 ${suite:+$suite }--list\` prints them." >&2
		exit 254
	done
	set +f
	matching "$only" <"$scratch/all" >"$scratch/chosen"
}

# ---- running ------------------------------------------------------------------

# Each part leaves two files in $results: NAME.log has its output, and NAME.row has the line
# "NAME PASSED FAILED SKIPPED SECONDS CPU-SECONDS VERSION". The row is written last.

# result_of NAME: prints the path of these files, without the suffix.
result_of() { echo "$results/$(echo "$1" | tr / +)"; }

# run_part NAME: runs one part, and then prints its output in one piece, without its last line.
run_part() {
	kept=$(result_of "$1") began=$(date +%s)
	rm -f "$kept.row"
	(
		words=$(echo "$1" | tr / ' ')
		# shellcheck disable=SC2086 # words
		set -- $words
		kind=$(echo "$1" | tr - _)
		shift
		"part_$kind" "$@"
	) </dev/null >"$kept.log" 2>&1
	status=$?
	times >"$scratch/times"
	awk -v name="$1" -v status=$status -v seconds=$(($(date +%s) - began)) -v version="${PART_VERSION:--}" \
		-v cpu="$(tail -n 1 "$scratch/times")" -v row="$kept.new" '
	function seconds_of(time, numbers) { split(time, numbers, /[ms]/); return 60 * numbers[1] + numbers[2] }
	/^[0-9]+ passed, [0-9]+ failed/ { counted = 1; passed = $1; failed = $3; next }
	/^skipped / { skipped++ }
	{ print }
	END {
		if (failed == 0 && (status != 0 || !counted)) {
			print "FAILED  " name ": exit status " status (counted ? "" : ", and no count of its checks")
			failed = 1
		}
		split(cpu, both, " ")
		printf "%s %d %d %d %d %.1f %s\n", name, passed, failed, skipped, seconds,
		    seconds_of(both[1]) + seconds_of(both[2]), version >row
	}' "$kept.log" >"$scratch/shown" && mv "$kept.new" "$kept.row"
	cat "$scratch/shown"
}

# run_parts N: runs the parts that standard input names, N at a time.
run_parts() {
	mkdir -p "$results"
	TEST_OUT=$scratch PART_RESULTS=$results xargs -P "$1" -n 1 "$0" ${suite:+"$suite"} --part
}

# ---- reporting ----------------------------------------------------------------

# rows FILE: prints the row of each part that the file names. A part that has left none has failed.
rows() {
	find "$results" -name '*.row' -exec cat {} + >"$scratch/rows" 2>/dev/null
	awk 'FILENAME == ARGV[1] { row[$1] = $0; next } { print $1 in row ? row[$1] : $1 " 0 1 0 0 0 none" }' \
		"$scratch/rows" "$1"
}

# Reads rows, and prints the costs, the dearest part first. Parts that took less than two seconds share a line.
print_costs() {
	sort -k 6,6rn | awk '
	function line(name, checks, seconds, cpu) { printf "%-44s %7d %7d %7.0f\n", name, checks, seconds, cpu }
	NR == 1 { printf "\n%-44s %7s %7s %7s\n", "part", "checks", "seconds", "CPU" }
	$3 > 0 || $5 >= 2 || $6 >= 2 { line($1 ($3 > 0 ? " FAILED" : ""), $2 + $3, $5, $6); next }
	{ short++; checks += $2; seconds += $5; cpu += $6 }
	END { if (short > 0) line(short " shorter " (short > 1 ? "parts" : "part"), checks, seconds, cpu) }'
}

# Reads rows, and prints the last line of a suite. Succeeds if checks ran or were skipped, and none has failed.
print_counts() {
	awk '{ passed += $2; failed += $3; skipped += $4 }
	END {
		print passed + 0 " passed, " failed + 0 " failed" (skipped > 0 ? ", " skipped " skipped" : "")
		exit failed > 0 || passed + skipped == 0
	}'
}

# Names the parts that have begun and not ended, each after the end of its output.
print_unfinished() {
	for log in "$results"/*.log; do
		[ -e "$log" ] || return
		[ ! -e "${log%.log}.row" ] || continue
		tail -n 3 "$log"
		echo "FAILED  $(basename "$log" .log | tr + /): stopped"
	done
}

# ---- a suite ------------------------------------------------------------------

# begin_suite ARGUMENT...: chooses the parts; names as arguments replace ONLY. It does all the work of a script
# that is called with `--list`, or by run_parts with `--part NAME`.
begin_suite() {
	if [ "${1:-}" = --part ]; then
		[ $# -eq 1 ] || run_part "$2" # xargs calls once, even without a part
		exit 0
	fi
	listing=false
	[ "${1:-}" != --list ] || { listing=true && shift; }
	[ $# -eq 0 ] || only=$*
	choose_parts
	! $listing || { cat "$scratch/chosen" && exit; }
	end_together print_unfinished
}

# run_suite N: runs the chosen parts, N at a time, and prints their costs and the counts.
run_suite() {
	run_parts "$1" <"$scratch/chosen"
	rows "$scratch/chosen" >"$scratch/table"
	print_costs <"$scratch/table"
	print_counts <"$scratch/table"
}
