#!/bin/sh
#
# `make load`: overloads eddy with many nodes, many operations, nodes that write
# far too much, and a full disk. Each run must end and leave no process. It must
# lose nothing, or report what it has lost.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
end_together
hang_s=300 # a run that takes longer hangs
blocks='' enter='' # the limit of `ulimit -f`, and a command that starts the run; empty: none

# Prints the processes that eddy has started: they have the scratch directory's name in their environment.
left() {
	for process in /proc/[0-9]*; do
		grep -q -s "EDDY_LOAD_NODE=$scratch" "$process/environ" && tr '\0' ' ' <"$process/cmdline" && echo
	done
}

# run NAME STATUS ARGUMENT...: runs `eddy test`. Sets $output, the file with its output, and $store, its results.
run() {
	title=$1 wanted=$2 output=$scratch/output store=$scratch/store/echo/latest
	shift 2
	rm -rf "$scratch/store"
	(
		[ -z "$blocks" ] || ulimit -f "$blocks"
		# shellcheck disable=SC2086 # of several words, or none
		EDDY_LOAD_NODE=$scratch exec timeout -k 10 $hang_s $enter "$build/bin/eddy" test --store "$scratch/store" "$@"
	) >"$output" 2>&1
	status=$?
	if [ $status -eq "$wanted" ]; then
		pass "$title: exit status $status"
	else
		cat "$output"
		fail "$title: exit status $status, expected $wanted"
	fi
	check "$title: no process is left" none_left
}

logged() { grep -q -e "$2" "$store/node-logs/$1.log"; }
# How many operations of a type are in the history, and how many events of a type in messages.jsonl.
operations() { grep -c ":type :$1[,}]" "$store/history.edn"; }
events() { grep -c "^{\"type\":\"$1\"" "$store/messages.jsonl"; }

all_answered() { [ "$(operations invoke)" -gt 0 ] && [ "$(operations invoke)" -eq "$(operations ok)" ]; }
all_arrived() { [ "$(events send)" -gt 0 ] && [ "$(events send)" -eq "$(events recv)" ]; }

# ---- the loads ------------------------------------------------------------------

load_nodes() {
	run '100 nodes' 0 -w echo --bin "$build/bin/echo" --node-count 100 --concurrency 1n --rate 500 --time-limit 5
	check '100 nodes: every operation is answered' all_answered
	check '100 nodes: every message arrives, and is in messages.jsonl' all_arrived
	check '100 nodes: every one of them answers' test \
		"$(sed -n 's/.*"src":"\(n[0-9]*\)".*"echo_ok".*/\1/p' "$store/messages.jsonl" | sort -u | wc -l)" -eq 100
}

load_operations() {
	run '10,000 operations per second' 0 -w echo --bin "$build/bin/echo" --rate 10000 --concurrency 100 --time-limit 5
	echo "        $(($(operations invoke) / 5)) operations per second on this machine"
	check '10,000 operations per second: every one is answered' all_answered
	check '10,000 operations per second: every message arrives, and is in messages.jsonl' all_arrived
}

# flooded HOW STATUS: runs three nodes, of which n0 writes far too much with its first reply.
flooded() {
	run "$1" "$2" -w echo --bin tests/scripts/load/node.py --node-count 3 --rate 20 --time-limit 20 -- "$1"
}

load_lines() {
	if ! command -v python3 >/dev/null; then
		echo 'skipped a node that writes too much: no python3'
		return
	fi
	flooded longest-line 0
	check 'longest-line: it arrives whole' logged n1 'the end: 1 lines, 671088[0-9]* bytes'
	check 'longest-line: every message arrives, and is in messages.jsonl' all_arrived
	flooded too-long-line 1
	check 'too-long-line: the run says so' has_line 'n0 printed a line of 67108865 bytes, which is over the limit of 67108864' "$output"
	check 'too-long-line: what comes behind it is heard' logged n1 'the end: 0 lines'
	flooded many-lines 0
	check 'many-lines: all of them arrive' logged n1 'the end: 1000000 lines'
	check 'many-lines: every message is in messages.jsonl' all_arrived
	flooded endless-line 1
	check 'endless-line: the run says so' has_line 'n0 printed a line of [0-9]* bytes, which is over the limit of 67108864' "$output"
	flooded many-words 0
	check 'many-words: its log ends, and the run says so' has_line 'n0: its log is full' "$output"
	check 'many-words: what comes behind is heard' logged n1 'the end: 0 lines'
}

# The store gets no room: first by a limit on the size of files, then on a full disk.
load_full() {
	blocks=256 # of 512 bytes, for every file
	run 'files that must not grow' 255 -w echo --bin "$build/bin/echo" --rate 1000 --time-limit 5
	check 'files that must not grow: the run says so' has_line 'messages.jsonl: File too large' "$output"
	blocks=''
	if ! unshare -rm mount -t tmpfs -o size=256k load "$scratch" 2>/dev/null; then
		echo 'skipped a disk that is full: no file system can be mounted here'
		return
	fi
	enter="unshare -rm $scratch/enter"
	printf '#!/bin/sh\nmkdir -p "%s" && mount -t tmpfs -o size=256k load "%s" && exec "$@"\n' \
		"$scratch/store" "$scratch/store" >"$scratch/enter"
	chmod +x "$scratch/enter"
	run 'a disk that is full' 255 -w echo --bin "$build/bin/echo" --rate 1000 --time-limit 5
	check 'a disk that is full: the run says so' has_line 'messages.jsonl: No space left on device' "$output"
	enter=''
}

# Killed processes may take a while to disappear.
none_left() {
	for _ in $(seq $hang_s); do
		[ -n "$(left)" ] || return 0
		sleep 1
	done
	left
	return 1
}

load_nodes
load_operations
load_lines
load_full
finish
