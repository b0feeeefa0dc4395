#!/usr/bin/env python3
"""A broadcast that keeps sending each neighbour what it has not acknowledged.

With --hasty it has a bug: an acknowledgement marks all that the node knows now as delivered, not what it had sent.
"""
import json
import random
import sys
import threading
import time

known = set()
delivered = {}  # for each neighbour
lock = threading.Lock()


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def gossip(me):
    while True:
        time.sleep(random.uniform(0.1, 0.3))
        with lock:
            for neighbour, has in delivered.items():
                if known - has:
                    send(me, neighbour, type="gossip", messages=list(known - has))


def handle(me, src, body):
    reply = {}
    if body["type"] == "gossip_ok":
        return delivered[src].update(known if "--hasty" in sys.argv else body["messages"])
    if body["type"] == "gossip":
        known.update(body["messages"])
        return send(me, src, type="gossip_ok", messages=body["messages"])
    if body["type"] == "topology":
        delivered.update({neighbour: set() for neighbour in body["topology"][me]})
        threading.Thread(target=gossip, args=[me], daemon=True).start()
    elif body["type"] == "broadcast":
        known.add(body["message"])
    elif body["type"] == "read":
        reply["messages"] = list(known)
    send(me, src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)


for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["dest"], message["src"], message["body"])
