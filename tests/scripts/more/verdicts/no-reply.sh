#!/bin/sh
#
# A request that a node in C never answers is the finding, on a screen that fits and has the handler. Other failures
# keep their findings.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='no reply: '
needs_tracing
. tests/programs/unanswered/lib.sh

# without NODE TYPE: writes the node without its reply to that request.
without() { sed "/node_reply.*\"$2_ok\"/s/node_reply.*/(void)m;/" "$root/nodes/$1.c" >mute.c; }

# forgets STATUS WORKLOAD NODE TYPE
forgets() {
	without "$3" "$4" && shows "$1" sim "$2" mute.c --seed 1 &&
		explained "finding.unanswered.type = \"$4\"" 'finding.unanswered.way = "forgotten"' \
			"finding.unanswered.handler = \"handle_$4\"" "finding: handle_$4 " 'no reply' 'whole run' &&
		has_line "in handle_$4 \\(mute.c" shown && has_line '\| }  <- returns without a reply' shown
}

while read -r status workload node type; do
	check "$node without its reply to $type" forgets "$status" "$workload" "$node" "$type" </dev/null
done <<'END'
1	echo		echo			echo
1	unique-ids	unique-ids		generate
1	broadcast	broadcast-plain		read
255	broadcast	broadcast-plain		topology
1	g-counter	g-counter-plain		add
1	g-counter	g-counter-plain		read
1	kafka		kafka-plain		send
1	kafka		kafka-plain		poll
1	kafka		kafka-plain		commit_offsets
1	kafka		kafka-plain		list_committed_offsets
1	txn-rw-register	txn-rw-register-plain	txn
1	broadcast	broadcast-plain		broadcast
END

check 'the scenario has a signature of its own' has_signature workload:no-reply-from-handler:broadcast
check 'and one operation' [ "$(grep -c '^op ' store/scenario-broadcast-1)" -eq 1 ]
cp store/scenario-broadcast-1 scenario
check 'it replays' says 1 '<<never-replied request=a broadcast>>' eddy sim scenario
check 'as it was recorded' lacks 'was recorded as'
check 'the correct node passes it' expect 0 eddy sim scenario --node broadcast-plain

is_forgotten() { explained 'finding.unanswered.type = "broadcast"' 'finding.unanswered.way = "forgotten"' "$@"; }
check 'faults do not hide it' shows 1 sim broadcast mute.c --seed 1 --nemesis partition --nemesis-interval 1
check 'and are gone from the shrunk run' is_forgotten '!partition'
check 'a swarm' shows 1 sim broadcast mute.c --swarm --seeds 20
check 'has the same finding' is_forgotten 'whole run'
check 'so has a challenge' shows 1 glomers 3b mute.c
check 'with the handler' has_line '^<<handler-forgot handler=handle_broadcast>>' shown
check 'and a sweep whose single runs pass' says 1 '^<<handler-forgot handler=handle_broadcast>>' eddy sim broadcast \
	mute.c --seeds 2
without echo echo
check 'a run in real time' says 1 '^<<never-replied node=n0 request=an echo>>' \
	env EDDY_CHECKED=off eddy test echo mute.c --node-count 1 --time-limit 1 --store real
check 'knows that the handler returned' has_line '<<handler-forgot handler=<<unknown-handler>>>>'

# defers MARK ARGUMENT...: the screen must also have the line with this mark.
defers() {
	mark=$1
	shift
	shows 1 sim echo defers.c --seed 1 "$@" && points_at defers.c DEFERS 'defers the request' &&
		has_line "^ +$(line_of defers.c "$mark") \\* \\|" shown && has_signature workload:no-reply:echo &&
		explained 'finding.unanswered.way = "deferred"' \
			"finding.unanswered.deferred-at = \"defers.c:$(line_of defers.c DEFERS | tr -d '()')\""
}
check 'a deferred request that a timer forgets' defers TIMER
check 'or the callback of an RPC' defers CALLBACK -- --ask

sed 's/^\tif (d->asks)/\trequest_deadline(request, 50, ERROR_TEMPORARILY_UNAVAILABLE);\n&/' defers.c >chooses.c
check 'an error that the program has chosen' shows 1 sim echo chooses.c --seed 1 --node-count 1 --time-limit 1
check 'is an answer' explained 'finding.unanswered = null'
check 'a run that is too short' shows 2 sim lin-kv --node lin-kv-proxy --node-count 1 --rate 1 --time-limit 2 --seed 1
check 'keeps its finding' explained 'finding.unanswered = null' 'advice: higher --time-limit'
check 'a partition excuses requests' expect 0 eddy sim lin-kv --node lin-kv-plain --node-count 3 --time-limit 30 \
	--nemesis partition --nemesis-interval 6 --seed 1 --fail-on no-reply
finish
