#!/usr/bin/env python3
"""A broadcast node that tells each peer each value until it has a receipt. Its argument makes it unusual:

deaf     it overlooks the receipts, and so never stops
packed   its messages have the values in a form that eddy cannot see
late     it shows a value only two ticks after it was told, as if the message had just announced it
hasty    it repeats after 30 ms
counted  its messages also have a small number that is no value
stamped  its messages have no msg_id, and its receipts have the value in both id fields
markup   the type of its messages is full of markup and control characters
"""
import json
import os
import select
import sys
import time

habit = sys.argv[1] if len(sys.argv) > 1 else ""
TELL = '<img id=evil src=x>&"\t\n\033[31m</script>' if habit == "markup" else "tell"
PERIOD_S = 0.03 if habit == "hasty" else 1
me, peers, values, owed = "", [], set(), set()
announced = [set(), set()]


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def tell(peer, value):
    more = {"known": len(values)} if habit == "counted" else {}
    more["number" if habit == "stamped" else "msg_id"] = value
    send(peer, type=TELL, value=hex(value) if habit == "packed" else value, **more)


def handle(src, body):
    global me, peers
    more = {}
    if "in_reply_to" in body:
        if habit != "deaf":
            owed.discard((src, body["in_reply_to"]))
        return
    if body["type"] == "init":
        me, peers = body["node_id"], [node for node in body["node_ids"] if node != body["node_id"]]
    elif body["type"] == TELL:
        (announced[-1] if habit == "late" else values).add(int(str(body["value"]), 0))
    elif body["type"] == "read":
        more = {"messages": sorted(values)}
    elif body["type"] == "broadcast":
        values.add(body["message"])
        for peer in peers:
            owed.add((peer, body["message"]))
            tell(peer, body["message"])
    if "number" in body:
        more["msg_id"] = body["msg_id"] = body["number"]
    send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)


unread, due = b"", time.monotonic() + PERIOD_S
while True:
    if select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        *lines, unread = (unread + (os.read(0, 65536) or sys.exit())).split(b"\n")
        for message in map(json.loads, lines):
            handle(message["src"], message["body"])
    else:
        due += PERIOD_S
        values |= announced.pop(0)
        announced.append(set())
        for debt in sorted(owed):
            tell(*debt)
