#!/bin/sh
#
# A corpus of wrong programs, most of them in tests/programs/causes/usual.py. Each has its verdict, its finding, and the
# rows that show its mistake. If a mistake is that a message is never sent, the run must be shown whole, without that
# message.
#
# The checks read explanation.json. A few cases also compare their whole screen, which REWRITE=1 rewrites.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
. tests/scripts/quotes.sh
about='explanation: '
store=$scratch/store terminal=''
whole='whole run'

# reports TEXT...: the report must have the texts in this order, also across lines.
# It must lack any text that begins with "!".
reports() {
	cat "$scratch/report"
	sed -E -f tests/scripts/without-state.sed -f tests/scripts/without-source.sed "$scratch/report" | tr -s ' \n' '  ' >"$scratch/rows"
	# What it must lack must not be in its source either.
	tr -s ' \n' '  ' <"$scratch/report" | cat "$scratch/rows" - >"$scratch/line"
	in_order=''
	for text; do
		case $text in
		!*) expect 1 grep_sentences -F "${text#!}" "$scratch/line" >/dev/null ;;
		*)
			regex=$(tests/tools/sentences/sentences.sh regex -F "$text") && in_order="$in_order.*$regex" &&
				has_line "$in_order" "$scratch/rows"
			;;
		esac || { echo "not as expected: $text" && return 1; }
	done
}

# holds CLAIM...: the explanation of the last run must be as explained.py says. A minimised run replaces the whole one.
holds() {
	folder=$store/minimised/latest
	[ -e "$folder" ] || folder=$store/latest
	cat "$scratch/report" && tests/scripts/more/verdicts/explained.py "$folder/explanation.json" "$scratch/report" "$@"
}

# simulate FLAG...: the run must be invalid, or end with $wanted. Otherwise it leaves nothing that a check accepts.
simulate() {
	rm -rf "$store"
	# shellcheck disable=SC2086 # a command of several words
	expect "${wanted:-1}" $terminal "$eddy" sim "$@" >"$scratch/report" 2>&1 && return
	cat "$scratch/report"
	rm -rf "$store"
	: >"$scratch/report"
}

# run_seed WORKLOAD MISTAKE FLAGS: the run is minimised, unless the flags forbid it: that may be slow, or lead to
# another mistake.
run_seed() {
	rm -f "$scratch/minimised"
	# shellcheck disable=SC2086 # flags that are words
	simulate -w "$1" --seed 1 --node-count 1 --rate 20 --time-limit 2 --minimise-work 2 --jobs 1 \
		--scenario "$scratch/minimised" $3 --cooperative --turn-limit 600 --bin tests/programs/causes/usual.py -- "$2" "$1"
}

# write_scenario WORKLOAD MISTAKE FLAGS: its other lines are on stdin.
write_scenario() {
	{ echo 'format 2' && echo "run -w $1 $3 --cooperative --turn-limit 600 --bin tests/programs/causes/usual.py -- $2 $1" && cat; } \
		>"$scratch/scenario"
}

# check_case FUNCTION WORKLOAD MISTAKE FLAGS TEXT...: the function must accept the texts.
check_case() {
	judge=$1 title="$2, $3: ${5#finding: }"
	shift 4
	check "$title" "$judge" "$@"
}

# explains WORKLOAD MISTAKE FLAGS CLAIM...: the claims must hold for the run of a seed.
explains() {
	run_seed "$1" "$2" "$3 --store $store"
	check_case holds "$@"
}

# prints WORKLOAD MISTAKE FLAGS TEXT...: the run of a seed is not stored, and its output must be as reports() says.
prints() {
	run_seed "$1" "$2" "$3"
	check_case reports "$@"
}

# replays WORKLOAD MISTAKE FLAGS CLAIM...: the claims must hold for the scenario whose other lines are on stdin.
replays() {
	write_scenario "$1" "$2" "$3"
	simulate --replay "$scratch/scenario" --store "$store"
	check_case holds "$@"
}

# with_screen FUNCTION WORKLOAD MISTAKE ...: the case runs on a terminal, and its screen must also be the one in
# tests/programs/causes/screens/. That leaves out the source and the state, which tests/scripts/more/languages/ checks.
with_screen() {
	screen=tests/programs/causes/screens/$2-$3 terminal='env NO_COLOR=1 python3 tests/tools/terminal.py 120'
	"$@"
	terminal=''
	sed -E -f tests/scripts/without-state.sed -f tests/scripts/without-source.sed "$scratch/report" |
		sed "s|$scratch/||g; s|$eddy|eddy|g" >"$scratch/screen"
	[ -z "${REWRITE:-}" ] || cp "$scratch/screen" "$screen"
	check "$2, $3: the whole screen" as_renewed diff "$screen" "$scratch/screen"
}

# ---- final reads that fail are not lost data

slow='--rate 100 --time-limit 20 --latency 100'
explains kafka slow-polls "$slow --minimise-budget 0" \
	'finding: <<final-failed kind=poll>>: <<timed-out operation=a poll node=n0>>' \
	'finding: <<kafka-polls-failed>>' 'finding: <<test-adds-latency latency=100>>' \
	'no reply in 5.0 s' 'n0 -> lin-kv write' 'write_ok (50 times until' '!Message 1 of'
"$eddy" why "$store/latest" >"$scratch/report"
check 'the same of the stored run' reports 'no reply in 5.0 s' 'write_ok (50 times until' \
	'<<final-failed kind=poll>>: <<timed-out operation=a poll node=n0>>'
explains kafka slow-polls "$slow --minimise --scenario $scratch/slow" 'finding: <<timed-out operation=a poll node=n0>>' \
	'no reply in 5.0 s'
check 'it is a failure of its own' grep -q '^# workload:final-polls-failed workload:unseen' "$scratch/slow"
explains kafka polls-late '' 'finding: <<kafka-passed-over>>' 'msg: 1} send_ok {offset: 0}' \
	'poll {offsets: {"9": 0}} poll_ok {msgs: {"9": [[1,2]]}}' '!<<timed-out>>' '!timed out'
explains broadcast final-read-hangs '--node-count 2' 'finding: <<never-replied node=n1 request=a read>>' \
	'n1 read no reply in 5.0 s' '!<<missing-value>>' '!<<set-missing-value>>' '!<<survivor-lacks-value>>'

# ---- a reply of the wrong form comes first

for strictness in '' --as-maelstrom; do
	explains txn-rw-register omits-writes "--consistency-models read-uncommitted $strictness" \
		'finding: n0 <<txn-other-length sent=0 operations asked=3>>' \
		'finding: <<txn-list-append/reply-promise>>' \
		'["w",8,2]]} txn_ok {txn: []}' '!too short' '!<<txn-violates>>'
done
explains txn-rw-register string-keys '' 'finding: n0 <<txn-other-key asked=9 answered="9">>' 'txn {txn: [["w",9,1],' \
	'txn_ok {txn: [["w","9",1],'
explains txn-rw-register unfilled-reads '' 'finding: <<check/internal>>' \
	'txn_ok {txn: [["w",9,2],["r",9,null],'
explains broadcast capital '' 'finding: the key "Messages" is not allowed, and "messages" is missing' \
	'read read_ok {Messages: []}'
explains broadcast returns-request '' 'finding: the key "message" is not allowed' \
	'broadcast {message: 0} broadcast_ok {message: 0}'
explains broadcast strings '' 'finding: <<unwritten-value again="0">>' 'broadcast {message: 0}' 'read_ok {messages: ["0"]}' \
	'!<<missing-value>>' '!was acknowledged'

# ---- only short runs are called short, and only the model of the test is named

wanted=2
explains lin-kv right '--concurrency 2n --rate 5' 'finding: <<too-short-for-success kind=cas>>' \
	'to: 4} error {code: 20' 'output: Unknown: no cas succeeded' '!promise was broken'
explains txn-rw-register right '--rate 1 --time-limit 1' 'finding: <<too-short-for-dependency>>' 'n0 txn {' \
	'output: Unknown: the run was too short'
wanted=1
explains kafka no-handler '--time-limit 12' 'finding: <<never-replied node=n0 request=a send>>' "$whole" \
	'msg: 1} no reply in 5.0 s' '!n0 ->' '!too short' \
	'!<<too-short-for-dependency>>' '!<<check/empty-transaction-graph>>' '!o transaction depends'
explains txn-rw-register alone '--node-count 2 --rate 50' 'finding: <<check/G-single-item-realtime>>' \
	'finding: <<txn-violates model=strict serializable>>.' "$whole" 'n0 txn {txn: [["w",9,1],' 'n1 txn' \
	'txn_ok {txn: [["w",8,3],["r",9,null]]}' '!n0 -> n1'

# ---- stalls

explains lin-kv never-leads '--node-count 2 --concurrency 4 --latency 5 --liveness 2' \
	'finding: <<not-live>>' \
	'n1 -> n0 forward forward_ok {result: {type: "error", code: 11}} (43 times'
contended='--node-count 2 --rate 100 --time-limit 1 --latency 20 --availability total'
explains g-counter same-cas-again "$contended" 'finding: <<storm>>' \
	'n1 -> lin-kv cas {key: "sum", from: 0, to: 4,' 'error {code: 22, text: "current value 1 is not 0"}' \
	'157 times' '!the same but for'
explains g-counter drops-error "$contended" 'finding: <<never-replied node=n1 request=an add>>' 'n1 add {delta: 4} no reply' \
	'n1 -> lin-kv cas' 'error {code: 22'
explains g-counter never-creates '--latency 20' 'finding: <<storm>>' \
	'create_if_not_exists: false} error {code: 20' '78 times'
explains broadcast holds-lock \
	'--node-count 2 --concurrency 2n --rate 100 --latency 20 --liveness 5 --seed 2 --minimise-budget 0' \
	'finding: <<not-live>>' 'finding.unanswered.open.type = "news"' \
	'n1 -> n0 news {message: 4} no reply' \
	'n0 -> n1 news {message: 3} no reply' '!recover'
partitions='--node-count 2 --time-limit 3 --nemesis partition --nemesis-interval 1'
explains broadcast waits-for-peers "$partitions --availability total" 'finding: <<timed-out operation=a broadcast node=n0>>' \
	'n0 broadcast {message: 0} no reply' 'n0 -> n1 news {message: 0} lost (partition)'

# This register always asks the same two peers, and one of them is mostly cut off.
wanted=2
simulate -w register --node lab:register --seed 6 --node-count 5 --concurrency 20 --rate 25 --time-limit 12 \
	--latency 10 --latency-dist uniform --clients recall,chase,crowd --nemesis partition,loss --adversary isolate \
	--nemesis-interval 1 --key-count 1 --minimise-budget 0 --store "$store" -- --bug 3 --data-dir disk
check 'messages with different fates have different rows' holds 'finding: <<never-succeeded kind=write>>' \
	'n0 -> n1,n2 sync {key: 0} lost (partition)' 'times until' 'n4 -> n0,n1 sync {key: 0} sync_ok' \
	'reply lost (partition)'

# ---- too many messages

wanted=2 flood='--node-count 2 --latency 50 --message-limit 300'
explains broadcast resends "$flood" 'finding: <<too-many-messages>>' \
	'finding: <<traffic-sent times=143 links=2 links>><<traffic-contents count=13>>.<<traffic-timers count=143>>' \
	'0.059 s n0 -> n1 news {message: 0} news_ok (timer; reply after row' 'times until'
explains broadcast ignores-acks "$flood --latency 1" 'finding: <<too-many-messages>>' \
	'n0 -> n1 news {message: 0} news_ok (timer; 42 times'
explains broadcast never-acks "$flood" 'finding: <<too-many-messages>>' 'n0 -> n1 news {message: 0} (timer;' \
	'times until' '!news_ok'
prints broadcast answers-in-kind "$flood" 'n1 -> n0 news' 'n0 -> n1 news' '<<too-many-messages>>' \
	'267 "news".' '!(timer;' '!(timer)'
wanted=0
prints broadcast resends "$flood --message-limit 100000" 'Valid: ' '!too many'
wanted=255
prints broadcast trips-on-reply '--node-count 2' 'This is the whole run:' 'n0 -> n1 news {message: 0} news_ok (timer)' \
	'n0 <<crash-exited status=1>> <<crash-while-handling>> a news_ok from n1' 'ValueError: bad request'
wanted=1

# ---- what else happened

explains kafka reads-again \
	'--node-count 2 --concurrency 4n --rate 200 --key-count 1 --time-limit 1 --latency 5 --latency-dist exponential' \
	'finding: <<kafka-two-offsets>>' 'msg: 3} send_ok {offset: 1}' \
	'n1 -> lin-kv cas {key: "log 0", from: [], to: [3],' 'n0 -> lin-kv cas {key: "log 0", from: [3], to: [3,4],' \
	'n1 -> lin-kv read {key: "log 0"} read_ok {value: [3,4]}'

replays lin-kv shows-pending '--node-count 2 --concurrency 4 --strict' \
	'finding: <<register-operation kind=write outcome=of 7 <<register-unknown-outcome>>>>' \
	'value: 7} no reply' 'n0 read {key: 0} read_ok {value: 7}' 'n1 read {key: 0} read_ok {value: null}' <<EOF
op 0 0 write [0 7]
op 0.1 2 read [0 nil]
op 0.2 3 read [0 nil]
EOF
replays lin-kv cas-twice '--node-count 2 --concurrency 4' 'finding: <<register-refused-writer kind=cas>>' \
	'lin-kv cas {key: 0, from: 1, to: 2} cas_ok' 'lin-kv cas {key: 0, from: 1, to: 2} error {code: 22' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.2 1 read [0 nil]
EOF
replays lin-kv denies-write '--node-count 1 --concurrency 2' 'finding: <<register-only-refused value=4...>>' \
	'n0 write {key: 0, value: 4} error {code: 11}' 'lin-kv write {key: 0, value: 4} write_ok' \
	'!<<register-should-hold>>' <<EOF
op 0 0 write [0 1]
op 0.1 0 write [0 4]
op 0.2 0 cas [0 [4 3]]
EOF
replays lin-kv compares-early '--node-count 1 --concurrency 2 --latency 5' 'finding: <<register-cas key=0 from=1>>' \
	'from: 1, to: 2} cas_ok (reply after row' 'from: 1, to: 3} cas_ok' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.101 1 cas [0 [1 3]]
EOF
with_screen replays lin-kv counts-replies '--node-count 3 --concurrency 6 --latency 5 --fail-on wrong-answer' \
	'finding: <<register-read key=0 value=null>>' "$whole" 'n0 -> n1 copy {key: 0, value: 1} copy_ok' \
	'reply arrives 2 times' 'n2 read' 'cause.faults.needed = [1]' '!n0 -> n2' <<EOF
op 0 0 write [0 1]
op 0.5 2 read [0 nil]
fault 0 start duplicate - {"n1" [1000 10]}
EOF
replays lin-kv own-order '--node-count 2 --concurrency 4 --latency 5' 'finding: <<register-no-order>>' "$whole" \
	'n0 write {key: 0, value: 1}' 'n1 write {key: 0, value: 2}' 'n1 read {key: 0} read_ok {value: 2}' \
	'n0 read {key: 0} read_ok {value: 1}' '!<<register-should-hold>>' '!n1 -> n0' <<EOF
op 0 0 write [0 1]
op 0 1 write [0 2]
op 0.1 3 read [0 nil]
op 0.2 2 read [0 nil]
EOF
replays lin-kv stores-from '--node-count 3 --concurrency 6' 'finding: <<register-read key=0 value=1>>' \
	'n0 cas {key: 0, from: 1, to: 2} cas_ok' 'n1 -> n0 read {key: 0} read_ok {value: 1}' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.2 1 read [0 nil]
EOF
for worker in 0 1; do
	replays lin-kv goes-on '--node-count 2 --concurrency 4' 'finding: <<register-refused-writer kind=cas>>' \
		'n0 cas {key: 0, from: 3, to: 4} error {code: 22}' 'read_ok {value: 4}' <<EOF
op 0 0 write [0 1]
op 0.1 $worker cas [0 [3 4]]
op 0.2 0 read [0 nil]
EOF
	replays lin-kv one-copy '--node-count 2 --concurrency 4 --latency 20' 'finding: <<register-read key=0 value=7>>' \
		'n1 -> n0 write {key: 0, value: 7}' 'arrives 2 times, last at 0.300 s' 'value: 8} write_ok' \
		'n0 -> n1 write_ok (caused by row 2)' <<EOF
op 0.1 1 write [0 7]
op 0.2 2 write [0 8]
op 0.5 $worker read [0 nil]
fault 0.11 start copy - {"n0" #{"n1"}, "n1" #{}}
fault 0.3 start release - {"n0" #{"n1"}, "n1" #{}}
EOF
done
replays lin-kv stores-from '--node-count 3 --concurrency 6' 'finding: <<register-read key=0 value=1>>' \
	'n0 cas {key: 0, from: 1, to: 2} cas_ok' 'n0 read {key: 0} read_ok {value: 1}' \
	'cause.without.faults = "same"' <<EOF
op 0 0 write [0 1]
op 0.1 0 cas [0 [1 2]]
op 0.2 0 read [0 nil]
fault 0 start partition one {"n0" #{"n2"}, "n1" #{}, "n2" #{"n0"}}
EOF
for worker in 0 1; do
	replays lin-kv one-copy '--node-count 2 --concurrency 4 --strict' 'finding: <<register-read key=0 value=null>>' \
		'n1 -> n0 write {key: 0, value: 7} write_ok' 'n0 is killed' 'n0 read {key: 0} read_ok {value: null}' \
		'advice: has only what it had stored' <<EOF
op 0.1 1 write [0 7]
op 1 $worker read [0 nil]
fault 0.3 start kill - {"n0" []}
fault 0.4 stop kill
EOF
done
replays lin-kv one-copy '--node-count 2 --concurrency 4 --latency 20 --strict' \
	'finding: <<register-error kind=cas key=0 code=22>>' \
	'n1 -> n0 write {key: 0, value: 7}' 'arrives 2 times, last at 0.300 s' 'value: 8} write_ok' \
	'n0 -> n1 write_ok (caused by row 2)' <<EOF
op 0.1 1 write [0 7]
op 0.2 2 write [0 8]
op 0.5 0 cas [0 [8 9]]
fault 0.11 start copy - {"n0" #{"n1"}, "n1" #{}}
fault 0.3 start release - {"n0" #{"n1"}, "n1" #{}}
EOF
replays lin-kv denies-later '--node-count 1 --concurrency 2' 'finding: <<register-read key=0 value=4>>' \
	'n0 write {key: 0, value: 4} error {code: 11}' 'lin-kv write {key: 0, value: 4} write_ok' <<EOF
op 0 0 write [0 4]
op 0.1 0 write [0 1]
op 2 0 write [0 4]
op 2.1 0 read [0 nil]
EOF
replays lin-kv denies-write '--node-count 1 --concurrency 2' 'finding: <<register-only-refused value=4...>>' \
	'value: 4} error {code: 11}' 'from: 4, to: 4} cas_ok' '!<<register-should-hold>>' <<EOF
op 0 0 write [0 1]
op 0.1 0 write [0 4]
op 0.2 0 cas [0 [4 4]]
EOF
replays lin-kv never-compares '--node-count 2 --concurrency 4 --latency 20' \
	'finding: <<register-operation node=n0 kind=write outcome=of 1 succeeded>>' \
	'finding: <<register-no-writer value=3...>>' 'from: 3, to: 4} cas_ok' \
	'cause.without.faults = "same"' <<EOF
op 0 0 write [0 1]
op 0.1 1 write [0 2]
op 0.13 0 cas [0 [3 4]]
op 0.5 0 write [0 5]
fault 0.11 start copy - {"n0" #{"n1"}, "n1" #{}}
fault 0.3 start release - {"n0" #{"n1"}, "n1" #{}}
EOF
with_screen replays lin-kv first-wins '--node-count 2 --concurrency 4' 'finding: <<register-read key=0 value=1>>' \
	'n1 -> n0 copy {key: 0, value: 2, step: 0} copy_ok' 'n0 read {key: 0} read_ok {value: 1}' \
	'cause.operations.needed = [1, 7, 13]' <<EOF
op 0 0 write [0 1]
op 0.1 1 write [0 2]
op 0.2 0 read [0 nil]
op 0.5 0 write [0 9]
EOF
replays kafka keeps-last '--node-count 1' 'finding: <<kafka-passed-over>>' \
	'poll {offsets: {"9": 0}} poll_ok {msgs: {"9": [[1,2],[2,3]]}}' '!<<never-succeeded kind=poll>>' <<EOF
end 1
op 0.1 0 send [[:send "9" 1]]
op 0.2 0 send [[:send "9" 2]]
op 0.3 0 send [[:send "9" 3]]
conclude
EOF
for worker in 0 1; do
	replays kafka counts-from-one '--node-count 2' 'finding: <<kafka-two-offsets>>' \
		'n0 send {key: "9", msg: 1} send_ok {offset: 1}' 'poll_ok {msgs: {"9": [[0,1],[1,2]]}}' <<EOF
end 1
op 0.1 $worker send [[:send "9" 1]]
op 0.2 $worker send [[:send "9" 2]]
conclude
EOF
done
replays g-set replaces '--node-count 2 --latency 100 --strict' \
	'finding: <<missing-value value=8 how=acknowledged node=n1>>' 'n0 add {element: 8}' 'n1 -> n0 state {values: [7]}' \
	'n0 -> n1 state {values: [7]}' 'n0 read read_ok {value: [7]}' <<EOF
end 1
op 0.1 0 add 7
op 0.15 0 add 8
final 11 0 read nil
final 11.1 1 read nil
EOF
replays g-set clears-queue '--node-count 2 --latency 100 --strict' \
	'finding: <<missing-value value=8 how=acknowledged node=n1>>' "$whole" \
	'batch {values: [7]} batch_ok (reply after row 3)' '> 3 0.150 s c4 -> n0 add {element: 8}' <<EOF
end 1
op 0.1 0 add 7
op 0.15 0 add 8
conclude
EOF
replays g-set compares-sizes '--node-count 2 --strict' 'finding: <<missing-value value=8 how=acknowledged node=n0>>' \
	'n0 -> n1 digest {size: 1}' 'n1 -> n0 digest {size: 1}' 'read_ok {value: [8]}' 'read_ok {value: [7]}' <<EOF
end 1
op 0.1 0 read nil
op 0.2 0 add 7
op 0.3 1 add 8
conclude
EOF
replays lin-kv zero-is-false '--node-count 1 --concurrency 2 --strict' 'finding: <<register-error kind=read key=0 code=20>>' \
	'n0 read {key: 0} error {code: 20}' 'lin-kv read {key: 0} read_ok {value: 0}' <<EOF
op 0 0 write [0 0]
op 0.1 0 read [0 nil]
EOF
replays txn-list-append alone '--node-count 2 --concurrency 2 --consistency-models read-committed' \
	'finding: <<check/incompatible-order>>' 'finding: <<txn-first-difference one=1 (row 1) other=2 (row 2)>>' \
	'n0 txn {txn: [["append",0,1]]}' 'n1 txn {txn: [["append",0,2]]}' <<EOF
op 0 0 txn [[:append 0 1]]
op 0.1 1 txn [[:append 0 2]]
op 0.2 0 txn [[:r 0 nil]]
op 0.3 1 txn [[:r 0 nil]]
EOF
replays broadcast pulls-too-late '--node-count 2' 'finding: <<missing-value value=7 how=acknowledged node=n1>>' \
	'n0 broadcast {message: 7}' 'n1 -> n0 pull {since: 1} pull_ok {values: []}' <<EOF
end 1
op 0.1 0 broadcast 7
conclude
EOF
replays broadcast pulls-once '--node-count 2 --latency 10' 'finding: <<missing-value value=7 how=acknowledged node=n1>>' \
	"$whole" 'n1 -> n0 pull {since: 0} pull_ok {values: [7]} (timer; reply lost (partition))' <<EOF
end 2
op 0.1 0 broadcast 7
conclude
fault 0.5 start partition one {"n0" #{}, "n1" #{"n0"}}
fault 1.5 stop partition
EOF
with_screen replays g-counter counts-retries '--node-count 2 --latency 10' \
	'finding: <<counter-wrong actual=<<counter-read-returned value=2>> expected=1>>' \
	'credit {delta: 1} credit_ok' 'credit {delta: 1} credit_ok' 'cause.without.faults = "same"' <<EOF
end 1
op 0.1 0 add 1
conclude
fault 0.105 start drop - {"n0" #{}, "n1" #{"n0"}}
fault 0.415 start drop - {"n0" #{"n1"}, "n1" #{}}
EOF
check 'a screen has each retry that arrived, and each loss once' reports 'credit {delta: 1} lost (loss)' \
	'credit_ok (timer; reply lost (loss))' 'credit_ok (timer)'
replays cache own-names '--node-count 2' 'finding: <<cache/stale-value>>' "$whole" \
	'n1 -> lin-kv read {key: "k3"}' 'value: {v: 2018}} write_ok' 'get_ok {value: 1009}' <<EOF
op 0.1 0 put [3 1009]
op 0.2 1 get [3 nil]
op 0.3 0 put [3 2018]
op 3 1 get [3 nil]
EOF
with_screen replays cache invalidates-once '--node-count 2' 'finding: <<cache/stale-value>>' \
	'n1 -> lin-kv read {key: "k3"}' 'invalidate {key: 3} lost (partition)' 'get_ok {value: 1009}' <<EOF
op 0.1 0 put [3 1009]
op 0.2 1 get [3 nil]
op 0.3 0 put [3 2018]
op 3 1 get [3 nil]
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
EOF
check 'a screen has the later loss of an equal message' reports \
	'0.100 s n0 -> n1 invalidate {key: 3} lost (partition)' \
	'0.300 s n0 -> n1 invalidate {key: 3} lost (partition)'
# Jepsen sees only the final read that began last.
for worker in 0 1; do
	replays g-set alone '--node-count 2 --strict' "finding: <<missing-value-seen read=final node=n$((1 - worker))>>" "$whole" \
		"n$worker add {element: 7} add_ok" "!n$worker ->" <<EOF
end 1
op 0.1 $worker add 7
conclude
EOF
done
replays g-set slow-ring '--node-count 4 --strict' 'finding: <<missing-value value=7 how=acknowledged node=n3>>' \
	'4.099 s n0 -> n1 news {element: 7}' '8.099 s n1 -> n2 news {element: 7}' <<EOF
end 1
op 0.1 0 add 7
conclude
EOF
replays g-set keeps-one '--node-count 1' 'finding: <<missing-value-earlier node=n0>>' 'read_ok {value: [7]}' \
	'add {element: 8}' '0.400 s c2 -> n0 read read_ok {value: [8]}' <<EOF
end 1
op 0.1 0 add 7
op 0.2 0 read nil
op 0.3 0 add 8
op 0.4 0 read nil
conclude
EOF
replays g-set ignores-news '--node-count 2 --strict' 'finding: <<missing-value value=0 how=acknowledged node=n1>>' \
	'n0 -> n1 news {element: 0} (timer; 2 times' 'n1 read read_ok {value: []}' <<EOF
end 1
op 0.1 0 add 0
conclude
EOF
replays broadcast retries-first '--node-count 2 --availability total' 'finding: <<timed-out operation=a broadcast node=n0>>' \
	'n0 broadcast {message: 1} no reply' 'news {message: 1} lost (partition) (501 times' <<EOF
end 1
op 0.1 0 broadcast 1
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
EOF
replays broadcast one-ack-for-all '--node-count 3 --topology total' \
	'finding: <<missing-value value=1 how=acknowledged node=n1>>' "$whole" \
	'n0 -> n1 news {message: 1} lost (partition) (timer)' 'n0 -> n2 news {message: 1} news_ok' <<EOF
end 1
op 0.1 0 broadcast 1
conclude
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}, "n2" #{}}
EOF
replays broadcast never-relays '--node-count 2' 'finding: <<missing-value value=7 how=acknowledged node=n1>>' \
	'n0 -> n1 news {message: 7} (arrives 2 times' '6 1.000 s n1 is killed' 'cause.faults.needed = [6]' \
	'!may arrive twice' <<EOF
end 2
op 0.1 0 broadcast 7
conclude
fault 0 start duplicate - {"n0" [1000 300]}
fault 1 start kill - {"n1" []}
fault 1.1 stop kill
EOF

replays unique-ids takes-twice '--node-count 3 --latency 5' 'finding: <<id-repeated id=0>>' \
	'n1 -> n0 take (arrives 2 times' 'n0 -> n2 next {id: 1}' 'n0 -> n2 next {id: 0} (caused by row 3)' \
	'advice: Any message may arrive twice' <<EOF
op 0.1 1 generate nil
op 0.5 2 generate nil
fault 0 start duplicate - {"n1" [1000 10]}
EOF
replays or-set no-tombstones '--node-count 2 --latency 5' 'finding: <<or-set-revived element=7>>' \
	'peer_add {element: 7} (arrives at' ', after row 6' '6 0.120 s n0 -> n1 peer_remove {element: 7}' <<EOF
end 3
op 0.1 0 add 7
op 0.12 0 remove 7
conclude
fault 0 start slow - {"n1" [2000]}
fault 0.11 stop slow
EOF
replays or-set no-tombstones '--node-count 2 --latency 5' 'finding: <<or-set-revived element=7>>' \
	'peer_add {element: 7} (arrives at' ', after row 8' 'n0 remove {element: 7} remove_ok' \
	'8 0.130 s n1 -> n0 peer_remove' <<EOF
end 3
op 0.1 0 add 7
op 0.12 0 remove 7
op 0.13 1 remove 7
conclude
fault 0 start slow - {"n1" [2000]}
fault 0.11 stop slow
EOF
replays or-set no-tombstones '--node-count 2' 'finding: <<or-set-revived element=7>>' \
	'n0 -> n1 peer_remove {element: 7} lost (partition)' <<EOF
end 1
op 0 1 remove 9
op 0.1 0 add 7
op 0.3 0 remove 7
conclude
fault 0.2 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
EOF
replays or-set chatters '--node-count 2 --latency 5' 'finding: <<or-set-revived element=7>>' \
	'peer_add {element: 7} (arrives at' ', after row 7' '6 0.120 s n0 -> n1 peer_remove {element: 7}' <<EOF
end 3
op 0.1 0 add 7
op 0.12 0 remove 7
conclude
fault 0 start slow - {"n1" [2000]}
fault 0.11 stop slow
EOF
replays or-set forgets '--node-count 2' 'finding: <<or-set-unseen reader=0 verb=lacked>>' '{tags: [[0,7]]}' 'n0 is killed' \
	'{tags: [[0,8]]}' 'advice: has only what it had stored' <<EOF
end 2
op 0.1 0 add 7
op 1.1 0 add 8
op 1.8 0 read nil
fault 0.6 start kill - {"n0" []}
fault 0.7 stop kill
EOF
replays or-set no-tombstones '--node-count 2 --latency 5' 'finding: <<or-set-revived element=7>>' \
	'peer_add {element: 7} (arrives 2 times, last at 0.407 s)' '0.160 s n0 -> n1 peer_remove {element: 7}' <<EOF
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
replays gfs own-offsets '--node-count 2' 'finding: <<gfs/damaged-record>>' 'n0 -> n1 write {record: "<2bbb>"}' \
	'n0 -> n1 write {record: "<1aa>"}' 'data: "<2bbb><1aa>"' <<EOF
$appends
EOF
with_screen replays gfs own-offsets '--node-count 2' 'finding: <<gfs/missing-record>>' \
	'n0 -> n1 write {record: "<1aa>"}' 'n1 is killed' 'data: ""' 'cause.without.faults = "other"' <<EOF
$appends
fault 0.6 start kill - {"n1" []}
fault 0.7 stop kill
EOF
replays limit own-buckets '--node-count 2' 'finding: <<limit-exceeded tokens=40>>' "$whole" 'n0 take {key: 0, tokens: 20,' \
	'n1 take {key: 0, tokens: 20,' '!n0 -> n1' '!n1 -> n0' <<EOF
op 0.1 0 take [0 20 10 20]
op 0.2 1 take [0 20 10 20]
EOF
replays limit own-buckets '--node-count 1' 'finding: <<limit-starved outcome=<<limit-refused>>>>' \
	'tokens: 20, rate: 10, burst: 20} take_ok' 'tokens: 1, rate: 10, burst: 20} error {code: 11}' <<EOF
op 0.1 0 take [0 20 10 20]
op 5 0 take [0 1 10 20]
EOF
replays limit no-cap '--node-count 2' 'finding: <<limit-exceeded tokens=40>>' \
	'n1 -> n0 take {key: 0, tokens: 20, rate: 10, burst: 20} take_ok {left: 20}' <<EOF
op 0.1 1 take [0 20 10 20]
op 0.2 1 take [0 20 10 20]
EOF
replays members counts-anew '--node-count 3' 'finding: <<members-left-out node=n1>>' '(last: {n1: 4,' \
	'n1 restarts' 'n1 -> n0,n2 beats {counts: {n1: 1}}' <<EOF
op 0.1 0 members nil
op 0.1 1 members nil
op 2.2 1 members nil
op 14 0 members nil
fault 2 start kill - {"n1" []}
fault 2.1 stop kill
EOF
replays members believes-old-news '--node-count 3' 'finding: <<members/dead-member>>' 'n1 is killed' \
	'n2 -> n0 beats {counts: {n2: 5, n0: 4, n1: 4}}' '(last: {n2: 28, n0: 27, n1: 4})' \
	'!has only what it had stored' <<EOF
op 0.1 0 members nil
op 14 0 members nil
fault 2 start kill - {"n1" []}
fault 15 stop kill
EOF
replays members believes-old-news '--node-count 3' 'finding: <<members/dead-member>>' 'n1 is killed' \
	'n2 -> n0 beats' 'n1: 4}} (timer; 26 times until 15.599 s' <<EOF
op 0.1 0 members nil
op 16 0 members nil
fault 0 start duplicate - {"n0" [1000 3000]}
fault 2 start kill - {"n1" []}
fault 2.1 stop duplicate
fault 17 stop kill
EOF
"$eddy" why --transcript "$store/latest" >"$scratch/report"
check 'the whole transcript has the last duplicate of the dead node' reports 'arrives 2 times, last at 12.257 s' 'n1 is killed'
printf '%s\n' 'format 2' 'run -w members --node members-heartbeat --node-count 3' 'op 11 0 members nil' >"$scratch/scenario"
check 'a node that no client has asked is a member, too' "$eddy" sim --replay "$scratch/scenario"
replays members sees-ghosts '--node-count 3' 'finding: <<members-unknown node=ghost>>' \
	'members_ok {members: ["n0","ghost"]}' <<EOF
op 11 0 members nil
EOF
replays members stops-beating '--node-count 3' 'finding: <<members-left-out node=n1>>' "$whole" \
	'n1 -> n0,n2 beats {counts: {n1: 3}} lost (partition) (timer)' 'the partition heals > 20 14.000 s' <<EOF
op 0.1 0 members nil
op 0.1 1 members nil
op 14 0 members nil
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0" "n2"}, "n2" #{"n1"}}
fault 2 stop partition
EOF
replays limit own-buckets '--node-count 1' 'finding: <<limit-exceeded tokens=35>>' \
	'tokens: 20, rate: 10, burst: 20} take_ok' \
	'0.200 s n0 is killed' 'tokens: 15, rate: 10, burst: 20} take_ok' <<EOF
op 0.1 0 take [0 20 10 20]
op 0.3 0 take [0 15 10 20]
fault 0.2 start kill - {"n0" []}
fault 0.21 stop kill
EOF
replays txn-list-append reads-late '--node-count 1' 'finding: <<txn-future-read value=2>>' \
	'["r",0,[1,2]],["append",0,2]]}' <<EOF
op 0 0 txn [[:append 0 1] [:r 0 nil] [:append 0 2]]
EOF
replays broadcast skips-a-page '--node-count 2' 'finding: <<missing-value value=8 how=acknowledged node=n1>>' \
	'pull {since: 0} pull_ok {values: [7]}' 'broadcast {message: 8}' 'n1 -> n0 pull {since: 2} no reply' <<EOF
end 2
op 0.1 0 broadcast 7
op 1.1 0 broadcast 8
conclude
EOF
replays zookeeper goes-back '--node-count 1 --transit 200' 'finding: <<zookeeper/went-back>>' \
	'children_ok {zxid: 9' 'sync {session: 1} sync_ok {zxid: 2' <<EOF
op 0 0 children {:path "/"}
op 0.1 0 children {:path "/", :sync true}
EOF
explains kafka quotes-offsets '--rate 100 --key-count 1 --availability total --minimise-budget 0' \
	'finding: n0 answered poll with a malformed reply' 'poll_ok {msgs: {"0": [["0",'
wanted=0
prints kafka quotes-offsets '--rate 100 --key-count 1 --seeds 1..2 --as-maelstrom' 'warning in 2 of 2 runs, first in seed 1: n0 answered poll with a malformed'
wanted=1
replays broadcast trusts-digests '--node-count 2' 'finding: <<missing-value value=7 how=acknowledged node=n1>>' "$whole" \
	'n0 -> n1 news {message: 7} lost (partition)' 'n1 -> n0 empty {size: 1}' <<EOF
end 3
op 0.1 0 broadcast 7
conclude
fault 0 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}
fault 1 stop partition
EOF
replays lin-kv forgets '--node-count 2 --concurrency 4' 'finding: <<register-read key=0 value=1>>' \
	'n1 -> n0 write {key: 0, value: 2} write_ok' 'n0 restarts' 'n1 -> n0 read {key: 0} read_ok {value: 1}' <<EOF
op 0 1 write [0 1]
op 0.1 1 write [0 2]
op 1 1 read [0 nil]
fault 0.5 start kill - {"n0" []}
fault 0.6 stop kill
EOF
replays txn-rw-register alone '--node-count 2' 'finding: (lost-update)' 'txn_ok {txn: [["r",0,null],["w",0,1]]}' \
	'txn_ok {txn: [["r",0,null],["w",0,2]]}' '!<<txn-cycle>>' <<EOF
op 0 0 txn [[:r 0 nil] [:w 0 1]]
op 0 1 txn [[:r 0 nil] [:w 0 2]]
EOF
wanted=2
explains unique-ids counts-requests '--nemesis kill --nemesis-interval 1 --seed 2' 'finding: <<too-short-for-success>>' \
	'finding: <<too-short-killed count=1>>' 'generate lost (killed)'
wanted=0
prints unique-ids counts-requests '--nemesis kill --nemesis-interval 0.2 --time-limit 20 --concurrency 4' \
	'For more: --concurrency 20'
wanted=1
explains zookeeper bare-errors '' 'finding: n0 answered children with a malformed reply: it needs a zxid' \
	'finding: <<zookeeper-reply-fields>>' 'watch: false} error {code: 20}'

# ---- retries that get nowhere, beside far more heartbeats

# restarts MISTAKE: n1 of tests/programs/causes/node.py asks n0 twice, and numbers its next request as the first again.
restarts() {
	cat >"$scratch/scenario" <<-EOF
		format 2
		run -w unique-ids --node-count 3 --latency 5 --liveness 6 --cooperative --turn-limit 600 --bin tests/programs/causes/node.py -- $1
		end 1
		op 0.1 1 generate nil
		op 0.2 1 generate nil
		conclude
		fault 0.5 start kill - {"n1" []}
	EOF
	simulate --replay "$scratch/scenario" --store "$store"
}

restarts ids-ignore-old-numbers
check 'a retry that is ignored' holds 'finding: <<not-live>>' 'n1 -> n0 note {number: 2} noted {number: 2, ok: true}' \
	'n1 restarts' 'n1 -> n0 note {number: 1} no direct reply' '12 times until 6.527 s' '!ok: false' '!of the run'
check 'what its receiver has logged' holds 'finding: <<not-live>>' 'number 1 is outdated'
check 'the few operations before the stall' holds 'n1 generate generate_ok {id: "c6-1"}'
check 'the time of a restart that follows the main phase' holds '1.000 s n1 restarts'
restarts ids-refuse-old-numbers
check 'a retry that is refused' holds 'finding: <<not-live>>' 'n1 -> n0 note {number: 1} noted {number: 1, ok: false}' \
	'12 times until 6.527 s'

# ---- a node that is killed while its init is under way

for gap in 00000 00001 00005 00015; do
	cat >"$scratch/scenario" <<-EOF
		format 2
		run -w g-counter --node-count 3 --latency 5 --transit 200 --cooperative --turn-limit 600 --bin tests/programs/causes/node.py -- counter-without-cas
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
	run -w broadcast --node-count 2 --cooperative --turn-limit 600 --bin tests/programs/causes/usual.py -- sends-once broadcast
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
		--nemesis-interval 0.5 --store "$store" --bin tests/programs/causes/usual.py -- counts-requests unique-ids \
		>"$scratch/report" 2>&1
	reports 'messages per operation' '!<<claim-decreased>>' '!has decreased' && shift && reports "$@"
}

check 'a monotonic value under kills, simulated' counts_under_kills sim 'Valid: '
check 'and in real time' counts_under_kills test

# ---- first solutions

with_screen explains broadcast sends-once "$partitions" 'finding: <<missing-value value=0 how=acknowledged node=n1>>' \
	"$whole" 'n0 -> n1 news {message: 0} lost (partition)' 'cause.parting.there = "the message arrives"'
explains broadcast never-relays '--node-count 5 --topology line --rate 10' \
	'finding: <<missing-value value=0 how=acknowledged node=n0>>' "$whole" 'n2 -> n1 news {message: 0}' '!n1 -> n0'
explains broadcast alone '--node-count 2' 'finding: <<missing-value value=5 how=acknowledged node=n0>>' "$whole" \
	'n1 broadcast {message: 5}' '!n1 -> n0'
explains broadcast skips-one '--node-count 3 --topology total' \
	'finding: <<missing-value value=1 how=acknowledged node=n1>>' "$whole" '{topology: {n0: ["n1"],' \
	'n0 broadcast {message: 1}' '!n0 -> n1'
explains broadcast shares-receiver '--node-count 3 --topology total --strict' \
	'finding: <<missing-value value=0 how=acknowledged node=n0>>' "$whole" 'n2 -> n1 news {message: 0} (2 times' \
	'!n2 -> n0'
wanted=0
prints broadcast shares-receiver '--node-count 3 --topology total --as-maelstrom' '<<set-left-behind place= at n0 value=0>>'
wanted=1
explains broadcast own-star '--node-count 5 --topology line' 'finding: <<missing-value value=0 how=acknowledged node=n4>>' \
	"$whole" 'n2 -> n0,n1,n3 news {message: 0}' '!n4 news'
explains g-counter no-sum '' 'finding: "value" is not an integer' 'n0 read read_ok {value: null}'
explains g-counter misses-reply '--time-limit 40' 'finding: <<request-refused node=n0...>>' 'n0 add {delta: 2} error {code: 0}' \
	'n0 -> lin-kv read {key: "sum"} error {code: 20' '!lin-kv cas'
explains g-counter loses-sum '' 'finding: <<counter-wrong actual=<<counter-read-returned value=0>> expected=1>>' \
	'n0 read read_ok {value: 0}' \
	'lin-kv read {key: "sum"} read_ok {value: 1}'
explains g-counter ignores-failed-cas '--node-count 3 --rate 100 --time-limit 1 --latency 10' \
	'finding: <<counter-wrong actual=<<counter-read-returned value=1>> expected=5>>' 'n0 add {delta: 4} add_ok' \
	'n0 -> lin-kv cas {key: "sum", from: 0, to: 4, create_if_not_exists: true} error {code: 22'
with_screen explains g-counter trusts-seq-kv '--node-count 5 --rate 50 --time-limit 1 --seed 2' \
	'finding: <<counter-late>>' 'finding.actual = 0' 'finding.expected = 2' 'n0 -> seq-kv read' 'from an old state' \
	'cause.without.stale-reads = "valid"' 'advice: Only lin-kv' '!code: 22'
explains g-counter overwrites '--node-count 2 --rate 100 --time-limit 1 --latency 20' \
	'finding: <<counter-wrong actual=<<counter-read-returned value=9>> expected=11>>' 'n1 -> n0 merge {total: 9}' \
	'n0 -> n1 merge {total: 8}' \
	'n1 read read_ok {value: 8}'
explains g-counter gossips-once '--node-count 2' \
	'finding: <<counter-wrong actual=<<counter-read-returned value=0>> expected=3>>' "$whole" \
	'n0 add {delta: 3} add_ok' '!n0 -> n1'
explains g-counter never-hears "$partitions --time-limit 1" 'finding: <<never-replied node=n1 request=a read>>' \
	'n1 read no reply' 'n1 -> lin-kv read {key: "sum"} error {code: 20'
explains broadcast sends-to-itself '--node-count 2' 'finding: <<missing-value value=5 how=acknowledged node=n0>>' \
	'n1 -> n1 news {message: 5}'
explains kafka renumbers '--rate 100 --key-count 1' 'finding: <<kafka-two-offsets>>' \
	'msg: 5} send_ok {offset: 1}' '"1": 1}} poll_ok {msgs: {"0": [], "1": [[0,5]]}}'
explains g-counter does-not-wait '' 'finding: <<counter-wrong actual=<<counter-read-returned value=0>> expected=1>>' \
	"$whole" 'cas_ok' 'n0 read read_ok {value: 0}' \
	'!read_ok {value: 1}'
# Rows have no ids, so they show only that the second client is ignored.
explains broadcast knows-by-msg-id '--concurrency 2' 'finding: <<missing-value value=5 how=acknowledged node=n0>>' \
	'c2 -> n0 broadcast {message: 4}' 'c3 -> n0 broadcast {message: 5}' 'cause.operations.needed = [2, 3]'
explains unique-ids overflows '--node-count 1 --minimise-budget 0' \
	'finding: <<id-repeated>>' 'generate_ok {id: 3}' 'generate_ok {id: 0}' 'generate_ok {id: 1}'
explains broadcast sends-nothing '--node-count 2' 'finding: <<missing-value value=5 how=acknowledged node=n0>>' \
	'n1 -> n0 empty' '!empty {'
explains txn-rw-register swallows '--availability total' 'finding: <<never-replied node=n0 request=a txn>>' \
	'no reply in 5.0 s' 'failed to handle message: 7'
explains kafka alone '--node-count 2 --rate 50' 'finding: <<kafka-same-offset offset=0...>>' "$whole" \
	'n1 send {key: "8", msg: 1} send_ok {offset: 0}' 'n0 send {key: "8", msg: 2} send_ok {offset: 0}' '!n0 ->' \
	'!n1 ->'
explains unique-ids counter '--node-count 2' 'finding: <<id-repeated id=1>>' \
	'n0 generate generate_ok {id: 1}' 'n1 generate generate_ok {id: 1}'
finish
