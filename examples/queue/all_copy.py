#!/usr/bin/env python3
"""A wrong node for the queue: each node answers from a copy of its own, and then tells the others what it did."""
import json
import sys
from typing import Any

queue: list[int] = []
me = ""
others: list[str] = []


def send(dest: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def tell_others(news: str, element: int) -> None:
    for other in others:
        send(other, {"type": news, "element": element})


for message in map(json.loads, sys.stdin):
    src, body = message["src"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        me = body["node_id"]
        others = [node for node in body["node_ids"] if node != me]
        send(src, reply)
    elif body["type"] == "enqueue":
        queue.append(body["element"])
        send(src, reply)
        tell_others("enqueued", body["element"])
    elif body["type"] == "dequeue" and queue:
        element = queue.pop(0)
        send(src, {**reply, "element": element})
        tell_others("dequeued", element)
    elif body["type"] == "dequeue":
        send(src, {**reply, "type": "error", "code": 20, "text": "the queue is empty"})
    elif body["type"] == "enqueued":
        queue.append(body["element"])
    elif body["element"] in queue:
        queue.remove(body["element"])
