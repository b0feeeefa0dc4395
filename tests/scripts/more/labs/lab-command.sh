#!/bin/sh
#
# `eddy lab` as students and teachers meet it: hints, wrong answers, bad input, a class, and the hand-out.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='eddy lab: '

# begin LAB LANGUAGE [FOLDER]: starts a lab in $me.
begin() {
	me=${3:-"$scratch/it's \$my $1 in $2"}
	"$eddy" lab start "$1" --lang "$2" --out "$me" >/dev/null
}

# refuses PATTERN WORDS...
refuses() {
	pattern=$1
	shift
	check "refuses: $pattern" says 254 "$pattern" "$eddy" lab "$@"
}

# answer STAGE FILE REASON LINE...: with these lines in the file, the stage must fail for this reason.
answer() {
	stage=$1 file=$2 reason=$3
	shift 3
	printf '%s\n' "$@" >"$me/$file"
	check "$reason" fails_at "$stage" "$reason" --in "$me" --stage "$stage"
}

# After a kill, another node's message may come before init. The solution of unique-ids must still find its record.
remembers() {
	"$eddy" lab --in "$me" --stage 1 && printf '{"now":0,"wall":0,"dest":"n0",%s}\n' \
		'"stored":[20],"src":"n1","body":{"type":"time","time":1}' \
		'"src":"c0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}' \
		'"src":"c1","body":{"type":"generate","msg_id":1}' |
		EDDY_SEED=1 "$me/eddy-results/build/node/program" --data-dir disk | grep '"id": *42'
}

# ---- a student --------------------------------------------------------------

begin echo python
check 'later stages are locked' says 1 'locked: 2 .* \(30\), 3 ' "$eddy" lab --in "$me" --junit "$scratch/junit.xml"
check 'and skipped for JUnit' test "$(grep -o -e '<skipped' -e '<failure' "$scratch/junit.xml" | tr -d '\n')" = \
	'<failure<skipped<skipped<failure'
check 'unless all are asked for' says 1 '^ 3 .* 0/20 ' "$eddy" lab --in "$me" --all --minimise-budget 0
check 'a failure has its page' test -s "$me/eddy-results/runs/latest/report.html"
answer 1 node.py 'does not build' 'def'
answer 1 node.py '<<crash-exited status=1>> <<crash-while-handling>> an echo' 'import helper' \
	'helper.run({"echo": lambda src, body: 1 / 0})'
answer 1 node.py '<<never-replied node=n0 request=an echo>>' 'import helper' 'helper.run({"echo": print})'
answer 1 node.py 'malformed reply: its type is not echo_ok' 'import helper' 'helper.run({"echo": lambda s, b: helper.reply(s, b, {"type": "ok"})})'
answer 1 node.py '<<budget-no-service>>' 'import helper as h' \
	'h.run({"echo": lambda s, b: h.reply(s, b, {**b, "type": "echo_ok"}), "ts_ok": print},' \
	'      lambda records: h.after(100, lambda: h.send("lin-tso", {"type": "ts", "msg_id": 1})))'
echo 'import signal; signal.pause()' >"$me/node.py"
check 'a stage has a limit of time' fails_at 1 'no result after 1 s' --in "$me" --stage-limit 1
for count in 1 2 2; do
	check "$count free hints" test "$("$eddy" lab hint --in "$me" | grep -c '^  [1-3]\. ')" -eq $count
done
solve echo py "$me"
check 'they cost nothing' says 0 '^100 of 100' "$eddy" lab --in "$me"
check 'the last hint' says 0 '^  3\. ' "$eddy" lab hint --in "$me" --stage 2 --pay
check 'costs points' says 0 '^94 of 100' "$eddy" lab --in "$me"
printf 'pass\n\npass\n' >>"$me/repair.py"
check 'a repair may change three lines' "$eddy" lab --in "$me" --stage 4
echo pass >>"$me/repair.py"
check 'but not four' fails_at 4 '4 lines' --in "$me" --stage 4
answer 4 repair.py '<<crash-exited>>' 'import node'
answer 1 node.c 'both node.c and node.py' ''

refuses 'exists already' start echo --out "$me"
refuses 'no lab' start nothing
refuses 'one of c go javascript python' start echo --lang cobol
refuses 'not the folder of a lab' --in "$scratch"
refuses 'from 1 to 4' --in "$me" --stage 5
refuses 'does not apply to this command' list --pay
refuses 'needs --lab' grade "$scratch"
refuses 'needs --run' --in "$me" --stage 1 --with-seed 7
refuses 'not empty' grade "$scratch" --lab echo --secret ''

begin broadcast python
answer 5 break-5.txt "break-5.txt:2: a second 'run'" '# mine' 'run -w echo --node echo'
answer 5 break-5.txt "does not allow the fault 'kill'" 'op 1 0 broadcast 1' 'fault 2 start kill - {"n0" []}'
answer 5 break-5.txt 'the limit is 4' "$(seq -f 'op %g 0 read nil' 5)"
answer 5 break-5.txt 'the limit is 120' 'op 1000000 0 read nil'
answer 5 break-5.txt "not allow 'choice' or 'final' lines" 'op 1 0 broadcast 1' 'final 1.01 1 read nil'
seed() { "$eddy" lab -v --minimise-budget 0 --in "$me" "$@" | grep -o -e '--seed [0-9]*'; }
check 'a secret gives seeds of its own, always the same' test "$({
	seed && seed --secret a && seed --secret a && seed --secret b
} | uniq -c | awk '{ printf "%s", $1 }')" = 121

answer 5 break-5.txt 'put - before the map' 'fault 0 start partition {"n0" ["n1"]}'
answer 5 break-5.txt "does not allow the fault 'timer'" 'op 1 0 broadcast 1' 'fault 2 timer n0'
answer 5 break-5.txt "'drop' between a node and a service" 'op 1 0 broadcast 1' 'fault 2 drop n0 lin-kv 0'
answer 5 break-5.txt "break-5.txt:5: 'cut' takes two" '# mine' 'format 2' 'run --nonsense' inspect 'fault 0 cut n0'
answer 5 break-5.txt 'mystery program survives' 'format 2' 'run -w echo --node broken:echo-wrong' 'op 1 0 broadcast 1'
answer 5 break-5.txt 'the limit is 120' 'format 2' run 'end 500' 'op 1 0 broadcast 1'

playable=$me/eddy-results/scenario
rm "$playable" && : >"$me/break-5.txt"
check 'an empty answer can be played' says 1 'eddy play .*eddy-results/scenario' "$eddy" lab --in "$me" --stage 5
{ grep -v '^end' "$playable" && printf '%s\n' 'end 60' 'op 1 0 broadcast 7' 'fault 0 cut n0 n1'; } >"$me/break-5.txt"
check 'against the mystery program' says 1 '^hash' "$eddy" sim --replay "$me/break-5.txt"
played=$(grep '^hash' "$said")
check 'what was played is an answer' "$eddy" lab --in "$me" --stage 5
check 'and is the graded run' says_text 1 "$played" "$eddy" sim --replay "$playable"

# slip STAGE SED ADVICE: the solution with this change must fail, with this advice.
slip() {
	solve unique-ids c "$me" && sed "$2" "$me/node.c" >"$scratch/slip" && cp "$scratch/slip" "$me/node.c"
	check "advice: $3" says 1 "$3" "$eddy" lab --in "$me" --stage "$1"
}
begin unique-ids python && solve unique-ids py "$me"
check 'a message before init, in Python' remembers
begin unique-ids c && solve unique-ids c "$me"
check 'a message before init, in C' remembers
slip 1 's/s:I}/s:d}/' 'node.c:[0-9]+: json_pack'
slip 5 's/{"time", handle/{"tim", handle/' 'dropped time from n[0-9]: unknown type'

# one_value FLAGS...: the row of stage 4, the explanation below it and the files must all name the same value.
one_value() {
	lost=$(tests/tools/sentences/sentences.sh regex -E '<<missing-value value=[0-9]* how=acknowledged node=n[0-9]*>>')
	lost_in_rows=$(tests/tools/sentences/sentences.sh regex -E '<<missing-value-seen>>')
	expect 1 "$eddy" lab --in "$me" --stage 4 --junit "$scratch/junit.xml" "$@" >"$scratch/marked" &&
		cat "$scratch/marked" "$me/eddy-results/marks.json" "$scratch/junit.xml" |
		grep -o -E "$lost" | uniq -c | tee "$scratch/values" &&
		[ "$(wc -l <"$scratch/values")" -eq 1 ] && [ "$(grep -c -E "$lost|$lost_in_rows" "$scratch/marked")" -ge 2 ]
}
begin broadcast python "$scratch/forgetful"
printf '%s\n' 'import helper as h' 'values = set()' \
	'def add(s, b): values.add(b["message"]); h.reply(s, b, {"type": "broadcast_ok"})' \
	'h.run({"broadcast": add, "topology": lambda s, b: h.reply(s, b, {"type": "topology_ok"}),' \
	'       "read": lambda s, b: h.reply(s, b, {"type": "read_ok", "messages": sorted(values)})})' >"$me/node.py"
check 'a row and its explanation have one witness' one_value --minimise-budget 0
unshrunk=$(awk '{ print $3 }' "$scratch/values")
check 'also after shrinking' one_value --minimise-budget 3600
check 'which has led to another one' test "$(awk '{ print $3 }' "$scratch/values")" != "$unshrunk"

begin members python
answer 4 break-4.txt 'even the correct program' 'op 1 0 members nil'

begin unique-ids javascript
right=tests/programs/labs/unique-ids/judge-4.edn
answer 4 judge-4.edn 'weaker model forbids' "$(sed 's/:value 6/:value 7/' $right)"
answer 4 judge-4.edn 'no partner' "$(sed 4d $right)"
answer 4 judge-4.edn 'out of order' "$(cat $right $right)"
answer 4 judge-4.edn 'line 1' '{:process}'
solve unique-ids js "$me"
{ printf '\357\273\277' && awk '{ print $0 "\r" }' $right; } >"$me/judge-4.edn"
check 'files from Windows' "$eddy" lab --in "$me" --stage 4
if command -v node >/dev/null; then
	check 'a message before init, in JavaScript' remembers
	check 'JavaScript keeps its records' says 0 ': 0 of 1 failed' "$eddy" lab --in "$me" --stage 3 --run 1 --rates 1
else
	echo 'skipped a lab in JavaScript: no node'
fi

begin unique-ids python "$scratch/judged"
cp tests/programs/labs/unique-ids/judge-4.edn "$me"
check 'a failed build stage leaves the other tasks their points' says 1 '^15 of 100' "$eddy" lab --in "$me"
check 'and its own run in place' grep -q 'not written yet' "$me/eddy-results/runs/latest/messages.jsonl"

# With this secret, a full message of the reference follows a silence.
begin causal python
check "the runtime's own stamp does not count as bytes of a message" \
	"$eddy" lab --in "$me" --node lab:causal --stage 4 --secret r7

# ---- a teacher's own lab ----------------------------------------------------

own=$scratch/own
mkdir "$own"
sed -n '/^    week /,/^[A-Z|]/s/^    //p' docs/reference/labs.md >"$scratch/stages"
cp "$scratch/stages" "$own"
for language in c python; do
	begin "$own" $language "$own-$language"
	check "the lab in docs/reference/labs.md runs, in $language" fails_at 1 'n[0-9] ' --in "$me"
done
check 'and can be passed' "$eddy" lab --in "$me" --node g-set
printf '{"lab": "%s"}\n' "$own" >"$me/lab.json" # so that it follows the changes below

# stages LINE...: gives that lab these lines.
stages() { printf '%s\n' 'week 1 Mine' "$@" >"$own/stages"; }
# mistake PATTERN LINE...: the lab must be refused before any stage runs, although the skeleton fails the first.
mistake() {
	mistake_pattern=$1
	shift
	stages 'build 10 first' 'run -w g-set' "$@"
	refuses "own/stages:$mistake_pattern" --in "$me"
}
mistake '6: expected a number from 1 to 10000' 'build 10 x' 'run -w g-set' 'seeds 10001'
mistake "5: there is no figure 'mesage-bytes'.* message-bytes" 'build 10 x' 'run -w g-set mesage-bytes<=500'
refuses 'own/stages:5: ' grade "$scratch" --lab "$own" --out "$scratch/no-marks"
mistake "5: there is no figure 'term-count'" 'build 10 x' 'run -w g-set lost-count<=0 term-count>=2'
mistake "5: 'peers' is neither" 'build 10 x' 'run -w g-set peers 3'
mistake '4: unknown flag --rat3' 'flags --rat3 5' 'build 10 x' 'run -w g-set'
mistake "4: there is no figure 'per'" 'flags per<=1' 'build 10 x' 'run -w g-set'
mistake "6: --nemesis: 'kil' is not one of" 'flags --rate 5' 'build 10 x' 'run -w g-set --nemesis kil'
mistake '5: leave out --seeds' 'build 10 x' 'run -w g-set --seeds 1..9'
mistake "7: there is no program 'g-sett'" 'break 10 x' 'run -w g-set' 'most 3' 'programs g-set g-sett'
mistake '4: eddy has no reference' 'break 10 x' 'run -w g-set' 'most 3'
mistake '4: there is nothing to repair' 'repair 10 x' 'run -w g-set' 'most 3'
mistake "6: this model knows no anomaly 'G2-iten'" 'judge 10 x' 'allows -w bank' 'forbids -m list-append G2-iten' 'most 3'
mistake "4: a lab has one 'without' line, before" 'without raft.h'
mistake '5: leave out --budgets' 'build 10 x' 'run -w g-set --budgets peers=1'
stages 'without raft.h rafts.h' 'build 10 x' 'run -w g-set'
refuses "own/stages:2: eddy has no library 'rafts.h'" --in "$me"
stages 'without algorithms except rafts.h' 'build 10 x' 'run -w g-set'
refuses "own/stages:2: eddy has no library 'rafts.h'" --in "$me"
stages 'without algorithms gossip.h replication.h' 'build 10 x' 'run -w g-set --time-limit 1'
check 'a lab of release 0.4 may name a library that is gone' says 0 '^10 of 10' "$eddy" lab --in "$me" --node g-set

stages 'build 10 none' 'run -w g-set --time-limit 1' 'build 10 one' 'run -w g-set --time-limit 1' 'hint Only this.'
check 'a stage may have no hints' says 1 '^0 of 20 points\.$' "$eddy" lab --in "$me" --minimise-budget 0
check 'and says so' says 0 'has no hints' "$eddy" lab hint --in "$me"
check 'or fewer than three' says 0 '1\. Only this' "$eddy" lab hint --in "$me" --stage 2 --pay
check 'which are free' says 0 '^20 of 20' "$eddy" lab --in "$me" --node g-set

stages 'flags -w register --node-count 3 --time-limit 5' 'build 10 x' 'seeds 2' 'run --nemesis loss' \
	'run --swarm --nemesis loss' 'seeds 3' 'run --swarm --nemesis partition,kill --latency 5' 'seeds 20'
linked() { "$eddy" lab --in "$me" --minimise-budget 0 --node lab:register "$@"; }
check 'seeds belong to their run' test "$(linked --stage 1 --rates 1 | cut -d : -f 1 | tr '\n' ';')" = \
	'stage 1, run 1, seeds 2;stage 1, run 2, seeds 3;stage 1, run 3, seeds 20;'
check 'rates count on after a failure' says 0 ': ([2-9]|1[0-9]) of 20 failed' linked --bug 4 --stage 1 --run 3 --rates 20
check 'a later run decides, too' says 1 'The run was: .*--nemesis [a-z,]*kill' linked -v --bug 4
check 'only that run is stored' test "$(find "$me/eddy-results/runs" -name history.edn | wc -l)" -eq 1
check 'a failed stage has a cause' says 1 '^  row [0-9]+ +(the |n[0-9] is )' linked --bug 4 --minimise-budget 3600
has_true_cause() (
	export XDG_CACHE_HOME="$scratch/cache" # other tests show their failures in this directory, too
	linked --bug 4 --minimise-budget 3600 | tests/scripts/more/verdicts/causes.py "$build" -
)
check 'and it is true' has_true_cause
check 'marks do not depend on the number of jobs' test "$(linked --bug 4 --secret s --jobs 1)" = \
	"$(linked --bug 4 --secret s --jobs 4)"

stages 'flags -w lin-kv --node-count 3 --concurrency 2n --rate 20 --time-limit 120 --latency 10' 'build 10 x' \
	'run --nemesis partition --partitions one --nemesis-interval 6 stall-ms<=5000' 'seeds 3'
check 'a single server stalls' says 1 '<<budget-stall-times from=[0-9.]+ s>>' "$eddy" lab --in "$me" --node \
	broken:lin-kv-forgets
check 'which is the verdict of its page' has_line '[0-9]+ <<budget-stall>>' \
	"$me/eddy-results/runs/latest/report.html"
# Clients of a new key hear "no such key" until one of them writes it.
stages 'build 10 x' 'run -w lin-kv --node-count 1 --concurrency 2 --rate 20 --time-limit 60 stall-ms<=200'
check 'but "no such key" is no stall' "$eddy" lab --in "$me" --node broken:lin-kv-forgets

# All nodes keep their set in one file, and send no message.
stages 'build 10 x' 'run -w g-set --node-count 3 --time-limit 3 --nemesis partition'
cat >"$me/node.py" <<EOF
import helper
def add(src, body):
    with open("$scratch/shared", "a") as file:
        print(body["element"], file=file)
    helper.reply(src, body, {"type": "add_ok"})
def read(src, body):
    helper.reply(src, body, {"type": "read_ok", "value": [int(line) for line in open("$scratch/shared")]})
helper.run({"add": add, "read": read})
EOF
: >"$scratch/shared"
check 'nodes cannot share a file' says 1 'cannot write files' "$eddy" lab --in "$me"
check 'nor under limits' says 1 'cannot write files' "$eddy" lab --in "$me" --confine limits
check 'which would have fooled the checker' "$eddy" sim -q -w g-set --node-count 3 --time-limit 3 --nemesis partition \
	--bin python3 --cooperative -- "$me/node.py"

# ---- a class ----------------------------------------------------------------

class=$scratch/class
mkdir -p "$class/=empty, \"really\"" "$class/link"
begin echo python "$class/ada" && solve echo py "$me"
begin echo c "$class/dennis" && solve echo c "$me"
"$eddy" lab hint --in "$me" --stage 1 --pay >/dev/null
begin echo python "$class/lazy"
ln -s ../ada/node.py "$class/link/node.py"

# row MARKS TEXT: the CSV must have a line that begins so.
row() { check "$1 has $2" says 0 "^$2" cat "$scratch/$1/marks.csv"; }
rows() {
	row "$1" '"ada",100,100,20,30,20,30,""'
	row "$1" '"dennis",96,100,16,'
	row "$1" '"lazy",0,100,0,0,0,0,"<<echo-refused>>'
	row "$1" '"link",0,.*links are not followed'
	row "$1" "\"'=empty, \"\"really\"\"\",0,.*no source"
}

# The nosy student tries each guard, on this test's own files and listener. Its reason names what it could do.
begin echo python "$class/nosy"
grade() { python3 tests/programs/labs/nosy.py "$class" "$scratch/$1" "$eddy" lab grade "$class" --lab echo --secret secret \
	--out "$scratch/$1" --confine "$1" --junit "$scratch/class.xml"; }
check 'a class, with limits' says 0 '^6 of 6 submissions' grade limits
rows limits
check 'they alone leave much open' says 0 'could: fork read connect threads\.' \
	cat "$scratch/limits/students/nosy/report.txt"
check 'marks.json' python3 -c 'import json, sys
assert [student["points"] for student in json.load(open(sys.argv[1]))] == [0, 100, 96, 0, 0, 0]' "$scratch/limits/marks.json"
check 'JUnit' test "$(grep -o '<failure' "$scratch/class.xml" | wc -l)" -eq 4
check 'the submissions stay as they were' test ! -e "$class/ada/eddy-results"

if bwrap --unshare-all --ro-bind / / --proc /proc env PATH=/usr/local/bin:/usr/bin:/bin python3 -V >/dev/null 2>&1; then
	begin echo c "$class/includer"
	echo "#include \"$class/dennis/node.c\"" >"$me/node.c"
	check 'a class, in the sandbox' says 0 '^7 of 7 submissions' grade sandbox
	rows sandbox
	row sandbox '"includer",0,.*does not build'
	check 'it leaves nothing open' says 0 'could: \.' cat "$scratch/sandbox/students/nosy/report.txt"
else
	echo "skipped the sandbox of eddy lab grade: no bubblewrap, no namespaces, or no python3 of the system"
fi
mkdir "$scratch/bin" && printf '#!/bin/sh\necho no namespaces\nexit 1\n' >"$scratch/bin/bwrap" && chmod +x "$scratch/bin/bwrap"
check 'without a sandbox nobody is marked' says 255 'sandbox does not work: no namespaces' \
	env PATH="$scratch/bin:$PATH" "$eddy" lab grade "$class" --lab echo --out "$scratch/none"

# ---- the hand-out -----------------------------------------------------------

check 'make handout' "${MAKE:-make}" -s BUILD="$build" handout
tar -xzf "$build/eddy-handout.tar.gz" -C "$scratch"
eddy=$scratch/eddy-handout/bin/eddy
check 'no file in it has the code of the chapters on Raft' expect 1 grep -r -l -F -e 'advance_commit_index(struct' \
	-e 'start_election(struct node *n' "$scratch/eddy-handout"
check 'it has no sources but those of the labs' test -z "$(cd "$scratch/eddy-handout" &&
	find . -name nodes ! -path ./include/eddy/nodes ! -path ./share/eddy/nodes -o \
		-name tests -o -name broken -o -name '*.c' ! -path '*/lab*')"
check 'nor the tutorial, whose pages have solutions' test -z "$(find "$scratch/eddy-handout" -name tutorial)"
check 'no link leads to what it leaves out' test -z "$(harness/package/dead_links.sh "$scratch/eddy-handout/share/eddy")"
check 'no bug has a name in it' expect 1 grep -r -l -e BUG_GIVES_UP -e broken:broadcast-once \
	"$scratch/eddy-handout/bin" "$scratch/eddy-handout/lib"
for node in broadcast-plain kafka-plain txn-rw-register-plain txn-list-append-plain; do
	check "it has no $node" test -z "$(find "$scratch/eddy-handout" -name "$node*")"
	check 'nor can its eddy run that' says 254 "$node" "$eddy" sim -w "${node%-plain}" --node "$node"
	check 'nor has it a case for that' lacks "^$node " "$scratch/eddy-handout/share/eddy/workloads/${node%-plain}/cases"
done
begin broadcast c && solve broadcast c "$me"
check 'a lab can be done with it' says 0 '^100 of 100' "$eddy" lab --in "$me"
check 'its chapters have their figures' cmp workloads/broadcast/lab/lost.svg "$me/lost.svg"
check 'and their naive programs' says 0 '^Valid' "$eddy" sim -w broadcast --bin "$me/naive.c" --cooperative --time-limit 2
check 'its bugs run under numbers' fails_at 3 '<<missing-value how=acknowledged>>' --in "$me" --node lab:broadcast --bug 3
check 'its public nodes run' "$eddy" sim -q -w broadcast --node broadcast
check 'and so does a C file' "$eddy" sim -q -w broadcast --node "$me/node.c"
finish
