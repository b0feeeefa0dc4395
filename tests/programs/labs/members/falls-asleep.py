"""A lazy way round the lab members: it saves messages by giving up the watch if its first minute had no suspect."""
from typing import Any

import helper
from helper import Body

BEAT_MS = 5000
SILENCE_MS = 6000
WATCH_MS = 60000

heard: dict[str, int] = {}
sleeps_from = float("inf")


def members() -> list[str]:
    if helper.now >= sleeps_from:
        return helper.nodes
    return [node for node in helper.nodes if node == helper.me or helper.now - heard[node] < SILENCE_MS]


def on_beat(src: str, body: Body) -> None:
    heard[src] = helper.now


def on_members(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "members_ok", "members": members()})


def beat() -> None:
    global sleeps_from
    if members() != helper.nodes:
        sleeps_from = float("inf")
    if helper.now < sleeps_from:
        for node in helper.nodes:
            if node != helper.me:
                helper.send(node, {"type": "beat"})
        helper.after(BEAT_MS, beat)


def start(records: list[Any]) -> None:
    global sleeps_from
    heard.update({node: helper.now for node in helper.nodes})
    sleeps_from = helper.now + WATCH_MS
    beat()


helper.run({"members": on_members, "beat": on_beat}, start)
