#!/usr/bin/env python3
"""An echo. Its argument says what else it does at its third request: values, crash or print."""
import json
import sys

VALUES = [None, True, -1, 63, 64, -4097, 2**31, -(2**40), 2**63 - 1, 2**70, 0.0, 1.0, -2.5e-7, "", "Grüße 日本 😀 \0 <b>",
          "x" * 70000, list(range(40)), {}, {"a/b": {"": [[]], "7": 7}}, {f"k{i}": i for i in range(50)}]
count = 0
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    if body["type"] == "note":
        continue
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
        count += 1
    if count == 3 and me == "n0":
        if sys.argv[1] == "crash":
            print(body["missing"])
        if sys.argv[1] == "print":
            print("third request")
        for value in VALUES if sys.argv[1] == "values" else []:
            print(json.dumps({"src": me, "dest": "n1", "body": {"type": "note", "value": value}}))
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
