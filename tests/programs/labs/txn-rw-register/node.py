"""A solution of the lab txn-rw-register. A node sends its transactions to all others, each in parts.

It repeats all parts of a transaction until the receiver says that it has applied it. The greatest stamp wins.
"""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
RETRY_MS = {"hasty": 200, "patient": 1500}.get(MISTAKE, 700)
PART = {"whole-transactions": 100, "write-by-write": 1}.get(MISTAKE, 6)  # writes in a message

Write = list[int]  # a key, a value, and the time of the write
versions: dict[int, tuple[Any, int]] = {}  # by key: a stamp and a value
clock = 0
outbox: dict[tuple[str, int], list[Write]] = {}  # by receiver and time
parts: dict[tuple[str, int], dict[int, list[Write]]] = {}  # by sender and time, and then by number


def apply(node: str, time: int, writes: list[Write]) -> None:
    global clock
    if node == helper.me or MISTAKE != "clock-ignores-others":
        clock = max(clock, time)
    for key, value, *own_time in writes:
        stamp: Any = (own_time[0] if own_time else time, "" if MISTAKE == "no-tie-break" else node)
        if MISTAKE == "greatest-value-wins":
            stamp = value
        if key not in versions or stamp >= versions[key][0] or MISTAKE == "last-arrival-wins":
            versions[key] = stamp, value


def send_parts(node: str, time: int) -> None:
    writes = outbox[node, time]
    count = (len(writes) + PART - 1) // PART
    for i in range(count):
        helper.send(node, {"type": "part", "time": time, "i": i, "of": count, "writes": writes[i * PART :][:PART]})


def post(time: int, writes: list[Write]) -> None:
    for node in helper.nodes:
        if node != helper.me and MISTAKE != "alone":
            outbox[node, time] = writes
            send_parts(node, time)


def commit(writes: list[Write]) -> None:
    time = helper.wall if MISTAKE == "wall-clock" else clock + 1
    if MISTAKE == "hybrid-clock":
        time = max(time, helper.wall)
    if MISTAKE == "version-for-each-key":
        writes = [[key, value, versions[key][0][0] + 1 if key in versions else 1] for key, value in writes]
    if MISTAKE != "no-disk":
        helper.store([helper.me, time, writes])
    apply(helper.me, time, writes)
    post(time, writes)


def on_txn(src: str, body: Body) -> None:
    written: dict[int, int] = {}
    done = []
    for kind, key, value in body["txn"]:
        if kind == "w":
            written[key] = value
        elif key in written and MISTAKE != "misses-own-writes":
            value = written[key]
        elif key in versions:
            value = versions[key][1]
        if kind == "w" and MISTAKE == "commits-each-write":
            commit([[key, written.pop(key)]])
        done.append([kind, key, value])
    if written:
        commit([[key, value] for key, value in written.items()])
    helper.reply(src, body, {"type": "txn_ok", "txn": done})


def on_part(src: str, body: Body) -> None:
    time = body["time"]
    have = parts.setdefault((src, time), {})
    have[body["i"]] = body["writes"]
    if MISTAKE in ("write-by-write", "applies-each-part"):
        apply(src, time, body["writes"])
    if len(have) == body["of"] or (MISTAKE == "last-part-completes" and body["i"] == body["of"] - 1):
        writes = [write for part in parts.pop((src, time)).values() for write in part]
        if MISTAKE not in ("no-disk", "stores-only-its-own"):
            helper.store([src, time, writes])
        apply(src, time, writes)
        helper.send(src, {"type": "applied", "time": time})


def on_applied(src: str, body: Body) -> None:
    outbox.pop((src, body["time"]), None)


def repeat() -> None:
    for node, time in outbox:
        send_parts(node, time)
    if MISTAKE != "repeats-once":
        helper.after(RETRY_MS, repeat)


def start(records: list[Any]) -> None:
    global clock
    for node, time, writes in records:
        apply(node, time, writes)
        if node == helper.me and MISTAKE != "forgets-outbox":
            post(time, writes)
    if MISTAKE == "clock-begins-anew":
        clock = 0
    helper.after(RETRY_MS, repeat)


helper.run({"txn": on_txn, "part": on_part, "applied": on_applied}, start)
