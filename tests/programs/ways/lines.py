#!/usr/bin/env python3
"""An echo node that prints its replies in the way that its argument names, for lines.sh.

A way is a function of a request and its correct reply. It returns the text to print. The first request to each node
gets the correct reply, and so does a request that was passed on.
"""

import json
import sys

NOTE = {"type": "note"}  # a body that nobody answers


def line(message, **changes):
    return json.dumps(message | changes) + "\n"


def note(reply, **changes):
    return line(reply, **{"dest": reply["src"], "body": NOTE} | changes)


def peer(reply):
    return "n1" if reply["src"] == "n0" else "n0"


def passed(request, **changes):
    return line(request, body=request["body"] | {"passed": True}, **changes)


WAYS = {
    # Lines that Maelstrom delivers.
    "plain": lambda _, reply: line(reply),
    "blanks": lambda _, reply: " \t" + line(reply).replace("\n", " \t\n"),
    "crlf": lambda _, reply: line(reply).replace("\n", "\r\n"),
    "cr-between": lambda _, reply: note(reply).replace("\n", "\r") + line(reply),
    "own-id": lambda _, reply: line(reply, id=7),
    "no-body": lambda _, reply: line({"src": reply["src"], "dest": peer(reply)}) + line(reply),
    "pairs": lambda _, reply: json.dumps(list(reply.items())) + "\n",
    "pairs-in-body": lambda _, reply: line(reply, body=list(reply["body"].items())),
    "trailing-text": lambda _, reply: line(reply).replace("\n", " sent {it}\n"),
    # Lines of which it drops a part.
    "glued-note": lambda _, reply: line(reply).strip() + note(reply),
    "glued-reply": lambda _, reply: note(reply).strip() + line(reply),
    "glued-by-comma": lambda _, reply: line(reply).strip() + ", " + note(reply),
    # Lines after which it ignores the node.
    "empty": lambda _, reply: "\n" + line(reply),
    "two-crs": lambda _, reply: note(reply).replace("\n", "\r\r\n") + line(reply),
    "log": lambda _, reply: "working\n" + line(reply),
    "log-before": lambda _, reply: "sending " + line(reply),
    "number": lambda _, reply: "5\n" + line(reply),
    "array": lambda _, reply: json.dumps([reply]) + "\n" + line(reply),
    "indented": lambda _, reply: json.dumps(reply, indent=1).replace("\n }", "}") + "\n" + line(reply),
    "other-key": lambda _, reply: note(reply, time=1) + line(reply),
    "text-as-id": lambda _, reply: note(reply, id="7") + line(reply),
    "text-as-body": lambda _, reply: note(reply, body="note") + line(reply),
    "number-as-dest": lambda _, reply: note(reply, dest=1) + line(reply),
    # Addresses that exist.
    "self-to-self": lambda request, reply: passed(request, src=reply["src"]),
    "self-to-peer": lambda request, reply: passed(request, src=reply["src"], dest=peer(reply)),
    "client-to-self": lambda request, _: passed(request),
    "client-to-peer": lambda request, reply: passed(request, dest=peer(reply)),
    "client-to-service": lambda request, reply: note(reply, src=request["src"], dest="lin-kv") + line(reply),
    "client-to-client": lambda request, reply: line(reply, src=request["src"]),
    "peer-to-self": lambda request, reply: passed(request, src=peer(reply)),
    "peer-to-client": lambda _, reply: line(reply, src=peer(reply)),
    "service-to-self": lambda request, _: passed(request, src="lin-kv"),
    "service-to-client": lambda _, reply: line(reply, src="seq-kv"),
    "unswapped": lambda request, reply: passed(request | {"body": request["body"] | reply["body"]}),
    # Addresses that do not. The client c0 has sent an init, and is gone.
    "unknown-src": lambda _, reply: note(reply, src="n9") + line(reply),
    "unknown-dest": lambda _, reply: note(reply, dest="n9") + line(reply),
    "empty-dest": lambda _, reply: note(reply, dest="") + line(reply),
    "future-client": lambda _, reply: note(reply, dest="c999") + line(reply),
    "gone-src": lambda _, reply: note(reply, src="c0") + line(reply),
    "gone-dest": lambda _, reply: note(reply, dest="c0") + line(reply),
}

if sys.argv[1] == "--list":
    print("\n".join(WAYS))
    sys.exit()
way = WAYS["plain"]
for text in sys.stdin:
    request = json.loads(text)
    body = request["body"]
    if body.get("type") in (None, "note"):
        continue
    client = body.setdefault("client", request["src"])
    answer = {"type": "init_ok"} if body["type"] == "init" else {"type": "echo_ok", "echo": body["echo"]}
    reply = {"src": request["dest"], "dest": client, "body": answer | {"in_reply_to": body["msg_id"]}}
    sys.stdout.write(line(reply) if "passed" in body else way(request, reply))
    sys.stdout.flush()
    if body["type"] != "init":
        way = WAYS[sys.argv[1]]
