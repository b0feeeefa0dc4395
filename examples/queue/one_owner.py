#!/usr/bin/env python3
"""A right node for the queue: the first node owns it, and the others pass requests and replies on.

Nothing is sent twice, so nothing is done twice. Clients that are cut off from the owner get no answer.
"""
import json
import sys
from collections import deque
from typing import Any

Json = dict[str, Any]
queue: deque[int] = deque()
me = owner = ""


def send(dest: str, body: Json) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def perform(request: Json) -> Json:
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "enqueue":
        queue.append(request["element"])
        return reply
    if not queue:
        return {**reply, "type": "error", "code": 20, "text": "the queue is empty"}
    return {**reply, "element": queue.popleft()}


for message in map(json.loads, sys.stdin):
    src, body = message["src"], message["body"]
    if body["type"] == "init":
        me, owner = body["node_id"], body["node_ids"][0]
        send(src, {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["type"] == "forward":
        send(src, {"type": "result", "client": body["client"], "reply": perform(body["request"])})
    elif body["type"] == "result":
        send(body["client"], body["reply"])
    elif me == owner:
        send(src, perform(body))
    else:
        send(owner, {"type": "forward", "client": src, "request": body})
