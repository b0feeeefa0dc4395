#!/bin/sh
#
# Tests `eddy check`, `why` and `compare` on runs that the real Maelstrom has stored, also after damage to their files.
# tests/scripts/more/verdicts/after-maelstrom.sh has the other workloads, terminals, `eddy serve` and `eddy sim RUN`.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about="Maelstrom's store: "
eddy=$(cd "$build/bin" && pwd)/eddy
runs=$(pwd)/tests/recorded/maelstrom golden=$(pwd)/tests/recorded/golden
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

check 'a lost value' tells 0 '<<missing-value node=n1>> .* n4 -> n1,n2 gossip .values: .1.. lost .partition.* is row 21' \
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

check "a service's late reply" tells 0 'lin-kv answered n0, which .* stopped .* > 671 [^>]* n0 -> lin-kv read .* again' \
	why "$runs/late-service"
check 'needs no simulation' lacks 'java|Next: .* sim '
copy late-service
rm -r run/net-journal
check 'nor a journal' tells 0 'lin-kv answered n0' why run
edit jepsen.log 's/:dest "n0"/:dest "c9"/'
check 'a reply to a client is another crash' tells 0 'crashed with java' why run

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
check 'another count' tells 1 'DISAGREE .* :net :servers :send-count Maelstrom 21 eddy 20' compare run "$runs/echo-crash"
copy echo-values
edit results.edn '1s/true/:unknown :error "no gnuplot"/; 3s/true/:unknown/; /^ :valid/s/true/:unknown/'
check 'without gnuplot' tells 0 ' AGREE .unknown for Maelstrom, which could not draw' compare run
check 'check warns of another verdict' tells 0 'the run itself was unknown for Maelstrom' check run

rm -rf run && cp -R "$golden/txn-rw-register/staleread" run
edit results.edn 's/:anomaly-types (.*)/:anomaly-types ()/; s/:anomalies {/:anomalies {} :eddy\/hidden {/'
check 'a cycle that only eddy has' tells 0 'run: EDDY FINDS MORE .*not confirmed :G-single-item-realtime' compare run
edit results.edn 's/:not #{/&:nonsense /'
check 'excuses no model that only Elle rules out' tells 1 'DISAGREE .* only Maelstrom .:nonsense' compare run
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
	check "$damage" tells 0 'net-journal is cut or damaged .* <<missing-value node=n1>> .* gossip' why run
	check 'absence proves nothing' lacks 'lost \(|no reply|in flight|last attempt|no message'
	check 'the counts are not compared' tells 0 ' AGREE .* the journal is not whole' compare run
done

copy echo-values
edit net-journal/6.fressian s/in_reply_to/in_reply_tk/
check 'a damaged answer is not blamed on its node' tells 0 'cut or damaged' check --strict run
rm run/net-journal/[1-5].fressian
check 'nor if it is the only copy' tells 0 'cut or damaged' check --strict run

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
refused "java.lang.IllegalArgumentException: Don't know" "but n0 printed a line that is no message: .*Don't know"
refused "$dest, :dest \"c5\", :body {}}" 'but n0 answered too late'
refused "$dest, :dest \"n1\", :body {}}" 'AGREE .valid for both.* wrote to n1 before that had started'
refused "$dest, :dest \"n7\", :body {}}" 'but n0 sent a message whose dest "n7" does not exist'
edit jepsen.log 's/maelstrom.db: Setting up n1/maelstrom.db: Tearing down n1/'
check 'during the teardown that is harmless' tells 0 'AGREE .valid for both' compare run

copy echo-crash
edit jepsen.log 's/exit status 1\./exit status 139./; s/^lein run .*/lein run test --nodes-file gone -w echo --bin "my node"/'
check 'a signal, a file of nodes, and quotes' tells 0 \
	"n0 <<crash-signal number=11>> .* no reply in 5.0 s .* 'my node'" why run
edit jepsen.log 's/^lein run .*/lein run demo --node-count 2/'
check 'a test of maelstrom demo' tells 0 'no reply in 5.0 s .*simulates ./odd.py' why run
edit jepsen.log 's,^lein run .*,lein run test -w ./folder --bin x,'
check 'a folder is no workload of Maelstrom' tells 0 'knows no workload ./folder' why run
finish
