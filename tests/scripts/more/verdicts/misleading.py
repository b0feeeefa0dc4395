#!/usr/bin/env python3
"""Nodes whose failures invite a false explanation. The argument chooses one."""

import json
import sys
import time

mistake, start = sys.argv[1], time.monotonic()
total, ids, waiting = 0, list(range(100)) + [1] if mistake == "wraps" else [9, 9], {}
peers, values = [], []


def send(request, dest, **body):
    print(json.dumps({"src": request["dest"], "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    send(request, request["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **fields)


def ask(request, then, **body):
    waiting[len(waiting) + 1] = then
    send(request, "seq-kv", msg_id=len(waiting), **body)


def overwrite(m):
    """A write comes before each read of a client, so only an add can see an old value."""

    def read(then):
        ask(m, lambda answer: then(answer.get("value", 0)), type="read", key="sum")

    if m["body"]["type"] == "add":
        read(lambda old: ask(m, lambda _: reply(m), type="write", key="sum", value=old + m["body"]["delta"]))
    else:
        ask(m, lambda _: read(lambda value: reply(m, value=value)), type="write", key=m["dest"], value=len(waiting))


def broadcast(m):
    """It rightly takes the nodes for n0, n1, and so on. But it keeps only the values of its own clients."""
    body = m["body"]
    if body["type"] == "topology":
        peers.extend(f"n{i}" for i in range(len(body["topology"])))
    elif body["type"] == "broadcast":
        values.append(body["message"])
    if body["type"] == "read":
        reply(m, messages=values)
        for peer in peers:
            send(m, peer, type="gossip")
    elif body["type"] != "gossip":
        reply(m)


for message in map(json.loads, sys.stdin):
    kind = message["body"]["type"]
    if "in_reply_to" in message["body"]:
        waiting[message["body"]["in_reply_to"]](message["body"])
    elif kind == "generate":
        reply(message, id=ids.pop() if ids else 1)
    elif kind != "init" and mistake == "overwrites":
        overwrite(message)
    elif kind != "init" and mistake == "counts":
        broadcast(message)
    elif kind == "read":
        reply(message, value=total if time.monotonic() - start > 14 else 2 * total if mistake == "high" else 0)
    else:
        total += message["body"].get("delta", 0)
        reply(message)
