#!/bin/sh
#
# What a failure's screen shows of a program in Python or JavaScript. tests/scripts/more/newest/runtimes.sh repeats this
# with their newest versions.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='state: '
. tests/programs/source/lib.sh
needs_tracing

shapes --bin ./shapes.py
has_change 'attributes' 'replica.role = Role.LEADER, was Role.FOLLOWER' 'replica.log[0].term = 2, was 1'
has_change 'a cycle' 'replica.log[0] = {owner: <replica>, term: 1}' "table[('k', 1)] = [1, <table>], was [1]"
has_change 'sets' 'seen = {3}, was {}' 'seen gains {...' 'seen loses {3}'
has_change 'a queue' "queue = ['job'], was []"
has_change 'a huge list' "table['huge'] = [0, 1, 2..." 'step = 16, was 15'
check 'a variable of main(), with its line' \
	has_line "step = 4, was 3.*:[0-9, ]*$(line_of shapes.py COUNTS)" changes
check 'but none that serves one message' lacks ': (line|message|body|echo)\b' changes
tells_peers hidden

about='state: '
check 'a reply that is dropped' says 1 . "$eddy" sim -w g-set --node-count 2 --time-limit 3 --bin ./spread.py -- drops
check 'says so' under 2 'n0 -> n1 +pull +pull_ok \{values: \[[0-9]+\]\}' 'n0 at the reply: changed no global variable'

"$eddy" lab start echo --lang python --out bob >/dev/null && cat >bob/node.py <<'EOF'
import helper

texts = []


def handle(src, body):
    texts.append(len(texts))
    helper.reply(src, body, {"type": "echo_ok", "echo": body["echo"] if len(texts) != 2 else None})


helper.run({"echo": handle}, lambda records: None)
EOF
check 'a lab in Python' says 1 '^ +n[0-9]: texts = \[0, 1\], was \[0\]' sh -c "cd bob && '$eddy' lab"
check 'has nothing of the helper' lacks 'helper\..*, was'

cat >bound.py <<'EOF'
#!/usr/bin/env python3
import json, sys
class Node:
    def __init__(self):
        self.count = 0
    def handle(self, m):
        self.count += 1
        body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "echo": 0}
        print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
def run(handle):
    for line in sys.stdin:
        handle(json.loads(line))
run(Node().handle)
EOF
chmod +x bound.py
check 'an object that only a method holds' says 1 'self\.count = 2, was 1' "$eddy" sim echo ./bound.py --node-count 1 --time-limit 2

cat >crowns.py <<'EOF'
#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "echo": m["body"].get("echo")}
    if body["echo"]:
        print("@claim crown = " + m["dest"], file=sys.stderr)  # CLAIMS
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
EOF
chmod +x crowns.py
check 'a claim is broken' says 1 'claims crown = n1' "$eddy" sim echo ./crowns.py --node-count 2 --time-limit 2
check 'at this line' points_at crowns.py CLAIMS 'makes this claim'

if has node; then
	check 'a request is dropped after an await' echoes 1 --bin ./awaits.js
	check 'the lines behind that have run' has_line "^ +$(line_of awaits.js COUNTS) \\* "
	check 'up to the return' points_at awaits.js RETURNS 'gets as far as here'
fi
finish
