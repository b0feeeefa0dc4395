"""A node for broadcast that uses all of the helper: it tells its two neighbours what they have not acknowledged."""
import random
from typing import Any

import helper
from helper import Body

values: set[int] = set()
lacking: dict[str, set[int]] = {}


def learn(news: list[int], src: str) -> bool:
    new = set(news) - values
    values.update(new)
    for neighbour in lacking.keys() - {src}:
        lacking[neighbour] |= new
    return bool(new)


def keep(news: list[int], src: str, request: Body) -> None:
    if learn(news, src):
        if len(values) % 8 == 0:
            helper.reached("the records are replaced")
            helper.replace([sorted(values)])
        else:
            helper.store(news)
    helper.reply(src, request, {"type": request["type"] + "_ok"})


def tell(neighbour: str) -> None:
    def on_reply(reply: Body) -> None:
        if reply["type"] == "error":
            helper.reached("a request times out")
        else:
            lacking[neighbour].difference_update(news)

    if news := sorted(lacking[neighbour]):
        helper.rpc(neighbour, {"type": "news", "messages": news}, on_reply, 500)
    helper.after(random.uniform(150, 250), lambda: tell(neighbour))


def start(records: list[Any]) -> None:
    helper.claim("nodes", set(helper.nodes))
    if helper.initial_members is not None:
        print("joins", *helper.initial_members)
    i = helper.nodes.index(helper.me)
    lacking.update({helper.nodes[(i + step) % len(helper.nodes)]: set() for step in (1, -1)})
    for record in records:
        learn(record, "")
    for neighbour in lacking:
        tell(neighbour)


helper.show(lambda: {"known": len(values)})
helper.run({
    "topology": lambda src, body: keep([], src, body),
    "broadcast": lambda src, body: keep([body["message"]], src, body),
    "news": lambda src, body: keep(body["messages"], src, body),
    "read": lambda src, body: helper.reply(src, body, {"type": "read_ok", "messages": sorted(values)}),
}, start)
