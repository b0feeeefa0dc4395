#!/bin/sh
#
# Programs without our runtime that never reply, wait for ever, or lose a thread to an exception.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='no reply elsewhere: '
needs_tracing
. tests/programs/unanswered/lib.sh

short='--rate 10 --time-limit 3 --seed 1'

# shellcheck disable=SC2086 # words
{
	for program in forgets.py forgets.go forgets.js; do
		case $program in
		*.go) has go || continue ;;
		*.js) has node || continue ;;
		esac
		check "$program shows its handler" shows 1 sim broadcast ./$program --node-count 1 $short -- forgets
		check 'up to its last line' points_at $program FORGETS 'gets as far as here'
		check 'for one request' explained 'finding.unanswered.way = "timed-out"' 'finding.unanswered.row = 2' \
			'finding.silent = null' '!node_defer'
	done

	check 'a node that waits for a peer' shows 1 sim broadcast ./forgets.py --node-count 3 $short -- asks
	check 'has its own request named' explained 'finding.unanswered.open.type = "gossip"' 'finding.unanswered.open.row = 4'
	check 'and keeps that peer' has_signature workload:no-reply:broadcast

	check 'a lost value' shows 1 sim broadcast ./forgets.py --node-count 3 $short --strict --fail-on missing-value -- raises
	check 'stays the finding, although a request got no reply' explained 'finding.unanswered = null' 'finding: missing'

	check 'a deadlock' shows 1 sim broadcast ./forgets.py --node-count 3 $short -- deadlocks
	check 'is told beside another finding' explained 'finding.unanswered = null' 'finding.silent.node = "n0"'
	check 'with both threads' [ "$(grep -c -E "thread of n0 waits at forgets.py:$(line_of forgets.py WAITS) " shown)" -eq 2 ]
	check 'a lone node with a deadlock fails' shows 1 sim broadcast ./forgets.py --node-count 1 $short -- deadlocks
	check 'and its request is the finding' explained 'finding.unanswered.row = 3' 'finding.silent.row = 3'
	check 'with the line where its handler waits' points_at forgets.py WAITS 'waits here'
	check 'and its stack' has_line '^    handle_broadcast \(' shown

	check 'a pass quotes the exception' says 0 'timed out, .* n0 printed "OverflowError: the third value' \
		unwrapped eddy sim broadcast ./forgets.py --node-count 1 $short --as-maelstrom -- raises
	check 'also in real time' says 0 'timed out, .* n0 printed "OverflowError: the third value' \
		unwrapped eddy test broadcast ./forgets.py --node-count 1 --recovery 0 --store real $short --as-maelstrom -- raises
	check 'its command explains it' shows 1 sim broadcast ./forgets.py --node-count 1 $short --fail-on unanswered -- raises
	check 'at the line that raises' points_at forgets.py RAISES 'is the line of the error below'
}

cat >stuck.py <<'END'
#!/usr/bin/env python3
import json, sys, threading, time
lock, never = threading.Lock(), threading.Event()
def idle_1(): never.wait()
def idle_2(): never.wait()
def idle_3(): never.wait()
def count():
    time.sleep(1)
    with lock:
        with lock:  # TWICE
            pass
node = json.loads(sys.stdin.readline())["dest"]
for work in idle_1, idle_2, idle_3, count:
    threading.Thread(target=work).start()
print(json.dumps({"src": node, "dest": node, "body": {"type": "hello"}}), flush=True)
never.wait()
END
chmod +x stuck.py
check 'a deadlock behind idle threads' shows 255 sim echo ./stuck.py --node-count 1
grep -m 1 ' of n0 wait' shown >first
check 'comes first' has_line "stuck.py:$(line_of stuck.py TWICE) in count" first
check 'and a node that has sent a message needs no hint to flush' lacks '^[^|]*flush' shown

# The further tests and the figures come first.
check 'a challenge that passes with a warning' says 0 'PASSED, with a warning' in_window glomers 3a ./forgets.py --search 2 -- raises
tail -n 49 "$said" >window
check 'ends with all of its explanation' has_line '^<<never-replied node=n0 request=a broadcast>>' window
check 'and has its figures above' has_line 'yours +ours'
check 'but no line for the diagram' lacks '^Diagram '

check 'a lab names its languages' says 0 '--lang, .* python' eddy lab start echo --out lab
sed 's/^    helper.reply.*/    print(body)  # FORGETS/' lab/node.py >node.py && cp node.py lab
in_lab() { (cd lab && in_window lab --stage 1); }
check 'and shows the handler that does not reply' says 1 '^<<never-replied node=n0 request=an echo>> \(row 1\)' in_lab
check 'up to its last line' points_at node.py FORGETS 'gets as far as here'
finish
