#!/bin/sh
#
# A failure on a terminal gets one explanation, whose diagram exists and whose commands work. Pipes and -v get the
# whole report. All views have the same rows.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='screen: '
root=$PWD nodes=$(dirname "$eddy") escape=$(printf '\033')
rows_max=40 # after folding
cd "$scratch" || exit 1
mkdir bin && ln -s "$eddy" bin/eddy # the length of its path must not break the lines
export NO_COLOR=1 TERM=xterm XDG_CACHE_HOME="$scratch/cache" PATH="$scratch/bin:$PATH"

on_terminal() { python3 "$root/tests/tools/terminal.py" "${columns:-110}" eddy "$@"; }
# A short screen leaves its paths to `eddy why`.
next_step() { { cat shown && grep -q '^Next: ' shown && "$eddy" why; } | sed -n "s/^$1  *//p" | head -n 1; }
rows() { "$root/tests/scripts/more/verdicts/rows.py" "$1"; }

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
	[ "$(rows shown | wc -l)" -le $rows_max ] && [ -n "$(rows shown)" ] &&
		[ "$(grep -c -E '^Next: ' shown)" -eq 1 ] && lacks '^(Diagram|Mistakes|Debug) ' shown &&
		lacks '^  (workload|stats|promised|seen) |^hash |^drawn: ' shown && [ -s "$(next_step Diagram)" ]
}

# gives_all_rows LABEL STATUS: the command after the label must leave out no row. Those on the screen must keep their
# numbers, marks, times, nodes and types. Bodies may be longer, and notes may name other rows.
gives_all_rows() {
	says "$2" '^This is the whole run:' sh -c "$(next_step "$1")" && rows "$said" | sed 's/[{(].*//' >all-rows &&
		rows shown | sed 's/[{(].*//' | expect 1 grep -v -x -F -f all-rows
}

one_screen() { shows "$@" && is_one_screen; }
replays() { one_screen "$@" && gives_all_rows Replay "$1"; }
in_full() { has_line '^  workload +invalid' shown && has_line '^Invalid: ' shown && has_line '^hash ' shown && lacks '^Diagram ' shown; }

once='-w broadcast --node broken:broadcast-once --node-count 3 --time-limit 5 --rate 20 --nemesis partition --nemesis-interval 2'

# shellcheck disable=SC2086 # words
{
	check 'a single seed' replays 1 sim $once
	check 'begins with the verdict' has_line '^broken:broadcast-once .*: INVALID$' shown
	check 'has the fault in its rows' has_line '^ +[0-9]+ +[0-9.]+ s  a partition ' shown
	check 'and the size of the minimised run' has_line '^The run was shrunk to 2 nodes' shown
	check 'the scenario again' replays 1 sim --replay store/scenario-broadcast-1
	check 'a sweep' replays 1 sim $once --seeds 1..20
	check 'ends with its totals' has_line '^seeds 1\.\.[0-9]+: .*: not valid$' shown
	check 'a sweep that minimises nothing' replays 1 sim $once --seeds 1..20 --minimise-budget 0
	check 'a swarm' replays 1 sim -w broadcast --node broken:broadcast-once --swarm --seeds 1..20 --minimise-budget 0
	check 'is repeated by its seed alone' has_line '^Replay .* --swarm --seed [0-9]+ --transcript$' shown
	check 'several failures' one_screen 1 sim $once --seeds 1..20 --failures 3
	check 'are all named' test "$(grep -c 'failing seed' shown)" -eq 3
	check 'a store of your own' replays 1 sim $once --store 'my store'
	check 'has the whole run, too' test -s 'my store/latest/report.html'
	check 'a replay that minimises' one_screen 1 sim --replay store/scenario-broadcast-1 --minimise --store replayed-store
	check 'stores the pages of the whole run, too' test -s replayed-store/latest/report.html
	check 'a search' replays 1 sim --replay "$root/tests/broken/explore/lin-kv-forgets"
	check 'a real run' one_screen 1 test -w echo --bin "$nodes/../broken/echo-wrong" --seed 1 \
		--node-count 1 --time-limit 1 --rate 200
	check 'a crash' one_screen 255 test -w echo --bin "$nodes/../broken/echo-crashes" --seed 1 \
		--node-count 1 --time-limit 5 --rate 50

	check '-v' shows 1 sim $once -v
	check 'has the whole report' in_full
	"$eddy" sim $once >shown
	check 'and so has a pipe' in_full
	check 'a valid run with -v' shows 0 sim -w echo --node echo --time-limit 1 -v
	check 'keeps its figures' has_line '^  stats +valid' shown

	columns=70
	check 'a narrow terminal' shows 1 sim $once
	check 'gets short lines' expect 1 grep -E '^.{71}' shown
	check 'NO_COLOR' lacks "$escape" shown
	unset NO_COLOR
	columns=70x200
	check 'without it' shows 1 sim $once
	check 'a line that has not run is dim' has_line "$escape\\[2m +[0-9]+   \\|" shown
	check 'and no other' lacks "$escape\\[2m +[0-9]+ \\*" shown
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

"$root/tests/tools/gallery/plant.py" "$root/tests/broken/raft/vote-not-stored.patch" raft &&
	cp "$root/tests/programs/search/turns.py" raft/tests/programs/search
cat >two-votes <<'EOF'
format 2
run -w lin-kv --bin raft/tests/programs/search/raft.py --turn-limit 600 --cooperative --seed 76 --node-count 3 --concurrency 6 --time-limit 3 --recovery 1 --latency 1 --clients unique,chase,crowd,bursts,audit --nemesis partition,kill --partitions majorities-ring,flaky --adversary restart --nemesis-interval 0.5 --strict --key-count 1 --max-writes-per-key 4 --message-budget 5000
end 0.722721802
op 0.705122029 1 write [1 1]
conclude
fault 0.383409506 start drop triggered {"n0" #{}, "n1" #{"n0"}, "n2" #{}}
fault 0.383409506 start partition triggered {"n0" #{"n1"}, "n1" #{"n0"}, "n2" #{}}
fault 0.384409506 start kill triggered {"n2" []}
fault 0.384409508 stop kill
EOF
check 'a Raft that forgets its vote' one_screen 1 sim --replay two-votes
check 'shows both votes' test "$(rows shown | grep -c 'n[01]->n2request_vote.*}vote{term:1,granted:true}')" -eq 2
check 'and that the second one needs the kill' says 0 'there the reply is vote .term: 1, granted: false' unwrapped cat shown
check 'a broadcast takes one row' says 1 ' s  n[0-9] -> n[0-9],n[0-9]' on_terminal sim -w broadcast --node-count 5 \
	--topology total --time-limit 1 --rate 5 --minimise-budget 0 --cooperative --turn-limit 600 --bin "$root/tests/programs/causes/usual.py" \
	-- skips-one broadcast

cat >repeats <<EOF
format 2
run -w g-set --node-count 1 --latency 5 --cooperative --turn-limit 600 --bin $root/tests/programs/causes/node.py -- set-without-disk
end 3
op 0.1 0 read nil
op 2.2 0 add 7
conclude
fault 2.3 start kill - {"n0" []}
EOF
check 'a node that repeats a message' one_screen 1 sim --replay repeats
check 'has one row for all copies' has_line 'n0 -> n0  have \{elements: \[\]\} +\(5 times until 2.099 s' shown

# ---- one explanation, in every view

extent='^(This is the whole run|These are the nearest rows)'

# pipes STATUS WORDS...: the output must have exactly one explanation.
pipes() {
	pipes_status=$1
	shift
	says "$pipes_status" "$extent" "$eddy" "$@" && tee shown <"$said" &&
		[ "$(grep -c -E "$extent" shown)" -eq 1 ] && [ -z "$(rows shown | cut -d ' ' -f 1 | sort | uniq -d)" ]
}

ends_with() { tail -n 1 shown | grep -E -e "$1"; }
has_same_rows() { [ -s first-rows ] && rows "$1" | diff first-rows -; }
tells_same_rows() { "$eddy" why "$1" >told && has_same_rows told; }

# compare_views NAME FOLDER FLAG...: the run that eddy explains is stored in this folder.
compare_views() {
	about="screen: $1: " folder=$2
	shift 2
	rm -rf views junit.xml
	check 'a pipe gets one explanation' pipes 1 sim "$@" --store views --junit junit.xml
	check 'and the whole report' in_full
	rows shown >first-rows
	for view in junit.xml "$folder/report.html" "$folder/explanation.json"; do
		check "${view##*/} has its rows" has_same_rows "$view"
	done
	check 'so has eddy why' tells_same_rows "$folder"
	rm "$folder/explanation.json"
	printf 'title\t\tThe screen of an earlier release\n' >"$folder/screen.tsv"
	check 'also without explanation.json' tells_same_rows "$folder"
	on_terminal sim "$@" >terminal
	check 'and a terminal' has_same_rows terminal
	"$eddy" sim "$@" >unstored
	check 'and a pipe without a store' has_same_rows unstored
	about='screen: '
}

# shellcheck disable=SC2086 # words
{
	compare_views 'a slice' views/latest $once --minimise-budget 0
	echo '"some text here"' >views/latest/results.edn
	check 'eddy why refuses results that are no map' says 254 'not a map of results' "$eddy" why views/latest
	compare_views 'a single seed' views/minimised/latest $once
	check 'it ends with the scenario' ends_with '^scenario views/scenario-broadcast-1; again with: '
	compare_views 'a sweep' views/minimised/latest $once --seeds 1..20
	check 'it names the seed' has_line '^first failing seed 1; again with: ' shown
	check 'and ends with its totals' ends_with '^seeds 1\.\.[0-9]+: .*: not valid$'
	check 'a replay that minimises gets one explanation' pipes 1 sim --replay views/scenario-broadcast-1 --minimise
	check 'and the whole report' in_full
	check 'and its size' has_line '^minimised in [0-9]+ runs: ' shown
	check 'and ends with the scenario' ends_with '^scenario .*; again with: '

	check 'a run that there was no time to shrink' replays 1 sim $once --minimise-work 0.001
	check 'is shrunk by its command' says 1 '^The run was shrunk to 2 nodes' sh -c "$(next_step Shrink)"
	check 'to the same rows' has_same_rows "$said"
}

# A slow machine may take longer to have enough rows.
is_sliced_in_real_time() {
	for seconds in 1 10 100; do
		shows 1 test -w unique-ids --bin "$root/tests/scripts/more/verdicts/misleading.py" --node-count 1 --rate 500 \
			--time-limit $seconds --store 'my store' -- wraps && has_line ' are left out' shown && return
	done
}
check 'a large run in real time gets a slice' is_sliced_in_real_time
check 'and a command for all rows' gives_all_rows Replay 0
check 'and one for a new run' has_line '^Again .* test unique-ids ' shown

# ---- eddy repeats a failing run in silence

# logs_once COMMAND...: the node logs each message, and each of these lines must be printed exactly once.
logs_once() {
	says 1 '^n0: .* receive .*"init"' "$@" -w echo --node-count 1 --time-limit 5 --log-stderr -- --log-level trace &&
		grep '^n0: ' "$said" | sort | uniq -d | expect 1 grep .
}

about='screen: --log-stderr prints each line once: '
for budget in 0 1; do
	check "in a pipe, with a budget of $budget" logs_once "$eddy" sim --node broken:echo-wrong --minimise-work $budget
	check "on a terminal, with a budget of $budget" logs_once on_terminal sim --node broken:echo-wrong --minimise-work $budget
done
check 'in a sweep' logs_once "$eddy" sim --node broken:echo-wrong --seeds 1..2
check 'of a traced node' logs_once "$eddy" sim --bin "$nodes/../broken/echo-wrong" --transcript
about='screen: '

# ---- failures that are no anomaly of the workload

check 'a node beyond its claims' shows 1 sim -w lin-kv --node lin-kv --seed 94 --node-count 4 --concurrency 2n --rate 20 \
	--time-limit 3 --nemesis lie
check 'is told so first' says 0 'INVALID <<unclaimed-faults node=lin-kv faults=lie>>\.' unwrapped cat shown
check 'and sees a lie' has_line 'forged' shown

check 'a sweep in which no cas succeeds' pipes 1 sim -w lin-kv --bin "$root/tests/programs/vtime/shirker.py" --cooperative \
	--turn-limit 600 --node-count 1 --concurrency 4n --rate 30 --time-limit 30 --seeds 1..3 -- lin-kv no-cas
check 'shows a refusal' has_line '^> .* n0  cas \{.*  error \{code: 22' shown

# echoes STATUS MISTAKE FLAG...
echoes() {
	echoes_status=$1 mistake=$2
	shift 2
	pipes "$echoes_status" sim -w echo --node-count 1 --rate 20 --time-limit 10 "$@" --cooperative --turn-limit 600 \
		--bin "$root/tests/programs/causes/usual.py" -- "$mistake" echo
}
check 'a sweep with one time-out in a run without faults' echoes 0 skips-third --seeds 1..2 --as-maelstrom
check 'warns' has_line '^warning in 2 of 2 runs.* timed out' shown
check 'and shows it' has_line '^> +3 .* n0  echo .*  no reply in 5.0 s' shown
check 'an empty line on stdout' echoes 1 prints-empty-line
check 'is named' has_line '^n0 printed an empty line' shown
check 'with the line before it' has_line '^  \| .*echo_ok' shown

sed 's/exit(0)/abort()/; s/echo_crashes_program/aborts_program/' "$root/tests/broken/echo-crashes.c" >aborts.c
check 'a linked node that aborts' pipes 255 sim -w echo --node aborts.c --node-count 1 --rate 50 --seeds 1..2 \
	-- --mistake exit
check 'gets the rows up to its last request' has_line '^> +10 .* n0  echo ' shown
check 'and its end' has_line 'signal 6' shown
sh -c "$(next_step Replay)" >replayed 2>&1
check 'so does its replay' has_line '^> +10 .* n0  echo ' replayed

printf '%s\n' 'format 3' 'run -w echo --node echo --node-count 1' 'op 0.1 0 echo "abcd"' 'op 0.2 0 echo "äöüß"' >wide
check 'a transcript with umlauts' says 0 '"äöüß"' "$eddy" sim wide --transcript
check 'counts its columns in characters' [ "$(sed -n 's/äöüß/abcd/; s/.*\(echo {echo: "abcd"} *\)echo_ok.*/\1/p' "$said" | uniq -c |
	awk '{ print $1 }')" = 2 ]

# Every broken node of the cases gets one screen.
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
