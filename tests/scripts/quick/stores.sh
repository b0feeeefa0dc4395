#!/bin/sh
#
# Tests `eddy check`, `why` and `compare` on runs that the real Maelstrom has stored, also after damage to their files.
# tests/scripts/more/verdicts/after-maelstrom.sh has the other workloads, terminals, `eddy serve` and `eddy sim RUN`.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about="Maelstrom's store: "
eddy=$(cd "$build/bin" && pwd)/eddy
runs=$(pwd)/tests/maelstrom golden=$(pwd)/tests/golden
export XDG_CACHE_HOME="$scratch/cache"
cd "$scratch" || exit 1

# tells STATUS REGEX COMMAND ARGUMENT...: eddy's output, as one line, must match.
tells() {
	tells_status=$1 tells_pattern=$2
	shift 2
	says "$tells_status" "$tells_pattern" unwrapped "$eddy" "$@"
}

# copy RUN: puts it into the folder `run`. edit FILE SCRIPT: changes one of its files with sed.
copy() { rm -rf run && cp -R "$runs/$1" run; }
edit() { LC_ALL=C sed "$2" "run/$1" >edited && mv edited "run/$1"; }

# ---- whole runs -----------------------------------------------------------------

check 'a lost value' tells 0 'n4 -> n1,n2 gossip .values: .1.. lost .partition.* <<missing-value node=n1>> .* is row 21' \
	why "$runs/broadcast-lost"
check 'the next step names the program' has_line 'eddy sim .* .simulates ./broadcast-plain '
check 'an offset twice' tells 0 \
	'<<kafka-operation kind=send node=n0 outcome=<<kafka-got-offset offset=0>>>> .* <<kafka-operation kind=send node=n1 outcome=<<kafka-got-offset offset=0>>>>' why "$runs/kafka-offsets"
check 'a crash is not valid' tells 2 'did not finish: n0 crashed with exit status 1' check "$runs/echo-crash"
check 'its request and traceback' tells 0 "> 6 .* c4 -> n0 echo .*KeyError: 'missing'" why "$runs/echo-crash"
check 'a printed line' tells 0 'FINDS MORE .valid for Maelstrom, but n0 printed .*third request' compare "$runs/echo-print"
check 'it counts with --strict' tells 1 'the run itself was valid for Maelstrom' check --strict "$runs/echo-print"
check 'flags from the file command' tells 0 'snapshot-isolation' check "$golden/txn-list-append/si-at-si"

# ---- runs that did not finish -----------------------------------------------------

cp "$runs/counter-stopped/jepsen.log" bare
for path in "$runs/counter-stopped" "$runs/counter-stopped/jepsen.log" bare "$runs/echo-crash/history.edn"; do
	check "${path#"$runs"/} is unknown" tells 2 'the run did not finish' check -q "$path"
done
check 'also with --strict' tells 2 'the run did not finish' check --strict bare
sed '/interpreter: Waiting for recovery/q' "$runs/broadcast-lost/jepsen.log" >bare
check 'a missing value might still have come' tells 2 'did not finish' check bare
sed '/Run complete/,$d' "$runs/broadcast-lost/jepsen.log" >bare
check 'but not after the final reads' tells 1 'did not finish' check bare
sed '/interpreter: Waiting for recovery/q' "$runs/kafka-offsets/jepsen.log" >bare
check 'a clash of offsets is proven' tells 1 ':inconsistent-offsets' check bare
check 'unseen messages are not' lacks ':unseen|:lost-write'

check "a service's late reply" tells 0 '> 671 [^>]* n0 -> lin-kv read .* lin-kv answered n0, which .* stopped .* again' \
	why "$runs/late-service"
check 'needs no simulation' lacks 'java|Next: .* sim '
copy late-service
rm -r run/net-journal
check 'nor a journal' tells 0 'lin-kv answered n0' why run
edit jepsen.log 's/:dest "n0"/:dest "c9"/'
check 'a reply to a client is another crash' tells 0 'crashed with java' why run

# ---- the log of a run that was stopped ----------------------------------------------

# entry MILLISECONDS LOGGER TEXT...: prints an entry of a log, with a line for each text.
entry() {
	printf '2020-01-01 00:00:%02d,%03d{GMT}\tINFO\t[%s] %s: ' $(($1 / 1000)) $(($1 % 1000)) "${thread:-main}" "$2"
	shift 2
	printf '%b\n' "$@"
}

# stopped WORKLOAD: makes the folder `run`, with two nodes and no journal. Its log goes on with standard input.
stopped() {
	rm -rf run && mkdir -p run/node-logs
	{
		entry 0 jepsen.core 'Command line:' "lein run test -w $1 --bin ./node --node-count 2"
		entry 0 jepsen.core 'Running test:' '{:concurrency 2}'
		entry 0 maelstrom.net 'Starting Maelstrom network'
		cat
	} >run/jepsen.log
}

# throws PROCESS OPERATION TEXT...: prints an invocation, and the exception that ends it.
throws() {
	entry $((1000 + $1 * 100)) jepsen.util "$1\t:invoke\t$2"
	throws_process=$1
	shift 2
	entry $((1050 + throws_process * 100)) jepsen.generator.interpreter "Process $throws_process crashed" "$@" '\tat a.b(c.clj:1)'
}
begins() { entry 1000 jepsen.core 'Relative time begins now'; }
malformed() { # PROCESS OPERATION REQUEST REPLY
	throws "$1" "$2" 'clojure.lang.ExceptionInfo: Malformed RPC response. Maelstrom sent node n0 the following request:' \
		'' "$3" '' '... but instead received' '' "$4" '' 'This is malformed because:'
}

{ begins && for process in 0 1 2; do
	malformed $process ':generate\tnil' '{:type "generate", :msg_id 7}' '{:type "generate_ok", :in_reply_to 7}'
done; } | stopped unique-ids
check 'malformed replies that only the log has' tells 0 'n0 answered generate with a malformed .*"id".* at least 2 times' why run
check 'they are mistakes' lacks '<<no-mistake>>'
check 'they have the times of the log' has_line ' 0.000 s process 0 .*ends at 0.050 s'
check 'one warning names all their nodes' tells 2 'warning: n0 answered .* n1 broke this rule, too' compare run
check 'and no other one follows' lacks 'warning: n1'
{ begins && malformed 0 ':poll\t[[:poll]]' '{:type "commit_offsets"}' '{:type "wrong"}'; } | stopped kafka
check 'a reply to a later request is not blamed on the first' tells 0 '<<first-failure>>: a poll .*Malformed' why run
{ begins && throws 1 ':add\t3' 'clojure.lang.ExceptionInfo: Client read timeout'; } | stopped g-counter
echo 'gave up on the third try' >run/node-logs/n1.log
check "a time-out, and its node's log" tells 0 '<<first-failure>>: <<timed-out node=n1>>.* <<log-ends node=n1>>.* third try' why run
{ begins && throws 1 ':add\t3' \
	'clojure.lang.ExceptionInfo: throw+: {:type :rpc-error, :code 10, :body {:type "error", :code 10, :text "no add"}}'; } |
	stopped g-counter
check 'an error' tells 0 'n1 answered error 10: no add' why run
{ begins && entry 1100 jepsen.util '0\t:invoke\t:generate\tnil'; } | stopped unique-ids
check 'an open operation is no mistake' tells 0 'still open .*<<no-mistake>>' why run
printf '%s\n' 'Fatal error: exception Not_found' 'Raised at a' 'Called from b' 'Called from c' >run/node-logs/n1.log
check 'but an exception of a node is' tells 0 'exception Not_found' why run
check 'of which nobody knows the end' lacks '<<no-mistake>>|ran on'
stopped echo </dev/null
check 'a run that was stopped in the set-up' tells 0 'ends before the first operation' why run

# cannot_run BIN: Maelstrom was not allowed to start this program.
cannot_run() {
	entry 10 jepsen.core 'Test crashed!' 'java.io.IOException: Cannot run program "x": error=13, Permission denied' | stopped echo
	edit jepsen.log "s,--bin ./node,--bin $1,"
}
cannot_run target/
check 'a folder as the program' tells 0 '<<bin-is-folder>>' why run
cannot_run target
check 'its path may not tell' tells 0 '<<bin-is-not-executable>>' why run

# ---- one verdict, and the first mistake ---------------------------------------------

for node in n1 n0; do
	thread="$node stdout" entry 10 maelstrom.process 'Error!' "Node $node printed a line to STDOUT which was not well-formed JSON:" hello
done | stopped echo
check "eddy's own verdict is in the headline" tells 0 'run: UNKNOWN by .* invalid by eddy' why run
check 'one sentence names all ignored nodes' has_line '<<ignored-nodes nodes=n0 and n1>>'
check 'compare has that headline' tells 2 'NO RESULTS .unknown by .* invalid by eddy' compare run
entry 20 jepsen.core 'Test crashed!' 'clojure.lang.ExceptionInfo: Node n1 crashed with exit status 3.' >>run/jepsen.log
check 'a crash does not hide an earlier mistake' tells 0 \
	'<<crash-exited status=3>> <<first-violation when=<<before-that>> node=n1>> The line was hello' why run

has_one_verdict() { # FOLDER
	"$eddy" check -q "$1" >line
	word=$(cut -f2 line | sed 's/^true/valid/; s/^false/invalid/')
	tells 0 ": ($(echo "$word" | tr '[:lower:]' '[:upper:]')[. ]|the run is $word)" why "$1" &&
		unwrapped "$eddy" compare "$1" | grep -E "[( ]$word for (both|eddy)|\($word (for|by) Maelstrom"
}
for folder in run "$runs"/*/ "$golden"/g-counter/*/; do
	check "one verdict for ${folder#*tests/}" has_one_verdict "$folder"
done
{ begins && for process in 0 1; do
	entry 1100 jepsen.util "$process\t:invoke\t:generate\tnil" && entry 1100 jepsen.util "$process\t:ok\t:generate\t5"
done && entry 2000 jepsen.core 'Test crashed!' 'clojure.lang.ExceptionInfo: Node n1 crashed with exit status 3.'; } | stopped unique-ids
check 'nor the reason why a run is invalid' tells 0 '<<crash-exited status=3>> .* <<also-invalid>>' why run

# ---- Jepsen's folders, and bare histories ---------------------------------------------

# history FILE 'PROCESS F INVOKED COMPLETED [TYPE]'...: writes operations that follow one another. "_" is a blank.
history() {
	history_file=$1
	shift
	printf '%s\n' "$@" | awk '{ for (end = 0; end < 2; end++)
		printf "{:process %s :f :%s :value %s :type :%s :time %d}\n", $1, $2, $(3 + end), end ? ($5 ? $5 : "ok") : "invoke", ++time * 1e6
	}' | tr _ ' ' >"$history_file"
}
mkdir -p jepsen/run && echo '{:linear {:valid? true} :valid? true}' >jepsen/run/results.edn
history jepsen/run/history.edn '0 cas [7_8] [7_8]' '1 read nil 8'
for command in '1 check -q' '0 why' '0 why -w cas-register'; do
	# shellcheck disable=SC2086 # the command is several words
	check "${command#? }: another stored verdict, and the first value" tells "${command%% *}" \
		'valid if 7 was there .*--initial.*the run itself was valid' ${command#? } jepsen/run
done
check 'results are no history' tells 254 'is the result of a run.* jepsen/run/history.edn' check jepsen/run/results.edn
history jepsen/run/history.edn '0 write 41 41' '1 read nil "41"'
check 'a number that came back as a string' tells 0 '<<register-as-string number=41>>' why jepsen/run
history jepsen/run/history.edn '0 write [1_41] [1_41]' '1 read [1_nil] [1_"41"]'
mkdir lin-kv && mv jepsen/run lin-kv && echo 'maelstrom test -w lin-kv --concurrency 2n' >lin-kv/run/command
check 'also under a key' tells 0 '<<register-spelled number=41>>' why lin-kv/run
mkdir set none stale list && history set/history.edn '0 broadcast 41 41' '1 read nil ["41"]'
check 'and in a set' tells 0 '<<set-spelled number=41>>' why set
mkdir jepsen/run && { entry 0 jepsen.util '0\t:invoke\t:write\t1' && entry 1 jepsen.util '0\t:ok\t:write\t1'; } >jepsen/run/jepsen.log
check 'a run of Jepsen that was stopped is not valid' tells 0 'did not end' why jepsen/run

history none/history.edn '0 txn [[:w_1_1]] [[:w_1_1]] info' '1 txn [[:w_1_2]] [[:w_1_2]] info'
check 'no transaction succeeded' tells 0 '0 of 2 operations' why none
check 'which is said once' lacks 'depends on another'

# between COUNT MOP: prints transactions of two processes in turn. "N" stands for their number.
between() { for i in $(seq "$1"); do echo "$((i % 2)) txn [$2] [$2]" | sed "s/N/$i/g"; done; }
IFS='
'
# shellcheck disable=SC2046 # a word for each line
{
	history stale/history.edn '2 txn [[:w_0_5]] [[:w_0_5]]' $(between 30 '[:w_N_1]') '3 txn [[:r_0_nil]] [[:r_0_nil]]'
	history list/history.edn '2 txn [[:append_0_5]] [[:append_0_5]]' $(between 12 '[:append_1_N]') \
		'3 txn [[:r_0_nil]] [[:r_0_[]]]' "3 txn [[:r_0_nil]_[:r_1_nil]] [[:r_0_[5]]_[:r_1_[$(seq -s_ 12)]]]"
}
unset IFS
for file in stale list; do
	check "$file: a stale read needs two transactions" tells 0 \
		'<<txn-cycle count=2>>.*<<txn-read-without reader=1 key=0 value=5>>.*<<txn-ended-before first=2 second=1>>' why $file
	check "$file: also in the results" tells 1 'T2 came before T1' check --edn $file
done

# ---- compare ----------------------------------------------------------------------

check 'no store' tells 254 'store: No such file' compare
mkdir -p store/echo && cp -R "$runs/echo-values" store/echo/20200101T000000.000Z
ln -s echo/20200101T000000.000Z store/current
check 'why finds a run without the link latest' tells 0 'store/current: the run is valid' why
"$eddy" sim echo -q --time-limit 1 --store store >/dev/null
check "the latest of Maelstrom's runs" tells 0 '000Z: AGREE .* servers send-count 20 20 ' compare
check "one of eddy's" tells 254 'no run of the real Maelstrom' compare store/latest
check 'no results' tells 2 'AGREE .* NO RESULTS' compare "$runs/kafka-offsets" "$runs/echo-crash"
copy echo-values
edit results.edn 's/:send-count 20/:send-count 21/'
check 'another count' tells 0 'FIELDS DIFFER .* :net :servers :send-count Maelstrom 21 eddy 20' compare run
edit results.edn '/^ :workload/s/true/false/'
check 'another verdict' tells 1 'DISAGREE .* :workload :valid. Maelstrom false eddy true' compare run "$runs/echo-crash"
copy echo-values
edit results.edn '1s/true/:unknown :error "no gnuplot"/; 3s/true/:unknown/; /^ :valid/s/true/:unknown/'
check 'without gnuplot' tells 0 ' AGREE .unknown for Maelstrom, which could not draw' compare run
check 'check warns of another verdict' tells 0 'the run itself was unknown for Maelstrom' check run

rm -rf run && cp -R "$golden/txn-rw-register/staleread" run
edit results.edn 's/:anomaly-types (.*)/:anomaly-types ()/; s/:anomalies {/:anomalies {} :eddy\/hidden {/'
check 'a cycle that only eddy has' tells 0 'run: EDDY FINDS MORE .*not confirmed :G-single-item-realtime' compare run
edit results.edn 's/:not #{/&:nonsense /'
check 'excuses no model that only Elle rules out' tells 0 'These fields differ: .* only Maelstrom .:nonsense' compare run
check 'a path is listed once' tells 0 ' .[0-9]+ times. ' compare "$golden/txn-list-append/lostupdate"
copy kafka-offsets
edit history.edn '/seek-to-beginning/s/"//g'
check 'the final keys of an early release are numbers' tells 1 inconsistent-offsets check run
check 'which is no fault of the node' lacks 'not asked for|does not fit'

for name in tie-kinds tie-valid tie-invalid zero-byte max-read; do
	check "$name" tells 0 ': AGREE ' compare "$runs/$name"
done
check 'an exception in place of all results' tells 0 'GAVE UP .unknown for both; .* exception' compare "$runs/string-keys"
rm -rf run && tar xzf "$runs/kafka-timeout.tar.gz" && mv kafka-timeout run
check 'a time-out in the kafka checker' tells 0 'GAVE UP .invalid for both; .* timed out' compare run
edit results.edn 's/:error-types (/&:nonsense /'
check 'excuses no other error' tells 1 'DISAGREE .* only Maelstrom .:nonsense' compare run
rm -rf run && cp -R "$golden/kafka/ok" run
edit results.edn 's/:bad-error-types ()/:bad-error-types (:cycle-search-timeout) :cycle-search-timeout {:count 1}/
	/^ :valid/s/true/false/; /^ :workload/,/^ :valid/s/:valid? true/:valid? false/'
check 'a time-out as its only error' tells 0 'GAVE UP .invalid for Maelstrom, valid for eddy' compare run

# ---- damage -----------------------------------------------------------------------

stripe=net-journal/5.fressian
for damage in "rm run/$stripe" ": >run/$stripe" "edit $stripe s/gossip/gossop/" "cp run/jepsen.log run/$stripe" \
	"dd if=\"\$runs/broadcast-lost/$stripe\" of=run/$stripe bs=999 count=1"; do
	copy broadcast-lost
	eval "$damage" 2>/dev/null
	check "$damage" tells 0 'net-journal is truncated or damaged .* gossip .* <<missing-value node=n1>>' why run
	check 'absence proves nothing' lacks 'lost \(|no reply|in flight|last attempt|no message'
	check 'the counts are not compared' tells 0 ' AGREE .* the journal is incomplete' compare run
done

copy echo-values
edit net-journal/6.fressian s/in_reply_to/in_reply_tk/
check 'a damaged answer is not blamed on its node' tells 0 'truncated or damaged' check --strict run
rm run/net-journal/[1-5].fressian
check 'nor if it is the only copy' tells 0 'truncated or damaged' check --strict run

# ---- what else the log may say ------------------------------------------------------

# refused EXCEPTION REGEX: the exception takes the place of that for the printed line. "|" begins a new line.
refused() {
	copy echo-print
	awk -v text="$1" '/not well-formed JSON/ { gsub(/[|]/, "\n", text); $0 = text } 1' "$runs/echo-print/jepsen.log" >run/jepsen.log
	check "$2" tells 0 "$2" compare run
}
dest='java.lang.AssertionError: Assert failed: Invalid dest for message #maelstrom.net.message.Message{:id 9, :src "n0"'
malformed='clojure.lang.ExceptionInfo: Malformed network message. Node n0 tried to send the following message via STDOUT:||'
refused "$malformed{:body {}}" 'but n0 printed an empty line'
refused "$malformed{:dest \"c5\",| :body {:type \"x\"}}" 'but n0 printed a message that cannot be read: no src'
refused "java.lang.IllegalArgumentException: Don't know" "but n0 printed a line that is not a message: .*Don't know"
refused 'java.lang.AssertionError: Assert failed: Invalid source for message {:src "c5", :dest "n0", :body {:in_reply_to 1}}' 'must swap src and dest'
refused 'java.lang.AssertionError: Assert failed: Invalid source for message {:src "c5", :dest "n0", :body {}}' 'a client that is gone'
refused "$dest, :dest \"c5\", :body {}}" 'but n0 answered too late'
refused "$dest, :dest \"n1\", :body {}}" 'AGREE .valid for both.* wrote to n1 before that node had started'
refused "$dest, :dest \"n7\", :body {}}" 'but n0 sent a message whose dest "n7" does not exist'
edit jepsen.log 's/maelstrom.db: Setting up n1/maelstrom.db: Tearing down n1/'
check 'during the teardown that is harmless' tells 0 'AGREE .valid for both' compare run

copy echo-crash
edit jepsen.log 's/exit status 1\./exit status 139./; s/^lein run .*/lein run test --nodes-file gone -w echo --bin "my node"/'
check 'a signal, a file of nodes, and quotes' tells 0 \
	"no reply in 5.0 s n0 <<crash-signal number=11>> .* 'my node'" why run
edit jepsen.log 's/^lein run .*/lein run demo --node-count 2/'
check 'a test of maelstrom demo' tells 0 'no reply in 5.0 s .*simulates ./odd.py' why run
edit jepsen.log 's,^lein run .*,lein run test -w ./folder --bin x,'
check 'a folder is no workload of Maelstrom' tells 0 'knows no workload ./folder' why run
finish
