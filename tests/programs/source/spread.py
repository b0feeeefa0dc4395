#!/usr/bin/env python3
"""A set whose nodes pull from each other on a timer. The argument names its mistake."""
import json
import sys
import threading
import time

mistake = sys.argv[1]
known, pending, peers, me = set(), [], [], None


def send(dest, **body):
    sys.stdout.write(json.dumps({"src": me, "dest": dest, "body": body}) + "\n")
    sys.stdout.flush()


def tick():
    if mistake == "prints":
        print("tick", end="")  # PRINTS
    if mistake == "idles":
        pending.clear()  # IDLES
        return
    for peer in peers:
        send(peer, type="pull", msg_id=-1)  # PULLS


def run_timer():
    while True:
        time.sleep(4)
        tick()


def on_init(body):
    global me
    me = body["node_id"]
    peers.extend(n for n in body["node_ids"] if n != me)
    threading.Thread(target=run_timer, daemon=True).start()
    return {}


def on_add(body):
    known.add(body["element"])
    pending.append(body["element"])
    return {}


def on_pull(body):
    return {"values": pending}  # OFFERS


def on_pull_ok(body):
    known.union(body["values"])  # DROPS


def on_read(body):
    return {"value": sorted(known)}  # ANSWERS


for line in sys.stdin:
    m = json.loads(line)
    kind = m["body"]["type"]
    answer = globals()["on_" + kind](m["body"])
    if answer is not None:
        send(m["src"], type=kind + "_ok", in_reply_to=m["body"]["msg_id"], **answer)
