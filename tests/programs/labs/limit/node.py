"""A solution of the lab limit, without buckets: a key's home knows up to which moment its tokens are spent.

That is the generic cell rate algorithm. A hash chooses the home. Takes and answers go forwards round a ring, in steps
of 1, 2 or 4 as in Chord, and carry all that the way back needs.
"""
import itertools
import zlib
from typing import Any

import helper
from helper import Body

MISTAKE = ""
PATIENCE_MS = 300

spent: dict[int, float] = {}  # by key: the moment at which it had no tokens, or will have none
looked: dict[int, int] = {}  # by key: the time of its last take
windows: dict[tuple[int, int], int] = {}  # tokens by key and span of time
unanswered: set[int] = set()
tickets = itertools.count()
started = 0


def now() -> int:
    return helper.wall if MISTAKE == "wall-clock" else helper.now


def take_from_window(take: Body) -> bool:
    window = (take["key"], now() * take["rate"] // (1000 * take["burst"]))
    granted = windows.get(window, 0) + take["tokens"] <= take["burst"]
    windows[window] = windows.get(window, 0) + granted * take["tokens"]
    return bool(granted)


def decide(take: Body) -> bool:
    if MISTAKE == "fixed-windows":
        return take_from_window(take)
    key = 0 if MISTAKE == "one-limit-for-all" else take["key"]
    share = len(helper.nodes) if MISTAKE == "equal-shares" else 1
    token_ms = 1000 * share / take["rate"]
    full = now() - take["burst"] / share * token_ms
    since = spent.get(key, full if MISTAKE == "starts-full" else started)
    if MISTAKE != "no-brim":
        since = max(since, full)
    if MISTAKE == "whole-seconds":
        spent[key] = since = since + (now() - looked.get(key, started)) % 1000
        looked[key] = now()
    until = since + token_ms * (1 if MISTAKE == "counts-takes" else take["tokens"])
    granted = (since if MISTAKE == "overdraws" else until) <= now()
    if granted or MISTAKE == "charges-refusals":
        spent[key] = until
    return bool(granted)


def home_of(key: int) -> str:
    if MISTAKE in ("islands", "equal-shares"):
        return helper.me
    if MISTAKE == "one-home":
        return helper.nodes[0]
    return helper.nodes[zlib.crc32(b"key %d" % key) % len(helper.nodes)]


def towards(node: str) -> str:
    here, count = helper.nodes.index(helper.me), len(helper.nodes)
    distance = (helper.nodes.index(node) - here) % count
    step = {"straight": distance, "plain-ring": 1}.get(MISTAKE, 1 << distance.bit_length() - 1)
    return helper.nodes[(here + step) % count]


def answer(letter: Body, granted: bool) -> None:
    unanswered.discard(letter["ticket"])
    helper.reply(letter["client"], letter["take"], {"type": "take_ok"} if granted else {"type": "error", "code": 11})


def on_letter(src: str, letter: Body) -> None:
    if "granted" not in letter and letter["to"] == helper.me:
        letter = {**letter, "granted": decide(letter["take"]), "to": letter["origin"]}
    if letter["to"] == helper.me:
        answer(letter, letter["granted"])
    else:
        helper.send(towards(letter["to"]), letter)


def stand_in(letter: Body) -> None:
    if letter["ticket"] in unanswered:
        answer(letter, decide(letter["take"]))


def on_take(src: str, body: Body) -> None:
    letter: Body = {"type": "letter", "to": home_of(body["key"]), "origin": helper.me, "client": src, "take": body,
                    "ticket": next(tickets)}
    if MISTAKE == "stands-in":
        unanswered.add(letter["ticket"])
        helper.after(PATIENCE_MS, lambda: stand_in(letter))
    on_letter(src, letter)


def start(records: list[Any]) -> None:
    global started
    started = now()


helper.run({"take": on_take, "letter": on_letter}, start)
