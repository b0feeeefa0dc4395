#!/bin/sh
#
# Workloads outside the tree in sweeps, labs and real time, and the queue of
# docs/reference/own-workload.md: with its two nodes, and with nodes that are subtly wrong.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh
about='outside: '
root=$(pwd)
programs=${eddy%/eddy}
. tests/programs/outside/lib.sh

# ---- the workload in sh -----------------------------------------------------------

has_processes() { test "$(wc -l <"$PIDS")" -ge "$1"; }

# On a slow machine an earlier question may take too long, while the workload is loaded: then the status is 254.
times_out() {
	with "$@" register --workload-limit 2 >"$said" 2>&1
	[ $? -ge 254 ] && grep 'the workload ./register .*did not answer within 2 s' "$said"
}

# Two processes load the workload, and one serves the trial run. Its operation cas is never drawn, so liveness must not
# wait for it.
check 'a swarm is valid' says 0 'all valid' register --swarm --seeds 1..8 --jobs 2
check 'each worker starts the program once' test "$(wc -l <"$PIDS")" -eq 5
check 'it keeps state' blames 255 'not deterministic' AT=reply MISTAKE=counts
check 'it hangs' times_out AT=reply MISTAKE=hangs
check 'it closes its stdout' times_out AT=describe MISTAKE=closes-stdout
check 'a verdict may be unknown' says 2 '^Unknown: too hard' \
	with MODEL=null AT=judge SAYS='{"verdict": "unknown", "why": "too hard"}' register
check 'a reply may be malformed' says 1 'malformed reply: it is odd' \
	with AT=reply SAYS='{"outcome": "malformed", "why": "it is odd"}' register
check 'an outcome may be unknown' says 2 'ok 0, fail 0, info [1-9]' with AT=reply SAYS='{"outcome": "info"}' register

check 'a sweep ends with its workload' says 255 ' 1 runs.*the workload failed' \
	with AT=reply MISTAKE=exits register --seeds 1..9 --failures 9 --jobs 2 --junit sweep.xml
check 'nothing is minimised then' lacks 'minimis|while shrinking|to shrink:'
check 'JUnit has an error that names it' grep -q 'the workload ./register was asked' sweep.xml
check 'and no failure' grep -q 'failures="0" errors="1"' sweep.xml
check 'a search ends with it' says 255 'paths.*the workload failed' with AT=reply MISTAKE=exits register --explore
with AT=reply MISTAKE=exits register --junit one.xml >/dev/null 2>&1
check 'JUnit of one run names it' grep -q 'the workload ./register was asked' one.xml
check 'a failure on a smaller run is told, and does not count' says 1 'while shrinking, the workload .*status 3' \
	with MODEL=null AT=judge MISTAKE=needs-writes register --minimise --minimise-budget 3600 --scenario kept
check 'the scenario is not that run' says 1 '<<outside-judge why=odd>>' \
	with MODEL=null AT=judge MISTAKE=needs-writes "$eddy" sim --replay kept
check 'real time ends with it' says 255 'The workload failed, not a node' \
	with AT=reply MISTAKE=exits "$eddy" test -w ./register --bin "$programs/lin-kv-proxy" --time-limit 1000
register --store store >/dev/null
check 'eddy check has no verdict without it' says 2 'unknown.the workload ./register .*status 3' \
	with MODEL=null AT=judge MISTAKE=exits "$eddy" check -q -w ./register store/latest
echo '{:type :invoke, :process 0, :f :pop} {:type :ok, :process 0, :f :pop}' >other.edn
check 'nor for the history of another' says 2 ':pop\) does not belong to ./register' "$eddy" check -q -w ./register other.edn

mkdir lab && cp -R register lab
printf '%s\n' 'week 1 A register' 'flags -w ./register' 'build 10 one' 'run --time-limit 3 --node-count 1' \
	'hint a' 'hint b' 'hint c' 'judge 10 two' 'most 1' 'allows -w ./register' 'forbids -w ./register' \
	'hint a' 'hint b' 'hint c' >lab/stages
"$eddy" lab start ./lab --out student >/dev/null
echo '{:type :invoke, :process 0, :f :read} {:type :ok, :process 0, :f :read}' >student/judge-2.edn
check 'a lab has its workload beside it' says 0 '^10 of 10 points' "$eddy" lab --in student --node lin-kv
check 'its failure costs no student points' says 254 'the workload /.*/register was asked' \
	with AT=reply MISTAKE=exits "$eddy" lab --in student --node lin-kv
check 'a stage may ask it for a verdict' says 1 'even the stronger model allows it' "$eddy" lab --in student --stage 2
check 'and costs none if that fails' says 254 'stage 2 cannot be run' \
	with MODEL=null AT=judge MISTAKE=exits "$eddy" lab --in student --stage 2

for signal in TERM KILL; do
	started=$(wc -l <"$PIDS")
	AT=reply MISTAKE=hangs "$eddy" sim -w ./register --node lin-kv --seeds 1..9 --jobs 2 --workload-limit 600 \
		>/dev/null 2>&1 &
	eventually has_processes $((started + 4))
	kill -$signal $!
	check "no process is left after SIG$signal" eventually all_have_ended
done

# ---- the queue ----------------------------------------------------------------------

if ! has python3; then
	finish
	exit
fi
cp -R "$root/examples/queue" .

check 'real time' says 0 '^Valid' "$eddy" test -w ./queue --bin queue/one_owner.py \
	--node-count 2 --rate 50 --time-limit 2
if can_trace; then
	check 'the right node of the page' says 0 '^Valid' "$eddy" sim -w ./queue --bin queue/one_owner.py \
		--node-count 3 --nemesis partition --nemesis-interval 2 --time-limit 20 --turn-limit 600
	check 'the wrong node of the page' says 1 '<<outside-judge>>' "$eddy" sim -w ./queue --bin queue/all_copy.py \
		--node-count 3 --nemesis partition --nemesis-interval 2 --time-limit 20 --turn-limit 600
fi

"$eddy" lab start queue/lab --out solved >/dev/null
check 'its lab fails the empty node' says 1 '^0 of 100 points' "$eddy" lab --in solved
cp "$root/tests/programs/outside/queue_node.py" solved/node.py
check 'and passes a right one' says 0 '^100 of 100 points' "$eddy" lab --in solved

# queue BUG FLAG...: simulates that node with a bug, or with "none".
queue() {
	bug=$1
	shift
	"$eddy" sim -w ./queue --bin python3 --cooperative --turn-limit 600 --workload-limit 600 --node-count 2 \
		--rate 20 --time-limit 10 "$@" -- -S "$scratch/solved/node.py" "$bug"
}

check 'a right node passes a swarm' says 0 'all valid' queue none --swarm --nemesis partition,loss,pause --seeds 1..6
for pair in loses:lost drops:lost always-empty:lost duplicates:duplicated reorders:overtaken hides:overtaken \
	denies:invented islands:overtaken; do
	check "a node that has the bug ${pair%:*}" says 1 "<<outside-judge why=${pair#*:}>>" queue "${pair%:*}"
done
for bug in only-errors refuses-enqueues doubts-dequeues; do
	check "a node that has the bug $bug" says 1 '<<never-succeeded>>|:always-refused|<<request-refused>>' \
		queue $bug --seeds 1..2 --time-limit 15 --minimise=false
done
check 'a reply of the wrong form is the fault of the node' says 1 '"element" is not an integer' queue quotes

check 'a failure is minimised' says 1 '1 of 2 nodes, [1-4] of .* operations.*still workload:duplicated' \
	queue duplicates --time-limit 2 --seeds 1..9 --minimise-budget 3600 --scenario small --junit small.xml
check 'JUnit has the words of the judge' grep -q 'came out twice' small.xml
check 'the scenario fails again' says 1 'came out twice' "$eddy" sim --replay small --store store
check 'its page has them, too' grep -q 'came out twice' store/queue/latest/report.html
check 'a right node passes it' says 0 '^Valid' "$eddy" sim --replay small -- -S "$scratch/solved/node.py"
rm -r queue
check 'eddy why needs no program' says 0 'came out twice' "$eddy" why -w ./queue
element=$(sed -n 's/^[^0-9]*\([0-9]*\) came out twice.*/\1/p' "$said")
check 'and follows an element' says 0 \
	"<<subject-found subject=$element place=<<subject-in-value>> operations=3 operations>>" "$eddy" why "$element"
finish
