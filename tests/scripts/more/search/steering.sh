#!/bin/sh
#
# Scenario lines for one node, link, message or timer, and `eddy sim --record`.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh
about='steering: '
file=$scratch/steered

# scenario FLAGS LINE...
scenario() {
	printf 'format 2\nrun %s\n' "$1" >"$file"
	shift
	printf '%s\n' "$@" >>"$file"
}

# tells STATUS REGEX...: the replay must end so, and its transcript must match all of these.
tells() {
	says "$1" '^hash' "$eddy" sim --replay "$file" --transcript || return
	shift
	for regex; do
		has_line "$regex" || { echo "expected: $regex" && return 1; }
	done
}

# ---- messages ---------------------------------------------------------------

once='-w broadcast --node broken:broadcast-once --strict --topology total --latency 100'
two_values() { scenario "$once --node-count 3" 'end 5' conclude 'op 1 0 broadcast 7' 'op 1.01 0 broadcast 8' "$@"; }

two_values 'fault 0 cut n1 n2' 'fault 1.05 drop n0 n1 1'
check 'the second message is dropped' tells 1 '<<missing-value value=8 node=n1>>' \
	'drops pass \{message: 8\} from n0 to n1'
two_values 'fault 0 cut n1 n2' 'fault 0 pause n1' 'fault 2 hold n0 n1 0' 'fault 2 drop n0 n1 0' 'fault 3 resume n1'
check 'messages to a paused node count, held ones do not' tells 1 '<<missing-value value=8 node=n1>>' 'n1 resumes' \
	'releases all it holds'
two_values 'fault 0 cut n1 n2' 'fault 1.05 copy n0 n1 0' 'fault 1.05 drop n0 n1 0' 'fault 3 release n0 n1 0'
check 'a copy replaces its original' tells 0 'releases pass \{message: 7\} from n0 to n1'
two_values 'fault 1.05 drop n0 n1 2' 'fault 2 kill n2' 'fault 2 timer n2'
check 'lines without effect' tells 1 'nothing happens: there is no message 2' 'nothing happens: n2 has no timer'
scenario '-w g-counter --node g-counter-seq-kv --node-count 1 --latency 100' 'end 3' conclude 'op 1 0 add 1' \
	'fault 1.05 hold n0 seq-kv 0'
check 'a message to a service is released in the end' tells 0 'holds back cas \{key: "g-counter/n0"' \
	'arrives at [3-6]\.[0-9]+ s'

# ---- links and nodes --------------------------------------------------------

two_values 'fault 0 cut n0 n1' 'fault 0 cut n0 n2' 'fault 0 cut n1 n2' 'fault 0.5 heal n1 n0'
check 'other cuts stay' tells 1 '<<missing-value value=7 node=n2>>' 'the link between n1 and n0 heals'
check 'and have bands of their own' expect 1 "$eddy" sim --replay "$file" --store "$scratch/store"
check 'on the page' grep -q 'end of cut n0 | n1' "$scratch/store/latest/report.html"
two_values 'fault 0 start partition - {"n1" ["n0" "n2"]}' 'fault 0.5 heal n0 n1'
check 'a link of a partition heals' tells 0
two_values 'fault 0 cut n0 n1' 'fault 0 cut n2 n1' 'fault 0 start partition flaky {"n1" ["n2"]} 0'
check 'a flaky partition opens no cut' tells 1 '<<missing-value value=7 node=n1>>'
scenario '-w members --node members-heartbeat --node-count 3' 'op 30 0 members nil' 'op 30 1 members nil' \
	'fault 1 kill n1' 'fault 1 kill n2' 'fault 1 cut n0 n1' 'fault 2 restart n1' 'fault 3 heal n0 n1'
check 'a checker follows restarts and heals' tells 0 'members: \["n0", ?"n1"\]'

scenario "$once --nodes 'n0,n1,a&b'" 'end 5' conclude 'op 1 1 broadcast 7' 'fault 0 pause n0' 'fault 0.5 resume n0' \
	"fault 0.6 cut n0 'a&b'" "fault 0.7 cut n1 'a&b'"
check 'such lines are minimised' expect 1 "$eddy" sim --replay "$file" --minimise --scenario "$scratch/small"
check 'to the one that matters' test "$(grep '^fault' "$scratch/small" | cut -d ' ' -f 3-)" = "cut n1 'a&b'"

# ---- timers -----------------------------------------------------------------

# At least one of two nodes is a follower.
stands() {
	scenario "-w lin-kv --node-count 3 --concurrency 6 --latency 10 --turn-limit 600 $*" 'end 6' 'op 4 0 write [0 1]' \
		'fault 5 timer n1' 'fault 5 timer n2'
	tells 0 'the clocks of n1 skip' ' 5\.000 s  n[12] -> .*vote'
}
check 'a linked follower stands for election' stands --node lin-kv-plain
if has python3; then
	check 'a cooperative one' stands --bin tests/programs/search/raft.py --cooperative
	if can_trace; then
		check 'a traced one' stands --bin tests/programs/search/raft.py
	fi
fi

# ---- recording --------------------------------------------------------------

# records STATUS FLAG...
records() {
	ending=$1
	shift
	says "$ending" '^hash' "$eddy" sim --minimise=false --record "$file" "$@" &&
		says_text "$ending" "$(grep -o '^hash [0-9a-f]*' "$said")" "$eddy" sim --replay "$file"
}
check 'a valid run is recorded' records 0 -w g-set --node g-set --time-limit 9 --nemesis partition,loss
check 'an invalid one' records 1 $once --time-limit 9 --nemesis partition
check 'one of a swarm' records 0 -w lin-kv --node lin-kv --swarm --seed 3
check 'one that is idle before its liveness phase' records 0 -w members --node members-swim --swarm --seed 5
check 'one whose faults wait for --core' records 0 -w txn-list-append --node txn-list-append --swarm --seed 31
last='g-counter-plain --node-count 2 --rate 1 --time-limit 6 --nemesis kill --nemesis-interval 3 --seed 16'
check 'one whose main phase ends with a fault' records 1 $last
check 'that fault has the time of the end' has_line "^fault $(awk '$1 == "end" { print $2 }' "$file") start" "$file"
check 'it is shrunk' says 1 ' 1 of 2 faults: still' "$eddy" sim $last --scenario "$scratch/last"
check 'to a scenario that fails' expect 1 "$eddy" sim -q --replay "$scratch/last"
check 'one with a fault and a request at the same instant' records 0 g-counter-retry --seed 936 --node-count 3 \
	--concurrency 2n --rate 1 --time-limit 4 --nemesis kill --nemesis-interval 1 --transit 0
check 'one whose nodes are not asked for every kind before --liveness ends' records 0 kafka-plain --seed 6 \
	--node-count 3 --concurrency 2n --rate 30 --time-limit 8 --nemesis partition --nemesis-interval 2 --liveness 3 \
	--core majority
# The only recorded probe comes before the restarted nodes have a leader again.
printf '%s\n' 'format 3' 'run -w lin-kv --node lin-kv-plain --node-count 3 --concurrency 6 --liveness 20 -- --data-dir d' \
	'end 5 exactly' 'op 4 0 write [0 1]' 'fault 4.9 kill n0' 'fault 4.9 kill n1' 'fault 4.9 kill n2' 'op 5.01 0 write [0 2]' \
	>"$scratch/slower"
check 'a replay that needs more probes than its recording draws them' expect 0 "$eddy" sim -q --replay "$scratch/slower"
check 'nodes that all refuse get no more time' expect 1 "$eddy" sim lock lock-redlock --seed 234 --node-count 3 -q \
	--concurrency 2n --rate 1 --time-limit 3 --latency 60 --liveness 10 --store "$scratch/refusing" -- --fence
check 'their phase ends after those 10 s' has_line '"milliseconds":1[0-9]{4},' "$scratch/refusing/latest/results.json"
sed 's/exit(0)/abort()/; s/echo_crashes_program/aborts_program/' tests/broken/echo-crashes.c >"$scratch/aborts.c"
check 'a linked node ends eddy' \
	expect 134 env EDDY_CHECKED=off "$eddy" sim -w echo --node "$scratch/aborts.c" --record "$file" -- --mistake exit
check 'and does so again in the replay' expect 134 env EDDY_CHECKED=off "$eddy" sim --replay "$file"
check 'its checked build takes its place' says 255 'killed by signal 6' "$eddy" sim --replay "$file"
cat >"$scratch/once.sh" <<END
#!/bin/sh
mkdir "$scratch/has-failed" 2>/dev/null && exec "$(cd "$build" && pwd)/broken/echo-wrong"
exec "$(cd "$build" && pwd)/bin/echo"
END
chmod +x "$scratch/once.sh"
check 'a program fails only once' says 1 'did not fail in the same way' "$eddy" sim echo "$scratch/once.sh" --cooperative \
	--node-count 1 --time-limit 9 --scenario "$scratch/never"
check 'so it gets no scenario' test ! -e "$scratch/never"
for flags in '--seeds 1..2' --explore "--replay $file"; do
	check "not with ${flags%% *}" says 254 'leave out' "$eddy" sim $once --record "$scratch/other" $flags
done
check 'nor into a folder' says 254 'not a regular file' "$eddy" sim $once --record "$scratch"
finish
