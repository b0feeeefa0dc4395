#!/usr/bin/env python3
"""An echo node, or a set for one node, in the way that its argument names:

asks       it asks its peer before each echo, and asks again with each further request
waits      it asks only once, so it hangs for good if that message is lost
twice      it answers init twice
blind      it answers no read after its twentieth request
moody      the seed decides whether it is blind, or loses an element
floods     it sends large messages without end, and still answers
"""
import json
import os
import sys

way = sys.argv[1]
me, peer, waiting, elements, requests = "", "", [], [], 0


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(m, **body):
    send(m["src"], **{"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], **body})


def on_init(m):
    global me, peer, way
    me, ids = m["body"]["node_id"], m["body"]["node_ids"]
    peer = ids[ids.index(me) - 1]
    if way == "moody":
        way = "loses" if os.urandom(1)[0] % 4 == 0 else "blind"
    for _ in range(2 if way == "twice" else 1):
        reply(m)


def on_echo(m):
    if way == "floods":
        send(peer, type="flood", hops=0, load="x" * 20000)
    if way not in ("asks", "waits"):
        return reply(m, echo=m["body"]["echo"])
    waiting.append(m)
    return send(peer, type="ping") if way == "asks" or len(waiting) == 1 else None


def on_pong(_):
    for m in waiting[-1:] if way == "asks" else waiting:
        reply(m, echo=m["body"]["echo"])
    waiting.clear()


def on_add(m):
    if way != "loses" or m["body"]["element"] != 1:
        elements.append(m["body"]["element"])
    reply(m)


def on_read(m):
    if way == "blind" and requests > 20:
        return reply(m, type="error", code=11)
    return reply(m, value=elements)


handlers = {
    "init": on_init,
    "echo": on_echo,
    "ping": lambda m: send(m["src"], type="pong"),
    "pong": on_pong,
    "flood": lambda m: send(m["src"], **{**m["body"], "hops": m["body"]["hops"] + 1}),
    "add": on_add,
    "read": on_read,
}
for line in sys.stdin:
    message = json.loads(line)
    requests += 1
    handlers[message["body"]["type"]](message)
