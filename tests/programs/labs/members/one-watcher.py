"""A lazy way round the lab members: only n0 watches, and the others repeat what it said last."""
from typing import Any

import helper
from helper import Body

BEAT_MS = 2000
SILENCE_MS = 3000

heard: dict[str, int] = {}
told: list[str] = []


def is_heard(node: str) -> bool:
    return node == helper.me or helper.now - heard[node] < SILENCE_MS


def members() -> list[str]:
    if helper.me == "n0":
        return [node for node in helper.nodes if is_heard(node)]
    return [node for node in told if node != "n0" or is_heard(node)]


def on_beat(src: str, body: Body) -> None:
    heard[src] = helper.now
    if src == "n0":
        told[:] = body["members"]


def on_members(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "members_ok", "members": members()})


def beat() -> None:
    for node in helper.nodes[1:] if helper.me == "n0" else ["n0"]:
        helper.send(node, {"type": "beat", "members": members()})
    helper.after(BEAT_MS, beat)


def start(records: list[Any]) -> None:
    heard.update({node: helper.now for node in helper.nodes})
    told.extend(helper.nodes)
    beat()


helper.run({"members": on_members, "beat": on_beat}, start)
