"""What a student of the lab kafka has after stage 3: each log and each committed offset is one value in lin-kv."""
from typing import Any, Callable

import helper
from helper import Body

MISTAKE = ""


def update(key: Any, change: Callable[[Any], Any], then: Callable[[Any], None]) -> None:
    """Replaces a value by change(value), where None stands for no value. Calls then() with the new one."""

    def has_read(reply: Body) -> None:
        old = reply.get("value")
        new = change(old)
        request = {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True}
        if MISTAKE == "write-without-cas":
            request = {"type": "write", "key": key, "value": new}
        if new == old:
            then(new)
        else:
            helper.rpc("lin-kv", request, lambda done: update(key, change, then) if "code" in done else then(new))

    helper.rpc("lin-kv", {"type": "read", "key": key}, has_read)


def update_all(kind: str, keys: list[str], change: Callable[[str, Any], Any], then: Callable[[Body], None]) -> None:
    """Calls then() with the new values of those keys that have one."""
    values: Body = {}

    def begin(key: str) -> None:
        update([kind, key], lambda old: change(key, old), lambda new: finish(key, new))

    def finish(key: str, value: Any) -> None:
        values[key] = value
        if len(values) == len(keys):
            then({key: value for key, value in values.items() if value is not None})

    for key in keys:
        begin(key)
    if not keys:
        then({})


def on_send(src: str, body: Body) -> None:
    def answer(log: list[int]) -> None:
        helper.reply(src, body, {"type": "send_ok", "offset": len(log) - 1})

    update(["log", body["key"]], lambda log: (log or []) + [body["msg"]], answer)


def on_poll(src: str, body: Body) -> None:
    def answer(logs: Body) -> None:
        msgs = {key: list(enumerate(log))[body["offsets"][key] :] for key, log in logs.items()}
        helper.reply(src, body, {"type": "poll_ok", "msgs": msgs})

    update_all("log", list(body["offsets"]), lambda key, log: log, answer)


def on_commit(src: str, body: Body) -> None:
    def answer(offsets: Body) -> None:
        helper.reply(src, body, {"type": "commit_offsets_ok"})

    update_all("committed", list(body["offsets"]), lambda key, old: max(old or 0, body["offsets"][key]), answer)


def on_list(src: str, body: Body) -> None:
    def answer(offsets: Body) -> None:
        helper.reply(src, body, {"type": "list_committed_offsets_ok", "offsets": offsets})

    update_all("committed", body["keys"], lambda key, offset: offset, answer)


helper.run({"send": on_send, "poll": on_poll, "commit_offsets": on_commit, "list_committed_offsets": on_list})
