#!/usr/bin/env python3
"""A broadcast node for a network without faults. two_ways.py sets the mistake."""

import helper

MISTAKE = "none"
values = []
asked = 0


def on_broadcast(src, body):
    global asked
    asked += 1
    if MISTAKE == "refuses" and asked % 2 == 0:
        return helper.reply(src, body, {"type": "error", "code": 10, "text": "not today"})
    values.extend([body["message"]] * (2 if MISTAKE == "repeats" else 1))
    for peer in helper.nodes:
        if peer != helper.me and MISTAKE != "hides":
            helper.send(peer, {"type": "gossip", "message": body["message"]})
    if (MISTAKE != "drops" or asked != 3) and (MISTAKE != "hangs" or asked < 3):
        helper.reply(src, body, {"type": "broadcast_ok"})
    return None


helper.run(
    {
        "topology": lambda src, body: helper.reply(src, body, {"type": "topology_ok"}),
        "read": lambda src, body: helper.reply(src, body, {"type": "read_ok", "messages": values}),
        "gossip": lambda src, body: values.append(body["message"]),
        "broadcast": on_broadcast,
    }
)
