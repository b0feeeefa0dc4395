#!/usr/bin/env python3
"""Logs with a key of lin-kv for each message. With the argument "skips" a poll reads on behind a missing message.

With "dawdles" after it, some appends take longer, so that a long run skips a message even without faults.
"""
import json
import sys
from typing import Any, Generator

Body = dict[str, Any]
Task = Generator[Body, Body, Body]  # yields requests to lin-kv, gets their replies, and returns its own reply
skips = "skips" in sys.argv
dawdles = "dawdles" in sys.argv
tasks: dict[int, tuple[Task, Body]] = {}


def append(key: str, message: int) -> Task:
    while True:
        end = (yield {"type": "read", "key": [key]}).get("value", 0)
        swap = {"type": "cas", "key": [key], "from": end, "to": end + 1, "create_if_not_exists": True}
        if (yield swap)["type"] == "cas_ok":
            for _ in range(12 if dawdles and end % 3 == 1 else 0):
                yield {"type": "read", "key": [key]}
            yield {"type": "write", "key": [key, end], "value": {"msg": message}}
            return {"offset": end}


def poll(offsets: dict[str, int]) -> Task:
    logs: dict[str, list[list[int]]] = {}
    for key, first in offsets.items():
        end = (yield {"type": "read", "key": [key]}).get("value", 0)
        for offset in range(first, end):
            entry = yield {"type": "read", "key": [key, offset]}
            if entry["type"] == "read_ok":
                logs.setdefault(key, []).append([offset, entry["value"]["msg"]])
            elif not skips:
                break
    return {"msgs": logs}


def serve(body: Body) -> Task:
    if body["type"] == "send":
        return (yield from append(body["key"], body["msg"]))
    if body["type"] == "poll":
        return (yield from poll(body["offsets"]))
    return {"offsets": {}} if body["type"] == "list_committed_offsets" else {}


for number, line in enumerate(sys.stdin):
    got = json.loads(line)
    is_reply = "in_reply_to" in got["body"]
    task, asked = tasks.pop(got["body"]["in_reply_to"]) if is_reply else (serve(got["body"]), got)
    try:
        dest, out = "lin-kv", {**(task.send(got["body"]) if is_reply else next(task)), "msg_id": number}
        tasks[number] = task, asked
    except StopIteration as done:
        dest = asked["src"]
        out = {**done.value, "type": asked["body"]["type"] + "_ok", "in_reply_to": asked["body"]["msg_id"]}
    print(json.dumps({"src": got["dest"], "dest": dest, "body": out}), flush=True)
