#!/usr/bin/env python3
"""A correct set on a lab's helper. tests/scripts/more/languages/libraries.sh plants mistakes in a copy."""
import helper

elements = set()


def on_add(src, body):
    elements.add(body["element"])
    helper.reply(src, body, {"type": "add_ok"})


def on_read(src, body):
    helper.reply(src, body, {"type": "read_ok", "value": sorted(elements)})


def on_merge(src, body):
    elements.update(body["elements"])
    helper.reply(src, body, {"type": "merge_ok"})


def gossip():
    for peer in helper.nodes:
        if peer != helper.me:
            helper.rpc(peer, {"type": "merge", "elements": sorted(elements)}, lambda reply: None)
    helper.after(1000, gossip)


helper.run({"add": on_add, "read": on_read, "merge": on_merge}, lambda records: helper.after(1000, gossip))
