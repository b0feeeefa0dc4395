"""The usual solution of the lab g-counter: a key for each node, a barrier before each read, and gossip."""
import random
from typing import Any, Callable

import helper
from helper import Body

MISTAKE = ""
PATIENCE_MS = GOSSIP_MS = 1000

counts: dict[str, int] = {}
reads = 0


def merge(other: dict[str, int]) -> None:
    for node, count in other.items():
        counts[node] = max(counts.get(node, 0), count)


def answer_once(src: str, request: Body, make: Callable[[], Body]) -> Callable[[], None]:
    """Returns a function that answers. It is also called when seq-kv takes too long."""
    is_open = True

    def answer() -> None:
        nonlocal is_open
        if is_open:
            helper.reply(src, request, make())
        is_open = False

    helper.after(PATIENCE_MS, answer)
    return answer


def publish(count: int, answer: Callable[[], None]) -> None:
    def has_read(reply: Body) -> None:
        if reply.get("code") == 0 or reply.get("value", 0) >= count:
            return answer()
        cas = {"type": "cas", "key": helper.me, "from": reply.get("value"), "to": count, "create_if_not_exists": True}
        helper.rpc("seq-kv", cas, lambda done: publish(count, answer) if done.get("code") == 22 else answer())

    if MISTAKE == "writes-overtake":
        helper.rpc("seq-kv", {"type": "write", "key": helper.me, "value": count}, lambda reply: answer())
    else:
        helper.rpc("seq-kv", {"type": "read", "key": helper.me}, has_read)


def on_add(src: str, body: Body) -> None:
    counts[helper.me] = counts.get(helper.me, 0) + body["delta"]
    helper.store(counts[helper.me])
    publish(counts[helper.me], answer_once(src, body, lambda: {"type": "add_ok"}))


def on_read(src: str, body: Body) -> None:
    def fetch(node: str) -> None:
        helper.rpc("seq-kv", {"type": "read", "key": node}, lambda reply: has_read(node, reply))

    def has_read(node: str, reply: Body) -> None:
        merge({node: reply.get("value", 0)})
        missing.remove(node)
        if not missing:
            answer()

    def has_written(reply: Body) -> None:
        for node in helper.nodes:
            fetch(node)

    global reads
    reads += 1
    missing = set(helper.nodes)
    answer = answer_once(src, body, lambda: {"type": "read_ok", "value": sum(counts.values())})
    barrier = {"key": "barrier", "value": reads if MISTAKE == "barriers-collide" else random.getrandbits(50)}
    helper.rpc("seq-kv", {"type": "write", **barrier}, has_written)


def gossip() -> None:
    for node in helper.nodes:
        if node != helper.me:
            helper.send(node, {"type": "gossip", "counts": counts})
    helper.after(GOSSIP_MS, gossip)


def start(records: list[Any]) -> None:
    counts[helper.me] = records[-1] if records else 0
    helper.after(GOSSIP_MS, gossip)


helper.run({"add": on_add, "read": on_read, "gossip": lambda src, body: merge(body["counts"])}, start)
