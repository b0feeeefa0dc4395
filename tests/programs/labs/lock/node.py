"""A solution of the lab lock. The last node keeps it, lets acquires queue, and ends claims by a timer.

Tokens are not stored one by one: each incarnation has a range of its own. Letters go backwards round a ring.
"""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
MARGIN = {"small-margin": 1.02, "half-the-time": 0.5}.get(MISTAKE, 1.1)
TOKENS_PER_INCARNATION = 1000000
SILENCE_MS = 700

disk = {"incarnation": 0, "longest": 0, "fence": 0}
token = 0  # the last one that was given out
holder: Any = None  # the token of the claim that lasts, or "unknown" after a kill
wall_end = 0.0
queue: list[Body] = []  # letters with acquires
silent_since: Any = None  # when the oldest request was passed on that the keeper has not answered


def save(**changes: int) -> None:
    disk.update(changes)
    helper.replace([disk])


def is_keeper() -> bool:
    if MISTAKE == "takes-over" and silent_since is not None and helper.now - silent_since > SILENCE_MS:
        return True
    return helper.me == helper.nodes[-1] or MISTAKE == "islands"


def answer(letter: Body, reply: Body) -> None:
    on_letter(helper.me, {**letter, "reply": reply})


def hold(claim: Any, ttl: int) -> None:
    global holder, wall_end
    holder, wall_end = claim, helper.wall + ttl * MARGIN + 1
    if MISTAKE not in ("never-expires", "wall-clock"):
        helper.after(ttl * MARGIN + 1, lambda: free(holder if MISTAKE == "stale-timer" else claim))


def free(claim: Any) -> None:
    global holder
    if claim == holder:
        holder = None
        grant()


def grant() -> None:
    global token
    if holder is not None or not queue:
        return
    letter = queue.pop()
    ttl = letter["request"]["ttl"]
    if ttl > disk["longest"]:
        save(longest=ttl)
    token += 1
    hold(token, ttl)
    answer(letter, {"type": "acquire_ok", "token": token})


def give_up(letter: Body) -> None:
    if letter in queue:
        queue.remove(letter)
        answer(letter, {"type": "error", "code": 11})


def acquire(letter: Body) -> None:
    if MISTAKE == "wall-clock" and helper.wall >= wall_end:
        free(holder)
    queue.append(letter)
    helper.after(letter["request"]["ttl"] // 8, lambda: give_up(letter))
    grant()


def write(letter: Body) -> None:
    offered = letter["request"]["token"]
    if offered < disk["fence"] + (MISTAKE == "writes-once") and MISTAKE != "unfenced":
        answer(letter, {"type": "error", "code": 22})
        return
    if offered > disk["fence"]:
        save(fence=offered)
    answer(letter, {"type": "write_ok"})


def release(letter: Body) -> None:
    answer(letter, {"type": "release_ok"})
    if MISTAKE != "ignores-releases":
        free(holder if MISTAKE == "any-release" else letter["request"]["token"])


def on_letter(src: str, letter: Body) -> None:
    global silent_since
    kind = letter["request"]["type"]
    if "reply" in letter and letter["origin"] == helper.me:
        silent_since = silent_since if src == helper.me else None
        helper.reply(letter["client"], letter["request"], letter["reply"])
    elif "reply" not in letter and (is_keeper() or (MISTAKE == "own-fences" and kind == "write")):
        {"acquire": acquire, "write": write, "release": release}[kind](letter)
    elif MISTAKE == "straight":
        helper.send(letter["origin"] if "reply" in letter else helper.nodes[-1], letter)
    else:
        helper.send(helper.nodes[helper.nodes.index(helper.me) - 1], letter)


def on_request(src: str, body: Body) -> None:
    global silent_since
    if MISTAKE == "only-the-keeper" and not is_keeper():
        helper.reply(src, body, {"type": "error", "code": 11})
        return
    silent_since = helper.now if silent_since is None else silent_since
    on_letter(helper.me, {"type": "letter", "origin": helper.me, "client": src, "request": body})


def start(records: list[Any]) -> None:
    global token, holder
    disk.update(*records)
    save(incarnation=disk["incarnation"] + 1, fence=0 if MISTAKE == "forgets-fence" else disk["fence"])
    token = {"tokens-from-fence": disk["fence"], "tokens-from-clock": helper.wall * 1000}.get(
        MISTAKE, disk["incarnation"] * TOKENS_PER_INCARNATION)
    if MISTAKE == "shut-after-kill" and records:
        holder = "unknown"
    elif disk["longest"] > 0 and MISTAKE != "free-after-kill":
        hold("unknown", disk["longest"])


helper.run({"acquire": on_request, "write": on_request, "release": on_request, "letter": on_letter}, start)
