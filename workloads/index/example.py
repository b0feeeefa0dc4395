#!/usr/bin/env python3
"""Records that are found by their attribute, in another language. Each has one owner, and a find scans all nodes."""

import json
import sys
import zlib
from typing import Any

node_id = ""
nodes: list[str] = []
records: dict[str, str] = {}  # the attribute of each key that this node owns


def send(dest: str, body: dict[str, Any]) -> None:
    """Sends a message."""
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def route_of(request: dict[str, Any]) -> list[str]:
    """Returns the nodes that a request must visit."""
    return nodes if request["type"] == "find" else [nodes[zlib.crc32(request["key"].encode()) % len(nodes)]]


def serve(request: dict[str, Any], reply: dict[str, Any]) -> None:
    """Does this node's part of a request, and adds it to the reply."""
    if request["type"] == "put":
        records[request["key"]] = request["attribute"]
    elif request["type"] == "get":
        reply["attribute"] = records.get(request["key"])
    else:
        reply["keys"] = reply.get("keys", []) + [key for key in records if records[key] == request["attribute"]]


# A request travels along its route with the reply so far, and then home. If it is lost, the client times out.
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        node_id, nodes = body["node_id"], body["node_ids"]
        send(message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["type"] == "visit":
        serve(body["request"], body["reply"])
        if body["route"]:
            send(body["route"][0], {**body, "route": body["route"][1:]})
        else:
            send(body["home"], {**body, "type": "done"})
    elif body["type"] == "done":
        send(body["client"], body["reply"])
    else:
        first, *rest = route_of(body)
        visit = {"type": "visit", "route": rest, "home": node_id, "client": message["src"], "request": body}
        send(first, {**visit, "reply": {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}})
