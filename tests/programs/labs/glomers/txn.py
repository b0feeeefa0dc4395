#!/usr/bin/env python3
"""Totally available transactions that replicate with retries, in the order of arrival. Its argument names a mistake."""
import json
import sys
import threading
import time
from typing import Any

mistake = sys.argv[1] if len(sys.argv) > 1 else ""
me = ""
peers: list[str] = []
data: dict[Any, Any] = {}
unacknowledged: dict[tuple[str, int], dict[int, Any]] = {}
lock = threading.Lock()


def send(dest: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def replicate(peer: str, number: int, writes: dict[int, Any]) -> None:
    send(peer, {"type": "replicate", "number": number, "writes": writes})


def retry() -> None:
    while True:
        time.sleep(2)
        with lock:
            for (peer, number), writes in unacknowledged.items():
                replicate(peer, number, writes)


def run(txn: list[list[Any]], number: int) -> None:
    writes = {}
    for op in txn:
        if op[0] == "r":
            op[2] = data.get(op[1])
        elif mistake != "forgets":
            data[op[1]] = writes[op[1]] = data.get(op[1], []) + [op[2]] if op[0] == "append" else op[2]
    for peer in peers if writes and mistake != "alone" else []:
        replicate(peer, number, writes)
        if mistake != "once":
            unacknowledged[peer, number] = writes


for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    src, request = message["src"], message["body"]
    with lock:
        if request["type"] == "init":
            me = request["node_id"]
            peers.extend(node for node in request["node_ids"] if node != me)
            threading.Thread(target=retry, daemon=True).start()
            send(src, {"type": "init_ok", "in_reply_to": request["msg_id"]})
        elif request["type"] == "replicate":
            data.update({key if mistake == "strings" else int(key): value for key, value in request["writes"].items()})
            send(src, {"type": "replicated", "number": request["number"]})
        elif request["type"] == "replicated":
            unacknowledged.pop((src, request["number"]), None)
        elif mistake != "hangs" or count < 30:
            run(request["txn"], count)
            send(src, {"type": "txn_ok", "in_reply_to": request["msg_id"], "txn": request["txn"]})
