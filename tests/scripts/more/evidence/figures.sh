#!/bin/bash
#
# Each figure in the manual's table of budgets has the value that is known in advance, for a linked, a cooperative and
# a traced node. A figure that was not measured is absent, and not zero.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='figures: '
root=$PWD bin=$(cd "$build/bin" && pwd)
export XDG_CACHE_HOME="$scratch/cache" EDDY_CHECKED=off
cd "$scratch" || exit 1
cp "$root/tests/programs/evidence/measured.c" .
check 'the node builds' "$bin/eddy" build -o measured measured.c
check 'and so does an eddy with it' "$bin/eddy" build --sim -o measured-sim measured.c

# scenario NAME FLAGS LINE...: worker k asks the node nk.
scenario() { printf '%s\n' 'format 3' "run --node-count 3 --transit 0 $2" "${@:3}" >"$1"; }

# The operations take 300, 100, 60, 40 and 100 ms. n0 sends 2 notes, the read's reply to n1, and a late note. n1 sends
# 3 notes. The last request is at 5 s, so only the note of n1 at 9 s is idle.
scenario registers '-w lin-kv --concurrency 6' 'end 12' 'op 1 0 read [0 nil]' 'op 2 0 write [0 1]' 'op 3 0 cas [0 [1 22]]' \
	'op 4 0 read [0 nil]' 'op 5 1 write [1 1]'
# n0 stores twice, and n1 once.
scenario disks '-w lin-kv --concurrency 6' 'op 2 0 write [0 1]' 'op 3 0 write [0 2]' 'op 4 1 write [1 1]'
# Two of the three nodes have had a success at 1.1 s, at 3.1 s and at 6.1 s. The longest gap ends with the last request.
scenario stalls '-w lin-kv --concurrency 6' 'op 1 0 write [0 1]' 'op 1 1 write [1 1]' 'op 3 0 write [0 2]' \
	'op 3 1 write [1 2]' 'op 6 0 write [0 3]'
scenario vanishes '-w lin-kv --concurrency 6 --as-maelstrom' 'op 1 0 write [0 1]' 'op 2 1 read [0 nil]' 'op 3 2 read [0 nil]'
# The read at n1 that begins 200 ms after the add is the last one to lack its element.
scenario spreads '-w g-set' 'op 1 0 add 1' 'op 1.2 1 read nil' 'op 1.3 1 read nil' 'final 20 0 read nil'
scenario misses '-w g-set --as-maelstrom' 'op 1 0 add -1' 'op 2 0 add -2' 'final 20 1 read nil' 'final 21 0 read nil'
scenario claims '-w lock' 'op 5 0 acquire 100' 'op 7 1 acquire 100'
scenario terms '-w election' 'op 5 0 leader nil' 'op 6 1 leader nil' 'end 30'
scenario unsure '-w lin-kv --concurrency 6' 'op 1 0 write [0 1]' 'fault 2 kill n1' 'op 3 1 write [1 1]' 'op 5 0 write [0 2]'
# Two nodes leave and come back, and one of them is wiped.
scenario changes '-w lin-kv --concurrency 6' 'op 3 0 write [0 1]' 'fault 5 start membership - {"n1" [1], "n2" []}' \
	'fault 10 stop membership' 'op 15 0 read [0 nil]'
scenario idle '-w lin-kv --concurrency 6' 'end 1'

# play SCENARIO NODE BUDGETS: runs it with a node of the present $kind.
play() {
	local eddy=$bin/eddy node=$2 program=$bin/$2 flags=(-q --minimise=false --budgets "$3")

	[ "$2" != measured ] || eddy=./measured-sim node=measured.c program=./measured
	case $kind in
	linked) "$eddy" sim --replay "$1" --node "$node" "${flags[@]}" -- --data-dir disk ;;
	cooperative) "$bin/eddy" sim --replay "$1" --bin "$program" --cooperative "${flags[@]}" -- --data-dir disk ;;
	traced) "$bin/eddy" sim --replay "$1" --bin "$program" "${flags[@]}" ;;
	esac
}

# is SCENARIO FIGURE VALUE [NODE]: the figure must have this value, and a lower bound must fail the run. For a traced
# node, reading the clock takes time, so its timers may be off by a millisecond.
is() {
	local least=$3 most=$3

	[[ $kind$2 != traced*-ms ]] || least=$(($3 - 1)) most=$(($3 + 1))
	echo "$2" >>tested
	check "$kind: $2 is $3" says 0 '^Valid' play "$1" "${4:-measured}" "$2>=$least,$2<=$most"
	check "$kind: $2 is not below that" says 1 '^Invalid' play "$1" "${4:-measured}" "$2<$least"
}

# is_absent SCENARIO FIGURE
is_absent() { check "$kind: $2 is absent in $1" says 2 "no figure $2" play "$1" measured "$2<=1000000"; }

for kind in linked cooperative $(can_trace >&2 && echo traced); do
	is registers fastest-ms 40
	is registers slowest-ms 300
	is registers ok-fraction 0.8
	is registers answer-bytes 10  # [0,[1,22]]
	is registers message-bytes 79 # the body of the type pass
	is registers servers.send-count 19 # 7 between nodes, and 6 requests to services with their replies
	is registers servers.msgs-per-op 3.8
	is registers messages.note 6
	is registers idle-messages 1
	is registers peers 2
	is registers busiest-percent 57 # 4 of 7
	is registers hub-percent 75     # n0 takes part in 3 of the 4 successes
	is registers stray-replies 1
	is registers service-messages 6
	is registers seq-kv-messages 1
	is registers lin-kv-messages 2
	is registers other-service-messages 3
	is stalls stall-ms 2900
	is vanishes vanished-keys 2
	is spreads stable.max 200
	is misses missing-values 2
	is unsure unknown-outcomes 1
	is changes membership-changes 4 lin-kv
	is changes wiped-nodes 1 lin-kv
	is claims claim-count 2 lock-lease
	is terms term-count 1 election-raft
	# The runtime's line for a record has 13 more bytes: a checksum, two spaces, quotes and a newline.
	case $kind in
	linked) is disks disk-bytes 2026 && is disks busiest-disk-percent 66 ;;
	cooperative) is disks disk-bytes 2006 && is disks busiest-disk-percent 66 ;;
	traced) is disks disk-bytes 2000 && is_absent disks busiest-disk-percent ;;
	esac

	for figure in fastest-ms slowest-ms stall-ms answer-bytes hub-percent \
		missing-values servers.msgs-per-op stable.max claim-count; do
		is_absent idle $figure
	done
	for budgets in 'peers<=0,stable.max<100' 'stable.max<100,peers<=0'; do
		check "$kind: an absent figure hides no missed budget in $budgets" says 1 '^Invalid' play registers measured "$budgets"
	done
done

# shellcheck disable=SC2016 # backquotes of Markdown
documented() {
	sed -n '/^| figure | is |/,/^$/p' "$root/docs/reference/labs.md" | cut -d '|' -f 2 | grep -o '`[^`]*`' | tr -d '`' |
		sed 's/TYPE/note/' | sort
}
check 'every figure of the table is tested' test "$(documented)" = "$(sort -u tested)"
finish
