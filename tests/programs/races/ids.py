#!/usr/bin/env python3
"""Unique ids from a counter, with a thread for each message. The argument is as for ids.go."""
import itertools
import json
import sys
import threading

mode = sys.argv[1]
counting, printing = threading.Lock(), threading.Lock()
count, requests, waiting = 0, itertools.count(1), {}


def send(src, dest, **body):
    with printing:
        print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def ask(me):
    msg_id = next(requests)
    reply = waiting[msg_id] = threading.Event()
    send(me, "lin-kv", type="read", key=0, msg_id=msg_id)
    reply.wait()


def take(me):
    global count
    with counting:
        n = count
        if mode == "right":
            print("handing out", n, file=sys.stderr, flush=True)
            count = n + 1
            return n
    if mode == "log":
        print("handing out", n, file=sys.stderr, flush=True)
    elif mode == "rpc":
        ask(me)
    with counting:
        count = n + 1
    return n


def serve(m):
    body, me = m["body"], m["dest"]
    if "in_reply_to" in body:
        waiting[body["in_reply_to"]].set()
        return
    more = {"id": f"{me}-{take(me)}"} if body["type"] == "generate" else {}
    send(me, m["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)


for line in sys.stdin:
    threading.Thread(target=serve, args=(json.loads(line),)).start()
