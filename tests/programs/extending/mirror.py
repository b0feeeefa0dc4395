#!/usr/bin/env python3
"""An echo node that turns each whole message round. n1 first passes its clients' messages on to n0. It logs sessions."""
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "echo":
        print("session", message.get("session"), file=sys.stderr, flush=True)
    if body["type"] == "init":
        message["body"] = {"type": "init_ok", "in_reply_to": body["msg_id"]}
    elif message["dest"] == "n1":
        print(json.dumps(message | {"dest": "n0"}), flush=True)
        continue
    else:
        body.update(type="echo_ok", in_reply_to=body["msg_id"])
    print(json.dumps(message | {"src": message["dest"], "dest": message["src"]}), flush=True)
