#!/usr/bin/env python3
"""A counter with bookkeeping, whose ninth add counts twice. Its argument `tells` lets it gossip, with receipts."""
import json
import sys

total = last_id = deadline = 0
waiting = {}
phase = "even"


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body, more = message["body"], {}
    if body["type"] == "init":
        me, peers = body["node_id"], body["node_ids"]
    elif body["type"] == "add":
        last_id += 1
        deadline += 1000 + last_id
        waiting = {f"request {last_id}": "open"}
        phase = "odd" if phase == "even" else "even"
        total += body["delta"] * (2 if last_id == 9 else 1)
        if "tells" in sys.argv:
            send(peers[1], type="news", what="nothing")
    elif body["type"] == "read":
        more = {"value": total}
    elif body["type"] == "news":
        send(message["src"], type="receipt", what="nothing")
    if "msg_id" in body:
        send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)
