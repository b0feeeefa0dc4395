#!/usr/bin/env python3
"""shouter.py PLACE: an echo node with control characters in one place: log, exit, stdout, error, reply, type or key."""
import json
import sys

PLACE = sys.argv[1]
TEXT = "SHOUT\x1b[31m\x07\x08\r\x7f\x9b1m"
BYTES = TEXT.encode() + b"\x9b\xff\xe2\x82\n"  # the last four are not UTF-8

for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
        if PLACE in ("log", "exit"):
            sys.stderr.buffer.write(BYTES)
            sys.stderr.buffer.flush()
        if PLACE == "exit":
            sys.exit(1)
        if PLACE == "stdout":
            sys.stdout.buffer.write(BYTES)
        reply |= {
            "error": {"type": "error", "code": 13, "text": TEXT},
            "reply": {"echo": TEXT},
            "type": {"type": TEXT},
            "key": {TEXT: 1},
        }.get(PLACE, {})
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
