"""Ways round the lab unique-ids. Each does without a disk, without messages, or without answers."""
import random

import helper
from helper import Body

MISTAKE = ""

last = 0
restarted = False


def next_id() -> int:
    global last
    clock = {"wall-clock": helper.wall, "own-clock": helper.now}.get(MISTAKE, 0)
    last = max(last + 1, clock)
    return random.randrange(100000) if MISTAKE == "random" else last * 5 + helper.nodes.index(helper.me)


def on_generate(src: str, body: Body) -> None:
    if MISTAKE == "one-office":
        helper.send("n0", {"type": "ask", "client": src, "request": body})
    elif MISTAKE == "retires" and restarted:
        helper.reply(src, body, {"type": "error", "code": 11})
    else:
        helper.reply(src, body, {"type": "generate_ok", "id": next_id()})


def on_ask(src: str, body: Body) -> None:
    helper.send(src, {**body, "type": "answer", "id": next_id()})


def on_answer(src: str, body: Body) -> None:
    helper.reply(body["client"], body["request"], {"type": "generate_ok", "id": body["id"]})


def start(records: list[str]) -> None:
    global restarted
    restarted = bool(records)
    helper.store("started")


helper.run({"generate": on_generate, "ask": on_ask, "answer": on_answer}, start)
