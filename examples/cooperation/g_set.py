#!/usr/bin/env python3
"""A set that only grows, and survives kills in a simulation. Each node keeps telling a random peer what it has."""
import json
import random
from typing import Any

import turns

elements: set[int] = set()


def gossip(me: str, nodes: list[str]) -> None:
    turns.send(me, random.choice(nodes), {"type": "gossip", "elements": sorted(elements)})
    turns.after(200, lambda: gossip(me, nodes))


def handle(message: dict[str, Any]) -> None:
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    elements.update(message.get("stored", []))
    if body["type"] == "init":
        turns.after(200, lambda: gossip(me, body["node_ids"]))
    elif body["type"] == "add":
        elements.add(body["element"])
        if turns.simulated:
            print("store", json.dumps(body["element"]))
    elif body["type"] == "read":
        reply["value"] = sorted(elements)
    else:
        return elements.update(body["elements"])
    turns.send(me, message["src"], reply)


turns.run(handle)
