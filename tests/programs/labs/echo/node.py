"""A solution of the lab echo: requests wait in a table, and one timer looks every few milliseconds which are due."""
import itertools

import helper
from helper import Body

MISTAKE = ""
DELAY_MS = 95 if MISTAKE == "too-early" else 100
TICK_MS = 25 if MISTAKE == "slow-tick" else 5

waiting: dict[object, tuple[int, str, Body]] = {}  # when it is due, the client and its request
numbers = itertools.count()


def key_of(body: Body) -> object:
    wrong = {"one-slot": 0, "by-msg-id": body["msg_id"], "by-text": body["echo"]}
    return wrong.get(MISTAKE, next(numbers))


def on_echo(src: str, body: Body) -> None:
    waiting[key_of(body)] = (helper.now + DELAY_MS, src, body)


def tick() -> None:
    due = [key for key, (time, _, _) in waiting.items() if time <= helper.now]
    if due and MISTAKE == "all-together":
        due = list(waiting)
    for key in due:
        _, src, body = waiting[key]
        text = list(waiting.values())[-1][2]["echo"] if MISTAKE == "latest-text" else body["echo"]
        helper.reply(src, body, {"type": "echo_ok", "echo": "Please echo 35" if MISTAKE == "constant" else text})
        del waiting[key]
    helper.after(TICK_MS, tick)


helper.run({"echo": on_echo}, lambda records: tick())
