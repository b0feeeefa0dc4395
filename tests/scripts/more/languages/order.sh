#!/bin/sh
#
# A screen lists each function once, and ends with the line that decides. Its last lines quote a crash, and its commands
# build the same program again.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='order: '
needs_tracing
. tests/programs/source/lib.sh

tells() { tr -s ' \n' '  ' <"$said" | grep -E "$1" || { cat "$said" && return 1; }; }
# is_last TEXT: no heading follows the line with this text.
is_last() {
	awk -v text="$1" 'index($0, text) && / \| / { seen = 1 } seen && /^(n[0-9]+ ran|and in) / { exit 1 } END { exit !seen }' \
		"$said" || { cat "$said" && return 1; }
}

cat >divides.py <<'END'
#!/usr/bin/env python3
import json
import sys

share = 0
unused = 1


def divide(total):
    return total // share  # FAILS


def measure(text):
    return len(text)


def on_echo(body):
    return divide(measure(body["echo"]))


for line in sys.stdin:
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    if m["body"].get("echo", "").endswith("7"):
        on_echo(m["body"])
    if "echo" in m["body"]:
        body["echo"] = m["body"]["echo"]
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
END
chmod +x divides.py
check 'a crash' says 255 . "$eddy" sim echo ./divides.py --node-count 3 --rate 30 --time-limit 3 --nemesis partition
check 'is shrunk' has_line 'shrunk to 1 node and 1 operation\.'
check 'has callers before callees' tells 'in sys\.stdin.* def on_echo.* def measure'
check 'ends with its line' is_last FAILS
check 'which is marked' points_at divides.py FAILS 'is the line of the error below'
check 'shows where its variable was first set' has_line '\* \| share = 0'
check 'and no other variable' lacks 'unused = 1'
check 'the last lines quote the error and its line' tells \
	"CRASHED\\. .*\"ZeroDivisionError: [^\"]*\", at divides\\.py:$(line_of divides.py FAILS)\\. Next"
check 'also in real time' says 255 . "$eddy" test echo ./divides.py --node-count 1 --rate 200 --time-limit 2
check 'where the report tells' tells "\"ZeroDivisionError: [^\"]*\", at divides\\.py:$(line_of divides.py FAILS)\\."

if has go; then
	cat >stuck.go <<-'END'
		package main

		import (
			"encoding/json"
			"os"
		)

		type message = map[string]any

		func main() {
			inbox, audit := make(chan message), make(chan any, 2)
			record := func(echo any) {
				audit <- echo // FULL
			}
			go serve(inbox, record)
			for in := json.NewDecoder(os.Stdin); ; {
				var m message
				if in.Decode(&m) != nil {
					return
				}
				go pass(inbox, m)
			}
		}

		func pass(inbox chan message, m message) {
			inbox <- m // QUEUES
		}

		func serve(inbox chan message, record func(any)) {
			for m := range inbox {
				body := m["body"].(message)
				reply := message{"type": body["type"].(string) + "_ok", "in_reply_to": body["msg_id"]}
				if echo := body["echo"]; echo != nil {
					reply["echo"] = echo
					if len(os.Args) > 1 {
						reply["echo"] = "another"
					}
				}
				json.NewEncoder(os.Stdout).Encode(message{"src": m["dest"], "dest": m["src"], "body": reply})
				if reply["echo"] != nil {
					record(reply["echo"])
				}
			}
		}
	END
	check 'a request behind a goroutine that is stuck' echoes 1 --bin stuck.go
	check 'shows where it waits' points_at stuck.go QUEUES 'waits here'
	check 'and where that goroutine does' points_at stuck.go FULL 'waits here'
	check 'in the end' is_last FULL
	check 'a closure that runs in a row' echoes 1 --bin stuck.go -- wrong
	check 'is listed under the name of its function' has_line '^main \(stuck\.go:[0-9]+\) ran at row 1:$'
fi

cat >choice.c <<'END'
#include "node.h"

static void
handle_echo(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, KEY)));
}

static const struct route routes[] = {{"echo", handle_echo}, {}};
const struct program choice_program = {.name = "choice", .summary = "echo", .routes = routes};
END
check 'a program that CFLAGS makes wrong' says 1 '^Replay' env CFLAGS='-DKEY="type" -O1' \
	"$eddy" sim echo ./choice.c --node-count 1 --time-limit 1 --seeds 2 --store chosen
for label in Replay Debug; do
	check "the command after $label has them" has_line "^$label +CFLAGS='-DKEY=\"type\" -O1' "
done
replay=$(sed -n 's/^Replay *//p' "$said")
check 'and fails again' says 1 'echo_ok \{echo: "echo"\}' env -u CFLAGS sh -c "$replay"

sed -i 's/^\tnode_reply/\tassert(m == NULL);\n&/; 1i #include <assert.h>' choice.c
check 'an assertion' says 255 . env CFLAGS=-DKEY=NULL "$eddy" sim echo ./choice.c --node-count 1 --time-limit 1
check 'has its line in the last sentence' tells 'CRASHED\. .*, at choice\.c:7\. '
printf '#include <assert.h>\nint main(int count, char **words) { assert(count == 0); }\n' >asserts.c
check 'so does one of the C library' cc -g -o asserts asserts.c
check 'which crashes' says 255 . "$eddy" test echo ./asserts --node-count 1 --time-limit 1
check 'and is quoted' tells 'CRASHED\. .*"[^"]*asserts\.c:2: [^"]*count == 0[^"]*"'
finish
