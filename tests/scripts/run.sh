#!/bin/sh
#
# `make test`: everything that needs nothing but a C compiler and eddy's own
# libraries. `tests/scripts/run.sh more` is `make test-more`: what needs further packages
# or other languages. SEEDS=n sets the length of the sweeps, and FIRST_SEED=n (1)
# where the swarms begin. With FUZZ_SECONDS=n, each fuzz target also searches for that long.
#
#	tests/scripts/run.sh [more] [PART...]			runs these parts, or all; tests/scripts/parts.sh says how to name them
#	tests/scripts/run.sh [more] --list [PART...]		prints their names
#	tests/scripts/run.sh [more] --programs [PART...]	installs what they need, and prints what make must build for them
#
# No test is decided by the clock: the length of each is a number of runs, and
# limits of time are only for tests that hang. What this machine lacks is skipped
# and named. The last line counts: N passed, N failed[, N skipped].

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/parts.sh
eddy=$build/bin/eddy
hang_s=1200 # unit tests take seconds: they hang if they take this long

suite='' case_seeds=2 swarm_seeds=2
if [ "${1:-}" = more ]; then
	suite=more case_seeds=10 swarm_seeds=50
	shift
fi

# ---- one part ---------------------------------------------------------------

# sum_of TEXT REGEX: the sum of the numbers that the regex marks.
sum_of() { printf '%s\n' "$1" | sed -n "s/$2/\\1/p" | awk '{ n += $1 } END { print n + 0 }'; }

# Runs one program of unit tests, and shows only what failed or was skipped.
part_unit() {
	output=$(timeout -k 10 $hang_s "$build/unit/$1" 2>&1)
	status=$?
	passed=$(sum_of "$output" '^\[  PASSED  \] \([0-9]*\) test(s)\.')
	failed=$(sum_of "$output" '^\[  FAILED  \].* \([0-9]*\) test(s), listed.*')
	if [ "$failed" -eq 0 ] && [ $status -ne 0 ]; then
		failed=1
	fi
	if [ "$failed" -eq 0 ]; then
		echo "ok      $1: $passed tests"
		printf '%s\n' "$output" | sed -n "s/^\[  SKIPPED \] \([a-z_0-9]*\)\$/skipped $1: \1/p" | sort -u
	else
		printf '%s\n' "$output" | grep -v -e '^\[ RUN ' -e '^\[       OK '
		echo "FAILED  $1: exit status $status"
	fi
	finish
}

# Repeats the stored inputs of a fuzz target: those it starts with, and those that once failed.
part_corpus() {
	check "inputs of $1" timeout -k 10 $hang_s "$build/replay/$1" tests/tools/fuzz/corpus/"${1#fuzz_}"/*
	finish
}

# Runs the same inputs in libFuzzer's build, which has Clang's sanitizers. A search for new inputs finds different ones
# each time, even with the same seed, so it runs only if FUZZ_SECONDS asks for it.
part_fuzz() {
	target=$1 corpus=tests/tools/fuzz/corpus/${1#fuzz_}
	if [ ! -e "$build/fuzz/$target" ]; then
		echo "skipped $target: no clang with libFuzzer"
		finish
		return
	fi
	mkdir -p "$build/crashes" "$scratch/new"
	if [ -n "${FUZZ_SECONDS:-}" ]; then
		set -- -max_total_time="$FUZZ_SECONDS" "$scratch/new" "$corpus"
	else
		set -- "$corpus"/*
	fi
	check "$target" "$build/fuzz/$target" -timeout=$hang_s -rss_limit_mb=4096 -close_fd_mask=3 \
		-artifact_prefix="$build/crashes/$target-" "$@"
	finish
}

# Simulates the cases of a workload: at full length, and in short runs with several seeds. `make test` leaves out the
# broken nodes, and takes one case of each node unless it is given SEEDS.
part_cases() {
	[ -n "$suite" ] || set -- "$@" --no-broken
	[ -n "$suite${SEEDS:-}" ] || set -- "$@" --brief
	"$eddy" cases --harness sim --seeds "${SEEDS:-$case_seeds}" --workload "$@"
}

# Simulates a swarm of every node of a workload.
part_swarm() {
	first=${FIRST_SEED:-1}
	last=$((first + ${SEEDS:-$swarm_seeds} - 1))
	for node in $("$eddy" cases --list --no-broken --workload "$1" | awk '{ print $2 }' | sort -u); do
		check "swarm: $1:$node" "$eddy" sim -w "$1" --node "$node" --swarm -q --seeds "$first..$last"
	done
	finish
}

# short STATUS WORKLOAD PROGRAM [FLAG...]: a short run with real processes must end with this exit status.
short() {
	short_status=$1 short_workload=$2 short_program=$3
	shift 3
	expect "$short_status" "$eddy" test --store "$scratch" --time-limit 3 --recovery 2 -w "$short_workload" \
		--bin "$short_program" --rate 30 "$@"
}

# Runs a few tests with real processes.
part_real() {
	check 'real: broadcast' short 0 broadcast "$build/bin/broadcast"
	check 'real: g-counter on seq-kv' short 0 g-counter "$build/bin/g-counter-seq-kv"
	check 'real: a node that is no program' short 255 echo LICENSE
	finish
}

# Tests nodes in other languages.
part_languages() {
	if command -v python3 >/dev/null; then
		for workload in cache causal clock consensus consumer-group echo election gfs index limit lock mapreduce \
			or-set text zookeeper; do
			check "real: $workload in Python" short 0 "$workload" "workloads/$workload/example.py" --rate 100
		done
		check 'real: members in Python' short 0 members workloads/members/example.py --recovery 10
	else
		echo 'skipped nodes in Python: no python3'
	fi
	finish
}

# Opens pages in a browser.
part_pages() {
	if ! ./run.sh --deps pages >/dev/null 2>&1; then
		echo 'skipped pages in a browser: no Chromium with its driver'
		finish
		return
	fi
	tests/scripts/more/pages.py "$build"
}

# The same seed must give the same events.
hash_of() { "$eddy" sim -w "$1" --node "$2" --nemesis partition --latency 20 --time-limit 10 --seed "$3" 2>&1 | grep -i hash; }

same_hash() {
	first=$(hash_of "$@") && second=$(hash_of "$@") && [ "$first" = "$second" ] && return
	echo "first: $first; second: $second"
	return 1
}

other_hash() { [ "$(hash_of "$1" "$2" 1)" != "$(hash_of "$1" "$2" 2)" ]; }

part_determinism() {
	check 'same seed, same hash: broadcast' same_hash broadcast broadcast 7
	check 'same seed, same hash: g-counter-seq-kv' same_hash g-counter g-counter-seq-kv 7
	check 'other seed, other hash' other_hash broadcast broadcast
	finish
}

part_quick() { "tests/scripts/quick/$1.sh"; }

part_more() { env tests/scripts/more/*/"$1.sh"; }

part_python_example() { tests/scripts/quick/readme.sh --python; }

part_lab() { tests/programs/labs/check.sh "$1"; }

# eddy must find a planted bug. SEEDS is meant for other sweeps, and must not shorten this one.
part_planted() {
	if command -v python3 >/dev/null; then
		SEEDS='' tests/tools/gallery/gallery.sh --brief "$1"
	else
		echo "skipped the planted bug $1: no python3"
		finish
	fi
}

# ---- all of them ------------------------------------------------------------

# named KIND FILE...: prints the name of a part for each file.
named() {
	named_kind=$1
	shift
	printf '%s\n' "$@" | sed "s,.*/,,; s,\.[a-z]*\$,,; s,^,$named_kind/,"
}

workloads() { for file in workloads/*/cases; do basename "${file%/*}"; done; }

# Parts that run in real time mostly wait, so they begin first.
quick_parts() {
	printf '%s\n' unit/test_run_real quick/cases real
	named quick tests/scripts/quick/*.sh
	named unit tests/unit/test_*.c
	named corpus tests/tools/fuzz/fuzz_*.c
	echo determinism
	workloads | sed 's,.*,cases/&\
swarm/&,'
}

# The longest parts begin first, and those that wait for the clock or for downloads.
more_parts() {
	printf '%s\n' more/packages pages more/arm64 more/cross more/wasm more/playground more/play languages \
		python-example unit/more_first_command more/races
	named more tests/scripts/more/*/*.sh
	named unit tests/unit/more_*.c
	lab_names | sed 's,^,lab/,'
	named fuzz tests/tools/fuzz/fuzz_*.c
	workloads | sed 's,.*,cases/&\
swarm/&,'
	named planted tests/broken/*.patch tests/broken/explore/* tests/broken/mutants/*.patch
}

list_parts() { if [ -n "$suite" ]; then more_parts; else quick_parts; fi; }

# Packages are installed before any part runs, since several parts skip a language that is not there yet.
programs() {
	[ $# -eq 0 ] || only=$*
	choose_parts
	if [ -n "$suite" ]; then
		for what in more languages; do
			./run.sh --deps $what >&2 || echo 'Going on without what is missing.' >&2
		done
	fi
	sed -n "s,^unit/,$build/unit/,p; s,^corpus/,$build/replay/,p" "$scratch/chosen"
	! grep -q '^fuzz/' "$scratch/chosen" || ! ./run.sh --deps fuzz >&2 ||
		sed -n "s,^fuzz/,$build/fuzz/,p" "$scratch/chosen"
}

if [ "${1:-}" = --programs ]; then
	shift
	programs "$@"
	exit
fi
begin_suite "$@"
run_suite $((processors + 2)) # some parts mostly wait
