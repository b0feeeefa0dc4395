#!/usr/bin/env python3
"""An echo node that talks much, for pages.py. It runs in real time, traced, and with --cooperative."""
import json
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "examples" / "cooperation"))
import turns  # noqa: E402

served = 0


def say(*words: object) -> None:
    print(*words, file=sys.stderr, flush=True)


def drum(me: str, peers: list[str], count: int) -> None:
    say("drum number", count)
    for peer in peers:
        turns.send(me, peer, {"type": "boom", "count": count})
    turns.after(50, lambda: drum(me, peers, count + 1))


def handle(message: dict[str, Any]) -> None:
    global served
    me, src, body = message["dest"], message["src"], message["body"]
    if body["type"] == "init":
        turns.send(me, src, {"type": "init_ok", "in_reply_to": body["msg_id"]})
        turns.after(50, lambda: drum(me, [node for node in body["node_ids"] if node != me], 1))
    elif body["type"] == "boom":
        turns.send(me, src, {"type": "tish", "count": body["count"]})
    elif body["type"] == "echo":
        served += 1
        say("serving request", served)
        say("INFO @state", json.dumps({"served": served}))
        turns.send(me, src, {"type": "echo_ok", "echo": body["echo"], "in_reply_to": body["msg_id"]})


turns.run(handle)
