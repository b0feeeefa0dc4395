#!/bin/sh
#
# Checks each lab, or those that are named. tests/programs/labs/LAB has its solution: the reference node.c with the
# planted bugs, the answers, and repair.sed. Whatever takes many runs is only sampled, unless WHOLE=1 is set, as in
# `make soak`. tests/programs/labs/prove.sh measures the build stages.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh

# stages KIND: prints the numbers of the lab's stages of this kind, a regular expression.
stages() { grep -E '^(build|break|judge|repair) ' "$folder/stages" | grep -n -E "^($1) " | cut -d : -f 1; }

# start LANGUAGE FLAG...: makes the folder $student, in which the skeleton must fail each stage that is not locked.
start() {
	student=$scratch/$lab-$1 language=$1
	shift
	check "starts in $language" "$eddy" lab start "$lab" --lang "$language" --out "$student"
	check "the skeleton in $language fails stage 1" fails_at 1 '<<got-error>>' --in "$student" --minimise-budget 0 "$@"
	check "the skeleton in $language leaks nothing" lacks '^Warning: '
	check "the skeleton in $language has no warnings" test ! -s "$student/eddy-results/build/node.log"
	check "every task needs work in $language" grep -q '^{"points": *0,' "$student/eddy-results/marks.json"
	check "and what comes with it is well-formed" expect 1 \
		grep -E 'does not build|node n[0-9]+ ended|\.txt:|correct program|No such file|edn: [^e]' \
		"$student/eddy-results/marks.json"
}

# check_repair SUFFIX: the program to repair in $student must fail its stage by a run, and pass with the fix.
check_repair() {
	for stage in $(stages repair); do
		check "repair.$1 is the only one" test "$(cd "$student" && echo repair.*)" = "repair.$1"
		check "repair.$1 fails stage $stage" fails_at "$stage" 'in the program repair: ' --in "$student" --stage "$stage"
		check 'and not by a crash' lacks 'does not build|<<crash-exited>>|signal'
		sed -f "tests/programs/labs/$lab/repair.sed" "$folder/repair.$1" >"$student/repair.$1"
		check 'and passes with the fix' "$eddy" lab --in "$student" --stage "$stage"
		check 'without a warning' lacks '^Warning: '
		cp "$folder/repair.$1" "$student"
	done
}

# Folders of earlier releases have repair.py beside node.c.
check_repair_in_python() {
	[ -n "$(stages repair)" ] || return 0
	cp -R "$student" "$student-old" && student=$student-old
	rm "$student/repair.c" && cp "$folder/repair.py" workloads/lab-kit/python/helper*.py "$student"
	check_repair py
	student=${student%-old}
}

# shellcheck disable=SC2013 # numbers
check_sample() {
	start python
	start c --stage 1
	check_repair c
	check_repair_in_python
	solve "$lab" c "$student"
	for stage in $(stages 'break|judge'); do
		check "the answer to stage $stage passes" "$eddy" lab --in "$student" --stage "$stage"
	done
	if stages build | grep -q -x 2 && grep -q 'BUG_[A-Z_]* = 2\b' "tests/programs/labs/$lab/node.c"; then
		check 'stage 1 does not ask for what stage 2 teaches' "$eddy" lab --in "$student" --node "lab:$lab" --bug 2 --stage 1
	fi
	check 'a sample of its proof' tests/programs/labs/prove.sh --sample "$lab"
}

# shellcheck disable=SC2013 # numbers and names
check_whole() {
	start python
	start c
	check_repair c
	solve "$lab" c "$student"
	check 'the solution in C has all points' says 0 '^100 of 100 points' "$eddy" lab --in "$student"
	for secret in $(seq "${SECRETS:-10}"); do
		check "the reference passes with the secret $secret" "$eddy" lab --in "$student" --node "lab:$lab" --secret "$secret"
	done
	for stage in $(stages build); do
		[ "$stage" -gt 1 ] || grep -q 'BUG_[A-Z_]* = 1\b' "tests/programs/labs/$lab/node.c" || continue
		check "bug $stage fails at its stage" fails_at "$stage" '' --in "$student" --node "lab:$lab" --bug "$stage" \
			--minimise-budget 0
	done
	solvers=
	for node in nodes/*.c nodes/*/*.c; do
		node=$(basename "$node" .c)
		expect 1 "$eddy" lab --in "$student" --node "$node" --minimise-budget 0 >/dev/null || solvers="$solvers $node"
	done
	check "no public node passes${solvers:+, but}$solvers" test -z "$solvers"
}

for folder in workloads/*/lab workloads/*/lab-*; do
	lab=$(echo "$folder" | sed 's,workloads/,,; s,/lab,,')
	case " ${*:-$lab} " in *" $lab "*) ;; *) continue ;; esac
	about="lab $lab: "
	check 'has two kinds of task' test -n "$(stages 'break|judge|repair')"
	check 'its page lists its stages' test "$(sed -n 's/^\([0-9]*\)\. .*/\1/p' "$folder/README.md")" = "$(stages '[a-z]*')"
	check 'is in the course' grep -q "($(echo "../$folder/README.md" | sed 's/\./\\./g'))" docs/teaching.md
	if [ -n "${WHOLE:-}" ]; then check_whole; else check_sample; fi
done
finish
