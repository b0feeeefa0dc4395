#!/usr/bin/env python3
"""A set that sends all its elements to its peers after each add, and takes theirs for the truth.

With the argument `beats` it also tells them ten times a second that it is alive, which they count.
"""
import json
import sys
import threading
import time

elements, heard = [], 0


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}) + "\n", end="", flush=True)


def beat():
    while True:
        time.sleep(0.1)
        for peer in peers:
            send(peer, type="alive")


for line in sys.stdin:
    request = json.loads(line)
    kind, more = request["body"]["type"], {}
    if kind == "init":
        me = request["dest"]
        peers = [name for name in request["body"]["node_ids"] if name != me]
        if "beats" in sys.argv:
            threading.Thread(target=beat, daemon=True).start()
    elif kind == "add":
        elements = [*elements, request["body"]["element"]]
        for peer in peers:
            send(peer, type="all", elements=elements)
    elif kind == "all":
        elements = request["body"]["elements"]  # REPLACES
    elif kind == "alive":
        heard += 1
    else:
        more = {"value": elements}
    if "msg_id" in request["body"]:
        send(request["src"], type=kind + "_ok", in_reply_to=request["body"]["msg_id"], **more)
