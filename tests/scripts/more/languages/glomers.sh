#!/bin/sh
#
# `eddy glomers`, mostly in its long form, with the ordinary programs in tests/programs/labs/glomers. With ALL=1, as in
# `make soak`, our own nodes and the program in Go also take every challenge, and each mistake of that program must lose
# one.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='glomers: '
root=$PWD nodes=$(dirname "$eddy")
python=$(python3 -c 'import sys; print(sys.executable)')
cd "$scratch" || exit 1

glomers() { "$eddy" lab --lab glomers --search 0 --stage-limit 1200 "$@"; }
in_python() { glomers --stage "$1" ${3:+--search "$3" --jobs 1} --bin "$python" -- -S "$root/tests/programs/labs/glomers/node.py" "$2"; }

# refuses PATTERN WORDS...
refuses() {
	pattern=$1
	shift
	check "refuses: $pattern" says 254 "$pattern" "$eddy" lab "$@"
}

refuses 'needs your program' --lab glomers
refuses 'one of 1 2 3a 3b 3c 3d 3e 4 5a 5b 5c 6a 6b 6c$' --lab glomers --stage 3f --bin "$nodes/echo"
refuses 'no-such-node' --lab glomers --bin ./no-such-node
refuses '--bin is for' --lab echo --bin "$nodes/echo"
refuses 'does not apply to this command' --lab glomers --bin "$nodes/echo" --confine limits
refuses "no command 'word'" --lab glomers --bin "$nodes/echo" word
refuses 'has no folder' start glomers
check 'is listed' says 0 'eddy glomers' "$eddy" lab list
check 'the command needs a program' says 254 'needs your program' "$eddy" glomers 3c
check 'and shows its usage' says 254 '^usage: eddy glomers' "$eddy" glomers

if ! can_trace; then
	check 'without a tracer, real time decides' says 0 'It ran in real time' glomers --stage 1 --bin "$nodes/echo"
	finish
	exit
fi

# ---- the mark is Maelstrom's -------------------------------------------------

check 'gossip passes 3c' says 0 'messages between servers per operation +[0-9.]+ +[0-9.]+$' in_python 3c ''
check 'sending once passes 3b' in_python 3b once
check 'but not 3c' says 1 '<<missing-value-seen how=acknowledged .* read=final node=n.>>' in_python 3c once
check 'the short command, with words for the program' says 1 'n. -> n. .* lost \(partition\)' \
	"$eddy" glomers 3c "$python" "$root/tests/programs/labs/glomers/node.py" once
check '-v has the checkers' says 1 'workload +invalid' "$eddy" glomers 3c "$nodes/../broken/broadcast-once" -v
check 'the results of other challenges stay' test -s eddy-results/glomers/3b-test/latest/results.json
check 'a failure keeps its messages' test -s eddy-results/glomers/3c-test/latest/messages.jsonl
check 'a value read twice is only a warning' says 0 'PASSED, but .*<<set-repeated-value>>' in_python 3a twice
check 'and so is a stray reply' says 0 'PASSED, but n0 sent read_ok' in_python 3a strays
check 'time-outs count as waits' says 0 'longest wait of a client, ms +5000' in_python 3a drops
check 'the first of many is explained' says 0 '^<<never-replied node=n0 request=a broadcast>>' in_python 3a tires
check 'and the first of many errors' says 0 '^<<many-failed>>: ' in_python 3a refuses
check 'so is the first error 13' says 0 '^> .* error .code: 13, text: .oops' in_python 3a throws
check 'an exception in a thread is shown' says 1 '^  . RuntimeError: the gossip ends' in_python 3b thread-dies
check 'claims do not count' in_python 3a claims
check 'text on stdout silences the node' says 1 '^n0 printed .* stdout is for messages only' in_python 3a prints
check 'a search does not change the mark' says 0 '^Challenge 3a passed, but a further test' in_python 3a twice 1000
check 'and keeps its failure' test -s eddy-results/glomers/3a-search/latest/messages.jsonl
check 'a wrong echo fails' says 1 '^Challenge 1 \(echo\): FAILED$' glomers --stage 1 --bin "$nodes/../broken/echo-wrong" --junit junit.xml
check 'also for JUnit' grep -q '<failure' junit.xml
check 'a crash at work is final' says 1 ' Next: .*eddy play \(in a browser\)' \
	unwrapped glomers --stage 1 --bin "$nodes/../broken/echo-crashes"
glomers --stage 3d --bin "$nodes/broadcast" -- --batch-ms 1100 --collect-ms 500 >slow
check 'a bound decides' test $? -eq 1
check 'and is named' grep -e 'misses a bound. Median latency .* is not < 400' slow
check 'with the slowest value' grep -e '^The slowest value, [0-9]*, was last seen missing after [0-9]* ms' slow
check 'and where it has waited' grep -E -e '^  n[0-9]+ -> n[0-9]+ +log +[0-9.]+ .* waited until a timer' slow
check 'too many messages are counted' says 1 '^    [0-9]+ log +[0-9]+ +100 %' \
	glomers --stage 3e --bin "$nodes/broadcast-flood"
check 'a flood that ends the run early fails' says 1 '^Challenge 3e .*: FAILED. .*against a bound of 20' \
	unwrapped glomers --stage 3e --topology total --bin "$nodes/broadcast-flood"
check 'a long test that fails early ends early' says 1 'FAILED in the first 2 s of the test$' \
	glomers --stage 2 --bin "$nodes/../broken/unique-ids-counter"
check 'one that does not is run whole' says 0 'test is valid: .* --time-limit 30 ' glomers -v --stage 2 --bin "$nodes/unique-ids"
if command -v flock >/dev/null; then
	check 'another challenge may be tested meanwhile' flock eddy-results/glomers/.2-lock "$eddy" glomers 1 "$nodes/echo" --search 0
	check 'the same one waits' says 124 'waiting for another eddy that tests challenge 1 ' \
		flock eddy-results/glomers/.1-lock timeout 5 "$eddy" glomers 1 "$nodes/echo"
fi
check 'a secret gives another seed' says 0 ' --seed [0-9]{2}' glomers -v --stage 1 --secret secret --bin "$nodes/echo"

# The tracer passes on only some variables of the environment.
# shellcheck disable=SC2016 # for the script
printf '#!/bin/sh\nexec "${PROGRAM:?}"\n' >wrapper && chmod +x wrapper
check 'what ends at once in the simulation runs in real time' says 0 'It ran in real time, since in the simulation' \
	env PROGRAM="$nodes/echo" "$eddy" lab --lab glomers --stage 1 --bin ./wrapper

# ---- side by side, and what stays ----------------------------------------------

# with_jobs N CHALLENGE PROGRAM...: prints the screen and the folders.
with_jobs() {
	jobs=$1
	shift
	rm -rf sides
	"$eddy" glomers --search 0 -v --jobs "$jobs" --out sides "$@" 2>/dev/null | sed -E 's/[0-9]{8}T[0-9.]+[-+Z0-9]*//'
	ls sides
}
same_with_jobs() { with_jobs 1 "$@" >one-job && with_jobs 3 "$@" | diff one-job -; }
is_small() { [ "$(du -sk "$1" | cut -f 1)" -lt 9700 ]; }

check 'a failure does not depend on the jobs' same_with_jobs 3d "$nodes/broadcast" -- --batch-ms 1100 --collect-ms 500
check 'the test behind it leaves nothing' test ! -e sides/3d-test2
check 'nor does a pass depend on them' same_with_jobs 3d "$nodes/broadcast"
check 'it keeps little' is_small sides
check 'but its results' test -s sides/3d-test2/latest/results.edn
printf '#!/bin/sh\nyes a line of the log | head -n 700000 >&2\nexec "%s"\n' "$nodes/echo" >noisy && chmod +x noisy
glomers --stage 1 --bin ./noisy --out noise >passed
check 'so does a program that logs a lot' is_small noise
check 'the screen has the command for the page' \
	env PATH="$nodes:$PATH" sh -c "$(sed -n 's/^Diagram .* on request: //p' passed)"
check 'which is then where the screen says' test -s "$(awk '/^Diagram/ { print $2 }' passed)"

# ---- the wait for a pass -------------------------------------------------------

# runs_ours FLAG...: passes challenge 1, and succeeds if that has simulated our node.
runs_ours() {
	rm -f eddy-results/glomers/1-ours/output.txt
	"$eddy" glomers 1 "$nodes/echo" --search 0 "$@" >figures || return 2
	test -e eddy-results/glomers/1-ours/output.txt
}

echo '{"half a file' >eddy-results/glomers/1-ours/figures.edn
check 'our node runs if its figures cannot be read' runs_ours
mv figures first-figures
check 'but only once' expect 1 runs_ours
check 'and the figures are the same' diff first-figures figures
check 'it runs again for another seed' runs_ours --secret another

"$eddy" sim -q echo --time-limit 1 --store whole >/dev/null
check '--results-only' "$eddy" sim -q echo --time-limit 1 --store lean --results-only
check 'keeps the same history' cmp whole/latest/history.edn lean/latest/history.edn
check 'and the same results' cmp whole/latest/results.edn lean/latest/results.edn
check 'but no messages' test ! -e lean/latest/messages.jsonl
check 'a failure is still explained' says 1 'c. -> n. +echo' "$eddy" sim -w echo --node broken:echo-wrong --store lean --results-only

printf '#!/bin/sh\nif [ -d "%s" ]; then while :; do :; done; fi\nexec "%s"\n' "$PWD/stuck/1-search" "$nodes/echo" >stalls
chmod +x stalls
check 'a further test that finishes no run says so' says 0 'a swarm: no run finished in time' \
	"$eddy" glomers 1 ./stalls --search 1 --jobs 1 --out stuck

# ---- what Maelstrom overlooks -------------------------------------------------

# simulate PROGRAM MISTAKE FLAGS...
simulate() {
	program=$1 mistake=$2
	shift 2
	"$eddy" sim --node-count 2 --jobs 1 "$@" --bin "$python" -- -S "$root/tests/programs/labs/glomers/$program" "$mistake"
}
in_txn() {
	simulate txn.py "$@" -w txn-rw-register --consistency-models read-committed --time-limit 3 --rate 10 \
		--max-writes-per-key 1 --nemesis partition --nemesis-interval 1
}
# This program keeps no committed offsets.
in_log() {
	simulate log.py "$@" -w kafka --concurrency 3n --time-limit 1 --rate 300 --key-count 1 --max-writes-per-key 1000 \
		--nemesis lag --nemesis-interval 0.04 --minimise-budget 0 --seeds 1..2 --graver-than missing-commit
}

check 'retries in the order of arrival are enough for one write to a key' in_txn '' --seeds 1..3
check 'storing nothing is a warning for Maelstrom' says 0 'but <<txn-invisible-write writer=(n.) node=\1>>' \
	in_txn forgets --as-maelstrom
check 'so is not replicating' says 0 'but <<txn-invisible-write writer=n1 node=n0>>' \
	in_txn alone --as-maelstrom --store aside
check 'and its reads are off the record' expect 1 grep -Eq ':time [0-9]{11}' aside/latest/history.edn
check 'eddy demands the write' says 1 '<<txn-invisible-write writer=(n.) node=\1>>' \
	in_txn forgets --minimise-budget 0
check 'sending once loses one' says 1 'writes: ..11.: 1.. +lost .partition.$' \
	in_txn once --minimise-budget 0
check 'retries that arrive in vain are shown' says 1 'writes: ..9.: 1, .8.: 1..( +[^l ].*)?$' \
	in_txn strings --minimise-budget 0
cat >one-write <<EOF
format 2
run -w txn-rw-register --node-count 2 --consistency-models read-committed --strict --bin '$python' -- -S '$root/tests/programs/labs/glomers/txn.py' alone
op 0 0 txn [[:w 1 1]]
op 1 0 txn [[:r 1 nil]]
EOF
check 'a scenario has no further reads' "$eddy" sim --replay one-write
echo inspect >>one-write
check 'unless it says so' says 1 'unreplicated-write' "$eddy" sim --replay one-write --minimise-budget 0
printf '%s\n' 'fault 0.2 start kill - {"n1" []}' 'fault 0.3 stop kill' >>one-write
check 'a kill does not excuse it' says 1 'unreplicated-write' "$eddy" sim --replay one-write --minimise-budget 0
check 'a run without faults names the lag as untried' says 0 '^Not tried: a request to a service .* --nemesis lag .* --key-count 1 ' \
	simulate log.py skips -w kafka --time-limit 1 --rate 50 --graver-than missing-commit
check 'a poll may stop at a gap' in_log stops
check 'but not read on' says 1 'write_ok .arrives at .* after row .* error .code: 20.* <<kafka-skipped>>' \
	unwrapped in_log skips

hangs() { simulate txn.py hangs -w txn-rw-register --consistency-models read-committed --time-limit 20 --rate 20 "$@"; }
check 'nodes that hang fail' says 1 '<<never-replied request=a txn>>' hangs --minimise-budget 0
check 'and are named if that is only a warning' says 0 'n0 and n1 stopped answering by [0-9.]+ s' hangs --as-maelstrom

# ---- without --stage ----------------------------------------------------------

check 'the workload is found' says 0 '^Challenge 4 .*: PASSED$' glomers --bin "$nodes/g-counter"
check 'a test that fails ends its workload' says 1 '^3d .* not tried, since 3c fails' glomers --bin "$nodes/../broken/broadcast-once"
check 'a program that knows none' says 1 'not answer the requests of any challenge' glomers --bin false

# ---- all challenges -----------------------------------------------------------

if [ -z "${ALL:-}" ]; then
	finish
	exit
fi

sed -n "s/^challenge \([^ ]*\) '.*' /\1 /p" "$root/workloads/lab-kit/glomers" >challenges
while read -r stage node arguments; do
	# shellcheck disable=SC2086 # words
	check "$node passes $stage" glomers --stage "$stage" --search "${SEARCH:-20}" --out "$stage" --bin "$nodes/$node" -- $arguments
	check 'and no search finds anything' expect 1 grep -s first_failing_seed "$stage"/*/summary.json /dev/null
	rm -r "$stage"
done <challenges

if ! CGO_ENABLED=0 go build -o go "$root/tests/programs/labs/glomers/node.go"; then
	echo "skipped ${about}the program in Go: no go"
	finish
	exit
fi
for workload in echo unique-ids broadcast g-counter kafka txn-rw-register; do
	check "Go passes all of $workload" glomers --bin ./go -- $workload
done
check 'sockets need real time' says 0 'real time, since .* sockets' glomers --stage 1 --bin ./go -- echo sockets
while read -r stage workload mistake; do
	check "Go with the mistake $mistake fails $stage" says 1 "^Challenge $stage .*: FAILED" \
		glomers --stage "$stage" --bin ./go -- "$workload" "$mistake"
done <<EOF
1 echo panics
2 unique-ids clock
3c broadcast once
3d broadcast slow
4 g-counter no-cas
5b kafka no-cas
6b txn-rw-register waits
6c txn-rw-register each-write
EOF
check 'a stale read is found behind the mark' says 0 '^Challenge 4 passed, but a further test' \
	glomers --stage 4 --search 1000 --bin ./go -- g-counter stale
finish
