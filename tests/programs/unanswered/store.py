#!/usr/bin/env python3
"""A key-value store. n0 has the data, and the others pass requests on. The argument says what happens after a while."""

import json
import sys
import threading
import time

HABIT, GOOD_REQUESTS = sys.argv[1], 100
data, printing = {}, threading.Lock()
count, last_heard = 0, None


def send(src, dest, body):
    with printing:
        print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def perform(body):
    key = body["key"]
    if body["type"] != "write" and key not in data:
        return {"type": "error", "code": 20}
    if body["type"] == "read":
        return {"type": "read_ok", "value": data[key]}
    if body["type"] == "cas" and data[key] != body["from"]:
        return {"type": "error", "code": 22}
    data[key] = body.get("value", body.get("to"))
    return {"type": body["type"] + "_ok"}


def beat(peers):
    while True:
        for peer in peers:
            send("n0", peer, {"type": "beat"})
        time.sleep(0.2)


for line in sys.stdin:
    message = json.loads(line)
    me, src, body = message["dest"], message["src"], message["body"]
    to = {"in_reply_to": body.get("msg_id")}
    is_affected = (count := count + 1) > GOOD_REQUESTS
    if body["type"] == "init":
        send(me, src, {"type": "init_ok", **to})
        if me == "n0" and HABIT == "sulks":
            threading.Thread(target=beat, args=(body["node_ids"][1:],), daemon=True).start()
    elif body["type"] == "beat":  # a node that has missed some never serves again
        HABIT = "follows" if last_heard is not None and time.monotonic() > last_heard + 0.5 else HABIT
        last_heard = time.monotonic()
    elif body["type"] == "passed":
        send(me, src, {"type": "answer", "client": body["client"], "reply": perform(body["request"]) | body["to"]})
    elif body["type"] == "answer":
        send(me, body["client"], body["reply"])
    elif me != "n0" and HABIT == "follows":
        send(me, src, {"type": "error", "code": 11, **to})
    elif me != "n0":
        send(me, "n0", {"type": "passed", "client": src, "request": body, "to": to})
    elif HABIT == "refuses" and is_affected:
        send(me, src, {"type": "error", "code": int(sys.argv[2]), "text": "no", **to})
    elif HABIT == "lags" and is_affected:
        threading.Timer(1.2, send, (me, src, perform(body) | to)).start()
    elif not (HABIT == "hangs" and is_affected) and not (HABIT == "skips" and count == GOOD_REQUESTS):
        send(me, src, perform(body) | to)
