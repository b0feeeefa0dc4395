#!/bin/sh
#
# The labs' helpers, with the nodes in tests/programs/labs/helpers: in the simulator, and as ordinary programs. The
# tracer gives their real timers and files a virtual clock, so that nothing here depends on the speed of the machine.
# With ALL=1, as in `make soak`, it does more: the node in Go takes the whole lab.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh

# begin LANGUAGE SUFFIX: builds the node of this language as $program.
begin() {
	about="helper for $1: " me=$scratch/$1
	program=$me/eddy-results/build/node/program
	"$eddy" lab start broadcast --lang "$1" --out "$me" >/dev/null
	sed 's|"\.\./.*/helper|"./helper|' "tests/programs/labs/helpers/node.$2" >"$me/node.$2"
	check 'builds' "$eddy" lab --in "$me" --stage 1
	check 'without a word' test ! -s "$me/eddy-results/build/node.log"
}

faulty() {
	"$eddy" sim -w broadcast --bin "$program" --node-count 2 --concurrency 10n --rate 20 --time-limit 3 --recovery 3 \
		--latency 10 --nemesis kill,partition --nemesis-interval 1 --seed 3 --minimise-budget 0 "$@"
}

simulated() {
	faulty --cooperative --store "$me/store" >"$me/first"
	check 'survives kills' grep -q '^Valid' "$me/first"
	check 'a request times out' grep -q 'a request times out' "$me/first"
	check 'the run repeats' test "$(grep ^hash "$me/first")" = "$(faulty --cooperative | grep ^hash)"
	check 'the page has the state' grep -q known "$me/store/latest/report.html"
	check 'claims reach the log' grep -q '@claim nodes = \["n0", *"n1"\]' "$me/store/latest/node-logs/n0.log"
}

# tell BODY...: gives an ordinary process its init, and these requests.
tell() {
	printf '{"src":"c1","dest":"n0","body":{"msg_id":1,%s}}\n' '"type":"init","node_id":"n0","node_ids":["n0","n1"]' "$@" |
		"$program" --data-dir "$me/data"
}

# start_wiped [VARIABLE=VALUE]: gives a process the init of a wiped node. That line is also a turn of the simulator.
start_wiped() {
	printf '{"now":0,"wall":0,"stored":[],"src":"c1","dest":"n0","body":{"msg_id":1,"type":"init",%s}}\n' \
		'"node_id":"n0","node_ids":["n0","n1","n2"],"initial_member_ids":["n1","n2"]' | env "$@" "$program"
}

# restarted COMMAND...: runs it as eddy runs a node after a kill.
restarted() (export EDDY_RESTARTED=1 && "$@")

ordinary() {
	check 'a wiped node learns the members' says 0 'joins n1 n2$' start_wiped
	check 'also in the simulator' says 0 'joins n1 n2$' start_wiped EDDY_SEED=1
	check 'another node starts' says 0 init_ok tell
	check 'and does not join' lacks joins
	check 'stores in a file' tell '"type":"broadcast","message":1' '"type":"broadcast","message":7'
	printf '[8' >>"$me/data/n0.jsonl"
	check 'cuts off a write that was not finished' tell '"type":"broadcast","message":9'
	check 'and finds the rest again' says 0 '"messages": *\[([179],? *){3}\]' tell '"type":"read"'
	check 'holds its first messages back' says 0 init_ok tell
	check 'from its peers' lacks '"news"'
	check 'unless eddy has restarted it' says 0 '"news"' restarted tell
	printf '[8\n[9]\n' >>"$me/data/n0.jsonl"
	check 'refuses a damaged file' says 1 'n0.jsonl: line 4 is damaged' tell
	check 'refuses --data-dir alone' says 1 'needs the name of a folder' "$program" --data-dir
	can_trace || return 0
	check 'survives kills with --data-dir' faulty -- --data-dir=data
	[ -z "${ALL:-}" ] || check 'and forgets without it' says 1 lost faulty
}

# in_lab LANGUAGE FILE: runs the first stage of the lab on echo, with the node on stdin.
in_lab() {
	[ -d "$scratch/echo-$1" ] || "$eddy" lab start echo --lang "$1" --out "$scratch/echo-$1" >/dev/null
	cat >"$scratch/echo-$1/$2"
	"$eddy" lab --in "$scratch/echo-$1" --stage 1 --minimise-budget 0
}

# python_echo HEAD STATEMENT: the handler begins on line 3.
python_echo() {
	printf 'import helper, time\nfrom threading import Timer\n%s echo(src, body):\n    %s\nhelper.run({"echo": echo})\n' \
		"$1" "$2" | in_lab python node.py
}

# js_echo STATEMENT: it is on line 3, before the reply.
js_echo() {
	in_lab javascript node.js <<END
const { setTimeout: sleep } = require("timers"), helper = require("./helper.js");
helper.run({ async echo(src, body) {
  $1;
  helper.reply(src, body, { type: "echo_ok", echo: body.echo });
} });
END
}

demo_echo() {
	in_lab javascript node.js <<'END'
const node = require("./node");
node.on("echo", (request) => node.reply(request, { type: "echo_ok", echo: request.body.echo }));
node.main();
END
}

c_with_alarm() {
	in_lab c node.c <<'END'
#include <unistd.h>
#include "node.h" /* in place of clock_gettime() */
static void echo(struct node *n, const struct message *m) { (void)n, (void)m, alarm(1000); }
static const struct route routes[] = {{"echo", echo}, {NULL, NULL}};
const struct program node_program = {.name = "node", .routes = routes};
END
}

begin python py && simulated && ordinary
echo 'import sys; print(sys.argv[1:])' >"$me/node.py"
check 'a simulated node gets no arguments' says 0 '^\[\]$' env EDDY_SEED=1 "$program" --data-dir disk
check 'async is named' says 1 'node.py:3: the helper cannot run echo' python_echo 'async def' pass
check 'so is a thread' says 1 '^Warning: node.py:4: threading.Timer is not' python_echo def 'Timer(1000, print).start()'
check 'a warning costs no point' python_echo def \
	'time.time(); helper.reply(src, body, {"type": "echo_ok", "echo": body["echo"]})'

if command -v node >/dev/null; then
	begin javascript js && simulated && ordinary
	check 'a handler awaits' js_echo 'await new Promise((go) => sleep(go, 20)); await helper.sleep(5)'
	check 'a wrong argument has its line' says 1 'node\.js:3:' js_echo 'helper.after(() => {}, 500)'
	check 'a failure shows a warning' says 1 'Warning from n.: node\.js:4: "echo" is a Set' js_echo 'body.echo = new Set()'
	check 'so does a crash' says 1 'Warning from n.: node\.js:3: helper.rpc returns a promise' \
		js_echo 'helper.rpc("lin-kv", { type: "read", key: 1 }).value.length'
	check 'a returned reply is named' says 1 'Warning from n.: the handler of "echo" returned' js_echo 'return { type: "echo_ok" }'
	check 'a warning fails no run' says 0 . js_echo 'helper.send(helper.me, { type: "x", in_reply_to: 0, mean: NaN })'
	check 'and a pass does not show it' lacks Warning
	check "a program for Maelstrom's library passes" demo_echo
	check 'a file is named' says 1 '^Warning: node.js:3: require\("fs"\) is not' js_echo 'return require("fs")'
else
	echo 'skipped the helper for JavaScript: no node'
fi

about='helper for c: '
states() {
	printf '{"now":0,"wall":0,"stored":[],"watched":%s,"src":"c0","dest":"n0","body":%s}\n' "$1" \
		'{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}' | EDDY_SEED=1 "$build/bin/g-set" 2>&1 | grep -c '^@state '
}
check 'a node describes itself only if it is watched' test "$(states true) $(states false)" = '1 0'
check 'an alarm is named' says 1 '^Warning: node.c:3: alarm is not' c_with_alarm
check 'but no comment' lacks 'clock_gettime is not'

command -v go >/dev/null || skip_rest 'the helper for Go: no go'
begin go go && simulated && ordinary
if [ -n "${ALL:-}" ]; then
	cp tests/programs/labs/broadcast/break-*.txt "$me"
	check 'the lab can be solved' says 0 '^100 of 100' "$eddy" lab --in "$me"
fi
if bwrap --unshare-all --ro-bind / / --proc /proc env PATH=/usr/local/bin:/usr/bin:/bin go version >/dev/null 2>&1; then
	check 'in the sandbox, too' "$eddy" lab --in "$me" --stage 1 --confine sandbox
	check 'with the order of maps fixed' expect 1 grep 'order of maps' "$me/eddy-results/details.txt"
else
	echo "skipped ${about}the sandbox: no bubblewrap, no namespaces, or no Go in /usr"
fi
sed 's/s\.Go(func() { s.tell(neighbour) })/go func(string) { time.Sleep(time.Hour) }(neighbour)/' \
	tests/programs/labs/helpers/node.go >"$me/node.go"
check "a goroutine of one's own is named" says 1 'use n.Go' "$eddy" lab --in "$me" --stage 2
check 'with its sleep' grep -q '^Warning: node.go:[0-9]*: time.Sleep is not' "$said"
finish
