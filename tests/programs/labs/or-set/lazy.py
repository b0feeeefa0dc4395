"""Ways round the lab or-set. They have no tags: for each element the change with the greatest version wins."""
from typing import Any

import helper
from helper import Body

MISTAKE = ""

latest: dict[int, list[Any]] = {}  # by element: the version, and whether it is there


def next_version(element: int, is_there: bool) -> int:
    version, was_there = latest.get(element, [0, False])
    versions: dict[str, int] = {
        "wall-clock": helper.wall,
        "own-clock": helper.now,
        "lamport-clock": max((version for version, _ in latest.values()), default=0) + 1,
        "counts-changes": version + (is_there != was_there),
        "never-removes": is_there,
    }
    return versions.get(MISTAKE, 0)


def learn(element: int, change: list[Any]) -> None:
    if change > latest.get(element, []):
        latest[element] = change
        helper.store([element, change])


def on_change(src: str, body: Body) -> None:
    if MISTAKE == "refuses":
        helper.reply(src, body, {"type": "error", "code": 11})
        return
    is_there = body["type"] == "add"
    learn(body["element"], [next_version(body["element"], is_there), is_there])
    helper.reply(src, body, {"type": body["type"] + "_ok"})


def on_read(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "read_ok", "value": [element for element in latest if latest[element][1]]})


def on_news(src: str, body: Body) -> None:
    for element, change in body["latest"]:
        learn(element, change)


def tick() -> None:
    for node in helper.nodes:
        if node != helper.me:
            helper.send(node, {"type": "news", "latest": list(latest.items())})
    helper.after(500, tick)


def start(records: list[Any]) -> None:
    latest.update(records)
    tick()


helper.run({"add": on_change, "remove": on_change, "read": on_read, "news": on_news}, start)
