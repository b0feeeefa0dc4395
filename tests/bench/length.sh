#!/bin/bash
#
# `make bench PARTS=length`: a run that is ten times as long must cost what its job needs, and no more. Every node runs
# without faults, with kills, in a partition that lasts for the whole run, with retries, and with changes of membership,
# as far as it promises to tolerate these. Prints Markdown.
#
#	NODES='NAME...'		only these nodes
#
# Each figure says how much more one operation costs in 200 s than in 20 s. A cost that is linear in the length gives 1,
# and one that is quadratic gives up to 10. Only the time differs from run to run.
#
#	messages	between servers
#	bytes		of these messages. Without faults they may grow as the replies to clients do, since a state that
#			clients read whole may be sent whole. With faults they may grow as they do without
#	memory		the largest resident set of eddy with all nodes. It may not follow any bytes
#	time		on the processor, checker included. It may follow the bytes that were sent and stored, since long
#			replies must be read, and a node that restarts must load its state

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
flags=(--concurrency 4n --rate 50 --latency 5)
kills=(--nemesis kill --nemesis-interval 3 -- --data-dir data)
partition=(--nemesis partition --partitions majority --nemesis-interval 1000000)
retries=(--nemesis retry --nemesis-interval 3)
changes=(--nemesis membership --nemesis-interval 3 -- --data-dir data)

# The limits. In a short run nodes have not yet used all their ways to each other, and the processor's caches hold more.
messages_max=2 bytes_max=3.5 memory_max=1.5 time_max=3

# growth BYTES FAULT FLAG...: prints the growth of the time, the messages, the bytes and the memory, and how much the
# bytes have grown before any allowance. BYTES is that figure of the run without faults, or 0. One short run has too
# few faults to be typical, so there are three.
growth() {
	for run in '--time-limit 200' '--time-limit 20 --seed '{1,2,3}; do
		# shellcheck disable=SC2086 # flags that are words
		"$build/bench/length" "$2" -q $run "${flags[@]}" "${@:3}" || echo failed
	done | awk -v calm="$1" '
		function grown(in_long, in_short) { return in_short > 0 ? in_long / long[1] / (in_short / short[1]) : in_long > 0 ? 99 : 1 }
		function beyond(growth, allowed) { return allowed > 1 ? growth / allowed : growth }
		NF != 7 { failed = 1 }
		{ for (i = 1; i <= NF; i++) if (NR == 1) long[i] = $i; else short[i] += $i }
		END {
			if (failed || NR == 0) {
				if (failed) print "failed"
				exit
			}
			bytes = grown(long[3], short[3])
			handled = grown(long[3] + long[4] + long[5], short[3] + short[4] + short[5])
			printf "%.2f %.2f %.2f %.2f %.2f\n", beyond(grown(long[6], short[6]), handled), grown(long[2], short[2]),
				beyond(bytes, calm > 0 ? calm : grown(long[4], short[4])), grown(long[7], short[7]), bytes
		}'
}

# measure NODE BYTES FAULT FLAG...: prints a row, and sets $bytes_grown. The time is measured again if it misses its limit.
measure() {
	local time messages bytes memory verdict='NOT reached'

	read -r time messages bytes memory bytes_grown < <(least 3 $time_max growth "${@:2}")
	[ -n "$time" ] || return 0
	if [ "$time" != failed ] &&
		holds "$messages <= $messages_max && $bytes <= $bytes_max && $memory <= $memory_max && $time <= $time_max"; then
		verdict=reached
	fi
	echo "| $1 | $3 | $messages | $bytes | $memory | $time | $verdict |"
}

echo "| node | fault | messages, at most $messages_max | bytes, $bytes_max | memory, $memory_max | time, $time_max | |"
echo '|---|---|---|---|---|---|---|'
"$build/bin/eddy" cases --list --brief --no-broken | while read -r workload node line; do
	case " ${NODES:-$node} " in *" $node "*) ;; *) continue ;; esac
	read -ra test <<<"-w $workload --node $node $(grep -o -e '--consistency-models [^ ]*' <<<"$line")"
	measure "$node" 0 none "${test[@]}"
	calm=${bytes_grown:-1}
	measure "$node" "$calm" kill "${test[@]}" "${kills[@]}"
	measure "$node" "$calm" partition "${test[@]}" "${partition[@]}"
	measure "$node" "$calm" retry "${test[@]}" "${retries[@]}"
	measure "$node" "$calm" membership "${test[@]}" "${changes[@]}"
done
command_line "$build/bench/length none -w WORKLOAD --node NODE --time-limit 20|200 ${flags[*]}"
command_line "$build/bench/length kill ... ${kills[*]}"
command_line "$build/bench/length partition ... ${partition[*]}"
command_line "$build/bench/length retry ... ${retries[*]}"
command_line "$build/bench/length membership ... ${changes[*]}"
