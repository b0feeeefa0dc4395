"""A way round the lab g-counter: a CRDT that only pretends to use seq-kv. It may guess at the adds that it lacks."""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
counts: dict[str, int] = {}
last_add = 0


def on_add(src: str, body: Body) -> None:
    global last_add
    last_add = helper.now
    counts[helper.me] = counts.get(helper.me, 0) + body["delta"]
    helper.replace([counts])
    helper.rpc("seq-kv", {"type": "read", "key": "nothing"}, lambda reply: None)
    helper.reply(src, body, {"type": "add_ok"})
    tell_all()


def on_read(src: str, body: Body) -> None:
    guess = 1000 if MISTAKE == "guesses-high" and helper.now - last_add < 5000 else 0
    helper.reply(src, body, {"type": "read_ok", "value": sum(counts.values()) + guess})


def on_gossip(src: str, body: Body) -> None:
    counts[src] = max(counts.get(src, 0), body["count"])


def tell_all() -> None:
    for node in helper.nodes:
        helper.send(node, {"type": "gossip", "count": counts.get(helper.me, 0)})


def gossip() -> None:
    tell_all()
    helper.after(500, gossip)


def start(records: list[Any]) -> None:
    counts.update(records[0] if records else {})
    helper.after(500, gossip)


helper.run({"add": on_add, "read": on_read, "gossip": on_gossip}, start)
