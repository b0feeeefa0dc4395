#!/usr/bin/env python3
"""A broadcast node that sends each value only once. Its state has every shape, and all its texts have markup.

n2 reports no state. Every node refuses the value 13, and exits at the value 666.
"""

import json
import sys
from typing import Any

MARKUP = "</script><b id=evil>&lt;<!--"
LARGE = 2**53 + 1


def send(src: str, dest: str, **body: object) -> None:
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def describe(values: list[int]) -> str:
    state = {
        "role": "<b id=evil>",
        "values": values,
        "clock": {"n0": LARGE, MARKUP: 0},
        "locks": [{"key": -LARGE, MARKUP: MARKUP}],
        "log": {"entries": [{"term": 2, "op": "kept"}, {"term": 3, "op": MARKUP}], "first": 7, "committed": 7},
        "chord": {"ring": {"n0": 0.1, "n1": 0.6, MARKUP: 0.8}, "successor": "n1"},
        MARKUP: MARKUP,
    }
    return json.dumps(state)


def answer(me: str, body: dict[str, Any], peers: list[str], values: list[int]) -> dict[str, Any]:
    if body["type"] == "read":
        return {"type": "read_ok", "messages": values}
    if body["type"] == "init":
        peers.extend(node for node in body["node_ids"] if node != me)
    if body["type"] == "broadcast":
        if body["message"] == 13:
            return {"type": "error", "code": 11, "text": MARKUP}
        if body["message"] == 666:
            sys.exit(MARKUP)
        values.append(body["message"])
        for peer in peers:
            send(me, peer, type=MARKUP, message=body["message"], large=LARGE)
    return {"type": body["type"] + "_ok"}


def main() -> None:
    peers: list[str] = []
    values: list[int] = []
    for message in map(json.loads, sys.stdin):
        me, body = message["dest"], message["body"]
        if body["type"] == MARKUP:
            values.append(body["message"])
        else:
            send(me, message["src"], in_reply_to=body["msg_id"], **answer(me, body, peers, values))
        print(f"printed {MARKUP}" if me == "n2" else f"@state {describe(values)}", file=sys.stderr, flush=True)


if __name__ == "__main__":
    main()
