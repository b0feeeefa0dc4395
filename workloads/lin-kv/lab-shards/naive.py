#!/usr/bin/env python3
"""A naive store: after a change, nodes send away the keys that they have lost. README.md shows how it fails."""
from typing import Any

import helper
from helper import Body

MOVE_MS = 500  # surely enough for the keys to arrive

members: list[str] = []
values: dict[int, Any] = {}


def owner(key: int) -> str:
    return members[key % len(members)]


def on_members(src: str, body: Body) -> None:
    members[:] = body["members"]
    for key in sorted(values):
        if owner(key) != helper.me:
            helper.send(owner(key), {"type": "take", "key": key, "value": values.pop(key)})


def on_take(src: str, body: Body) -> None:
    values[body["key"]] = body["value"]


def on_change(src: str, body: Body) -> None:
    joins = body["type"] == "add_member"
    wanted = [node for node in helper.nodes[1:] if (joins if node == body["node_id"] else node in members)]
    if not wanted or body["node_id"] == helper.nodes[0]:
        helper.reply(src, body, {"type": "error", "code": 22})
        return
    for node in helper.nodes:
        helper.send(node, {"type": "members", "members": wanted})
    helper.after(MOVE_MS, lambda: helper.reply(src, body, {"type": body["type"] + "_ok"}))


def execute(request: Body) -> Body:
    key = request["key"]
    if request["type"] == "write":
        values[key] = request["value"]
        return {"type": "write_ok"}
    if key not in values:
        return {"type": "error", "code": 20}
    if request["type"] == "read":
        return {"type": "read_ok", "value": values[key]}
    if values[key] != request["from"]:
        return {"type": "error", "code": 22}
    values[key] = request["to"]
    return {"type": "cas_ok"}


def on_operation(src: str, body: Body) -> None:
    if owner(body["key"]) == helper.me:
        helper.reply(src, body, execute(body))
    else:
        helper.rpc(owner(body["key"]), body, lambda reply: helper.reply(src, body, reply))


def start(records: list[Any]) -> None:
    members[:] = helper.nodes[1:]


helper.run({"members": on_members, "take": on_take, "add_member": on_change, "remove_member": on_change,
            "read": on_operation, "write": on_operation, "cas": on_operation}, start)
