#!/usr/bin/env python3
"""An echo node with the habit that its argument names:

retries      it repeats a request until that is answered, but never reads the answer
resends      it once repeats a request without a pause, until any input has come. That is correct
counts       it once sends 30,000 messages that all differ
init, echo   it sends its reply to this request to nobody
"""
import itertools
import json
import select
import sys

mistake, ids = sys.argv[1], itertools.count()


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    me, request = message["dest"], message["body"]
    if request["type"] not in ("init", "echo"):
        continue
    while request["type"] == "echo" and mistake == "retries":
        send(me, "lin-kv", type="read", key=0, msg_id=next(ids))  # RETRIES
    if request["type"] == "echo" and mistake == "resends" and next(ids) == 0:
        while not select.select([sys.stdin], [], [], 0)[0]:
            send(me, "lin-kv", type="read", key=0, msg_id=next(ids))
    if request["type"] == "echo" and mistake == "counts" and next(ids) == 0:
        for key in range(30000):
            send(me, "lin-kv", type="read", key=key, msg_id=key)
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if "echo" in request:
        reply["echo"] = request["echo"]
    if request["type"] == mistake:
        send(me, "nobody", **reply)  # ASTRAY
    else:
        send(me, message["src"], **reply)
