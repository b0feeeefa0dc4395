#!/bin/sh
#
# Tests the way from `maelstrom test` to the wrong line: all of Maelstrom's workloads, a terminal, the page,
# `./run.sh --compare` and `eddy sim RUN`. tests/scripts/quick/stores.sh has the rest.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='after Maelstrom: '
root=$(pwd) bin=$(cd "$build/bin" && pwd)
eddy=$bin/eddy runs=$root/tests/maelstrom
export XDG_CACHE_HOME="$scratch/cache" NO_COLOR=1
cd "$scratch" || exit 1
has python3 || skip_rest 'all of it'

# ---- eddy's own runs, in Maelstrom's formats ------------------------------------------

# disguise NODE FLAG...: simulates into own/latest, and writes that as the folder `run`.
disguise() {
	node=$1
	shift
	rm -rf own run
	"$eddy" sim -q --as-maelstrom --minimise=false --store own --node "$node" "$@" >/dev/null 2>&1
	"$runs/disguise.py" own/latest run "$@" --bin node
}

# Prints the finding, and the rows that are marked or lost. Only a simulation knows the causes of messages.
facts() { "$eddy" why --transcript "$1" | awk '!/./ { rest = 1 } !rest || /^>|lost .partition/' | sed 's/[0-9.]* s//g'; }
reads_the_same() {
	sed 's/,"cause":[^,}]*//' own/latest/messages.jsonl >plain && mv plain own/latest/messages.jsonl
	facts own/latest >own.facts && facts run | diff own.facts - && test -s own.facts
}

faults='--node-count 3 --concurrency 4n --rate 40 --time-limit 4 --latency 20 --nemesis partition --nemesis-interval 1'
for test in echo:echo-wrong unique-ids:unique-ids-counter broadcast:broadcast-once g-set:g-set-once \
	g-counter:counter-island pn-counter:counter-twice kafka:kafka-reuses lin-kv:lin-kv-stale \
	txn-list-append:txn-aborted txn-rw-register:txn-aborted; do
	disguise "broken:${test#*:}" -w "${test%:*}" $faults
	check "$test: eddy reads its own results back" says 0 'AGREE .invalid for both' "$eddy" compare run
	check "$test: every operation has its messages" lacks 'net-journal'
	check "$test: the explanation is that of the original" reads_the_same
done

disguise kafka-plain -w kafka --node-count 2 --concurrency 2n --rate 100 --time-limit 5
check 'a right log' says 0 'AGREE .valid for both' "$eddy" compare run
sed '/list_committed_offsets_ok/s/\("offsets":{"[0-9]*":\)[0-9]*/\1999/' own/latest/messages.jsonl >changed
mv changed own/latest/messages.jsonl
"$runs/disguise.py" own/latest invented -w kafka --node-count 2 --concurrency 2n
check 'an offset that only the journal has' says 0 '<<kafka-listed node=n[01] offset=999>>' unwrapped "$eddy" why invented
for stripe in run/net-journal/*; do
	mv "$stripe" aside
	check "no commit is invented without $stripe" says 0 'truncated or damaged' "$eddy" check --strict run
	mv aside "$stripe"
done

# setup_fails EXCEPTION SCRIPT: explains only the set-up of own/latest, after sed has changed its messages.
setup_fails() {
	rm -rf cut run && cp -R own/latest/. cut && : >cut/history.edn
	grep -E '"type":"(init|topology)' own/latest/messages.jsonl | sed "$2" >cut/messages.jsonl
	"$runs/disguise.py" cut run -w broadcast --node-count 2 --bin ./node && rm run/results.edn run/history.edn
	printf '2020-01-01 00:00:01,000{GMT}\tWARN\t[main] jepsen.core: Test crashed!\n%s\n' "$1" >>run/jepsen.log
	unwrapped "$eddy" why run
}
disguise broadcast-plain -w broadcast --node-count 2 --time-limit 1
check 'no answer to init' says 0 'n1 did not answer init It sent init_ok without in_reply_to' \
	setup_fails 'Expected node n1 to respond to an init message' '/topology/d; s/in_reply_to/reply/'
check 'a node that prints its init again' says 0 'did not answer init .* must swap' \
	setup_fails 'Expected node n1 to respond to an init message' \
	'/topology/d; /"src":"n1"/d; /"type":"send".*"dest":"n1"/{p; s/^{/{"by":"n1",/; s/"id":/&100/;}'
check 'has not restarted' lacks 'restarts|flush'
check 'no node has answered' says 0 'n1 did not answer init .* <<others-silent nodes=n0>>' \
	setup_fails 'Expected node n1 to respond to an init message' '/topology/d; /init_ok/d'
check 'a wrong answer to topology' says 0 '<<wrong-set-up-answer node=n1 request=topology>> .* "more" is not allowed' \
	setup_fails 'Malformed RPC response.' '/"src":"n1"/s/"topology_ok"/&,"more":1/'
check 'a simulation is proposed' has_line 'eddy sim run'
check 'no node is to blame' says 0 'Maelstrom crashed with Cannot run program' setup_fails 'Cannot run program' '/_ok/d'
check 'but none of a program that is missing' lacks 'eddy sim'

mkdir unborn
printf '%b\n' '2020-01-01 00:00:01,000{GMT}\tWARN\t[main] jepsen.core: Test crashed!' \
	'java.io.IOException: Cannot run program "git": error=2, No such file or directory' \
	'\tat jepsen.core.log_test_start_BANG_.invoke(core.clj:1)' '\tat maelstrom.core.main(Unknown Source)' >unborn/jepsen.log
quotes_the_crash() { unwrapped "$eddy" "$1" unborn | grep 'Maelstrom crashed with .* Cannot run program "git"'; }
for command in why compare check; do
	check "$command: a test that crashed before it began" quotes_the_crash $command
done

# ---- terminals, logs in JSON, and pages -------------------------------------------------

on_terminal() { unwrapped python3 "$root/tests/tools/terminal.py" 100 "$eddy" "$@"; }
check 'check explains as why does' says 1 \
	'INVALID .* lost .partition.* for Maelstrom, too.* <<missing-value value=1 node=n1>>' \
	on_terminal check "$runs/broadcast-lost"
check 'also a bare history' says 1 '<<counter-sum>>' on_terminal check "$root/tests/golden/g-counter/drop/history.edn"
for command in check compare; do
	check "$command sums up a pass" says 0 ': VALID .* operations succeeded.* Next: ' on_terminal $command "$runs/echo-values"
done

cp -R "$runs/echo-crash" json && rm json/history.edn
python3 - "$runs/echo-crash/jepsen.log" >json/jepsen.log <<'END'
import json, re, sys
parts = re.split(r"(?m)^(\S+) (\S+)\{GMT\}\t(\w+)\t\[(.*?)\] (\S+): ", open(sys.argv[1]).read())[1:]
for day, time, level, thread, logger, text in zip(*[iter(parts)] * 6):
    message, stack = text.split("\n", 1) if level == "WARN" else (text[:-1], "")
    print(json.dumps({"@timestamp": f"{day}T{time.replace(',', '.')}Z", "message": message, "logger_name": logger,
                      "thread_name": thread, "stack_trace": stack}))
END
check '--logging-json' says 0 'no reply in 5.0 s n0 <<crash-exited status=1>>' unwrapped "$eddy" why json

# page PATH: prints what `eddy serve` answers.
page() {
	python3 -c '
import http.client, re, subprocess, sys
with subprocess.Popen([sys.argv[1], "serve", "--port", "0", "--store", "served"], stdout=subprocess.PIPE, text=True) as server:
    try:
        connection = http.client.HTTPConnection(re.search("http://(.*?)/", server.stdout.readline())[1])
        connection.request("GET", sys.argv[2])
        sys.stdout.buffer.write(connection.getresponse().read())
    finally:
        server.kill()' "$eddy" "$1"
}
time=20200101T000000.000Z
mkdir -p served/echo served/kafka
cp -R "$runs/echo-values" served/echo/$time && cp -R "$runs/kafka-offsets" served/kafka/$time
check 'the list links to a page' says_text 0 "echo/$time/report.html" page /
check 'the page has the messages' says 0 'Grüße 日本' page /echo/$time/report.html
check 'their values stay text' lacks 'u0000 <b>'
check 'the pictures of kafka' says 0 'order of key' page /kafka/$time/report.html
check "Maelstrom's files are as they were" diff -r "$runs/kafka-offsets" served/kafka/$time
ln -sf "$scratch/json/node-logs/n0.log" served/kafka/$time/node-logs/n0.log
check 'a page quotes nothing from outside the store' says 0 '^404' page /kafka/$time/report.html

# ---- ./run.sh --compare -------------------------------------------------------------------

cp -R "$runs/echo-values" recorded
printf '#!/bin/sh\nmkdir store && cp -R "%s/recorded" store/latest\n' "$scratch" >stand-in && chmod +x stand-in
both() { "$eddy" cases --compare --maelstrom "$scratch/stand-in" --workload echo --node echo -- --node-count 1 --time-limit 1; }
check 'both harnesses and both checkers agree' says 0 '^1 agree' both
sed '/^ :workload/s/true/false/' "$runs/echo-values/results.edn" >recorded/results.edn
check 'the verdicts agree, but not the checkers' says 1 'DIFFER .checkers.* :workload :valid' unwrapped both

# ---- eddy sim RUN ---------------------------------------------------------------------------

sim() { unwrapped "$eddy" sim "$@"; }
check 'a program that is gone' says 254 'tested ./broadcast-plain, which does not exist here' sim "$runs/broadcast-lost"
check 'a stored simulation' says 254 'is not a run of .eddy test. or Maelstrom' sim own/latest
check 'a right program' says 0 'No simulation failed as .* seeds 1 to 3. 3 of them passed.* --nemesis partition' \
	sim "$runs/broadcast-lost" --node broadcast-plain --seeds 3
check 'another failure' says 1 'seed 1 fails in another way .* None of 2 seeds failed as .* was shrunk' \
	sim "$runs/echo-print" --node broken:echo-wrong --seeds 2 --
check 'the same failure is shrunk' says 1 'This is another run.* fails in the same way .* was shrunk' \
	sim --seeds 5 "$runs/broadcast-lost" --node broken:broadcast-once

check 'as in a sweep' has_line 'scenario scenario-broadcast-[0-9]+; again'
check 'a swarm takes the program and the workload' says 1 'broadcast-once on the workload broadcast: INVALID' \
	sim "$runs/broadcast-lost" --node broken:broadcast-once --swarm --minimise=false
check 'but draws its own flags' lacks 'This is another run|--rate 10 '

needs_tracing
mkdir -p work/store/echo && cp "$runs/odd.py" work && cp -R "$runs/echo-crash" "$runs/echo-print" work/store/echo
check 'a crash, with the program beside the store' says 255 \
	'same way .crash:exited.* <<crash-while-handling>> an echo' sim work/store/echo/echo-crash
cat >mistaken.py <<'END'
#!/usr/bin/env python3
import json, sys
added = []
for count, line in enumerate(sys.stdin):
    request, mode = json.loads(line), sys.argv[1]
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
    reply = {"src": request["dest"], "dest": request["src"], "body": body}
    if mode == "quotes" and body["type"] == "read_ok":
        body["messages"] = added
    added += [str(request["body"]["message"])] if "message" in request["body"] else []
    if mode == "exits" and count == 4:
        sys.exit(3)
    if count == 0 or mode != "mute":
        print(json.dumps(body if mode == "bare" and count > 0 else reply), flush=True)
END
chmod +x mistaken.py
mistaken() { sim echo ./mistaken.py --node-count 1 --time-limit 12 --minimise=false "$@"; }
check 'malformed replies before a crash' says 255 \
	'<<crash-exited status=3>>.* <<first-violation when=<<before-that>> node=n0 cause=.*malformed.* .3 times.>>' mistaken -- exits
check 'a body without its envelope' says 1 'only a body' mistaken -- bare
check 'a number that comes back as a string' says 1 '<<number-as-string number=0>>' \
	sim broadcast ./mistaken.py --node-count 1 --time-limit 5 --minimise=false -- quotes
mistaken -q --as-maelstrom --store own -- mute >/dev/null
rm -rf run && "$runs/disguise.py" own/latest run -w echo --node-count 1 --bin node
check 'time-outs alone keep the times of the history' says 0 '> 1 0.000 s .* no reply in 5.0 s' unwrapped "$eddy" why run
sed '/"type":"send".*"type":"echo"/{p; s/^{/{"by":"n0",/; s/"id":/&100/; s/"type":"echo"/"type":"echo_ok"/;}' \
	own/latest/messages.jsonl >changed && mv changed own/latest/messages.jsonl
rm -rf run && "$runs/disguise.py" own/latest run -w echo --node-count 1 --bin node
check "a reply with its request's src and dest" says 0 'n0 sent a message to itself .* must swap' unwrapped "$eddy" why run
check 'is no request' lacks ' -> n0 echo_ok'
for habit in hangs lags; do
	set -- -w lin-kv --node-count 1 --concurrency 2 --rate 20 --time-limit 30
	"$eddy" sim -q "$@" --as-maelstrom --store own "$root/tests/programs/unanswered/store.py" $habit >/dev/null 2>&1
	"$runs/disguise.py" own/latest $habit "$@" --bin node
done
check 'a node that stops answering has both verdicts' says 0 '<<never-replied node=n0>>.* VALID by .* invalid by eddy' \
	unwrapped "$eddy" why hangs
check "and fails in eddy's way" expect 1 "$eddy" check -q --strict hangs
check 'late replies do not' says 0 '<<late-replies time-out=1.0 s>>' "$eddy" check -q --strict lags
check 'a printed line' says 1 'same way .protocol:printed-other-text' sim work/store/echo/echo-print --minimise=false
"$eddy" test -q -w echo --bin "$bin/../broken/echo-wrong" -n a -n b --rate 100 --time-limit 1 --store real >/dev/null
check "why proposes it for eddy's own run" says 0 'sim real/echo/2[^ ]* .simulates .*echo-wrong' unwrapped "$eddy" why real/latest
check 'that run fails again' says 1 'fails in the same way .workload' sim real/latest --minimise=false
finish
