#!/bin/bash
#
# `make gallery`: finds planted bugs, each a patch of a node or an algorithm, in
# tests/broken/*.patch. A sweep over SEEDS (2000) seeds must find the bug, and
# report it as its patch says. The minimised scenario must fail in the same way,
# and pass with the right node, which must also pass all seeds. The searches in
# tests/explore/ have the same test.
#
#	tests/gallery/gallery.sh [NAME...]		check these, or all
#	tests/gallery/gallery.sh --brief [NAME...]	without the sweeps of right nodes: minutes, not an hour
#	tests/gallery/gallery.sh --run NAME [flags]	one broken node, with further flags of eddy sim
#	tests/gallery/gallery.sh --table [NAME...]	the same as a table in Markdown
#
# A patch begins with its description, in lines "Key: value":
#
#	Bug:		one sentence
#	Algorithm:	what is broken, and the section of the paper
#	Node:		whose sources are patched
#	Run:		-w WORKLOAD and flags of eddy sim [-- of the node]
#	Found:		checker: what its report says, an extended regular expression
#	Cause:		what its explanation says, another one; absent where a broken invariant ends the run
#	Slow:		yes, if it takes many seconds to find and minimise. With QUICK=1 it only has to apply

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/gallery/patches.sh
seeds=${SEEDS:-2000}
# Minimising ends after a number of runs. The clock must not end it sooner, or the scenario depends on the machine.
unhurried=(--minimise-budget 3600)

# field NAME KEY: prints a field of a patch's description.
field() { patch_field "tests/broken/$1.patch" "$2"; }

# build_broken NAME: builds an eddy with the bug.
build_broken() { patch_copies "tests/broken/$1.patch" "$build/gallery/$1" && patch_link "$build/gallery/$1" "$build"; }

# ---- running ------------------------------------------------------------------

# simulate EDDY NAME FLAGS...: does the run of a patch, with further flags of eddy.
simulate() {
	local eddy=$1 name=$2 run flags
	shift 2
	run=$(field "$name" Run)
	read -ra flags <<<"${run/ -- / --flags-- }"
	local before=() after=() word where=before
	for word in "${flags[@]}"; do
		if [ "$word" = --flags-- ]; then
			where=after
		elif [ $where = before ]; then
			before+=("$word")
		else
			after+=("$word")
		fi
	done
	[ ${#after[@]} -eq 0 ] || after=(-- "${after[@]}")
	"$eddy" sim --node "$(field "$name" Node)" "${before[@]}" "$@" "${after[@]}" 2>&1
}

# verdict NAME STATUS WHY: counts a check, which has passed if the status is 0.
verdict() {
	if [ "$2" -ne 0 ]; then
		fail "$1: $3"
	elif [ -z "$table" ]; then
		pass "$1: $3"
	fi
}

# Runs the right node with all seeds. Patches with the same run share it.
right_passes() {
	local key output
	key=$({ field "$1" Node; field "$1" Run; } | md5sum | cut -c 1-32)
	if [ ! -e "$build/gallery/right/$key" ]; then
		mkdir -p "$build/gallery/right"
		output=$(simulate "$build/bin/eddy" "$1" --minimise-budget 0 --seeds "1..$seeds") || {
			printf '%s\n' "$output" | tail -n 30
			return 1
		}
		printf '%s\n' "$output" >"$build/gallery/right/$key"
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

	output=$("$eddy" sim --replay "$scenario" "${unhurried[@]}" 2>&1)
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
	if output=$("$eddy" sim --replay "tests/explore/$name" "${unhurried[@]}" \
		--scenario "$build/gallery/$name/scenario" 2>&1); then
		printf '%s\n' "$output" | tail -n 5
		verdict "$name" 1 'the search does not find it'
	else
		check_scenario "$name" "$eddy" 'Invalid' --node "$(sed -n 's/^run -w \([^ ]*\).*/\1/p' "tests/explore/$name")"
	fi
}

check_patch() {
	local name=$1 output status seed expected
	if [ -n "${QUICK:-}" ] && [ "$(field "$name" Slow)" = yes ]; then
		check "$name applies" patch_copies "tests/broken/$name.patch" "$build/gallery/$name"
		return
	fi
	if ! output=$(build_broken "$name" 2>&1); then
		printf '%s\n' "$output"
		verdict "$name" 1 'its patch does not apply, or does not compile'
		return
	fi
	output=$(simulate "$build/gallery/$name/eddy" "$name" "${unhurried[@]}" \
		--scenario "$build/gallery/$name/scenario" --seeds "1..$seeds")
	status=$?
	seed=$(printf '%s\n' "$output" | sed -n 's/^first failing seed \([0-9]*\).*/\1/p' | head -n 1)
	expected=$(field "$name" Found | sed 's/^[^:]*:[[:space:]]*//')
	if [ $status -eq 0 ] || [ -z "$seed" ]; then
		printf '%s\n' "$output" | tail -n 5
		verdict "$name" 1 "not found in $seeds seeds"
	elif ! printf '%s\n' "$output" | grep -Eq -e "$expected"; then
		printf '%s\n' "$output" | tail -n 40
		verdict "$name" 1 "found, but not as $expected"
	else
		verdict "$name" 0 "seed $seed: $(field "$name" Found)"
		[ -z "$table" ] || row "$name" "$seed"
		check_scenario "$name" "$build/gallery/$name/eddy" "$expected"
	fi
	[ -z "$brief" ] || return
	right_passes "$name"
	verdict "$name, unbroken" $? "$seeds seeds"
}

row() {
	local workload
	workload=$(field "$1" Run | sed 's/.*-w \([^ ]*\).*/\1/')
	echo "| [$1]($1.patch) | $(field "$1" Bug) | $(field "$1" Algorithm) | $workload | $(field "$1" Found |
		sed 's/|/ or /g; s/\\//g') | $2 |"
}

# ---- arguments ------------------------------------------------------------------

table='' brief=''
case "${1:-}" in
--run)
	name=$2
	shift 2
	build_broken "$name" && simulate "$build/gallery/$name/eddy" "$name" --minimise-budget 0 "$@"
	exit
	;;
--brief)
	brief=yes
	shift
	;;
--table)
	table=yes
	shift
	echo '| name | bug | algorithm | workload | found by: as | seeds |'
	echo '|---|---|---|---|---|---|'
	;;
esac
names=("$@")
if [ $# -eq 0 ]; then
	names=(tests/broken/*.patch)
	[ -n "$table" ] || names+=(tests/explore/*)
	names=("${names[@]##*/}")
	names=("${names[@]%.patch}")
fi
rm -rf "$build/gallery/right"
for name in "${names[@]}"; do
	if [ -e "tests/explore/$name" ]; then
		check_search "$name"
	else
		check_patch "$name"
	fi
done
[ -n "$table" ] || finish
[ $failed -eq 0 ]
