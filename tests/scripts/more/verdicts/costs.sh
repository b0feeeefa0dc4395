#!/bin/sh
#
# Where the messages and the time go: in `eddy why`, `eddy glomers`, a lab, the report and the export.
# tests/unit/test_costs.c checks the sums, and tests/scripts/more/pages/jaeger.sh the export in a viewer.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='costs: '
root=$PWD nodes=$(cd "$build/bin" && pwd)
eddy=$nodes/eddy steps=$root/docs/tutorial/steps
cd "$scratch" || exit 1
export XDG_CACHE_HOME="$scratch/cache"

# why STORE: stdout has the screen as one line.
why() { unwrapped "$eddy" why "$1/latest"; }

# ---- a valid run

"$eddy" sim kafka "$steps/7.5/kafka-kv.c" --node-count 2 --concurrency 4n --key-count 1 --rate 200 --time-limit 2 \
	--latency 1 --store log >log.txt 2>&1
sent=$(sed -n 's/.*"servers": *{"send-count": *\([0-9]*\).*/\1/p' log/latest/results.json)
check 'the total is that of the results' says 0 "^Servers sent ${sent:-?} messages" why log
check 'errors count by their codes' has_line ' [0-9]+ cas to lin-kv [^a-z]* kB [0-9]+ (error 22|cas_ok), [0-9]+ (error 22|cas_ok)'
check 'a long chain is folded' has_line 'The slowest request, .* round trips.* n. -> lin-kv read [-0-9. ]* [0-9]+ round trips'
check 'the median has a path, too' has_line 'The median request, an? [a-z_]* at [0-9.]* s, took'
check 'nothing is unknown' lacks unknown
check 'the report has a waterfall' has_line 'aria-label="Where the time goes"' log/latest/report.html
check 'which is also a file' has_line '>read, n. -&gt; lin-kv<' log/latest/waterfall.svg
check 'with an axis' has_line '>0 ms<' log/latest/waterfall.svg

"$eddy" sim broadcast "$steps/3.3/broadcast-plain.c" --node-count 2 --rate 5 --time-limit 4 --latency 10 \
	--nemesis partition --nemesis-interval 2 --store lost >lost.txt 2>&1
check 'a value has its lost attempts' says 0 'The slowest value, .* resending .* gossip .* attempts? lost: partition' why lost
"$eddy" sim broadcast broadcast-flood --node-count 20 --topology line --rate 20 --time-limit 2 --latency 50 --store line >line.txt
check 'many hops share a row' says 0 'hops of 50 ms.* n[0-9]+ \.\.\. n[0-9]+ log - [0-9.]+ ([-0-9.]+ )?1[3-9] hops' why line
"$eddy" sim kafka kafka-lin-kv --node-count 2 --latency 5 --time-limit 2 --rate 50 --strict --store strict >strict.txt
sent=$(sed -n 's/.*"servers": *{"send-count": *\([0-9]*\).*/\1/p' strict/latest/results.json)
check 'a run is inspected' has_line 'inspection\?' strict/latest/history.edn
check 'which costs nothing, as in the results' says 0 "^Servers sent ${sent:-?} messages" why strict
"$eddy" sim consumer-group --node-count 2 --time-limit 2 --rate 20 --store woken >woken.txt
check 'a task that a request wakes works for it' says 0 ' [0-9]+ produce [0-9]+ [0-9]+ % [^a-z]* k?B [0-9.]+ for each [0-9]+ (cas|read) ' why woken
"$eddy" sim echo echo --time-limit 1 --store idle >idle.txt
check 'a run may cost nothing' says 0 '^Servers sent no messages to each other' why idle

# ---- real runs

set -- -w kafka --bin "$nodes/kafka-lin-kv" --node-count 1 --rate 50 --time-limit 1
"$eddy" test "$@" --as-maelstrom --recovery 0 --store real >real.txt 2>&1
check 'a real run has no causes' says 0 ' unknown [0-9]+ 100 % .* eddy knows causes only in a simulation' why real
check 'but its replies' has_line ' cas to lin-kv [^a-z]* k?B [0-9]+ cas_ok'
check 'and says so' lacks ' timers '
if has_python 8; then
	"$root/tests/maelstrom/disguise.py" real/latest disguised "$@"
	check 'so does one of Maelstrom' says 0 '^Servers sent [0-9]+ messages.* unknown.* The slowest request' \
		unwrapped "$eddy" why disguised
fi

# ---- the export

check 'traces are written' says 0 '^log.json has [0-9]+ traces with [0-9]+ spans\.$' "$eddy" why --zipkin log.json log/latest
check 'not with a value' says 254 'takes only the folder of a run, not 7' "$eddy" why --zipkin x.json log/latest 7
check 'not into a missing folder' says 254 'none/x.json: No such file' "$eddy" why --zipkin none/x.json log/latest
"$eddy" sim echo echo --time-limit 1 --results-only --store bare >bare.txt
check 'nor without messages' says 1 'has no messages' "$eddy" why --zipkin x.json bare/latest

needs_tracing
has_python 8 || skip_rest "${about}lines and other programs: no python3 from 3.8 on"
python=$(python3 -c 'import sys; print(sys.executable)')
teller() { "$eddy" "$@" --bin "$python" -- -S "$root/tests/programs/costs/teller.py" "$habit"; }

# ---- lines

if [ -x "$nodes/../eddy-symbols" ]; then
	line=$(grep -n task_kv_cas "$steps/7.5/kafka-kv.c" | cut -d : -f 1)
	check 'a message names its line' says 0 " cas to lin-kv [^:]* kafka-kv\\.c:$line " why log
	check 'one that is resent names that of its first attempt' says 0 'lost: partition broadcast-plain\.c:[0-9]+' why lost
	cp -R -L log/latest copy
	check 'a copy of a run starts no program' says 0 '^Servers sent' "$eddy" why -w kafka copy
	check 'and so has no lines' lacks 'kafka-kv\.c'
fi

# ---- other programs

habit=packed
teller sim -w broadcast --node-count 3 --time-limit 2 --rate 20 --latency 50 --store packed >packed.txt
check 'a value in another form is not guessed' says 0 'Its path to 2 nodes is unknown' why packed
check 'but the messages are' has_line ' [0-9]+ broadcast [0-9]+ [0-9]+ % .* [0-9]+ tell .* teller\.py:[0-9]+'

check 'nor counted' lacks 'already had'

habit=hasty
teller sim -w broadcast --node-count 2 --time-limit 2 --rate 5 --latency 50 --store hasty >hasty.txt
values=$(grep -c ':type :invoke,.* :f :broadcast' hasty/latest/history.edn)
early=$(($(grep -c '"type":"send".*"type": *"tell"' hasty/latest/messages.jsonl) - values))
check 'hasty repeats are counted' says 0 "before a reply could arrive: $early tell\\." why hasty
check 'and so are their values' has_line "already had them: $early of $((early + values))\\. .* such values: $early tell\\."

habit=stamped
teller sim -w broadcast --node-count 3 --time-limit 2 --rate 20 --latency 100 --store stamped >stamped.txt
check 'a receipt with both ids is no request' says 0 ' [0-9]+ tell_ok [0-9]+ ' why stamped
check 'and no repeat' lacks '(epeat|again|before a reply)[^.]* tell_ok'

# Zipkin takes the caller of a span from its parent.
links_are_true() {
	"$eddy" sim lin-kv --node-count 3 --latency 10 --time-limit 5 --rate 20 --store raft &&
		"$eddy" why --zipkin raft.json raft/latest && python3 - <<-'END'
			import json
			spans = {span["id"]: span for span in json.load(open("raft.json"))}
			inner = [span for span in spans.values() if "parentId" in span]
			assert inner and all(spans[s["parentId"]]["localEndpoint"] == s["remoteEndpoint"] for s in inner)
			assert all(spans[s["parentId"]]["traceId"] == s["traceId"] for s in inner)
		END
}
check "each span's parent is that of its sender" links_are_true

habit=counted
teller sim -w broadcast --node-count 3 --time-limit 2 --rate 20 --latency 0 --store counted >counted.txt
check 'a counter is no value' says 0 '^Servers sent' why counted
check 'so nothing was needless' lacks 'already had|Repeats'

habit=late
teller sim -w broadcast --node-count 2 --time-limit 4 --rate 20 --latency 50 --store late >late.txt
check 'a later read casts doubt on a way' says 0 'But n. still lacked it .* after a message containing it had arrived' why late

habit=markup
teller sim -w broadcast --node-count 2 --time-limit 2 --rate 20 --latency 50 --store markup >markup.txt
check 'a type stays on its line' says 0 'n. -> n.  "<img id=evil src=x>&.".t.n.u001B.31m</script>" ' "$eddy" why markup/latest
check 'and text in the report' lacks '<img id=evil' markup/latest/report.html
check 'and in the picture' python3 -c 'import sys, xml.dom.minidom as x
assert any("<img id=evil" in t.firstChild.data for t in x.parse(sys.argv[1]).getElementsByTagName("text"))' markup/latest/waterfall.svg
"$eddy" why --zipkin markup.json markup/latest >/dev/null
check 'and in the export' python3 -c 'import json, sys
assert any("<img id=evil" in span["name"] for span in json.load(open(sys.argv[1])))' markup.json

# ---- challenges

habit=deaf
check 'endless repeats get a note' says 0 'PASSED Note: .* resending messages that had been answered: [0-9]+ tell\.' \
	unwrapped teller glomers --stage 3c --search 0
habit=plain
check 'the right node passes' says 0 'PASSED' teller glomers --stage 3c --search 0
check 'without one' lacks 'Note:'
check 'a pass of 3e has its largest items' says 0 'PASSED Servers sent .* timers .* The slowest value, .* yours ours' \
	unwrapped "$eddy" glomers 3e --search 0 "$nodes/broadcast"
check 'a missed bound on time begins with the slowest value' says 1 \
	'FAILED The slowest value, [^:]* n[0-9]+, it took 80. ms and 8 hops of 100 ms, and waited nowhere.* is not < 600\.' \
	unwrapped "$eddy" glomers 3d "$nodes/broadcast-flood"
check 'and eddy why repeats it' says 0 '8 hops of 100 ms' unwrapped "$eddy" why

# ---- a lab

"$eddy" lab start broadcast --lang python --out lab >lab.txt
sed 's/^MISTAKE = ""/MISTAKE = "no-batches"/' "$root/tests/programs/labs/broadcast/node.py" >lab/node.py
stage=$(awk '/^(build|break|repair|judge) / { n++ } /msgs-per-op/ { print n; exit }' "$root/workloads/broadcast/lab/stages")
cd lab || exit 1
check 'a missed budget has the costs' says 1 '<<budget-messages-per-op>>; .* Servers sent [0-9]+ messages .* timers ' \
	unwrapped "$eddy" lab --stage "$stage"
check 'with their lines' has_line ' node\.py:[0-9]+'
finish
