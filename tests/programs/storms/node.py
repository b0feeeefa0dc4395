#!/usr/bin/env python3
"""A broadcast node that is chatty in the way that its argument names. Those in STORMS are wrong."""
import json
import os
import queue
import select
import sys
import threading
import time

STORMS = ["forward", "echo-back", "rpc", "hops", "batch", "ack-ack", "error-error", "retry-service", "retry-peer",
          "beat-ack", "thread"]
RIGHT = ["flood", "gossip", "token", "late-token", "ping-pong", "resend", "cas", "ttl", "on-change", "thread-gossip"]
PERIODS = {"gossip": 0.001, "thread-gossip": 0.001, "resend": 0.005, "beat-ack": 0.1}

way = sys.argv[1]
assert way in STORMS + RIGHT
me, nodes, peers, seen, unacknowledged, callbacks, ids = None, [], [], set(), set(), {}, 0
has_token, outbox = False, queue.SimpleQueue()


def send(dest, **body):
    os.write(1, (json.dumps({"src": me, "dest": dest, "body": body}) + "\n").encode())


def send_later():
    """Sends a moment after the delivery, as the runtime of Go does."""
    while True:
        first = outbox.get()
        time.sleep(0.00002)
        for peer, value in [first] + [outbox.get() for _ in range(outbox.qsize())]:
            send(peer, type="pass", message=value)


def call(dest, then=None, **body):
    global ids
    ids += 1
    callbacks[ids] = then
    send(dest, msg_id=ids, **body)


def reply(m, **body):
    send(m["src"], **{"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id", 0), **body})


def pass_token():
    send(nodes[(nodes.index(me) + 1) % len(nodes)], type="token", values=sorted(seen))


def ping(peer):
    call(peer, lambda _: ping(peer), type="share", values=sorted(seen))


def store(m):
    """Adds the value to a list in lin-kv, and tries again at once if another node was faster."""
    def swap(read):
        old = read.get("value", [])
        call("lin-kv", lambda r: store(m) if r["type"] == "error" else reply(m), type="cas", key="all",
             to=old + [m["body"]["message"]], create_if_not_exists=True, **{"from": old})
    call("lin-kv", swap, type="read", key="all")


def insist(dest, done, **body):
    call(dest, lambda r: insist(dest, done, **body) if r["type"] == "error" else done(), **body)


def spread(m, value):
    body, is_new = m["body"], value not in seen
    seen.add(value)
    for peer in peers:
        if peer == m["src"] and way != "echo-back":
            continue
        if way in ("forward", "echo-back") or (way == "flood" and is_new):
            send(peer, type="broadcast", message=value)
        elif way == "rpc" or (way in ("ack-ack", "error-error") and is_new):
            call(peer, type="pass", message=value)
        elif way == "thread":
            outbox.put((peer, value))
        elif way == "hops":
            send(peer, type="pass", message=value, hops=body.get("hops", 0) + 1)
        elif way == "ttl" and body.get("ttl", len(nodes)) > 0:
            send(peer, type="pass", message=value, ttl=body.get("ttl", len(nodes)) - 1)
        elif way == "batch":
            send(peer, type="batch", values=[value])
        elif way == "retry-peer" and is_new:
            insist(peer, lambda: None, type="unknown", message=value)
        elif way == "resend" and is_new:
            unacknowledged.add((peer, value))
        elif way == "on-change" and is_new:
            send(peer, type="share", values=sorted(seen))


def tick():
    for peer in peers if way != "resend" else []:
        send(peer, type="share" if way.endswith("gossip") else "beat", values=sorted(seen))
    for pair in sorted(unacknowledged):
        call(pair[0], lambda _, pair=pair: unacknowledged.discard(pair), type="pass", message=pair[1])


def handle(m):
    global me, nodes, peers, has_token
    body = m["body"]
    kind = body["type"]
    if kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
        reply(m)
    elif kind == "topology":
        peers = body["topology"][me]
        reply(m)
        if way == "token" and me == nodes[-1]:
            pass_token()
        for peer in peers if way == "ping-pong" else []:
            ping(peer)
    elif kind == "read" and way == "cas":
        call("lin-kv", lambda r: reply(m, messages=r.get("value", [])), type="read", key="all")
    elif kind == "read":
        reply(m, messages=sorted(seen))
    elif kind == "broadcast" and way == "cas":
        store(m)
    elif kind == "broadcast" and way == "retry-service":
        insist("lin-kv", lambda: reply(m), type="read", key="missing")
    elif kind in ("broadcast", "pass"):
        spread(m, body["message"])
        if "msg_id" in body:
            reply(m)
        if way == "late-token" and not has_token:
            has_token = True
            pass_token()
    elif kind == "batch":
        for value in body["values"]:
            spread(m, value)
    elif kind in ("share", "token"):
        if way == "on-change" and not seen.issuperset(body["values"]):
            for peer in peers:
                send(peer, type="share", values=sorted(seen.union(body["values"])))
        seen.update(body["values"])
        if kind == "token":
            has_token = True
            pass_token()
        elif "msg_id" in body:
            reply(m)
    elif way in ("ack-ack", "beat-ack"):
        reply(m)
    elif way == "error-error" or "in_reply_to" not in body:
        reply(m, type="error", code=10, text="not supported")
    else:
        (callbacks.pop(body["in_reply_to"], None) or (lambda _: None))(body)


if way.startswith("thread"):
    threading.Thread(target=send_later, daemon=True).start()
period, rest = PERIODS.get(way), b""
due = time.monotonic()
while True:
    if period and time.monotonic() >= due:
        tick()
        due = time.monotonic() + period
    if select.select([0], [], [], max(0, due - time.monotonic()) if period else None)[0]:
        chunk = os.read(0, 65536)
        if not chunk:
            break
        *lines, rest = (rest + chunk).split(b"\n")
        for line in lines:
            handle(json.loads(line))
