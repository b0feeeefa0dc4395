"""A solution of the lab g-counter. All counts are one value in seq-kv, which a node merges with by compare-and-set.

Requests wait for the next such round, and share it. The value has a stamp that each round changes. So a cas that
succeeds proves both that the node's adds are there, and that the node has seen all others.
"""
import random
from typing import Any, Callable

import helper
from helper import Body

MISTAKE = ""
PATIENCE_MS = {"hasty": 300, "patient": 1500, "waits-for-ever": 60000}.get(MISTAKE, 1000)
GOSSIP_MS = {"hasty": 100, "patient": 1000}.get(MISTAKE, 500)
STORE = "lin-kv" if MISTAKE == "lin-kv" else "seq-kv"

counts: dict[str, int] = {}
waiting: list[Callable[[], None]] = []  # for the next round
is_busy = False


def merge(other: dict[str, int]) -> None:
    for node, count in other.items():
        if MISTAKE == "adds-counts" and node != helper.me:
            counts[node] = counts.get(node, 0) + count
        elif MISTAKE == "takes-the-last" and node != helper.me:
            counts[node] = count
        else:
            counts[node] = max(counts.get(node, 0), count)


def do_round(answers: list[Callable[[], None]]) -> None:
    def has_read(reply: Body) -> None:
        if reply.get("code") == 0:
            return end_round([])
        old = reply.get("value")
        merge(old["counts"] if old else {})
        new = {"counts": dict(counts), "stamp": 0 if MISTAKE == "cas-without-change" else random.getrandbits(50)}
        if MISTAKE == "write-without-cas":
            helper.rpc(STORE, {"type": "write", "key": "all", "value": new}, has_swapped)
        else:
            cas = {"type": "cas", "key": "all", "from": old, "to": new, "create_if_not_exists": True}
            helper.rpc(STORE, cas, has_swapped)

    def has_swapped(reply: Body) -> None:
        if reply.get("code") == 22 and MISTAKE != "tries-once":
            answers.extend(waiting)
            waiting.clear()
            do_round(answers)
        else:
            end_round([] if reply.get("code") == 0 else answers)

    helper.rpc(STORE, {"type": "read", "key": "all"}, has_read)


def end_round(answers: list[Callable[[], None]]) -> None:
    global is_busy
    for answer in answers:
        answer()
    is_busy = False
    begin_round()


def begin_round() -> None:
    global is_busy, waiting
    if waiting and not is_busy:
        is_busy, answers, waiting = True, waiting, []
        do_round(answers)


def answer_after_round(src: str, request: Body, make: Callable[[], Body], at_once: bool) -> None:
    is_open = True

    def answer() -> None:
        nonlocal is_open
        if is_open:
            helper.reply(src, request, make())
        is_open = False

    helper.after(1 if at_once else PATIENCE_MS, answer)
    waiting.append(answer)
    begin_round()


def on_add(src: str, body: Body) -> None:
    counts[helper.me] = counts.get(helper.me, 0) + body["delta"]
    if MISTAKE not in ("no-disk", "stores-with-gossip"):
        helper.replace([counts])
    answer_after_round(src, body, lambda: {"type": "add_ok"}, MISTAKE == "acknowledges-at-once")


def on_read(src: str, body: Body) -> None:
    def make() -> Body:
        return {"type": "read_ok", "value": sum(counts.values())}

    def has_read(reply: Body) -> None:
        merge(reply.get("value", {}).get("counts", {}))
        helper.reply(src, body, make())

    if MISTAKE == "plain-read":
        helper.rpc(STORE, {"type": "read", "key": "all"}, has_read)
    else:
        answer_after_round(src, body, make, MISTAKE == "reads-at-once")


def gossip() -> None:
    if MISTAKE == "stores-with-gossip":
        helper.replace([counts])
    for node in helper.nodes:
        if node != helper.me and MISTAKE != "no-gossip":
            helper.send(node, {"type": "gossip", "counts": counts})
    helper.after(GOSSIP_MS, gossip)


def start(records: list[Any]) -> None:
    counts.update(records[0] if records else {})
    helper.after(GOSSIP_MS, gossip)


helper.run({"add": on_add, "read": on_read, "gossip": lambda src, body: merge(body["counts"])}, start)
