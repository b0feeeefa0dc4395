#!/bin/sh
#
# Tests runs in real time on a machine that stalls. A wrapper around the node stops eddy for a while, which eddy cannot
# tell from a busy machine. tests/unit/test_stalls.c has runs without a stall.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='stalls: '
bin=$(cd "$build/bin" && pwd)
eddy=$bin/eddy
cd "$scratch" || exit 1
mkdir bin
echo 1 >seconds # of a stall

# node NAME COMMAND: writes a program that stalls eddy at its start, and counts its starts in NAME.starts.
node() {
	cat >"bin/$1" <<-END
		#!/bin/sh
		echo "\$*" >>'$scratch/$1.starts'
		starts=\$(wc -l <'$scratch/$1.starts')
		hang() { head -n 1 | '$bin/echo'; exec sleep 1000; }
		kill -STOP \$PPID; sleep \$(cat '$scratch/seconds'); kill -CONT \$PPID
		$2
	END
	chmod +x "bin/$1"
}
node slow-once "[ \$starts -gt 1 ] || hang; exec '$bin/echo'"
node hangs hang
node wrong "exec '$bin/../broken/echo-wrong'"
node loses "exec '$bin/../broken/broadcast-forgetful'"
# Only eddy's rules find this counter's reads wrong. It also stops answering, which alone would be repeated.
node overcounts "sed -u 40q | '$bin/g-counter-plain' | sed -u 's/\"value\":[0-9]*/\"value\":99999/'; exec sleep 1000"
node dies "head -n 1 | '$bin/echo'; exit 3"

flags='--node-count 1 --time-limit 3 --rate 100 --recovery 1 --availability total'
mkdir -p workloads/echo workloads/broadcast workloads/g-counter
echo "overcounts valid $flags --as-maelstrom=true" >workloads/g-counter/cases
printf "%s valid $flags -- {data}\n" slow-once hangs wrong dies >workloads/echo/cases
echo "loses valid $flags" >workloads/broadcast/cases

ran() { test "$(wc -l <"$1.starts")" -eq "$2"; }
check 'only the right node passes' says 1 '^1 passed, 5 failed' "$eddy" cases --bin-dir bin --store store
check 'its row tells of the repetition' has_line '^echo +slow-once .* valid \(repeated alone\)$'
check 'so does the end' has_line '^echo slow-once was repeated alone, since the machine stalled for [0-9.]+ s'
check 'each run has data of its own' test "$(sort -u slow-once.starts | wc -l)" -eq 2
check 'a node that hangs still fails' has_line '^echo +hangs .* FAILED: invalid.* \(repeated alone\)$'
check 'after one repetition' ran hangs 2
check 'its screen names the stall' says 0 '^The machine stalled' "$eddy" why store/cases/*/*-hangs/latest
for name in wrong loses overcounts dies; do
	check "$name: the stall was measured" test -s store/cases/*/*-$name/latest/stalls.json
	check "$name: it is not repeated" ran $name 1
	check "$name: nor excused" lacks 'machine stalled' store/cases/*/*-$name/output
done
check 'a challenge in real time' says 1 '^The machine stalled' "$eddy" glomers 1 bin/hangs --real

# stalled STATUS WORKLOAD NAME: the run ends with this status in eddy's way, and so does the check of its store.
stalled() {
	# shellcheck disable=SC2086 # several flags
	expect "$1" "$eddy" test -w "$2" --bin "bin/$3" $flags -q --store stalled && expect "$1" "$eddy" check -q stalled/latest
}
echo 2 >seconds # eddy may measure a little less than a stall has lasted, and only a whole second excuses slowness
check "in eddy's way, a stall makes slowness a doubt" stalled 2 echo hangs
check 'but no wrong answer' stalled 1 g-counter overcounts

# The reader has gone before eddy writes.
into_closed_pipe() {
	{ until [ -e closed ]; do sleep 0.1; done && "$eddy" "$@" 2>errors; echo $? >status; } | { exec <&- && touch closed; }
	rm closed && lacks stdout errors && cat status
}
check 'a closed pipe ends a pass quietly' says 0 '^0$' into_closed_pipe sim echo "$bin/echo" --time-limit 1 --store piped
check 'and a failure' says 0 '^1$' into_closed_pipe sim echo broken:echo-wrong --store piped
finish
