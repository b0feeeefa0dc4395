#!/usr/bin/env python3
"""A broadcast for `make bench`. It passes each new value on to its neighbours, and logs what it receives."""
import json
import sys

values = {}
neighbours = []


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    print("Received", line, end="", file=sys.stderr, flush=True)
    message = json.loads(line)
    src, me, body = message["src"], message["dest"], message["body"]
    reply = {}
    if body["type"] == "topology":
        neighbours = body["topology"][me]
    elif body["type"] == "read":
        reply["messages"] = list(values)
    elif body["type"] == "broadcast" and body["message"] not in values:
        values[body["message"]] = True
        for neighbour in neighbours:
            if neighbour != src:
                send(me, neighbour, type="broadcast", message=body["message"])
    if "msg_id" in body:
        send(me, src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)
