"""A solution of the lab kafka. Owners give out offsets, but every node answers polls from copies of its own.

An owner has one journal for all its keys, which the others pull. Committed offsets have no owner: a commit goes to a
majority, and a list asks one.
"""
import zlib
from collections import defaultdict
from typing import Any, Callable

import helper
from helper import Body

MISTAKE = ""
RETRY_MS = {"hasty": 50, "patient": 1000}.get(MISTAKE, 400)
GIVE_UP_MS = {"hasty": 500, "answers-late": 20000}.get(MISTAKE, 2500)
PULL_MS = {"patient": 700, "pulls-rarely": 4000}.get(MISTAKE, 400)
PERHAPS = {"type": "error", "code": 13}
REFUSED = {"type": "error", "code": 11}

journal: list[tuple[str, int]] = []  # of this owner: keys and messages
pulled: dict[str, int] = defaultdict(int)  # how much of each other journal is in `logs`
logs: dict[str, list[int]] = defaultdict(list)
offsets: dict[str, int] = {}  # by the id of a send
committed: dict[str, int] = {}
incarnation = sends = 0


def owner_of(key: str) -> str:
    return helper.nodes[0 if MISTAKE == "one-owner" else zlib.crc32(key.encode()) % len(helper.nodes)]


def apply(record: Body) -> None:
    if "id" in record:
        offsets[record["id"]] = len(logs[record["key"]])
        logs[record["key"]].append(record["msg"])
        journal.append((record["key"], record["msg"]))
    for key, offset in record.get("commit", {}).items():
        committed[key] = offset if MISTAKE == "last-commit-wins" else max(committed.get(key, 0), offset)


def serve(body: Body) -> Body:
    """Does what a node was asked for, by another one or by itself."""
    if body["type"] == "append":
        if body["id"] not in offsets or MISTAKE == "appends-again":
            record = {"id": body["id"], "key": body["key"], "msg": body["msg"]}
            if MISTAKE != "log-in-memory":
                helper.store({**record, "id": ""} if MISTAKE == "ids-in-memory" else record)
            apply(record)
        return {"type": "done", "offset": offsets[body["id"]]}
    if body["type"] == "raise":
        if MISTAKE != "commits-in-memory":
            helper.store({"commit": body["offsets"]})
        apply({"commit": body["offsets"]})
        return {"type": "done"}
    return {"type": "done", "offsets": {key: committed[key] for key in body["keys"] if key in committed}}


def ask(nodes: list[str], needed: int, body: Body, then: Callable[[list[Body]], None]) -> None:
    """Calls then() once: with as many replies as are needed, or with none."""
    replies: list[Body] = []
    deadline = helper.now + GIVE_UP_MS
    is_open = True

    def attempt(node: str) -> None:
        if MISTAKE == "new-id-each-time" and "id" in body:
            body["id"] += "+"
        if node == helper.me:
            has_reply(node, serve(body))
        else:
            helper.rpc(node, body, lambda reply: has_reply(node, reply), RETRY_MS)

    def has_reply(node: str, reply: Body) -> None:
        nonlocal is_open
        if reply["type"] == "done":
            replies.append(reply)
        if is_open and (len(replies) == needed or helper.now >= deadline):
            is_open = False
            then(replies if len(replies) == needed else [])
        elif is_open and reply["type"] == "error":
            attempt(node)

    for node in nodes:
        attempt(node)


def majority() -> int:
    return len(helper.nodes) // 2 + 1


def on_send(src: str, body: Body) -> None:
    def answer(replies: list[Body]) -> None:
        if not replies and MISTAKE == "takes-over":
            replies = [serve(append)]
        failure = REFUSED if MISTAKE == "refuses-after-time-out" else PERHAPS
        helper.reply(src, body, {"type": "send_ok", "offset": replies[0]["offset"]} if replies else failure)

    global sends
    sends += 1
    append = {"type": "append", "id": f"{helper.me} {incarnation} {sends}", "key": body["key"], "msg": body["msg"]}
    ask([owner_of(body["key"])], 1, append, answer)


def on_poll(src: str, body: Body) -> None:
    skipped = 1 if MISTAKE == "polls-behind-offset" else 0
    msgs = {key: list(enumerate(logs[key]))[first + skipped :] for key, first in body["offsets"].items()}
    helper.reply(src, body, {"type": "poll_ok", "msgs": msgs})


def on_commit(src: str, body: Body) -> None:
    def answer(replies: list[Body]) -> None:
        failure = REFUSED if MISTAKE == "refuses-commit" else PERHAPS
        helper.reply(src, body, {"type": "commit_offsets_ok"} if replies else failure)

    nodes, needed = ([helper.me], 1) if MISTAKE == "local-commits" else (helper.nodes, majority())
    ask(nodes, needed, {"type": "raise", "offsets": body["offsets"]}, answer)


def on_list(src: str, body: Body) -> None:
    def answer(replies: list[Body]) -> None:
        found: dict[str, int] = {key: 0 for key in body["keys"]} if MISTAKE == "lists-zero" else {}
        for reply in replies:
            for key, offset in reply["offsets"].items():
                found[key] = max(found.get(key, 0), offset)
        if MISTAKE == "lists-end-of-log":
            found = {key: len(logs[key]) - 1 for key in body["keys"] if logs[key]}
        helper.reply(src, body, {"type": "list_committed_offsets_ok", "offsets": found} if replies else PERHAPS)

    if MISTAKE == "never-lists":
        return answer([])
    nodes, needed = ([helper.me], 1) if MISTAKE == "lists-own-copy" else (helper.nodes, majority())
    ask(nodes, needed, {"type": "highest", "keys": body["keys"]}, answer)


def pull() -> None:
    for node in helper.nodes:
        if node != helper.me:
            helper.send(node, {"type": "pull", "from": pulled[node]})
    helper.after(PULL_MS, pull)


def on_pull(src: str, body: Body) -> None:
    if body["from"] < len(journal):
        helper.send(src, {"type": "entries", "from": body["from"], "entries": journal[body["from"] :]})


def on_entries(src: str, body: Body) -> None:
    if body["from"] == pulled[src] or MISTAKE == "copies-twice":
        pulled[src] = body["from"] + len(body["entries"])
        for key, message in body["entries"]:
            logs[key].append(message)


def on_request(src: str, body: Body) -> None:
    helper.reply(src, body, serve(body))


def start(records: list[Any]) -> None:
    global incarnation
    for record in records:
        apply(record)
    helper.store({})
    incarnation = 0 if MISTAKE == "ids-begin-anew" else len(records)
    helper.after(PULL_MS, pull)


helper.run(
    {
        "send": on_send,
        "poll": on_poll,
        "commit_offsets": on_commit,
        "list_committed_offsets": on_list,
        "append": on_request,
        "raise": on_request,
        "highest": on_request,
        "pull": on_pull,
        "entries": on_entries,
    },
    start,
)
