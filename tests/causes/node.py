#!/usr/bin/env python3
"""Nodes with everyday mistakes, for `eddy sim --cooperative`. The first argument names one; tests/causes/mistakes lists them."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../search"))
import turns

MISTAKE = sys.argv[1]
me, nodes = "", []
waiting = {}  # by msg_id: what to do with the answer
state = {}


def reply(message, **body):
    turns.send(me, message["src"], {"type": message["body"]["type"] + "_ok", **body, "in_reply_to": message["body"]["msg_id"]})


def call(dest, then, **body):
    waiting[len(waiting) + 1] = then
    turns.send(me, dest, {**body, "msg_id": len(waiting)})


def counter_without_cas(message, body):
    """Reads the sum from lin-kv, and writes the new one back."""
    def has_read(answer):
        total = answer.get("value", 0)
        if body["type"] == "read":
            reply(message, value=total)
        else:
            call("lin-kv", lambda _: reply(message), type="write", key="sum", value=total + body["delta"])

    call("lin-kv", has_read, type="read", key="sum")


def counter_with_own_keys(message, body):
    """Each node writes its count under a key of its own, and trusts what seq-kv says of the others."""
    def read_from(rest, total):
        if rest:
            call("seq-kv", lambda a: read_from(rest[1:], total + a.get("value", 0)), type="read", key=rest[0])
        else:
            reply(message, value=total)

    if body["type"] == "read":
        read_from(nodes, 0)
    else:
        state["count"] = state.get("count", 0) + body["delta"]
        call("seq-kv", lambda _: reply(message), type="write", key=me, value=state["count"])


def set_without_disk(message, body):
    """Tells its own adds to the others for ever, but stores nothing."""
    def gossip():
        for node in nodes:
            turns.send(me, node, {"type": "have", "elements": state["own"]})
        turns.after(500, gossip)

    if not state:
        state.update(own=[], all=set())
        gossip()
    if body["type"] == "add":
        state["own"].append(body["element"])
        state["all"].add(body["element"])
        reply(message)
    elif body["type"] == "have":
        state["all"].update(body["elements"])
    else:
        reply(message, value=sorted(state["all"]))


def counter_told_once(message, body):
    """Tells each add to the others once, and counts each copy that arrives."""
    if body["type"] == "read":
        reply(message, value=state.get("sum", 0))
        return
    state["sum"] = state.get("sum", 0) + body["delta"]
    if body["type"] == "add":
        reply(message)
        for node in nodes:
            if node != me:
                turns.send(me, node, {"type": "added", "delta": body["delta"]})


def ids_unlocked_once(message, body):
    """Takes a lock at the first node for each id, and gives it back with one message that nobody acknowledges."""
    def finish(**answer):
        if not finished:
            finished.append(True)
            reply(message, **answer)
            turns.send(me, nodes[0], {"type": "unlock", "holder": holder})

    if body["type"] == "lock":
        reply(message, granted=state.setdefault("holder", body["holder"]) == body["holder"])
    elif body["type"] == "unlock":
        if state.get("holder") == body["holder"]:
            del state["holder"]
    else:
        finished, holder = [], f"{me}-{len(waiting)}"
        call(nodes[0], lambda a: finish(id=holder) if a["granted"] else finish(type="error", code=11),
             type="lock", holder=holder)
        turns.after(300, lambda: finish(type="error", code=11))


def handle(message):
    global me, nodes
    body = message["body"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        reply(message)
    elif "in_reply_to" in body:
        waiting[body["in_reply_to"]](body)
    elif me:
        globals()[MISTAKE.replace("-", "_")](message, body)


turns.run(handle)
