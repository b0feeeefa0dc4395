#!/bin/sh
#
# What eddy says of the usual mistakes in tests/causes/usual.py: the title, the facts and the hint.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/labs/lib.sh
about='explanation: '

# reports TEXT...: the report must have each text, also across lines. It must lack one that begins with "!".
reports() {
	cat "$scratch/report"
	tr -s ' \n' '  ' <"$scratch/report" >"$scratch/line"
	for text; do
		case $text in
		!*) ! grep -q -F -e "${text#!}" "$scratch/line" ;;
		*) grep -q -F -e "$text" "$scratch/line" ;;
		esac || { echo "not as expected: $text" && return 1; }
	done
}

# explains WORKLOAD MISTAKE FLAGS TEXT...: the run must be invalid, or end with $wanted, and its report must be as
# reports() says.
explains() {
	workload=$1 mistake=$2 flags=$3
	shift 3
	# shellcheck disable=SC2086 # flags that are words
	expect "${wanted:-1}" "$eddy" sim -w "$workload" --seed 1 --node-count 1 --rate 20 --time-limit 2 --minimise-budget 0 $flags \
		--cooperative --turn-limit 600 --bin tests/causes/usual.py -- "$mistake" "$workload" >"$scratch/report" 2>&1 ||
		: >"$scratch/report"
	check "$workload, $mistake: $1" reports "$@"
}

# ---- final reads that fail are not lost data

slow='--rate 100 --time-limit 20 --latency 100'
explains kafka slow-polls "$slow --store $scratch/store" 'The final poll at n0 timed out after 5.0 s' \
	'n0 sent write to lin-kv 48 times' 'the test adds latency (--latency 100)' 'too many round trips' '!Message 1 of'
"$eddy" why "$scratch/store/latest" >"$scratch/report"
check 'the same of the stored run' reports 'The final poll at n0 timed out after 5.0 s' 'n0 sent write to lin-kv 48 times'
explains kafka slow-polls "$slow --minimise --minimise-budget 1 --scenario $scratch/slow" 'timed out after 5.0 s'
check 'it is a failure of its own' grep -q '^# workload:final-polls-failed workload:unseen' "$scratch/slow"
explains kafka polls-late '' 'begin one too late' '!timed out'
explains broadcast final-read-hangs '--node-count 2' 'The final read at n1 timed out' 'nothing at all until' \
	'!never reached'

# ---- a reply of the wrong form comes first

for strictness in '' --as-maelstrom; do
	explains txn-rw-register omits-writes "--consistency-models read-uncommitted $strictness" \
		'txn_ok must repeat every operation of the request, writes too' 'leaves out the writes' '!too short' '!This violates'
done
explains txn-rw-register string-keys '' 'returned ["w","9",1] for ["w",9,1]' 'must keep their JSON type'
explains txn-rw-register unfilled-reads '' 'No read in the whole run returned a value'
explains broadcast capital '' 'the key "Messages" is not allowed, and "messages" is missing' 'needs a json tag'
explains broadcast returns-request '' 'answered {"type":"broadcast_ok","message":0,' "sends the request's body back"
explains broadcast strings '' '"0" was never written promised' '!was acknowledged'

# ---- only short runs are called short, and only the model of the test is named

explains lin-kv right '--concurrency 2n --rate 5' 'The run was too short: no cas happened to succeed' \
	'Invalid: the run was too short' '!promise was broken'
explains txn-rw-register right '--rate 1 --time-limit 1' 'Invalid: the run was too short'
explains kafka no-handler '--time-limit 12' 'n0 did not answer a poll' 'nothing at all since its init_ok' \
	'has no handler' '!too short' '!No transaction depends'
explains txn-rw-register alone '--node-count 2 --rate 50' 'This violates strict serializable.' \
	'each has a state of its own'

# ---- stalls

explains lin-kv never-leads '--node-count 2 --concurrency 4 --latency 5 --liveness 2' 'got forward_ok {error 11} each time'
contended='--node-count 2 --rate 100 --time-limit 1 --latency 20 --availability total'
explains g-counter same-cas-again "$contended" 'Message storm' 'got error 22 again and again' 'with the same old value'
explains g-counter drops-error "$contended" 'the last call of n1 (cas) with error 22' 'does not handle error 22'
explains g-counter never-creates '--latency 20' 'got error 20 again and again' create_if_not_exists '!too many round trips'
explains broadcast holds-lock '--node-count 2 --concurrency 2n --rate 100 --latency 20 --liveness 5 --seed 2' \
	'A node is stuck without any fault' 'which received it but never replied' 'n0 and n1 wait for each other' '!recover'
partitions='--node-count 2 --time-limit 3 --nemesis partition --nemesis-interval 1'
explains broadcast waits-for-peers "$partitions --availability total" 'but the message was lost (partition)' \
	'probably waits for a reply from n0'

# This register always asks the same two peers, and one of them is mostly cut off.
expect 1 "$eddy" sim -w register --node lab:register --seed 6 --node-count 5 --concurrency 20 --rate 25 --time-limit 12 \
	--latency 10 --latency-dist uniform --clients recall,chase,crowd --nemesis partition,loss --adversary isolate \
	--nemesis-interval 1 --key-count 1 --minimise-budget 0 -- --bug 3 --data-dir disk >"$scratch/report" 2>&1
check 'messages with several fates are counted together' reports '162 times; 130 of them were lost' \
	'162 times; 32 of them were answered (sync_ok), but 5 answers were lost' 'wait only for a majority' '!all of them were'

# ---- too many messages

wanted=2 flood='--node-count 2 --latency 50 --message-limit 300'
explains broadcast resends "$flood" 'The run had too many messages' 'sent the same again, 10 ms later' \
	'sends again before an answer can be there: a round trip takes 100 ms'
explains broadcast ignores-acks "$flood --latency 1" 'keeps sending after it has got the answer' '!round trip'
explains broadcast never-acks "$flood" 'did not reply to the first one' 'the receiver must send one'
explains broadcast answers-in-kind "$flood" '% of the news messages answer another news' 'Give the answer another type'
wanted=0
explains broadcast resends "$flood --message-limit 100000" 'Valid: ' '!too many'
wanted=255
explains broadcast trips-on-reply '--node-count 2' 'is the first one that it got'
wanted=1

# ---- what else happened

explains kafka reads-again '--node-count 2 --concurrency 4n --rate 200 --key-count 1 --time-limit 1 --latency 5 --latency-dist exponential' \
	'-> lin-kv {"type":"cas","key":"log ' 'the offset that its send_ok has named'

# replays WORKLOAD MISTAKE FLAGS TEXT...: the same for the scenario whose other lines are on stdin.
replays() {
	{ echo 'format 2' && echo "run -w $1 $3 --cooperative --turn-limit 600 --bin tests/causes/usual.py -- $2 $1" && cat; } \
		>"$scratch/scenario"
	expect 1 "$eddy" sim --replay "$scratch/scenario" >"$scratch/report" 2>&1 || : >"$scratch/report"
	title="$1, $2: $4"
	shift 3
	check "$title" reports "$@"
}

replays lin-kv shows-pending '--node-count 2 --concurrency 4 --strict' 'The write was never acknowledged' 'write [0,7]' <<EOF
op 0 0 write [0 7]
op 0.1 2 read [0 nil]
op 0.2 3 read [0 nil]
EOF
replays lin-kv cas-twice '--node-count 2 --concurrency 4' 'carried out twice' 'refused (error 22) a cas' \
	'!answer with error 0' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.2 1 read [0 nil]
EOF
replays lin-kv denies-write '--node-count 1 --concurrency 2' 'found 4, which only a refused write could have written' \
	'A definite error promises' '!but the key held' <<EOF
op 0 0 write [0 1]
op 0.1 0 write [0 4]
op 0.2 0 cas [0 [4 3]]
EOF
replays lin-kv compares-early '--node-count 1 --concurrency 2 --latency 5' 'Two cas from 1 overlapped' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.101 1 cas [0 [1 3]]
EOF
replays lin-kv counts-replies '--node-count 3 --concurrency 6 --latency 5 --strict' 'counted the reply of n1 twice' \
	'n0 received the same copy_ok from n1 again, and then answered the write' <<EOF
op 0 0 write [0 1]
op 0.5 2 read [0 nil]
fault 0 start duplicate - {"n1" [1000 10]}
EOF
replays lin-kv own-order '--node-count 2 --concurrency 4 --latency 5' 'after 1 was known, so by this answer 2 had replaced 1' \
	'Two answers disagree on whether 1 or 2 was written to key 0 last' '!but the key held' 'write [0,1]' 'write [0,2]' \
	'n1 answered the read without a round trip' 'answers from its own copy' '!majority' <<EOF
op 0 0 write [0 1]
op 0 1 write [0 2]
op 0.1 3 read [0 nil]
op 0.2 2 read [0 nil]
EOF
replays lin-kv stores-from '--node-count 3 --concurrency 6' 'also took part in the read' '!majority' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.2 1 read [0 nil]
EOF
for worker in 0 1; do
	replays lin-kv goes-on '--node-count 2 --concurrency 4' 'go on after the error' '!twice' '!majority' <<EOF
op 0 0 write [0 1]
op 0.1 $worker cas [0 [3 4]]
op 0.2 0 read [0 nil]
EOF
	replays lin-kv one-copy '--node-count 2 --concurrency 4 --latency 20' 'n0 probably carried out that write twice' \
		'the same write again. That was a duplicate' '!a duplicate of an earlier' '!majority' <<EOF
op 0.1 1 write [0 7]
op 0.2 2 write [0 8]
op 0.5 $worker read [0 nil]
fault 0.11 start copy - {"n0" #{"n1"}, "n1" #{}}
fault 0.3 start release - {"n0" #{"n1"}, "n1" #{}}
EOF
done
replays lin-kv stores-from '--node-count 3 --concurrency 6' 'n0 acknowledged the cas, and also took part' '!majority' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.2 0 read [0 nil]
fault 0 start partition one {"n0" #{"n2"}, "n1" #{}, "n2" #{"n0"}}
EOF
for worker in 0 1; do
	replays lin-kv one-copy '--node-count 2 --concurrency 4 --strict' 'n0 has the only copy, and was killed' '!majority' <<EOF
op 0.1 1 write [0 7]
op 1 $worker read [0 nil]
fault 0.3 start kill - {"n0" []}
fault 0.4 stop kill
EOF
done
replays lin-kv one-copy '--node-count 2 --concurrency 4 --latency 20 --strict' 'Has n0 carried out that write twice?' \
	'!majority' <<EOF
op 0.1 1 write [0 7]
op 0.2 2 write [0 8]
op 0.5 0 cas [0 [8 9]]
fault 0.11 start copy - {"n0" #{"n1"}, "n1" #{}}
fault 0.3 start release - {"n0" #{"n1"}, "n1" #{}}
EOF
replays lin-kv denies-later '--node-count 1 --concurrency 2' 'The refused write would have written 4' <<EOF
op 0 0 write [0 4]
op 0.1 0 write [0 1]
op 2 0 write [0 4]
op 2.1 0 read [0 nil]
EOF
replays lin-kv denies-write '--node-count 1 --concurrency 2' 'A cas of key 0 found 4, which only a refused write' <<EOF
op 0 0 write [0 1]
op 0.1 0 write [0 4]
op 0.2 0 cas [0 [4 4]]
EOF
replays lin-kv never-compares '--node-count 2 --concurrency 4 --latency 20' 'n0 acknowledged a write that set the key to 1' \
	'!acknowledged a cas' '!twice?' <<EOF
op 0 0 write [0 1]
op 0.1 1 write [0 2]
op 0.13 0 cas [0 [3 4]]
op 0.5 0 write [0 5]
fault 0.11 start copy - {"n0" #{"n1"}, "n1" #{}}
fault 0.3 start release - {"n0" #{"n1"}, "n1" #{}}
EOF
replays lin-kv first-wins '--node-count 2 --concurrency 4' 'A later write must win' '"type":"copy"' '!"value":9' <<EOF
op 0 0 write [0 1]
op 0.1 1 write [0 2]
op 0.2 0 read [0 nil]
op 0.5 0 write [0 9]
EOF
replays kafka keeps-last '--node-count 1' 'keep the last messages in place of the first' '!No poll ever' <<EOF
end 1
op 0.1 0 send [[:send "9" 1]]
op 0.2 0 send [[:send "9" 2]]
op 0.3 0 send [[:send "9" 3]]
conclude
EOF
for worker in 0 1; do
	replays kafka counts-from-one '--node-count 2' 'that its send_ok has named' '!Each node probably' <<EOF
end 1
op 0.1 $worker send [[:send "9" 1]]
op 0.2 $worker send [[:send "9" 2]]
conclude
EOF
done
replays g-set replaces '--node-count 2 --latency 100 --strict' 'n0 does not return 8 itself' '!on the way to JSON' <<EOF
end 1
op 0.1 0 add 7
op 0.15 0 add 8
final 11 0 read nil
final 11.1 1 read nil
EOF
replays g-set clears-queue '--node-count 2 --latency 100 --strict' 'between sending batch and receiving its batch_ok' <<EOF
end 1
op 0.1 0 add 7
op 0.15 0 add 8
conclude
EOF
replays g-set compares-sizes '--node-count 2 --strict' 'both send digest {size: 1}, although their sets differ' <<EOF
end 1
op 0.1 0 read nil
op 0.2 0 add 7
op 0.3 1 add 8
conclude
EOF
replays lin-kv zero-is-false '--node-count 1 --concurrency 2 --strict' 'take 0 for false' <<EOF
op 0 0 write [0 0]
op 0.1 0 read [0 nil]
EOF
replays txn-list-append alone '--node-count 2 --concurrency 2 --consistency-models read-committed' \
	'One list begins with' '1 (appended by T' '2 (appended by T' <<EOF
op 0 0 txn [[:append 0 1]]
op 0.1 1 txn [[:append 0 2]]
op 0.2 0 txn [[:r 0 nil]]
op 0.3 1 txn [[:r 0 nil]]
EOF
replays broadcast pulls-too-late '--node-count 2' 'n0 answered pull {since: 1} from n1 with pull_ok {values: []}, without 7' \
	'either n1 asks for the wrong thing' '!puts into a pull' <<EOF
end 1
op 0.1 0 broadcast 7
conclude
EOF
replays broadcast pulls-once '--node-count 2 --latency 10' 'Or is n1 meant to ask again?' 'followed its pull' <<EOF
end 2
op 0.1 0 broadcast 7
conclude
fault 0.5 start partition one {"n0" #{}, "n1" #{"n0"}}
fault 1.5 stop partition
EOF
replays g-counter counts-retries '--node-count 2 --latency 10' 'returned 2 instead of 1' '!but the message was lost' <<EOF
end 1
op 0.1 0 add 1
conclude
fault 0.105 start drop - {"n0" #{}, "n1" #{"n0"}}
fault 0.415 start drop - {"n0" #{"n1"}, "n1" #{}}
EOF
NO_COLOR=1 python3 tests/terminal.py 120 "$eddy" sim --replay "$scratch/scenario" --store "$scratch/store" >"$scratch/report"
check 'a screen has each retry that arrived, and each loss once' reports 'repeated: 2 arrived' 'reply: credit_ok, lost' \
	'!the network drops one message'
replays cache own-names '--node-count 2' 'n1 asked the service for the key, for the last time' '!never read' <<EOF
op 0.1 0 put [3 1009]
op 0.2 1 get [3 nil]
op 0.3 0 put [3 2018]
op 3 1 get [3 nil]
EOF
replays cache invalidates-once '--node-count 2' 'n1 asked the service for the key, for the last time' <<EOF
op 0.1 0 put [3 1009]
op 0.2 1 get [3 nil]
op 0.3 0 put [3 2018]
op 3 1 get [3 nil]
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
EOF
NO_COLOR=1 python3 tests/terminal.py 120 "$eddy" sim --replay "$scratch/scenario" --store "$scratch/store" >"$scratch/report"
check 'a screen has the later loss of an equal message' reports 'invalidate {key: 3}, lost (partition), and again at 0.3'
# Jepsen sees only the final read that began last.
for worker in 0 1; do
	replays g-set alone '--node-count 2 --strict' "The last read of n$((1 - worker)) lacks 7" <<EOF
end 1
op 0.1 $worker add 7
conclude
EOF
done
replays g-set slow-ring '--node-count 4 --strict' 'still spreading: a hop took up to 4.0' '!No node even tried' <<EOF
end 1
op 0.1 0 add 7
conclude
EOF
replays g-set keeps-one '--node-count 1' 'n0 had 7, and then dropped it' 'its next read without 7' '!never added' <<EOF
end 1
op 0.1 0 add 7
op 0.2 0 read nil
op 0.3 0 add 8
op 0.4 0 read nil
conclude
EOF
replays g-set ignores-news '--node-count 2 --strict' 'n1 received its last news with 0' '!last heartbeat' <<EOF
end 1
op 0.1 0 add 0
conclude
EOF
replays broadcast retries-first '--node-count 2 --availability total' 'answers first, and repeats such messages' <<EOF
end 1
op 0.1 0 broadcast 1
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
EOF
replays broadcast one-ack-for-all '--node-count 3 --topology total' 'One acknowledgement probably ends the retries' <<EOF
end 1
op 0.1 0 broadcast 1
conclude
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}, "n2" #{}}
EOF
replays broadcast never-relays '--node-count 2' 'n1 received its last news with 7, from n0. That was a duplicate.' <<EOF
end 2
op 0.1 0 broadcast 7
conclude
fault 0 start duplicate - {"n0" [1000 300]}
fault 1 start kill - {"n1" []}
fault 1.1 stop kill
EOF

replays unique-ids takes-twice '--node-count 3 --latency 5' 'n0 received a duplicate of an earlier take' \
	'next {id: 1} to n2, after the original take' 'next {id: 0} to n2, after the duplicate' 'act on a duplicate as if it were new' <<EOF
op 0.1 1 generate nil
op 0.5 2 generate nil
fault 0 start duplicate - {"n1" [1000 10]}
EOF
replays or-set no-tombstones '--node-count 2 --latency 5' 'n1 last got a message with 7, peer_add of n0' \
	'and a later peer_remove overtook it' <<EOF
end 3
op 0.1 0 add 7
op 0.12 0 remove 7
conclude
fault 0 start slow - {"n1" [2000]}
fault 0.11 stop slow
EOF
replays or-set no-tombstones '--node-count 2 --latency 5' 'n0 acknowledged a remove of 7' 'peer_add of n0' \
	'keep removed tags' <<EOF
end 3
op 0.1 0 add 7
op 0.12 0 remove 7
op 0.13 1 remove 7
conclude
fault 0 start slow - {"n1" [2000]}
fault 0.11 stop slow
EOF
replays or-set no-tombstones '--node-count 2' 'peer_remove of n0, was lost' 'send a change again' <<EOF
end 1
op 0 1 remove 9
op 0.1 0 add 7
op 0.3 0 remove 7
conclude
fault 0.2 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
EOF
replays or-set chatters '--node-count 2 --latency 5' 'with 7 (acknowledgements aside), peer_add of n0' \
	'and a later peer_remove overtook it' <<EOF
end 3
op 0.1 0 add 7
op 0.12 0 remove 7
conclude
fault 0 start slow - {"n1" [2000]}
fault 0.11 stop slow
EOF
replays or-set forgets '--node-count 2' 'A read of process 0 lacked it' '"tags":[[0,8]]' 'must store a change' <<EOF
end 2
op 0.1 0 add 7
op 1.1 0 add 8
op 1.2 0 read nil
fault 0.6 start kill - {"n0" []}
fault 0.7 stop kill
EOF
replays or-set no-tombstones '--node-count 2 --latency 5' 'n1 received a duplicate of an earlier peer_add {element: 7}' \
	'last got a message with 7, peer_add of n0. That was a duplicate.' <<EOF
end 1
op 0.1 0 add 1
op 0.11 0 add 2
op 0.12 0 add 3
op 0.13 0 add 7
op 0.16 0 remove 7
conclude
fault 0 start duplicate - {"n1" [1000 3000]}
fault 0.15 stop duplicate
EOF
appends='op 0.1 0 append {:file "f0", :record "<1aa>"}
op 0.2 0 append {:file "f0", :record "<2bbb>"}
op 1 1 read {:file "f0", :chunk 0, :replica 1}'
replays gfs own-offsets '--node-count 2' 'in whatever order the writes arrive' '{"type":"write","record":"<1aa>"}' \
	'!earlier primary' <<EOF
$appends
EOF
replays gfs own-offsets '--node-count 2' 'on its disk before it acknowledges' 'a new version of the chunk' <<EOF
$appends
fault 0.6 start kill - {"n1" []}
fault 0.7 stop kill
EOF
replays limit own-buckets '--node-count 2' 'n1 granted 20 of them, 20 without hearing from anybody' \
	'Several nodes grant tokens on their own' <<EOF
op 0.1 0 take [0 20 10 20]
op 0.2 1 take [0 20 10 20]
EOF
replays limit own-buckets '--node-count 1' 'clients had got 20 of its tokens. The burst is 20.' '!duplicated' <<EOF
op 0.1 0 take [0 20 10 20]
op 5 0 take [0 1 10 20]
EOF
replays limit no-cap '--node-count 2' 'n0 -> n1 {"type":"take_ok","left":20' <<EOF
op 0.1 1 take [0 20 10 20]
op 0.2 1 take [0 20 10 20]
EOF
replays members counts-anew '--node-count 3' 'from n1 before the kill: beats {counts:' 'from n1 itself: beats {counts:' <<EOF
op 0.1 0 members nil
op 0.1 1 members nil
op 2.2 1 members nil
op 14 0 members nil
fault 2 start kill - {"n1" []}
fault 2.1 stop kill
EOF
replays members believes-old-news '--node-count 3' 'had the same entry for n1: 4.' <<EOF
op 0.1 0 members nil
op 14 0 members nil
fault 2 start kill - {"n1" []}
fault 15 stop kill
EOF
replays members believes-old-news '--node-count 3' 'At 12.257 s n0 last heard from n1 itself' 'That was a duplicate.' <<EOF
op 0.1 0 members nil
op 16 0 members nil
fault 0 start duplicate - {"n0" [1000 3000]}
fault 2 start kill - {"n1" []}
fault 2.1 stop duplicate
fault 17 stop kill
EOF
printf '%s\n' 'format 2' 'run -w members --node members-heartbeat --node-count 3' 'op 11 0 members nil' >"$scratch/scenario"
check 'a node that no client has asked is a member, too' "$eddy" sim --replay "$scratch/scenario"
replays members sees-ghosts '--node-count 3' 'n0 named ghost' <<EOF
op 11 0 members nil
EOF
replays members stops-beating '--node-count 3' 'sent its last message to n0 before the answer (beats), which was lost' <<EOF
op 0.1 0 members nil
op 0.1 1 members nil
op 14 0 members nil
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0" "n2"}, "n2" #{"n1"}}
fault 2 stop partition
EOF
replays limit own-buckets '--node-count 1' 'Clients got 20 of them before the kill at 0.200 s' '!without hearing' <<EOF
op 0.1 0 take [0 20 10 20]
op 0.3 0 take [0 15 10 20]
fault 0.2 start kill - {"n0" []}
fault 0.21 stop kill
EOF
replays txn-list-append reads-late '--node-count 1' 'It appended 2 only afterwards' <<EOF
op 0 0 txn [[:append 0 1] [:r 0 nil] [:append 0 2]]
EOF
replays broadcast skips-a-page '--node-count 2' 'n0 received pull {since: 2} from n1, but did not send 8' \
	'either n1 asks for the wrong thing' <<EOF
end 2
op 0.1 0 broadcast 7
op 1.1 0 broadcast 8
conclude
EOF
replays zookeeper goes-back '--node-count 1 --transit 200' '{"type":"sync"' '{"type":"sync_ok","zxid":2' <<EOF
op 0 0 children {:path "/"}
op 0.1 0 children {:path "/", :sync true}
EOF
explains kafka quotes-offsets '--rate 100 --key-count 1 --availability total' 'is a JSON string here, and no number'
wanted=0
explains kafka quotes-offsets '--rate 100 --key-count 1 --seeds 1..2' 'warning in 2 of 2 runs, first in seed 1: n0 answered poll with a malformed'
wanted=1
replays broadcast trusts-digests '--node-count 2' 'sent 7 to n1, in news {message: 7}' 'n1 -> n0 {"type":"empty"' \
	'does n0 take the empty of n1 for a sign' <<EOF
end 3
op 0.1 0 broadcast 7
conclude
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
fault 1 stop partition
EOF
replays lin-kv forgets '--node-count 2 --concurrency 4' 'restored another state' '!new leader' <<EOF
op 0 1 write [0 1]
op 0.1 1 write [0 2]
op 1 1 read [0 nil]
fault 0.5 start kill - {"n0" []}
fault 0.6 stop kill
EOF
replays txn-rw-register alone '--node-count 2' '(lost-update)' '!G2-item) promised' <<EOF
op 0 0 txn [[:r 0 nil] [:w 0 1]]
op 0 1 txn [[:r 0 nil] [:w 0 2]]
EOF
explains unique-ids counts-requests '--nemesis kill --nemesis-interval 1 --seed 2' 'The run was too short' \
	'1 went to a node that was killed'
wanted=0
explains unique-ids counts-requests '--nemesis kill --nemesis-interval 0.2 --time-limit 20 --concurrency 4' \
	'For more: --concurrency 20'
wanted=1
explains zookeeper bare-errors '' 'and so do the errors 20 to 22' '!must have the type'

# ---- retries that get nowhere, beside far more heartbeats

# restarts MISTAKE FLAG...: n1 of tests/causes/node.py asks n0 twice, and numbers its next request as the first again.
restarts() {
	cat >"$scratch/scenario" <<-EOF
		format 2
		run -w unique-ids --node-count 3 --latency 5 --liveness 6 --cooperative --turn-limit 600 --bin tests/causes/node.py -- $1
		end 1
		op 0.1 1 generate nil
		op 0.2 1 generate nil
		conclude
		fault 0.5 start kill - {"n1" []}
	EOF
	shift
	expect 1 "$eddy" sim --replay "$scratch/scenario" "$@" >"$scratch/report" 2>&1 || : >"$scratch/report"
}

restarts ids-ignore-old-numbers --store "$scratch/ignored"
check 'a retry that is ignored' reports 'n1 sent note {number: 1} to n0, then 11 copies until 6.527 s' 'n0 received each, but answered none with noted' \
	'n0 answered note {number: 2} from n1 with noted {number: 2, ok: true}' 'n1 probably waits for an answer to its note' \
	'!sent beat' '!sent poll {' '!sent rumour {' '!n1 sent ping' '!of the run'
check 'what its receiver has logged' reports 'number 1 is outdated' 'n0 logged the line above when it received the note from n1 at 6.5'
check 'the few operations before the stall' reports 'at n1 generate "c6-1"'
check 'the time of a restart that follows the main phase' reports '; the restart is at 1.000 s'
restarts ids-refuse-old-numbers
check 'a retry that is refused' reports 'and got noted {number: 1, ok: false} each time' \
	'n1 repeats its note unchanged, and n0 keeps refusing it' '!received each'

# ---- a node that is killed while its init is under way

for gap in 00000 00001 00005 00015; do
	cat >"$scratch/scenario" <<-EOF
		format 2
		run -w g-counter --node-count 3 --latency 5 --transit 200 --cooperative --turn-limit 600 --bin tests/causes/node.py -- counter-without-cas
		end 1
		op 0.1 0 add 1
		conclude
		fault 0.5 start kill - {"n0" [], "n1" [], "n2" []}
		fault 0.5 stop kill
		fault 0.5$gap start kill - {"n0" [], "n1" [], "n2" []}
		fault 0.5$gap stop kill
	EOF
	check "gets only the next one, if that is at 0.5$gap s" "$eddy" sim --replay "$scratch/scenario"
done

cat >"$scratch/scenario" <<-EOF
	format 2
	run -w broadcast --node-count 2 --cooperative --turn-limit 600 --bin tests/causes/usual.py -- sends-once broadcast
	op 0.2 0 broadcast 7
	end 1
	fault 0.1 start kill - {"n1" []}
EOF
"$eddy" sim --replay "$scratch/scenario" --trace >"$scratch/report" 2>&1
check 'a trace delivers nothing to a dead node' reports 'drop n0 -> n1' '!deliver n0 -> n1'

# ---- a value that starts anew after a restart has not decreased

# counts_under_kills COMMAND: in real time the kills may leave no operation that succeeds, so only the claim counts.
counts_under_kills() {
	"$eddy" "$1" -w unique-ids --node-count 1 --concurrency 10 --rate 20 --time-limit 4 --nemesis kill --seed 1 \
		--nemesis-interval 0.5 --store "$scratch/store" --bin tests/causes/usual.py -- counts-requests unique-ids \
		>"$scratch/report" 2>&1
	reports 'messages per operation' '!has decreased' && shift && reports "$@"
}

check 'a monotonic value under kills, simulated' counts_under_kills sim 'Valid: '
check 'and in real time' counts_under_kills test

# ---- hints

explains broadcast sends-once "$partitions" 'Value 0 was acknowledged, but never reached n1' 'once and never retried'
explains broadcast never-relays '--node-count 5 --topology line --rate 10' 'did not forward what it got' '!retried'
explains broadcast alone '--node-count 2' 'No node sent any message to another node' 'the topology handler'
explains broadcast skips-one '--node-count 3 --topology total' 'gives it as a neighbour' 'reaches every neighbour'
explains broadcast shares-receiver '--node-count 3 --topology total --strict' 'share the variable for the receiver'
wanted=0
explains broadcast shares-receiver '--node-count 3 --topology total' 'the final read at n0 lacks 0'
wanted=1
explains broadcast own-star '--node-count 5 --topology line' 'sent nothing more to n4'
explains g-counter no-sum '' '"value" is null here'
explains g-counter misses-reply '' 'It probably never saw that reply' 'Since '
explains g-counter loses-sum '' 'sums them wrongly'
explains g-counter ignores-failed-cas '--node-count 3 --rate 100 --time-limit 1 --latency 10' \
	'with add_ok all the same' 'ignores that its cas failed'
explains g-counter trusts-seq-kv '--node-count 5 --rate 50 --time-limit 1 --seed 2' 'trusts a read of seq-kv' '!cas failed'
explains g-counter overwrites '--node-count 2 --rate 100 --time-limit 1 --latency 20' 'how it merges what it gets'
explains g-counter gossips-once '--node-count 2' 'never sent a message to another server again' 'its timer repeats'
explains g-counter never-hears "$partitions --time-limit 1" 'probably never processed it'
explains broadcast sends-to-itself '--node-count 2' 'only to itself'
explains kafka renumbers '--rate 100 --key-count 1' 'answered a poll from offset' 'numbers the part of the log'
explains g-counter does-not-wait '' 'answered before any read of the service had returned'
explains broadcast knows-by-msg-id '--concurrency 2' 'had the same msg_id'
explains unique-ids overflows '--node-count 2 --nemesis partition' 'gave it out twice' 'overflows' "!node's name"
explains broadcast sends-nothing '--node-count 2' 'sent empty to n' 'whether a field gets lost'
explains txn-rw-register swallows "--availability total --store $scratch/swallows" 'failed to handle message: 7' \
	'n0 logged the line above'
explains kafka alone '--node-count 2 --rate 50' 'both have offset 0' 'assigns offsets on its own'
explains unique-ids counter '--node-count 2' 'n0 and n1 each gave it out' 'they probably make the same sequence'
finish
