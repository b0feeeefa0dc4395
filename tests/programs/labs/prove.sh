#!/bin/sh
#
# prove.sh [--sample | --causes] [LAB [PATTERN]]: proves that the marks of a lab can be trusted, or those of all labs. Right
# programs must never lose points, and each mistake may escape under at most 1 secret in 20.
# tests/programs/labs/LAB/proof lists the programs, and PATTERN picks some of its lines:
#
#	right node.py                  it must get all points
#	right node.py slow-timers      so must this variant
#	wrong node.py no-write-back 3  this mistake must lose stage 3
#	wrong one-home.py - 2          a whole program
#	wrong reference 4 4            the linked reference with --bug 4
#	wrong repair.py - 5            the program to repair, as students get it
#	wrong repair.py lazy 5         the same after the changes in repair-lazy.sed
#
# A name replaces the empty one in `MISTAKE = ""` or `#define MISTAKE ""`, in a copy of the file.
#
# A mistake is first given an eighth of the runs of each line `run`, then twice as many, and so on. While one line seems
# to be enough, the others wait. That ends as soon as the rates are high enough with 95 % confidence, or else at EFFORT
# (8) times the stage's runs; then the measured rates decide. "3/8 x 30" says that 3 of 8 runs caught the mistake, in a
# line with 30 seeds.
#
# SECRETS (3) is the number of markings of each right program, and JOBS that of runs at a time.
#
# --sample is cheap: the first right program does one run of each line, and the first mistake is marked, once.
# --causes marks each mistake once, and has tests/scripts/more/verdicts/causes.py check by replay what eddy says of it.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
sample=false causes=false
[ "${1:-}" != --causes ] || { causes=true && shift; }
[ "${1:-}" != --sample ] || { sample=true && shift; }
wanted=${1:-*} pattern=${2:-}
student=$scratch/student

# Marks the program that prepare() has set up.
# shellcheck disable=SC2086 # words
mark() { "$eddy" lab --in "$student" --minimise-budget 0 ${JOBS:+--jobs "$JOBS"} $linked "$@"; }

# prepare FILE NAME: makes a student's folder with all answers, and with this program.
prepare() {
	linked='' suffix=${1##*.} language=python
	[ "$suffix" != c ] || language=c
	[ "$suffix" != js ] || language=javascript
	rm -rf "$student"
	"$eddy" lab start "$lab" --lang $language --out "$student" >/dev/null || return
	case $1 in
	reference) linked="--node lab:$lab --bug $2" && return ;;
	repair.*)
		[ "$2" = - ] || sed -f "tests/programs/labs/$lab/repair-$2.sed" "$folder/$1" >"$student/$1"
		return
		;;
	esac
	solve "$lab" "$suffix" "$student"
	[ "$2" != - ] || set -- "$1" ''
	sed -e 's|"\.\./|"|' -e "s/^\(MISTAKE =\) \"\"/\1 \"$2\"/" -e "s/^\(#define MISTAKE  *\)\"\"/\1\"$2\"/" \
		"tests/programs/labs/$lab/$1" >"$student/node.$suffix"
}

# is_known FILE NAME: a misspelt name would change nothing.
is_known() {
	case $1 in
	reference) return 0 ;;
	repair.*)
		[ "$2" != - ] || return 0
		sed -f "tests/programs/labs/$lab/repair-$2.sed" "$folder/$1" >"$scratch/changed" && ! cmp -s "$scratch/changed" "$folder/$1"
		return
		;;
	esac
	[ -e "tests/programs/labs/$lab/$1" ] && { [ "$2" = - ] || cat "tests/programs/labs/$lab/$1" tests/programs/labs/*.h | grep -q -F "\"$2\""; }
}

# Prints a line "STAGE RUN SEEDS" for each line `run` of the stages that run a student's program.
list_runs() {
	awk '$1 ~ /^(build|repair|break|judge)$/ { stage++; run = 0; counts = $1 == "build" || $1 == "repair" }
		$1 == "run" && counts { lines[++count] = stage " " ++run }
		$1 == "seeds" { seeds[stage " " (run ? run : 1)] = $2 }
		END { for (i = 1; i <= count; i++) print lines[i], lines[i] in seeds ? seeds[lines[i]] : 1 }' "$folder/stages"
}

# measure STAGE: prints the rates and the chance of escape, and fails if that is too high.
measure() {
	: >"$scratch/counts"
	eighths=1
	while [ $eighths -le $((${EFFORT:-8} * 8)) ]; do
		for line in $(list_runs | awk -v stage="$1" '$1 == stage { print $2 ":" $3 }'); do
			run=${line%:*} seeds=${line#*:}
			focus=$(awk -v asked=focus -f tests/programs/labs/escape.awk "$scratch/counts")
			[ "${focus:-$run}" = "$run" ] || continue
			done=$(awk -v run="$run" '$1 == run { sum += $4 } END { print sum + 0 }' "$scratch/counts")
			more=$(((seeds * eighths + 7) / 8 - done))
			[ $more -gt 0 ] || continue
			[ $more -le 10000 ] || more=10000
			marks=$(mark --stage "$1" --run "$run" --rates $more --secret "proof $eighths") ||
				{ echo "$marks" && return 1; }
			echo "$marks" | tr -d ,: | awk '$1 == "stage" { print $4, $6, $7, $9 }' >>"$scratch/counts"
			awk -v asked=certain -f tests/programs/labs/escape.awk "$scratch/counts" && return
		done
		eighths=$((eighths * 2))
	done
	awk -f tests/programs/labs/escape.awk "$scratch/counts"
}

# The cause must be true however far minimising has come in its time.
has_true_cause() {
	mark -v --stage "$1" --minimise-budget "${MINIMISE_S:-15}" >"$scratch/said"
	[ $? -eq 1 ] && tests/scripts/more/verdicts/causes.py "$build" - <"$scratch/said"
}

prove_wrong() {
	if $causes; then
		prepare "$1" "$2"
		check "what eddy says of $1 $2 is true" has_true_cause "$3"
	elif ! $sample; then
		prepare "$1" "$2" && rates=$(measure "$3") && verdict=pass || verdict=fail
		$verdict "$1 $2 loses stage $3: ${rates:-}"
	elif [ $((mistakes += 1)) -eq 1 ]; then
		prepare "$1" "$2"
		check "$1 $2 loses stage $3" says 1 "^ *$3 .* 0/" mark --stage "$3" --minimise-budget 0
		check 'and not for failing to build' expect 1 grep 'does not build' "$student/eddy-results/marks.json"
	fi
}

passes_once() {
	for stage in $(list_runs | cut -d ' ' -f 1 | uniq); do
		marks=$(mark --stage "$stage" --rates 1) && ! echo "$marks" | grep ': 1 of' && continue
		echo "$marks"
		return 1
	done
}

prove_right() {
	! $causes || return 0
	prepare "$1" "$2"
	if $sample; then
		[ $((solutions += 1)) -gt 1 ] || check "$1 passes one run of each line" passes_once
		return
	fi
	for secret in $(seq "${SECRETS:-3}"); do
		check "$1 $2 has all points with the secret $secret" mark --secret "$secret"
	done
}

for folder in workloads/*/lab workloads/*/lab-*; do
	lab=$(echo "$folder" | sed 's,workloads/,,; s,/lab,,')
	# shellcheck disable=SC2254 # a pattern
	case $lab in $wanted) [ -e "tests/programs/labs/$lab/proof" ] || continue ;; *) continue ;; esac
	about="lab $lab: " mistakes=0 solutions=0
	sed 's/#.*//' "tests/programs/labs/$lab/proof" | grep -E -e "$pattern" >"$scratch/lines"
	while read -r kind file name stage <&3; do
		if [ -z "$kind" ]; then
			continue
		elif ! is_known "$file" "${name:=-}"; then
			fail "there is no $file with \"$name\" in it"
		elif [ "$kind" = right ] && [ -z "$stage" ]; then
			prove_right "$file" "$name"
		elif [ "$kind" = wrong ] && list_runs | grep -q "^$stage "; then
			prove_wrong "$file" "$name" "$stage"
		else
			fail "expected 'right FILE [NAME]' or 'wrong FILE NAME STAGE', not '$kind $file $name $stage'"
		fi
	done 3<"$scratch/lines"
done
[ $((passed + failed)) -gt 0 ] || fail "no proof matches: $wanted $pattern"
finish
