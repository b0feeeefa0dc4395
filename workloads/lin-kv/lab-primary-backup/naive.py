#!/usr/bin/env python3
"""A naive pair: n1 is the primary, and n2 takes over if n1 is silent. README.md shows how it fails."""
import helper
from helper import Body

values: dict[int, int] = {}
primary = "n1"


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
    def on_reply(reply: Body) -> None:
        global primary
        if reply.get("code") == 0:  # no answer: the primary must be dead
            primary = "n2"
            on_operation(src, body)
        else:
            helper.reply(src, body, reply)

    if helper.me != primary:
        helper.rpc(primary, body, on_reply, 500)
    elif helper.me == "n2":
        helper.reply(src, body, execute(body))
    else:  # if the backup does not answer, it must be dead
        helper.rpc("n2", {"type": "forward", "request": body}, lambda _: helper.reply(src, body, execute(body)), 200)


def on_forward(src: str, body: Body) -> None:
    execute(body["request"])
    helper.reply(src, body, {"type": "forward_ok"})


helper.run({"forward": on_forward, "read": on_operation, "write": on_operation, "cas": on_operation})
