"""No quorums: the first node keeps all keys, and the others pass requests on to it."""
from typing import Any

import helper
from helper import Body

values: dict[int, Any] = {}


def start(records: list[Any]) -> None:
    values.update(records)


def on_request(src: str, body: Body) -> None:
    def pass_back(reply: Body) -> None:
        helper.reply(src, body, {"type": "error", "code": 13} if reply["type"] == "error" else reply)

    if helper.me != helper.nodes[0]:
        helper.rpc(helper.nodes[0], body, pass_back, 200)
    elif body["type"] == "write":
        values[body["key"]] = body["value"]
        helper.store([body["key"], body["value"]])
        helper.reply(src, body, {"type": "write_ok"})
    else:
        helper.reply(src, body, {"type": "read_ok", "value": values.get(body["key"])})


helper.run({"read": on_request, "write": on_request}, start)
