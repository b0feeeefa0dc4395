#!/bin/bash
#
# A proxy spoils the replies of a correct node in many ways, for every workload. No spoiled run may be valid: alone, in
# a sweep, in a lab or in real time. The same nodes pass without the spoiling. WORKLOADS and MODES choose a part.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='spoiled: '
root=$PWD bin=$(cd "$build/bin" && pwd)
export XDG_CACHE_HOME="$scratch/cache" EDDY_CHECKED=off
cd "$scratch" || exit 1
end_together

# A workload, its correct node, and further flags.
table() {
	cat <<'END'
bank bank-2pc
broadcast broadcast
cache cache
causal causal-vector
clock clock-sync
consensus consensus-paxos
consumer-group consumer-group
echo echo
election election-raft
g-counter g-counter
g-set g-set
gfs gfs
index index-by-document
kafka kafka --key-count 2
limit limit-bucket --time-limit 12
lin-kv lin-kv
lock lock-lease --time-limit 12
mapreduce mapreduce --time-limit 12
members members-heartbeat --recovery 10
or-set or-set
pn-counter pn-counter
register register-abd
text text-fugue
txn-list-append txn-list-append
txn-rw-register txn-rw-register-hat -c read-committed
unique-ids unique-ids
zookeeper zookeeper
END
}

workloads() { printf '%s\n' "$root"/workloads/*/workload.c | awk -F / '{ print $(NF - 1) }' | LC_ALL=C sort; }
check 'the table has every workload' test "$(table | cut -d ' ' -f 1)" = "$(workloads)"
check 'the proxy builds' "$bin/eddy" build -o spoiler "$root/tests/programs/evidence/spoiler.c"
ways=$(./spoiler --list)
check 'there are at least ten ways' test "$(echo "$ways" | wc -l)" -ge 10
common='--node-count 2 --concurrency 4n --rate 30 --time-limit 4'

# spoiled WAY COMMAND FLAG...
spoiled() { "$bin/eddy" "$2" -w "$workload" --bin ./spoiler -q $common $flags "${@:3}" -- "$1" "$bin/$node"; }

# simulated FLAG...: all spoiled runs must be invalid.
simulated() {
	local way all=0

	says 0 . spoiled none sim --cooperative "$@" || return
	for way in $ways; do
		says 1 . spoiled "$way" sim --cooperative --minimise=false "$@" || { echo "for the way $way" && all=1; }
	done
	return $all
}

in_single() { simulated --seed 1; }
in_sweep() { simulated --seeds 1..2 --jobs 1; }

in_lab() {
	local way number=1 flags="$flags service-messages<=1000000" # without it, a lab allows no service

	mkdir "lab-$workload" && cp "$root/tests/programs/evidence/spoiler.c" "lab-$workload/node.c" || return
	echo 'week 1 Spoiled replies' >"lab-$workload/stages"
	for way in none $ways; do
		printf 'build 1 %s\n\trun -w %s %s -- %s %s\n' "$way" "$workload" "$common $flags" "$way" "$bin/$node"
	done >>"lab-$workload/stages"
	"$bin/eddy" lab start "./lab-$workload" --lang c --out "student-$workload" >/dev/null &&
		says 1 '^ *1 .* 1/1' "$bin/eddy" lab --in "student-$workload" --all --jobs 1 --minimise-budget 0 || return
	for way in $ways; do
		has_line "^ *$((number += 1)) .*$way .* 0/1" || return
	done
}

# These runs mostly wait, so they run side by side. On a busy machine a spoiled one may be unknown, and so may a
# correct one, which then gets further tries. Dropping every other reply is left out: that proves a bug only if the
# requests have found the cluster idle, which in real time depends on the machine. The seed is fixed, since with another
# one the kind that is refused may be too rare to prove anything.
in_real() {
	local way all=0 ways=${ways/every-other/}

	for _ in 1 2 3; do
		spoiled none test --store "real/$workload/none"
		all=$?
		[ $all -eq 2 ] || break
	done
	for way in $ways; do
		{ spoiled "$way" test --seed 1 --store "real/$workload/$way"; echo "status $?"; } >"$workload.$way" 2>&1 &
	done
	wait
	for way in $ways; do
		has_line '^status [12]$' "$workload.$way" || { echo "for the way $way" && all=1; }
	done
	return $all
}

# With this seed one node keeps refusing a kind, which the other one serves but is not asked for in the end.
workload=lin-kv node=lin-kv flags=''
check 'a node refuses, and another would serve' says 1 . spoiled conflicts-for-one-kind sim --cooperative --minimise=false --seed 11

chosen=$(table | grep -E "^(${WORKLOADS:-.*}) ")
for mode in ${MODES:-single sweep lab}; do
	[ "$mode" = real ] || while read -r workload node flags; do
		check "$workload, $mode" "in_$mode"
	done <<<"$chosen"
done

if [[ ${MODES:-real} == *real* ]]; then
	while read -r workload node flags; do
		[ "$(jobs -r | wc -l)" -lt "${AT_ONCE:-7}" ] || wait -n
		{ in_real; echo "all $?"; } >"real.$workload" 2>&1 </dev/null &
	done <<<"$chosen"
	wait
	while read -r workload _; do
		check "$workload, real time" has_line '^all 0$' "real.$workload"
	done <<<"$chosen"
fi
finish
