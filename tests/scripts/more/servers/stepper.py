#!/usr/bin/env python3
"""txn-list-append on snapshots, which allows write skew. The node tells its statements as steps.

Its arguments add: `datagrams` to n0, `many` steps, `odd` lines. With `silent` it tells nothing. A `server` listens
on a port, a `slow` node takes 20 s to start, and a `restless` n1 wakes each millisecond until key 2 is written.
"""
import json
import os
import socket
import sys
import threading
import time
from typing import Any

lists: dict[int, list[int]] = {}


def transact(request: dict[str, Any]) -> None:
    client, number = request["src"], request["body"]["msg_id"]

    def step(text: str) -> None:
        if "silent" not in sys.argv:
            os.write(2, f"step {client} {number} {text}\n".encode("latin-1"))
        if "datagrams" in sys.argv:
            with socket.socket(type=socket.SOCK_DGRAM) as out:
                out.sendto(text.encode(), ("n0", 9))
        time.sleep(0.002)

    snapshot = dict(lists)
    step("BEGIN")
    for statement in request["body"]["txn"]:
        kind, key, element = statement
        if kind == "r":
            statement[2] = snapshot.get(key)
            step(f"SELECT {key}")
        else:
            snapshot[key] = snapshot.get(key, []) + [element]
            step(f"INSERT {key}")
    for i in range(20 if "many" in sys.argv else 0):
        step(f"SAVEPOINT {i}")
    if "odd" in sys.argv:
        step("<script>\033[2J\t\0\xff\"\\ odd")
        step("long " * 1000 + "end")
        for name in f"{client} 99", "c99 1", "n0 1", f"{client} {number}x", f"{client} {'9' * 30}", "c0 1", "c1 1":
            os.write(2, f"step {name} stray\n".encode())
    for kind, key, element in request["body"]["txn"]:
        if kind == "append":
            lists[key] = lists.get(key, []) + [element]
    step("COMMIT")
    reply(request, txn=request["body"]["txn"])


def reply(request: dict[str, Any], **fields: Any) -> None:
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"], **fields}
    os.write(1, json.dumps({"src": request["dest"], "dest": request["src"], "body": body}).encode() + b"\n")


def fidget() -> None:
    while socket.gethostname() == "n1" and 2 not in lists:
        time.sleep(0.001)


if "server" in sys.argv:
    listener = socket.create_server(("127.0.0.1", 0))
if "slow" in sys.argv:
    time.sleep(20)
if "restless" in sys.argv:
    threading.Thread(target=fidget).start()
for message in map(json.loads, sys.stdin):
    threading.Thread(target=transact if message["body"]["type"] == "txn" else reply, args=[message]).start()
