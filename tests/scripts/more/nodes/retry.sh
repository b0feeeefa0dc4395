#!/bin/sh
#
# The fault `retry`: a server that performs a request twice is caught, and one with a table of results passes.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$build/bin/eddy
lists=tests/programs/extending/lists.py

# lists COMMAND FLAGS...: runs the server of lists.
lists() {
	command=$1
	shift
	"$eddy" "$command" -w txn-list-append --bin $lists --node-count 1 --concurrency 3 --rate 40 --time-limit 4 \
		--nemesis retry --nemesis-interval 100 --seed 2 "$@"
}
raft() { "$eddy" sim -w lin-kv --node-count 3 --concurrency 2n --rate 30 --time-limit 10 --nemesis retry "$@"; }
drawn() { "$eddy" sim --node lin-kv-plain --swarm --minimise-budget 0 --record "$scratch/drawn" "$@" >/dev/null 2>&1; }

# Prints the run's line and its faults, but nothing about retries and changes of members.
other_faults() {
	drawn "$@"
	sed -n -E 's/,(retry|membership)//g; /^run /p; /^fault .* start partition /p' "$scratch/drawn" | head -n 2
}

draws_stay() {
	for seed in 1 2 3 4 5 6 7 8; do
		other_faults --seed $seed --nemesis partition,slow,kill --adversary none >"$scratch/without"
		other_faults --seed $seed --nemesis partition,slow,kill,retry,membership --adversary none >"$scratch/with"
		test -s "$scratch/with" && diff "$scratch/without" "$scratch/with" || return
	done
}

# replays FLAG...: each of six seeds must have the same hash as its recorded scenario.
replays() {
	for seed in 1 2 3 4 5 6; do
		"$eddy" sim -q --minimise-budget 0 --concurrency 2n --rate 30 --time-limit 8 --nemesis-interval 2 "$@" --seed $seed \
			--record "$scratch/recorded" 2>&1 | grep '^hash' >"$scratch/drawn-hash" || return
		"$eddy" sim -q --minimise-budget 0 --replay "$scratch/recorded" 2>&1 | grep '^hash' | diff "$scratch/drawn-hash" - || return
	done
}

check 'a recorded run repeats, even if retries begin with its first request' replays lin-kv --nemesis retry
check 'and if its liveness phase fails by prompt refusals' replays lin-kv-primary-backup --node-count 3 \
	--nemesis kill --spare n0 --liveness 5
check 'a late copy of a write is caught' says 1 'repeats row' unwrapped raft --node lin-kv-plain \
	--scenario "$scratch/twice" --store "$scratch/store"
check 'the shrunk run fails again' expect 1 "$eddy" sim --replay "$scratch/twice"
check 'client sessions pass that run' "$eddy" sim --replay "$scratch/twice" --node lin-kv
check 'some repeated requests go to another node' says 0 '^[2-9]$' sh -c "grep '\"why\":\"retry\"' $scratch/store/latest/messages.jsonl |
	grep '\"send\"' | sed -E 's/.*\"src\":(\"c[0-9]+\"),\"dest\":(\"n[0-9]+\").*/\1 \2/' | sort -u | cut -d ' ' -f 1 | uniq -c |
	awk '{ print \$1 }'"
check 'naming the new faults changes no other draw of a swarm' draws_stay

# The first write arrives again after the second one.
printf '%s\n' 'format 3' 'run -w lin-kv --node lin-kv-plain --node-count 3 --concurrency 6' 'op 5 0 write [0 1]' \
	'op 6 0 write [0 2]' 'op 8 1 read [0 nil]' 'fault 4.9 start retry - {"n0" [1000 2000 3 1]}' 'fault 5.5 stop retry' >"$scratch/exact"
check 'a scenario can name the way, the delay and the next node' says 1 'c[0-9]+ -> n1 write .*repeats row' \
	unwrapped "$eddy" sim --replay "$scratch/exact"
sed -i.old 's/2000 3 1/2000 5/' "$scratch/exact"
check 'there is no fifth way' says 254 'way: expected an integer from 0 to 4' unwrapped "$eddy" sim --replay "$scratch/exact"

has python3 || finish
check 'in real time, a server without a table is caught' says 1 duplicate-elements lists test --store "$scratch/real" -- performs
check 'in real time, one with a table passes' lists test --store "$scratch/real" -- recalls

# sessions FLAG...: prints the sessions of the requests that reach n0 in a real test.
sessions() {
	"$eddy" test -w echo --bin tests/programs/extending/mirror.py --node-count 2 --rate 20 --time-limit 2 --seed 2 \
		--store "$scratch/mirror" "$@" >&2 && sed -n 's/^session //p' "$scratch/mirror/latest/node-logs/n0.log" | sort -u
}
sessions_grow() {
	first=$(sessions --nemesis retry) && second=$(sessions --nemesis retry) || return
	[ "$(echo "$first" | wc -l)" -eq 2 ] && [ "$(echo "$first" | tail -n 1)" -lt "$(echo "$second" | head -n 1)" ]
}
check 'a node may copy and pass on sessions, which grow from test to test' sessions_grow
check 'a client that does not retry has none' says 0 '^None$' sessions
can_trace || skip_rest 'traced programs: no tracer'
check 'a server without a table is caught' says 1 duplicate-elements lists sim -- performs
check 'one with a table passes' says 0 'retry 1;' lists sim -v -- recalls
check 'and its second replies get no warning' lacks '<<reply-twice>>'
check 'error 11 for a copy proves nothing' lists sim -- 11
check 'error 14 for a copy says that the transaction never happened' says 1 G1a lists sim --minimise-budget 0 -- 14
finish
