#!/bin/bash
#
# `make gallery`: finds planted bugs, each a patch of a node or an algorithm, in
# tests/broken/*.patch. A sweep from the known seed up to SEEDS (2000) must find
# the bug, and report it as its patch says. Earlier seeds may show it in another
# way. The minimised scenario must fail in the same way, and pass with the right
# node, which must also pass all seeds. The searches in tests/explore/ have the
# same test.
#
#	tests/gallery/gallery.sh [NAME...]		check these, or all
#	tests/gallery/gallery.sh --brief [NAME...]	without the sweeps of right nodes: minutes, not an hour
#	tests/gallery/gallery.sh --right NAME...	only those sweeps
#	tests/gallery/gallery.sh --run NAME [flags]	one broken node, with its known seed or these flags of eddy sim
#	tests/gallery/gallery.sh --table [NAME...]	what the patches say, as a table in Markdown
#
# With QUICK=1 only the known seed of each patch runs. A NAME may also be one of tests/search/mutants/.
#
# A patch begins with its description, in lines "Key: value":
#
#	Bug:		one sentence
#	Algorithm:	what is broken, and the section of the paper
#	Node:		whose sources are patched
#	Run:		-w WORKLOAD and flags of eddy sim [-- of the node]
#	Found:		checker: what its report says, an extended regular expression
#	Cause:		what its explanation says, another one; absent where a broken invariant ends the run
#	Seed:		a seed that shows the bug. `make renew` writes this line
#
# A mutant that swarms miss has no seed, but a file NAME.scenario beside it.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/gallery/patches.sh
seeds=${SEEDS:-2000}

# field NAME KEY: prints a field of a patch's description.
field() { patch_field "$(patch_of "$1")" "$2"; }

# build_broken NAME: builds an eddy with the bug.
build_broken() { patch_copies "$(patch_of "$1")" "$build/gallery/$1" && patch_link "$build/gallery/$1" "$build"; }

# ---- running ------------------------------------------------------------------

# simulate EDDY NAME FLAGS...: does the run of a patch, with further flags of eddy.
simulate() { patch_simulate "$(patch_of "$2")" "$1" "${@:3}"; }

# verdict NAME STATUS WHY: counts a check, which has passed if the status is 0.
verdict() { if [ "$2" -eq 0 ]; then pass "$1: $3"; else fail "$1: $3"; fi; }

# check_right NAME FIRST..LAST: the right node must pass these seeds. Patches with the same run share the sweep. In a
# single short run a kind of operation may never succeed, which is no failure of that seed.
check_right() {
	local passed_before output

	passed_before=$scratch/$({ field "$1" Node && field "$1" Run && echo "$2"; } | md5sum | cut -c 1-32)
	if [ -e "$passed_before" ] || output=$(simulate "$build/bin/eddy" "$1" --minimise-budget 0 --seeds "$2") ||
		{ [[ ${2%..*} = "${2#*..}" && $output == *' succeeded in any seed'* && $output != *'failing seed'* ]]; }; then
		touch "$passed_before"
		pass "$1, unbroken: seeds $2"
	else
		printf '%s\n' "$output" | tail -n 30
		fail "$1, unbroken: seeds $2"
	fi
}

# The explanation, which is broken into lines, must name the cause.
check_cause() { # NAME OUTPUT
	local cause told
	if [ -e "tests/explore/$1" ]; then
		cause=$(sed -n 's/^# Cause: //p' "tests/explore/$1")
	else
		cause=$(field "$1" Cause)
	fi
	[ -n "$cause" ] || return
	told=$(printf '%s\n' "$2" | awk '/^(  )?[^ ]/ { on = /^  (seen|cause|observed) / } on' | tr -s ' \n' '  ')
	printf '%s\n' "$told" | grep -Eq -e "$cause"
	verdict "$1, explained" $? "${told:-no cause}"
}

# The minimised run must fail with the bug, and pass without it.
check_scenario() { # NAME EDDY EXPECTED [flags of the right node]
	local name=$1 eddy=$2 expected=$3 scenario=$build/gallery/$1/scenario output status
	shift 3

	output=$("$eddy" sim --replay "$scenario" 2>&1)
	status=$?
	if [ $status -eq 0 ] || ! printf '%s\n' "$output" | grep -Eq -e "$expected"; then
		printf '%s\n' "$output" | tail -n 20
		verdict "$name, made small" 1 "it does not fail as $expected"
		return
	fi
	check_cause "$name" "$output"
	output=$("$build/bin/eddy" sim --replay "$scenario" "$@" 2>&1)
	status=$?
	[ $status -eq 0 ] || printf '%s\n' "$output" | tail -n 20
	verdict "$name, made small" $status "$(sed -n '1s/^# //p' "$scenario"); exit status of the right node: $status"
}

# A search names its broken node. The right one has the name of the workload.
check_search() {
	local name=$1 eddy=$build/bin/eddy output

	mkdir -p "$build/gallery/$name"
	if output=$("$eddy" sim --replay "tests/explore/$name" --scenario "$build/gallery/$name/scenario" 2>&1); then
		printf '%s\n' "$output" | tail -n 5
		verdict "$name" 1 'the search does not find it'
	else
		check_scenario "$name" "$eddy" 'Invalid' --node "$(sed -n 's/^run -w \([^ ]*\).*/\1/p' "tests/explore/$name")"
	fi
}

# The scenario of a mutant must fail with the bug, and pass without it.
check_written_scenario() { # NAME SCENARIO
	local output

	output=$("$build/gallery/$1/eddy" sim --replay "$2" -q 2>&1)
	grep -q -e '^Invalid' -e 'invariant broken' <<<"$output"
	verdict "$1" $? "$(head -n 1 <<<"$output")"
	check "$1, unbroken: $2" "$build/bin/eddy" sim --replay "$2"
}

# A mutant has no line Found, and is never minimised. It must make a run invalid, or end it.
check_patch() {
	local name=$1 advice="; \`make renew NAME=$1\` looks for another seed" budget=() range output status seed expected

	expected=$(field "$name" Found | sed 's/^[^:]*:[[:space:]]*//')
	seed=$(field "$name" Seed)
	range=${seed:=1}..$seeds
	[[ -z ${QUICK:-} && $seed -le $seeds ]] || range=$seed..$seed
	[ -n "$expected" ] || budget=(--minimise-budget 0)
	if ! output=$(build_broken "$name" 2>&1); then
		printf '%s\n' "$output"
		fail "$name: its patch does not apply, or does not compile; try \`make renew NAME=$name\`"
		return
	elif [ -e "tests/search/mutants/$name.scenario" ]; then
		check_written_scenario "$name" "tests/search/mutants/$name.scenario"
		return
	fi
	output=$(simulate "$build/gallery/$name/eddy" "$name" "${budget[@]}" \
		--scenario "$build/gallery/$name/scenario" --seeds "$range")
	status=$?
	seed=$(first_failing_seed <<<"$output")
	if [ -z "$seed" ] || { [ $status -ne 1 ] && [ $status -ne 255 ] && [ -z "$expected" ]; }; then
		printf '%s\n' "$output" | tail -n 5
		fail "$name: not found in seeds $range$advice"
	elif ! grep -Eq -e "$expected" <<<"$output"; then
		printf '%s\n' "$output" | tail -n 40
		fail "$name: found, but not as $expected$advice"
	else
		pass "$name: seed $seed${expected:+: $(field "$name" Found)}"
		[ -z "$expected" ] || check_scenario "$name" "$build/gallery/$name/eddy" "$expected"
		check_right "$name" "$seed..$seed"
	fi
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
	names=(tests/broken/*.patch tests/explore/*)
	names=("${names[@]##*/}")
	names=("${names[@]%.patch}")
fi
for name in "${names[@]}"; do
	if [ -e "tests/explore/$name" ]; then
		[ "$mode" = right ] || check_search "$name"
	else
		patch_of "$name" >/dev/null || exit 254
		[ "$mode" = right ] || check_patch "$name"
		[ "$mode" = brief ] || check_right "$name" "1..$seeds"
	fi
done
finish
