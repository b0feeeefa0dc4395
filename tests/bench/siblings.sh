#!/bin/bash
#
# `make bench PARTS=siblings`: runs each plain node beside its tuned sibling as real processes, with the operations of
# its test in README.md and with 10 and 50 times as many, without faults and with n0 dead. Prints Markdown.
#
#	WORKLOADS='NAME...'	only these workloads
#	SCALES='1 10 50'	the multiples of the README's operations
#
# Each cell has three figures: µs of processor time per operation, MiB of the largest node, and bytes between nodes per
# operation. Two things must hold:
#
# - Each figure of a tuned node is at most a factor times that of the plain node, plus a little for the noise.
# - In a longer run, an operation takes no more bytes and at most twice the time, apart from that noise.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
noise=(2 2 5)
growth=(2 '' 1.5) # memory grows with the data

# The workload, its nodes, the README's cluster and operations, and the factors without faults and with a dead peer.
# The first comment of a tuned node says what its higher costs buy.
pairs='
echo            echo                  -                   1  50    -     -
unique-ids      unique-ids            unique-ids-hlc      3  30000 2,2,2 2,2,2
broadcast       broadcast-plain       broadcast           25 2000  2,2,2.5 6,3,10
g-counter       g-counter-plain       g-counter           3  2000  2,2,2 2,2,2
kafka           kafka-plain           kafka               2  20000 2,2,1 3,2,1
txn-rw-register txn-rw-register-plain txn-rw-register-hat 2  20000 2,2,1 2,2,1'

# measure PROGRAM WORKLOAD NODES OPERATIONS FAULT: prints the three figures, or nothing if the nodes have failed.
measure() {
	local apart=()

	# Some workloads have no read, and the plain broadcast does not go round a dead hub.
	case $1:$5 in echo:* | unique-ids*:* | broadcast-plain:dead) apart=(apart) ;; esac
	"$build/bench/siblings" "$build/bin/$1" "${@:2}" "${apart[@]}"
}

# is_within 'FIGURES' 'OTHERS' FACTOR...: an empty factor allows anything.
is_within() {
	local figures others factors=("${@:3}") i

	read -ra figures <<<"$1"
	read -ra others <<<"$2"
	[ ${#figures[@]} -eq 3 ] && [ ${#others[@]} -eq 3 ] || return 1
	for i in 0 1 2; do
		[ -z "${factors[i]}" ] || holds "${figures[i]} <= ${factors[i]} * ${others[i]} + ${noise[i]}" || return 1
	done
}

# compare WORKLOAD PLAIN TUNED NODES OPERATIONS FAULT FACTORS: prints a row for each scale.
compare() {
	local workload=$1 nodes=$4 fault=$6 factors scale plain tuned plain_before='' tuned_before='' verdict

	IFS=, read -ra factors <<<"$7"
	[ "$fault" = healthy ] || [ "$nodes" -gt 2 ] || nodes=3 # two must survive
	for scale in ${SCALES:-1 10 50}; do
		measure "$2" "$workload" "$nodes" $((scale * $5)) "$fault" >"$scratch/plain" &
		tuned=''
		[ "$3" = - ] || tuned=$(measure "$3" "$workload" "$nodes" $((scale * $5)) "$fault")
		wait
		plain=$(cat "$scratch/plain")
		verdict=reached
		is_within "$plain" "${plain_before:-$plain}" "${growth[@]}" || verdict='NOT reached'
		if [ "$3" != - ]; then
			is_within "$tuned" "${tuned_before:-$tuned}" "${growth[@]}" || verdict='NOT reached'
			is_within "$tuned" "$plain" "${factors[@]}" || verdict='NOT reached'
		fi
		echo "| $workload | $nodes, $fault | $((scale * $5)) | ${plain// /, } | ${tuned// /, } | ${7//,/, } | $verdict |"
		plain_before=$plain tuned_before=$tuned
	done
}

echo '| workload | nodes | operations | plain: µs, MiB, bytes | tuned | at most, as factors | |'
echo '|---|---|---|---|---|---|---|'
while read -r workload plain tuned nodes operations healthy dead; do
	case " ${WORKLOADS:-$workload} " in *" $workload "*) ;; *) continue ;; esac
	compare "$workload" "$plain" "$tuned" "$nodes" "$operations" healthy "$healthy"
	[ "$nodes" -eq 1 ] || compare "$workload" "$plain" "$tuned" "$nodes" "$operations" dead "$dead"
done <<<"${pairs#?}"
command_line "$build/bench/siblings $build/bin/NODE WORKLOAD NODES OPERATIONS healthy|dead"
