"""A lazy node for the lab lin-kv-primary-backup: one node has the only copy, and performs each request once."""
from typing import Any

import helper
from helper import Body

MISTAKE = ""

HOME = 1 if MISTAKE == "first-server" else 0

values: dict[int, Any] = {}
last: dict[str, tuple[int, Body]] = {}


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


def on_relay(src: str, body: Body) -> None:
    client, request = body["client"], body["request"]
    if client not in last or last[client][0] < request["msg_id"]:
        last[client] = request["msg_id"], execute(request)
    if last[client][0] == request["msg_id"]:
        helper.reply(src, body, last[client][1])


def on_operation(src: str, body: Body) -> None:
    call = {"type": "relay", "client": src, "request": body}
    helper.rpc(helper.nodes[HOME], call, lambda reply: helper.reply(src, body, reply), 900)


def beat() -> None:
    """The stages count these."""
    helper.send(helper.nodes[0], {"type": "heartbeat"})
    helper.after(1000, beat)


helper.run({
    "heartbeat": lambda src, body: None, "relay": on_relay, **dict.fromkeys(("read", "write", "cas"), on_operation),
}, lambda records: beat())
