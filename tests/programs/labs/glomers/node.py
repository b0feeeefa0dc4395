#!/usr/bin/env python3
"""An ordinary program for the Gossip Glomers on broadcast, with a thread that gossips. Its argument names a mistake."""
import json
import sys
import threading
import time
from typing import Any

mistake = sys.argv[1] if len(sys.argv) > 1 else ""
me = ""
peers: list[str] = []
values: set[int] = set()
lock = threading.Lock()


def send(dest: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def gossip() -> None:
    while True:
        time.sleep(1)
        if mistake == "thread-dies":
            raise RuntimeError("the gossip ends")
        with lock:
            for peer in peers:
                send(peer, {"type": "gossip", "values": sorted(values)})


def answer(body: dict[str, Any]) -> dict[str, Any]:
    global me
    if body["type"] == "init":
        me = body["node_id"]
        peers.extend(node for node in body["node_ids"] if node != me)
        if mistake != "once":
            threading.Thread(target=gossip, daemon=True).start()
    elif body["type"] == "broadcast":
        if mistake == "throws" and body["message"] == 3:
            return {"type": "error", "code": 13, "text": "oops"}
        if mistake == "refuses" and body["message"] > 3:
            return {"type": "error", "code": 11, "text": "busy"}
        values.add(body["message"])
        if mistake == "once":
            for peer in peers:
                send(peer, {"type": "gossip", "values": [body["message"]]})
        if mistake == "prints":
            print("got", body["message"], flush=True)
        if mistake == "claims":
            print(f"@claim the last value = {body['message']}", file=sys.stderr, flush=True)
    elif body["type"] == "gossip":
        values.update(body["values"])
    elif body["type"] == "read":
        return {"messages": sorted(values) * (2 if mistake == "twice" else 1)}
    elif body["type"] != "topology":
        return {"type": "error", "code": 10}
    return {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    with lock:
        reply = {"type": request["type"] + "_ok", "in_reply_to": request.get("msg_id"), **answer(request)}
        number = request.get("message", 0)
        if "msg_id" in request and not (mistake == "drops" and number == 3 or mistake == "tires" and number >= 3):
            send(message["src"], reply)
            if mistake == "strays" and request["type"] == "read":
                send(message["src"], {**reply, "in_reply_to": 1000000})
