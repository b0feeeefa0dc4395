#!/bin/sh
#
# A failure on a terminal takes one screen, whose diagram exists and whose command repeats it. Pipes and -v get the
# whole report.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/labs/lib.sh
about='screen: '
root=$PWD nodes=$(dirname "$eddy") escape=$(printf '\033')
lines_max=28 # a timeline of 12 rows, and all around it
cd "$scratch" || exit 1
export NO_COLOR=1 TERM=xterm

on_terminal() { python3 "$root/tests/terminal.py" "${columns:-110}" "$eddy" "$@"; }
next_step() { sed -n "s/^$1  *//p" shown; }

# shows STATUS WORDS...: runs eddy on a terminal, and keeps what it shows.
shows() {
	shows_status=$1
	shift
	expect "$shows_status" on_terminal "$@" >shown
	shows_status=$?
	cat shown
	return $shows_status
}

is_one_screen() {
	[ "$(wc -l <shown)" -le $lines_max ] && [ "$(grep -c -E '^Diagram ' shown)" -eq 1 ] &&
		lacks '^  (workload|stats|promised|seen) |^hash |^drawn: ' shown && [ -s "$(next_step Diagram)" ]
}

one_screen() { shows "$@" && is_one_screen; }
replays() { one_screen "$@" && expect "$1" sh -c "$(next_step Replay)" >/dev/null; }
in_full() { has_line '^  workload +invalid' shown && has_line '^Invalid: ' shown && has_line '^hash ' shown && lacks '^Diagram ' shown; }

once='-w broadcast --node broken:broadcast-once --node-count 3 --time-limit 5 --rate 20 --nemesis partition --nemesis-interval 2'

# shellcheck disable=SC2086 # words
{
	check 'a single seed' replays 1 sim $once
	check 'begins with the verdict' has_line '^broken:broadcast-once .*: INVALID$' shown
	check 'has the fault in its timeline' has_line '^ +[0-9.]+ s  a partition ' shown
	check 'and the size of the minimised run' has_line '^The run was shrunk to 2 nodes' shown
	check 'the scenario again' replays 1 sim --replay store/scenario-broadcast-1
	check 'a sweep' replays 1 sim $once --seeds 1..20
	check 'ends with its totals' has_line '^seeds 1\.\.[0-9]+: .*: not valid$' shown
	check 'a sweep that minimises nothing' replays 1 sim $once --seeds 1..20 --minimise-budget 0
	check 'a swarm' replays 1 sim -w broadcast --node broken:broadcast-once --swarm --seeds 1..20 --minimise-budget 0
	check 'is repeated by its seed alone' has_line '^Replay .* --swarm --seed [0-9]+$' shown
	check 'several failures' one_screen 1 sim $once --seeds 1..20 --failures 3
	check 'are all named' test "$(grep -c 'failing seed' shown)" -eq 3
	check 'a store of your own' replays 1 sim $once --store 'my store'
	check 'has the whole run, too' test -s 'my store/latest/report.html'
	check 'a search' replays 1 sim --replay "$root/tests/explore/lin-kv-forgets"
	check 'a real run' one_screen 1 test -w echo --bin "$nodes/../broken/echo-wrong" --node-count 1 --time-limit 1 --rate 200
	check 'a crash' one_screen 255 test -w echo --bin "$nodes/../broken/echo-crashes" --node-count 1 --time-limit 5 --rate 50

	check '-v' shows 1 sim $once -v
	check 'has the whole report' in_full
	"$eddy" sim $once >shown
	check 'and so has a pipe' in_full
	check 'a valid run' shows 0 sim -w echo --node echo --time-limit 1
	check 'keeps its figures' has_line '^  stats +valid' shown

	columns=70
	check 'a narrow terminal' shows 1 sim $once
	check 'gets short lines' expect 1 sh -c "grep -v '^Replay' shown | grep -E '^.{71}'"
	check 'NO_COLOR' lacks "$escape" shown
	unset NO_COLOR
	check 'without it' shows 1 sim $once
	check 'the verdict is red' has_line "$escape\\[1;31mINVALID" shown
	"$eddy" glomers 3c "$nodes/../broken/broadcast-once" >shown 2>/dev/null
	check 'a pipe has no colours' lacks "$escape" shown

	mkdir taken && cd taken && : >store || exit 1
	check 'where no store can be made' shows 1 sim $once --minimise-budget 0
	check 'the report is whole' in_full
}

cd "$scratch" || exit 1
export NO_COLOR=1
columns=110

# eddy knows nothing of votes. They are shown because they are rare.
"$root/tests/gallery/plant.py" "$root/tests/search/raft/vote-not-stored.patch" raft &&
	cp "$root/tests/search/turns.py" raft/tests/search
cat >two-votes <<'EOF'
format 2
run -w lin-kv --bin raft/tests/search/raft.py --turn-limit 600 --cooperative --seed 76 --node-count 3 --concurrency 6 --time-limit 3 --recovery 1 --latency 1 --clients unique,chase,crowd,bursts,audit --nemesis partition,kill --partitions majorities-ring,flaky --adversary restart --nemesis-interval 0.5 --strict --key-count 1 --max-writes-per-key 4 --message-budget 5000
end 0.722721802
op 0.705122029 1 write [1 1]
conclude
fault 0.383409506 start drop triggered {"n0" #{}, "n1" #{"n0"}, "n2" #{}}
fault 0.383409506 start partition triggered {"n0" #{"n1"}, "n1" #{"n0"}, "n2" #{}}
fault 0.384409506 start kill triggered {"n2" []}
fault 0.384409508 stop kill
EOF
check 'a Raft that forgets its vote' one_screen 1 sim --replay two-votes
check 'shows both votes' test "$(grep -c 'n2 -> n[01]  vote {term: 1, granted: true}' shown)" -eq 2
check 'and no request that was passed on' lacks forward shown
check 'a broadcast takes one row' says 1 ' s  n[0-9] -> n[0-9], n[0-9]' on_terminal sim -w broadcast --node-count 5 \
	--topology total --time-limit 1 --rate 5 --minimise-budget 0 --cooperative --turn-limit 600 --bin "$root/tests/causes/usual.py" \
	-- skips-one broadcast

cat >repeats <<EOF
format 2
run -w g-set --node-count 1 --latency 5 --cooperative --turn-limit 600 --bin $root/tests/causes/node.py -- set-without-disk
end 3
op 0.1 0 read nil
op 2.2 0 add 7
conclude
fault 2.3 start kill - {"n0" []}
EOF
check 'a node that repeats a message' one_screen 1 sim --replay repeats
check 'has one row for all copies' has_line 'n0 -> n0  have \{elements: \[\]\}, repeated: 5 arrived from 0.105 s to 2.104 s' shown

# Every broken node of the cases fits on a screen.
(cd "$root" && "$eddy" cases --list) | awk '$2 ~ /^broken:/ && $3 == "invalid" && !seen[$2]++ {
	printf "%s %s", $1, $2
	for (i = 4; $i ~ /^--./; i++) {
		printf " %s%s", $i, $i ~ /^--strict/ ? "" : " " $(i + 1)
		i += $i !~ /^--strict/
	}
	print ""
}' >broken
while read -r workload node flags; do
	# shellcheck disable=SC2086 # words
	check "$node" one_screen 1 sim -w "$workload" --node "$node" $flags --seeds 1..300 --minimise-budget 0
done <broken
finish
