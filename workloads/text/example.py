#!/usr/bin/env python3
"""A simple right node for text. Each character gets a fraction between those of its neighbours, and they sort by it."""
import json
import random
import sys
import threading
import time
from fractions import Fraction
from typing import Any

lock = threading.Lock()
me = ""
peers: list[str] = []
docs: dict[str, dict[str, str]] = {}  # {doc: {fraction: its character, or "" once that is deleted}}
unsent: dict[str, set[tuple[str, str, str]]] = {}  # {peer: {(doc, fraction, character)}}


def send(dest: str, body: dict[str, Any]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def change(doc: str, place: Fraction, character: str) -> None:
    docs[doc][str(place)] = character
    for peer in peers:
        unsent[peer].add((doc, str(place), character))


def visible(doc: str) -> list[Fraction]:
    return sorted(Fraction(place) for place, character in docs.setdefault(doc, {}).items() if character)


def insert(doc: str, index: int, text: str) -> None:
    left = ([Fraction(0)] + visible(doc))[:index + 1][-1]
    right = min((place for place in map(Fraction, docs[doc]) if place > left), default=Fraction(1))
    for character in text:
        left += (right - left) * Fraction(random.randrange(1, 2**40), 2**40)  # so that no other node chooses the same
        change(doc, left, character)


def serve(body: dict[str, Any]) -> dict[str, Any]:
    doc, reply = body["doc"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "insert":
        insert(doc, body["index"], body["text"])
    if body["type"] == "delete":
        reply["deleted"] = ""
        for place in visible(doc)[:body["index"] + 1][-1:]:
            reply["deleted"] = docs[doc][str(place)]
            change(doc, place, "")
    return reply | {"result": "".join(docs[doc][str(place)] for place in visible(doc))}


def gossip() -> None:
    while True:
        time.sleep(0.2)
        with lock:
            for peer in peers:
                if unsent[peer]:
                    send(peer, {"type": "changes", "changes": sorted(unsent[peer])})


for line in sys.stdin:
    message = json.loads(line)
    src, request = message["src"], message["body"]
    with lock:
        if request["type"] == "init":
            me, peers = request["node_id"], [node for node in request["node_ids"] if node != request["node_id"]]
            unsent = {peer: set() for peer in peers}
            threading.Thread(target=gossip, daemon=True).start()
            send(src, {"type": "init_ok", "in_reply_to": request["msg_id"]})
        elif request["type"] == "changes":
            for name, fraction, typed in request["changes"]:
                if docs.setdefault(name, {}).get(fraction) != "":
                    docs[name][fraction] = typed
            send(src, request | {"type": "changes_ok"})
        elif request["type"] == "changes_ok":
            unsent[src] -= {(name, fraction, typed) for name, fraction, typed in request["changes"]}
        else:
            send(src, serve(request))
