#!/usr/bin/env python3
"""A first node in Python. It answers with the wrong text."""
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = body["type"]
    elif body["type"] != "init":
        continue
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
