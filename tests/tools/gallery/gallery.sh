#!/bin/bash
#
# `make gallery`: finds planted bugs, each a patch of a node or an algorithm, in
# tests/broken/*.patch. One of the first SEEDS (2000) seeds must show the bug as
# its patch says, and so must the minimised run. The right node must pass that
# run, and all seeds. The searches in tests/broken/explore/ have the same test.
# rows.py must find each row and figure of each explanation in the run's log.
# facts.py checks the findings, also of the run before it is minimised. Without
# --brief it gets two further failing seeds of each bug.
#
#	tests/tools/gallery/gallery.sh [NAME...]		check these, or all
#	tests/tools/gallery/gallery.sh --brief [NAME...]	without the sweeps of right nodes: minutes, not an hour
#	tests/tools/gallery/gallery.sh --right NAME...	only those sweeps
#	tests/tools/gallery/gallery.sh --run NAME [flags]	one broken node, with its known seed or these flags of eddy sim
#	tests/tools/gallery/gallery.sh --table [NAME...]	what the patches say, as a table in Markdown
#
# The known seed of a patch is tried first, which saves the sweep. QUICK=1 tries no other. REWRITE=1 writes the seed
# that was found into the patch, and renews its context. A NAME may also be one of tests/broken/mutants/.
#
# A patch begins with its description, in lines "Key: value":
#
#	Bug:		one sentence
#	Algorithm:	what is broken, and the section of the paper
#	Node:		whose sources are patched
#	Run:		-w WORKLOAD and flags of eddy sim [-- of the node]
#	Found:		checker: what its report says, an extended regular expression
#	Cause:		another one, for a line that screen.py makes of the explanation. There may be several, or none.
#			Name the needed fault and the deciding row or finding, but no numbers of rows and no times.
#			A finding stands as <<NAME FACT=VALUE ...>> (tests/README.md)
#	Hidden:		the same for a deciding row that the slice misses. --transcript must show it
#	Seed:		the known seed. `make renew` writes this line
#
# A mutant that swarms miss has no seed, but a file NAME.scenario beside it.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/tools/gallery/patches.sh
seeds=${SEEDS:-2000}
store=$scratch/store
has_replayed='' # the bug whose minimised run has just failed as expected, and is in $store
# A seed may show a bug in another way than its patch says. A test gives up after so many, since each is minimised.
other_ways_max=20
[ -z "${REWRITE:-}" ] || other_ways_max=$seeds

# field NAME KEY: prints a field of a patch's description.
field() { patch_field "$(patch_of "$1")" "$2"; }

# build_broken NAME: builds an eddy with the bug.
build_broken() { patch_copies "$(patch_of "$1")" "$build/gallery/$1" && patch_link "$build/gallery/$1" "$build"; }

# ---- running ------------------------------------------------------------------

# simulate EDDY NAME FLAGS...: does the run of a patch, with further flags of eddy.
simulate() { patch_simulate "$(patch_of "$2")" "$1" "${@:3}"; }

# verdict NAME STATUS WHY: counts a check, which has passed if the status is 0.
verdict() { if [ "$2" -eq 0 ]; then pass "$1: $3"; else fail "$1: $3"; fi; }

# passes_alone NAME FIRST..LAST OUTPUT: whether a sweep is one seed that did not fail, but tested too little for a
# sweep. In a single short run a kind of operation may never succeed, and a swarm may leave out a fault that is named.
passes_alone() {
	[[ ${2%..*} = "${2#*..}" && $3 != *'failing seed'* ]] || return 1
	[[ $3 == *' succeeded in any seed'* ]] ||
		simulate "$build/bin/eddy" "$1" --minimise-budget 0 --store "$scratch/alone" --seed "${2%..*}" >/dev/null
}

# check_right NAME FIRST..LAST: the right node must pass these seeds. Patches with the same run share the sweep.
check_right() {
	local passed_before output

	passed_before=$scratch/$({ field "$1" Node && field "$1" Run && echo "$2"; } | md5sum | cut -c 1-32)
	if [ -e "$passed_before" ] || output=$(simulate "$build/bin/eddy" "$1" --minimise-budget 0 --seeds "$2") ||
		passes_alone "$1" "$2" "$output"; then
		touch "$passed_before"
		pass "$1, unbroken: seeds $2"
	else
		printf '%s\n' "$output" | tail -n 30
		fail "$1, unbroken: seeds $2"
	fi
}

# cause_of NAME: prints the regular expressions for the explanation, one on a line.
cause_of() {
	if [ -e "tests/broken/explore/$1" ]; then sed -n 's/^# Cause: //p' "tests/broken/explore/$1"; else field "$1" Cause; fi
}

# replay NAME EDDY: replays the minimised run and stores it, and fails if it is valid. $replayed gets the output.
replay() {
	[ "$1" != "$has_replayed" ] || return 0
	rm -rf "$store"
	! replayed=$("$2" sim --replay "$build/gallery/$1/scenario" --store "$store" 2>&1)
}

is_explained() {
	local facts='' pattern

	while read -r pattern; do
		facts=${facts:-$(tests/tools/gallery/screen.py <<<"$replayed")}
		grep_sentences -E "$pattern" - <<<"$facts" >/dev/null || { echo "Its explanation does not say $pattern" && return 1; }
	done < <(cause_of "$1")
}

has_hidden_row() {
	"$build/gallery/$1/eddy" sim --replay "$build/gallery/$1/scenario" --transcript | tests/tools/gallery/screen.py |
		grep -E -e "$(field "$1" Hidden)"
}

# check_rows NAME EDDY SCENARIO OUTPUT: checks the explanation of the run in $store. A run that has ended its process is
# not stored, so it is replayed for its whole transcript and its messages.
check_rows() {
	local output=$4 log=$store/latest

	if [ ! -e "$log/explanation.json" ]; then
		log=$scratch/messages
		output=$("$2" sim --replay "$3" --transcript --minimise-budget 0 --log-net-send --log-net-recv 2>"$log")
	fi
	tests/tools/gallery/rows.py "$log" <<<"$output"
	verdict "$1" $? 'its rows are in its log'
}

# check_facts NAME FIRST..LAST: checks the finding of the first run that fails, as it is. $failed_seed gets its seed. A
# run that ends its process is not stored.
check_facts() {
	local output

	rm -rf "$store"
	output=$(simulate "$build/gallery/$1/eddy" "$1" --minimise-budget 0 --store "$store" --seeds "$2")
	failed_seed=$(first_failing_seed <<<"$output")
	[[ -n $failed_seed && -e $store/latest/explanation.json ]] || return 0
	tests/tools/gallery/facts.py "$store/latest" <<<"$output"
	verdict "$1" $? "the facts of seed $failed_seed are true"
}

# The minimised run must fail with the bug and name the cause, and it must pass without the bug.
check_scenario() { # NAME EDDY EXPECTED [flags of the right node]
	local name=$1 eddy=$2 expected=$3 scenario=$build/gallery/$1/scenario output status
	shift 3

	if ! replay "$name" "$eddy" || ! grep -Eq -e "$expected" <<<"$replayed"; then
		tail -n 20 <<<"$replayed"
		verdict "$name, made small" 1 "it does not fail as $expected"
		return
	fi
	if [ -n "$(cause_of "$name")" ]; then
		check "$name, explained" is_explained "$name"
	fi
	check_rows "$name" "$eddy" "$scenario" "$replayed"
	output=$("$build/bin/eddy" sim --replay "$scenario" "$@" 2>&1)
	status=$?
	[ $status -eq 0 ] || printf '%s\n' "$output" | tail -n 20
	verdict "$name, made small" $status "$(sed -n '1s/^# //p' "$scenario"); exit status of the right node: $status"
}

# A search names its broken node. The right one has the name of the workload.
check_search() {
	local name=$1 eddy=$build/bin/eddy output

	mkdir -p "$build/gallery/$name"
	if output=$("$eddy" sim --replay "tests/broken/explore/$name" --scenario "$build/gallery/$name/scenario" 2>&1); then
		printf '%s\n' "$output" | tail -n 5
		verdict "$name" 1 'the search does not find it'
	else
		check_scenario "$name" "$eddy" 'Invalid' --node "$(sed -n 's/^run -w \([^ ]*\).*/\1/p' "tests/broken/explore/$name")"
	fi
}

# The scenario of a mutant must fail with the bug, and pass without it.
check_written_scenario() { # NAME SCENARIO
	local output

	rm -rf "$store"
	output=$("$build/gallery/$1/eddy" sim --replay "$2" --minimise-budget 0 --store "$store" 2>&1)
	grep -q -e '^Invalid' -e 'invariant broken' <<<"$output"
	verdict "$1" $? "$2"
	check_rows "$1" "$build/gallery/$1/eddy" "$2" "$output"
	check "$1, unbroken: $2" "$build/bin/eddy" sim --replay "$2"
}

# ---- finding a seed ------------------------------------------------------------

# expected_of NAME: prints the regular expression for the report. A mutant has none.
expected_of() { field "$1" Found | sed 's/^[^:]*:[[:space:]]*//'; }

# shows NAME SEED: succeeds if this seed shows the bug as its patch says. Otherwise it prints what happened instead.
# A mutant is never minimised. It must make the run invalid, or end it. Its output stays in $scratch/shown.
shows() {
	local name=$1 eddy=$build/gallery/$1/eddy flags=() expected output status

	expected=$(expected_of "$name") has_replayed=''
	[ -n "$expected" ] || flags=(--minimise-budget 0 --store "$store")
	rm -rf "$store" "$build/gallery/$name/scenario"
	output=$(simulate "$eddy" "$name" "${flags[@]}" --scenario "$build/gallery/$name/scenario" --seeds "$2..$2")
	status=$?
	printf '%s\n' "$output" >"$scratch/shown"
	if [[ -z $(first_failing_seed <<<"$output") || (-z $expected && $status -ne 1 && $status -ne 255) ]]; then
		tail -n 5 <<<"$output"
	elif ! grep -Eq -e "$expected" <<<"$output"; then
		tail -n 40 <<<"$output" && echo "Seed $2 fails, but not as $expected"
	elif [ -z "$expected" ] || ! replay "$name" "$eddy"; then
		return 0 # A minimised run that is valid is eddy's fault and not the seed's, so check_scenario must see it.
	elif ! grep -Eq -e "$expected" <<<"$replayed" || ! is_explained "$name"; then
		tail -n 20 <<<"$replayed" && echo "Made small, seed $2 does not say $expected and $(cause_of "$name")"
	else
		has_replayed=$name
		return 0
	fi
	return 1
}

# find_seed NAME: prints the first seed that shows the bug. $scratch/instead gets what the last failing one showed.
find_seed() {
	local seed=0 other_ways=0 output status

	while [ "$seed" -lt "$seeds" ] && [ $other_ways -lt "$other_ways_max" ]; do
		output=$(simulate "$build/gallery/$1/eddy" "$1" --minimise-budget 0 -q --seeds "$((seed + 1))..$seeds")
		status=$?
		seed=$(first_failing_seed <<<"$output")
		[ -n "$seed" ] || break
		[ $status -ne 2 ] || continue # Its verdict is unknown.
		! shows "$1" "$seed" >"$scratch/instead" || { echo "$seed" && return; }
		other_ways=$((other_ways + 1))
	done
	return 1
}

# write_seed PATCH SEED: the line is the last of the description, and is indented like the first.
write_seed() {
	awk -v seed="$2" 'NR == 1 { blank = substr($0, length("Bug:") + 1, 1) }
		!written && /^Seed:/ { next }
		!written && /^(--- |$)/ { print "Seed:" blank seed; written = 1 }
		{ print }' "$1" >"$scratch/written" && cp "$scratch/written" "$1" && echo "renewed $1: seed $2"
}

# The right node has no say in the choice of the seed. If it fails, no other seed is tried.
check_patch() {
	local name=$1 seed expected

	if { [ -n "${REWRITE:-}" ] && ! tests/tools/gallery/plant.py "$(patch_of "$name")"; } || ! build_broken "$name"; then
		fail "$name: its patch does not apply, or does not compile"
		return
	elif [ -e "tests/broken/mutants/$name.scenario" ]; then
		check_written_scenario "$name" "tests/broken/mutants/$name.scenario"
		return
	fi
	seed=$(field "$name" Seed) expected=$(expected_of "$name")
	: >"$scratch/instead"
	if [ -z "$seed" ] || ! shows "$name" "$seed" >"$scratch/instead"; then
		if [ -n "${QUICK:-}" ]; then
			cat "$scratch/instead"
			fail "$name: not found by its known seed; \`make renew NAME=$name\` looks for another"
			return
		elif ! seed=$(find_seed "$name"); then
			cat "$scratch/instead"
			fail "$name: not found in seeds 1..$seeds; \`make renew NAME=$name SEEDS=n\` tries more"
			return
		elif [ -n "${REWRITE:-}" ]; then
			write_seed "$(patch_of "$name")" "$seed"
		else
			echo "note    $name took a sweep. \`make renew NAME=$name\` makes this test quick again."
		fi
	fi
	pass "$name: seed $seed${expected:+: $(field "$name" Found)}"
	if [ -n "$expected" ]; then
		check_scenario "$name" "$build/gallery/$name/eddy" "$expected"
		[ -z "$(field "$name" Hidden)" ] || check "$name, in the whole transcript" has_hidden_row "$name"
		check_facts "$name" "$seed..$seed"
	else
		check_rows "$name" "$build/gallery/$name/eddy" "$build/gallery/$name/scenario" "$(<"$scratch/shown")"
	fi
	check_right "$name" "$seed..$seed"
	failed_seed=$seed
	for _ in 1 2; do
		[[ $mode != whole || -z $failed_seed ]] || check_facts "$name" "$((failed_seed + 1))..$((seed + seeds))"
	done
}

# ---- arguments ------------------------------------------------------------------

mode=whole
case "${1:-}" in
--run)
	name=$2
	shift 2
	patch_of "$name" >/dev/null || exit 254
	[ $# -gt 0 ] || [ -z "$(field "$name" Seed)" ] || set -- --seed "$(field "$name" Seed)"
	build_broken "$name" && simulate "$build/gallery/$name/eddy" "$name" --minimise-budget 0 "$@"
	exit
	;;
--table)
	shift
	patch_table | awk -F '[][]' -v names=" $* " 'NR <= 2 || names == "  " || index(names, " " $2 " ")'
	exit
	;;
--brief | --right)
	mode=${1#--}
	shift
	;;
esac
names=("$@")
if [ $# -eq 0 ]; then
	names=(tests/broken/*.patch tests/broken/explore/*)
	names=("${names[@]##*/}")
	names=("${names[@]%.patch}")
fi
for name in "${names[@]}"; do
	if [ -e "tests/broken/explore/$name" ]; then
		[ "$mode" = right ] || check_search "$name"
	else
		patch_of "$name" >/dev/null || exit 254
		[ "$mode" = right ] || check_patch "$name"
		[ "$mode" = brief ] || check_right "$name" "1..$seeds"
	fi
done
finish
