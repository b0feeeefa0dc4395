#!/bin/sh
#
# After a long pause or a restart no node answers a client that is gone, however it is run. And eddy keeps messages for
# a node that is down, and ignores one that answers too late, as Maelstrom does.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='paused: '
. tests/programs/vtime/lib.sh
ln -s "$eddy" "$scratch/maelstrom"
clients='0 1 2 3 4 5 6 7 8 9 10 11'

# replay COMMAND FAULT SECONDS FLAG...: one node of a set is down for so long, while twelve clients ask it. Another one
# asks 0.2 s after that. The output goes to $said.
replay() {
	command=$1 fault=$2 seconds=$3
	shift 3
	{
		echo 'format 2'
		echo "run -w g-set --seed 1 --node-count 1 --concurrency 13 --nemesis $fault --recovery 1 $*"
		echo "fault 1 start $fault - {\"n0\" []}"
		for client in $clients; do echo "op 1.1 $client add $client"; done
		# A client that has given up is closed when its successor asks.
		[ "$seconds" -lt 6 ] || for client in $clients; do echo "op 7 $client read nil"; done
		echo "fault $((1 + seconds)) stop $fault"
		echo "op $((1 + seconds)).2 12 add 12"
	} >"$scratch/down"
	"$command" sim --replay "$scratch/down" --trace >"$said" 2>&1
}

# counts GOT ANSWERED COMMAND...: so many adds reach the node, so many are acknowledged, and none too late.
counts() {
	got=$1 answered=$2
	shift 2
	replay "$@" && [ "$(grep -c 'deliver .*"add"' "$said")" -eq "$got" ] &&
		[ "$(grep -c 'deliver .*"add_ok"' "$said")" -eq "$answered" ] &&
		! grep -E 'too late|had given up [1-9]' "$said" && return
	cat "$said"
	return 1
}

for host in linked cooperative traced; do
	case $host in
	linked) node='--node g-set-plain' ;;
	cooperative) node="--bin $build_path/bin/g-set-plain --cooperative --turn-limit 600" ;;
	traced) node="--bin $build_path/bin/g-set-plain --turn-limit 600" && { can_trace || continue; } ;;
	esac
	check "$host: a long pause drops only old requests" counts 13 1 "$eddy" pause 9 $node
	check "$host: a short pause drops none" counts 13 13 "$eddy" pause 4 $node
	check "$host: ten wait for a paused node" counts 11 11 "$eddy" pause 2 $node --as-maelstrom
	check "$host: ten wait for a killed node, which drops them" counts 11 1 "$eddy" kill 9 $node --as-maelstrom
done
check 'ten wait under the name maelstrom' counts 11 11 "$scratch/maelstrom" pause 2 --node g-set-plain

# is_cut_off FAULT: a node that answers whatever it reads is ignored from then on.
is_cut_off() {
	replay "$eddy" "$1" 9 --bin "$PWD/examples/cooperation/g_set.py" --cooperative --turn-limit 600 --as-maelstrom
	grep -q 'answered too late' "$said" && ! grep 'deliver .*_ok"' "$said" | grep -v init_ok
}
if has python3; then
	check 'a late reply after a pause makes a node deaf' is_cut_off pause
	check 'so does one after a restart' is_cut_off kill
fi

# is_in_time FLAG...: under long faults, some seeds are valid and have no late reply.
is_in_time() {
	"$eddy" sim -q --node-count 4 --concurrency 2n --rate 10 --time-limit 20 --nemesis-interval 6 --latency 20 \
		--latency-dist exponential --seeds 1..5 --summary "$scratch/summary" "$@" &&
		! grep first_late_seed "$scratch/summary"
}

claims_kills() { "$build/bin/eddy" list | grep -q -E "^ +$1 +$2 +[a-z,]*kill"; }

# Under the name maelstrom old requests reach restarted nodes, and late replies are still counted.
eddy=$scratch/maelstrom
for workload in echo broadcast g-set g-counter pn-counter kafka; do
	for node in $("$eddy" cases --list --no-broken --workload $workload | awk '{ print $2 }' | sort -u); do
		check "$node under pauses" is_in_time -w $workload --node "$node" --nemesis pause
		claims_kills $workload "$node" || continue
		check "$node under kills" is_in_time -w $workload --node "$node" --nemesis kill,pause -- --data-dir any
	done
done
finish
