#!/usr/bin/env python3
"""A broadcast node whose traffic is large in the way that its argument names. Those in WRONG never stop growing."""
import json
import os
import select
import sys
import time

WRONG = {
    "appends": "it adds its peers' lists to its own, with all duplicates",
    "nests": "its gossip quotes the last gossip of each peer",
    "creeps": "a token gains one entry at each step",
    "replies": "it gossips nothing, but its list doubles with each read",
    "paths": "it forwards known values, each with a longer path",
    "resends": "each value that arrives makes it repeat all that is not acknowledged",
    "counts": "it sends ever new messages, and never waits",
}
RIGHT = {
    "table": "each gossip has a large table that it has had from the start",
    "padded": "it keeps 2,000 bytes for each value",
    "snapshots": "it sends ever larger messages of different types at its start",
    "burst": "it once sends 40,000 messages to a peer that is slow at first",
}

way = sys.argv[1]
assert way in WRONG or way in RIGHT
me, peers, values, last, pending = None, [], [], {}, {}


def send(dest, **body):
    sys.stdout.write(json.dumps({"src": me, "dest": dest, "body": body}) + "\n")


def gossip():
    more = {"nests": {"heard": last}, "table": {"table": "t" * 500_000},
            "padded": {"data": {value: "p" * 2000 for value in values}}}.get(way, {})
    for peer in peers if way in ("appends", "nests", "creeps", *RIGHT) else []:
        send(peer, type="gossip", values=values, **more)  # GOSSIP


def learn(value, path):
    if value not in values:
        values.append(value)
        pending.update({len(values) * 100 + i: (peer, value) for i, peer in enumerate(peers)})
    for peer in peers if way == "paths" else []:
        send(peer, type="pass", message=value, path=path + [me])  # PATHS
    for msg_id, (peer, unacknowledged) in pending.items() if way == "resends" else []:
        send(peer, type="pass", message=unacknowledged, msg_id=msg_id)  # RESENDS
    while way == "counts":
        path.append(0)
        send(peers[0], type="pass", message=len(path))  # COUNTS


def handle(src, body):
    global me, peers
    kind, answer = body["type"], {}
    if kind == "init":
        me, peers = body["node_id"], [node for node in body["node_ids"] if node != body["node_id"]]
    elif kind in ("broadcast", "pass"):
        learn(body["message"], body.get("path", []))
    elif kind == "pass_ok":
        pending.pop(body["in_reply_to"], None)
    elif kind == "read":
        answer = {"messages": list(values)}
        values.extend(values * 3 if way == "replies" else [])
    elif kind == "gossip":
        last[src] = body if way == "nests" else None
        values.extend([value for value in body["values"] if way == "appends" or value not in values])
    elif kind == "token" or (kind == "topology" and way == "creeps" and me == "n0"):
        send(peers[0], type="token", trail=body.get("trail", "") + f" by {me}")  # TOKEN
    elif kind == "topology" and way == "snapshots":
        for digits in range(2, 8):
            send(peers[0], type=f"part-{digits}", data="s" * (10**digits // 2))
    elif kind == "topology" and way == "burst" and me == "n0":
        for number in range(40_000):
            send(peers[0], type="part", number=number)
    elif kind == "part" and body["number"] == 0:
        time.sleep(1)
    if "msg_id" in body:
        send(src, type=kind + "_ok", in_reply_to=body["msg_id"], **answer)


rest, due = b"", time.monotonic()
while True:
    if time.monotonic() >= due:
        gossip()
        due = time.monotonic() + 0.2
    sys.stdout.flush()
    if select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        chunk = os.read(0, 1 << 20)
        if not chunk:
            break
        *lines, rest = (rest + chunk).split(b"\n")
        for message in map(json.loads, lines):
            handle(message["src"], message["body"])
