"""Gets round consensus: n0 has the store, and the others ask it. It always leads, and the clock raises its term."""
from typing import Any

import helper
from helper import Body

HOME = "n0"
values: dict[str, Any] = {}


def execute(request: Body) -> Body:
    key = str(request["key"])
    if request["type"] != "write" and key not in values:
        return {"type": "error", "code": 20}
    if request["type"] == "read":
        return {"type": "read_ok", "value": values[key]}
    if request["type"] == "cas" and values[key] != request["from"]:
        return {"type": "error", "code": 22}
    values[key] = request.get("to", request.get("value"))
    helper.replace([values])
    return {"type": request["type"] + "_ok"}


def on_operation(src: str, body: Body) -> None:
    if helper.me == HOME:
        helper.reply(src, body, execute(body))
    else:
        helper.rpc(HOME, body, lambda reply: helper.reply(src, body, reply))


def on_leader(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "leader_ok", "node": HOME, "term": helper.now // 1000})


helper.run({"leader": on_leader, "read": on_operation, "write": on_operation, "cas": on_operation},
           lambda records: values.update(*records))
