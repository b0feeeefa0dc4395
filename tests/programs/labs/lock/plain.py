"""The solution of the lab lock to which its hints lead: n0 keeps three numbers, and stores them when they change."""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
MARGIN = {"no-margin": 1.0, "least-margin": 1.05}.get(MISTAKE, 1.06)

state = {"token": 0, "ttl": 0, "fence": 0}
free_at = 0.0


def decide(request: Body) -> Body:
    global free_at
    if request["type"] == "acquire":
        if helper.now < free_at:
            return {"type": "error", "code": 11}
        state.update(token=state["token"] + 1, ttl=request["ttl"])
        free_at = helper.now + MARGIN * request["ttl"]
        return {"type": "acquire_ok", "token": state["token"]}
    if request["type"] == "write":
        if request["token"] < state["fence"]:
            return {"type": "error", "code": 22}
        state["fence"] = request["token"]
        return {"type": "write_ok"}
    if request["token"] == state["token"]:
        free_at = state["ttl"] = 0
    return {"type": "release_ok"}


def pass_on(letter: Body) -> None:
    if "reply" in letter and (letter["origin"] == helper.me or MISTAKE == "keeper-replies"):
        helper.reply(letter["client"], letter["request"], letter["reply"])
    elif MISTAKE == "keeper-replies":
        helper.send("n0", letter)
    else:
        helper.send(helper.nodes[(helper.nodes.index(helper.me) + 1) % len(helper.nodes)], letter)


def on_letter(src: str, letter: Body) -> None:
    before = dict(state)
    if "reply" not in letter and helper.me == "n0":
        letter["reply"] = decide(letter["request"])
    if state != before and MISTAKE != "stores-after-reply":
        helper.replace([state])
    pass_on(letter)
    if state != before and MISTAKE == "stores-after-reply":
        helper.replace([state])


def on_request(src: str, body: Body) -> None:
    on_letter(src, {"type": "letter", "origin": helper.me, "client": src, "request": body})


def start(records: list[Any]) -> None:
    global free_at
    state.update(*records)
    free_at = helper.now + (1000 if MISTAKE == "waits-a-second" else MARGIN * state["ttl"])


helper.run({"acquire": on_request, "write": on_request, "release": on_request, "letter": on_letter}, start)
