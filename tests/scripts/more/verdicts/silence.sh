#!/bin/sh
#
# Only a fault that has happened excuses silence and refusals. Late is not never, and a follower is not stuck.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='silence: '
needs_tracing
. tests/programs/unanswered/lib.sh

# judges STATUS SIGNATURE WORDS...: simulates. The stored run must get the same status from eddy check.
judges() {
	judges_status=$1 signature=$2
	shift 2
	rm -rf store
	says "$judges_status" '^hash ' eddy sim "$@" --seed 1 --store store --minimise-budget 0 || return
	expect "$judges_status" eddy check -q store/latest || return
	[ "$judges_status" -ne 1 ] || grep "\"signature\":\"$signature" store/latest/test.json
}
store() {
	store_status=$1 store_signature=$2
	shift 2
	judges "$store_status" "$store_signature" -w lin-kv --rate 20 --time-limit 20 --node-count 1 ./store.py "$@"
}
cut_off() { store "$@" --node-count 3 --nemesis partition --nemesis-interval 2; }

check 'the correct store' cut_off 0 - works --liveness 10
check 'a node that stops for good' store 1 workload:no-reply hangs
check 'also just before the end' store 1 workload:no-reply hangs --time-limit 6
check 'a nemesis without a fault is no excuse' store 1 workload:no-reply hangs --nemesis partition
check 'nor is a partition that has healed' cut_off 1 workload:no-reply hangs
check "it passes in Maelstrom's way" store 0 - hangs --as-maelstrom
check 'with both verdicts' has_line '^Valid for Maelstrom, but <<never-replied node=n0>>'

check 'late replies pass' store 0 - lags
check 'and are called late' has_line '<<late-replies time-out=1.0 s delay=1.2 s>>'
check 'not missing' lacks 'stopped answering'
check 'eddy why has that warning, too' says 0 '^warning: .*<<late-replies>>' eddy why store/latest
check 'one missing reply, where a time-out is allowed' store 0 - skips
check 'gets its row' has_line '^> .* no reply in 1.0 s'

check 'refusals under a nemesis without a fault' store 1 workload:refused-request refuses 13 --nemesis partition
# A single node sends nothing to other nodes or to services, and has no disk.
idle='--nemesis partition,loss,duplicate,slow,service,lag,disk --nemesis-interval 1'
# shellcheck disable=SC2086
{
	check 'faults that touch nothing excuse no error' store 1 workload:refused-request refuses 13 $idle
	check 'nor a node that stops serving' store 1 workload:always-refused refuses 11 $idle
	check 'nor one that hangs' store 1 workload:no-reply hangs $idle
}
check 'a duplicate that has happened excuses errors' cut_off 0 - refuses 13 --nemesis duplicate
check 'a partition explains error 13' cut_off 0 - refuses 13
check 'but not error 10' cut_off 1 workload:refused-request refuses 10

check 'followers' cut_off 0 - follows --liveness 10
check 'pass a swarm, too' expect 0 eddy sim lin-kv ./store.py follows --swarm --node-count 3..5 --seeds 3
check 'a node that refuses only after a fault is none' cut_off 1 liveness sulks --liveness 10

check 'a reply to the wrong node' judges 2 - g-counter relays.c --node-count 3 --time-limit 10
check 'is named' has_line '^<<misdirected-reply node=n0 asker=n2 receiver=n1>>'
finish
