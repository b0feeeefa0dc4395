"""What a student of the lab txn-rw-register may have before the last stage: it gossips its whole map."""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
PIECE = 5 if MISTAKE == "in-pieces" else 10**6  # entries in a message

Entry = list[Any]  # key, time, node and value
entries: dict[int, Entry] = {}
clock = 0


def merge(others: list[Entry]) -> list[Entry]:
    """Returns those that it has taken."""
    global clock
    newer = [entry for entry in others if entry[0] not in entries or entry > entries[entry[0]]]
    for entry in newer:
        entries[entry[0]] = entry
        clock = max(clock, entry[1])
    return newer


def merge_and_store(others: list[Entry]) -> None:
    newer = merge(others)
    if newer:
        helper.store(newer)


def on_txn(src: str, body: Body) -> None:
    written: dict[int, Entry] = {}
    done = []
    for kind, key, value in body["txn"]:
        if kind == "w":
            written[key] = [key, clock + 1, helper.me, value]
        entry = written.get(key) or entries.get(key)
        done.append([kind, key, entry[3] if entry else None])
    merge_and_store(list(written.values()))
    helper.reply(src, body, {"type": "txn_ok", "txn": done})


def gossip() -> None:
    everything = list(entries.values())
    for node in helper.nodes:
        if node != helper.me:
            for first in range(0, len(everything), PIECE):
                helper.send(node, {"type": "map", "entries": everything[first : first + PIECE]})
    helper.after(1000, gossip)


def start(records: list[Any]) -> None:
    for record in records:
        merge(record)
    helper.after(1000, gossip)


helper.run({"txn": on_txn, "map": lambda src, body: merge_and_store(body["entries"])}, start)
