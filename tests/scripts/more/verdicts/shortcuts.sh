#!/bin/sh
#
# Wrong, correct and unusual programs get the same verdict with all shortcuts (harness/README.md) and with none.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='shortcuts: '
programs=$PWD/tests/programs nodes=$PWD/nodes bin=$(cd "$build/bin" && pwd)
export XDG_CACHE_HOME="$scratch/cache"
cd "$scratch" || exit 1
needs_tracing
has_python 9 || skip_rest "${about}no python3 from 3.9 on"

# outcome on|off STATUS ARGUMENT...: keeps the hashes and the sweeps' totals, which a snapshot or a fork must not change.
outcome() {
	outcome_mode=$1 outcome_status=$2
	shift 2
	says "$outcome_status" . env EDDY_SHORTCUTS="$outcome_mode" "$bin/eddy" "$@" || return
	sed -n -E 's/^(seeds .* a run\)).*/\1/p; s/^(failing seed [0-9]+).*/\1/p' "$said" >"$outcome_mode"
}
agree() { outcome on "$@" && outcome off "$@" && cmp on off; }
# same NAME STATUS WORKLOAD PROGRAM ARGUMENT...
same() {
	same_name=$1 same_status=$2 same_workload=$3 same_program=$4
	shift 4
	check "$same_name" agree "$same_status" sim "$same_workload" "$same_program" --minimise-budget 0 --jobs 1 "$@"
}
short='--node-count 2 --time-limit 2 --rate 10'

# shellcheck disable=SC2086 # flags that are words
{
	# Snapshots, the shim and the fork server serve the later seeds of a sweep.
	same 'a correct script' 0 g-set "$programs/ways/doubtful.py" --node-count 1 --time-limit 2 --seeds 6 -- none
	same 'one that recovers from partitions and kills' 0 echo "$programs/ways/doubtful.py" --node-count 2 --time-limit 20 \
		--nemesis partition,kill --nemesis-interval 2 --seeds 6 -- asks
	same 'one that hangs' 1 echo "$programs/ways/doubtful.py" --node-count 2 --time-limit 20 --nemesis partition \
		--nemesis-interval 2 --seeds 6 -- waits
	same 'one that draws its mistake' 1 g-set "$programs/ways/doubtful.py" --node-count 1 --time-limit 2 --rate 10 \
		--seeds 8 --failures 8 -- moody
	same 'one with a busy thread' 0 broadcast "$programs/storms/node.py" --node-count 2 --time-limit 1 --recovery 1 \
		--latency 20 --seeds 2 -- thread-gossip
	same 'a traced binary' 0 kafka "$bin/kafka-plain" $short --seeds 6
	same 'a cooperative one' 0 kafka "$bin/kafka-plain" $short --seeds 6 --cooperative
	same 'a cooperative one that is wrong' 1 echo "$bin/../broken/echo-wrong" $short --seeds 6 --cooperative

	# Early stops.
	same 'a first reply to nobody' 1 echo "$programs/storms/hopeless.py" $short -- echo
	same 'a reply to init that goes astray' 255 echo "$programs/storms/hopeless.py" $short -- init
	same 'a retry loop' 2 echo "$programs/storms/hopeless.py" $short -- retries

	# The checked build.
	{ echo '/* A copy. */' && cat "$nodes/g-counter-plain.c"; } >g-counter-plain.c
	same 'a correct node in C' 0 g-counter ./g-counter-plain.c $short --seeds 5
	{ echo '/* A copy. */' && cat "$nodes/consensus/lin-kv.c"; } >lin-kv.c
	same 'one whose forked processes draw random numbers' 0 lin-kv ./lin-kv.c --node-count 3 --time-limit 4 --rate 10 \
		--nemesis kill --nemesis-interval 1 --seeds 3 --checked --cooperative --as-linked -- --data-dir data
	same 'one with a memory error' 255 echo "$programs/checked/mistakes.c" $short --seeds 5 -- --mistake hands_over_borrowed
}

# Threads hand over to each other. The program ends with a hash of all that its threads have seen.
relays() {
	says 255 ' relayed$' env EDDY_SHORTCUTS="$1" "$bin/eddy" sim echo ./relay --node-count 1 --log-stderr --minimise=false \
		-- ${2:+"$2"} && grep -o '[0-9a-f]* relayed$' "$said" | sort -u >"$1"
}
relays_agree() { relays on 'with few stops' && relays off && cmp on off; }
${CC:-cc} -O2 -pthread -o relay "$programs/vtime/relay.c" -lm
check 'threads that wake each other' relays_agree
if has go && CGO_ENABLED=0 GOCACHE="$bin/../go-cache" go build -o node-in-go "$programs/labs/glomers/node.go"; then
	same 'a program in Go' 0 g-counter ./node-in-go --node-count 2 --time-limit 2 --rate 100 --seeds 3 -- g-counter
fi

# A challenge is first tried briefly, and keeps the figures of our node.
challenge() { check "challenge $2: $1" agree "$3" glomers "$2" "$4" --search 0; }
challenge 'a correct node' 5a 0 "$bin/kafka-plain"
challenge 'an early anomaly' 5b 1 "$bin/../broken/kafka-reuses"
challenge 'data that is missing in the end' 3b 1 "$bin/../broken/broadcast-forgetful"

# The scoreboard runs equal tests once, and skips what a program has not reached. Its passes and their figures stay.
passes() {
	says 1 ' challenges passed' env EDDY_SHORTCUTS="$1" "$bin/eddy" glomers "$2" "$3" --jobs 1 &&
		sed -n -E 's/ +/ /g; /[|] passed/p; s/( challenges passed).*/\1/p' "$said" >"$1" && has_line "$4"
}
boards_agree() { passes on "$1" "$2" "$3" && passes off "$1" "$2" "$4" && diff on off; }
if can_confine; then
	mkdir broadcast kafka
	cp "$bin/../broken/broadcast-once" "$bin/../broken/broadcast-forgetful" broadcast
	sed 's/^    if body\["type"\] == "init"/& and len(body["node_ids"]) == 25/' "$programs/repository/no_retry.py" \
		>broadcast/large.py
	check 'a board of broadcast' boards_agree 3 broadcast '3d.*not reached' '3e.*large.py.*passed'
	cp "$bin/../broken/kafka-reuses" kafka
	check 'a board of kafka' boards_agree 5 kafka '5c.*(FAILED|not reached)' '5c.*FAILED'
else
	echo "skipped ${about}confined programs: this kernel has no Landlock"
fi
finish
