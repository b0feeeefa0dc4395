#!/usr/bin/env python3
"""A naive server: it performs every request that arrives. README.md shows how it fails."""
import helper
from helper import Body

values: dict[int, int] = {}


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
    helper.reply(src, body, execute(body))


helper.run({"read": on_operation, "write": on_operation, "cas": on_operation})
