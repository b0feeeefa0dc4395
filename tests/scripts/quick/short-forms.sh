#!/bin/sh
#
# Bare words name what `eddy sim` and `eddy test` run. Each short form is the same run as its long form, and the commands
# that eddy prints repeat their run.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='short forms: '
root=$(pwd)
eddy=$(cd "$build/bin" && pwd)/eddy
cd "$scratch" || exit 1
sim() { "$eddy" sim --time-limit 5 --minimise=false "$@"; }

# means SHORT LONG: both lines must record the same scenario.
means() {
	rm -f short long
	sim --record short $1
	sim --record long $2
	diff short long
}

# prints REGEX ARGUMENT...: the run must fail, and print a command that matches and gives the same hash and verdict.
prints() {
	pattern=$1
	shift
	says 1 '^hash ' sim "$@" && hash=$(grep '^hash ' "$said") && has_line "^Replay +.*eddy'? sim $pattern" &&
		says_text 1 "$hash" eval "$(sed -n 's/^Replay  *//p' "$said")"
}

# ---- one of ours ------------------------------------------------------------

plain=txn-rw-register-plain
check 'a node names its workload' means kafka-plain '-w kafka --node kafka-plain'
check 'so does --node without -w' means '--node broadcast' broadcast
check 'a node gets its own model' means $plain "-w txn-rw-register --node $plain -c read-atomic"
check 'a typed flag comes first' means "-c serializable $plain --as-maelstrom" "-w txn-rw-register --node $plain -c serializable --as-maelstrom"
check 'a fault may weaken the promise' means 'txn-list-append-spanner --nemesis clock' \
	'-w txn-list-append --node txn-list-append-spanner --nemesis clock -c serializable'
check 'enough clients, and a disk for kills' means 'lin-kv --nemesis kill -- --lease' \
	'-w lin-kv --node lin-kv --concurrency 2n --nemesis kill -- --data-dir disk --lease'
check 'a swarm draws the same' means 'kafka --swarm --seed 3' '-w kafka --node kafka --swarm --seed 3'
check "Maelstrom's default workload gets nothing" means '--node lin-kv --concurrency 2n' '-w lin-kv --node lin-kv --concurrency 2n'
check 'a bare word beside --node and -w is an argument' says 255 kafka sim -w echo --node echo kafka
check 'one of ours in real time' "$eddy" test unique-ids --time-limit 1 --rate 50 --node-count 1 --init-timeout 600
check 'real kills need a folder' says 254 'add -- --data-dir' "$eddy" test kafka --nemesis kill
check 'a process in a swarm keeps its model' says 0 '^drawn: .* read-atomic' sim $plain --swarm --seed 2 --cooperative --turn-limit 600

# ---- printed commands -------------------------------------------------------

check 'a node is printed by its name' prints 'kafka-plain --seed ' kafka-plain --rate 50 --nemesis duplicate --nemesis-interval 1
check 'a program is printed with its workload' prints 'echo broken:echo-wrong --seed ' -w echo --node broken:echo-wrong
check 'a stronger model keeps the long form' prints '-w txn-rw-register --node ' $plain --rate 100 -c strict-serializable
check 'a missing disk keeps the long form' prints '-w broadcast --node ' -w broadcast --node broadcast --strict --rate 50 \
	--nemesis kill --nemesis-interval 1
check 'the long form names the model that the node promises' says 1 "$plain promises only .* read-atomic" \
	sim -w txn-rw-register --node $plain --rate 100
sim $plain --rate 100 --store store >/dev/null
check 'a stored run keeps its model' "$eddy" check store/latest

# ---- scenarios --------------------------------------------------------------

sim echo broken:echo-wrong --record failing >/dev/null
check 'a scenario' says 1 '^Invalid' "$eddy" sim failing
check 'a scenario with another node' says 0 '^Valid' "$eddy" sim failing --node echo
check 'a program beside a scenario needs its flag' says 254 'eddy sim failing --node echo --$' "$eddy" sim failing echo
check 'a scenario in real time' says 254 'eddy sim failing$' "$eddy" test failing
check 'a workload beside --node' means 'echo --node broken:echo-wrong' 'echo broken:echo-wrong'

# ---- mistakes ---------------------------------------------------------------

cp "${eddy%/*}/../broken/echo-wrong" mine
check 'a workload alone' says 254 'eddy sim bank-2pc' sim bank
check 'an unknown name' says 254 'eddy list raft' sim raft
check 'a program alone' says 254 'eddy sim WORKLOAD ./mine' sim ./mine
check 'the wrong order' says 254 'eddy sim echo ./mine$' sim ./mine echo
check 'two programs' says 254 'eddy sim WORKLOAD ./mine$' sim kafka-plain ./mine
check 'a fault as a flag' says 254 'type --nemesis partition$' sim kafka --partition
mv mine echo
check "a user's file is not taken for our node" says 1 '^Invalid' "$eddy" test echo echo --time-limit 1 --rate 100 --init-timeout 600
check 'alone, such a name is refused' says 254 'eddy sim echo ./echo' sim echo
rm echo && mkdir echo
check 'nor is a folder' says 255 'cannot start ./echo' "$eddy" test echo echo
check 'alone, its name means our node' says 0 "is not a program, so this tests the built-in node" sim echo
rmdir echo
check 'a missing workload is named' says 254 'eddy sim WORKLOAD PROGRAM$' sim --node broken:echo-wrong
check 'a scenario that is only an argument' says 255 'write --replay failing$' sim failing -w echo --node echo

# ---- eddy list --------------------------------------------------------------

check 'a workload has its nodes' says 0 '^  nodes +kafka-plain, kafka, kafka-lin-kv, kafka-isr$' "$eddy" list kafka
check 'a node has its faults' says 0 '^  tolerates +partition,pause,loss,clock,slow$' "$eddy" list kafka-plain
check 'a word finds an algorithm' says 0 '^lin-kv-plain ' "$eddy" list raft
check 'an unknown word' says 254 "no node or workload 'zzz'" "$eddy" list zzz

# ---- a script ---------------------------------------------------------------

has_python 10 || skip_rest "${about}a script: no python3 from 3.10 on"
sed 1d "$root/workloads/echo/example.py" >node.py
check 'a script gets its interpreter' "$eddy" test echo node.py --time-limit 1 --rate 50 --node-count 1 --init-timeout 600
finish
