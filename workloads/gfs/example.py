#!/usr/bin/env python3
"""The simplest right node for gfs: the first node has the only replica, and the others pass requests on to it."""
import json
import sys
from typing import Any

CHUNK_BYTES = 256
files: dict[str, list[str]] = {}


def serve(body: dict[str, Any], server: str) -> dict[str, Any]:
    chunks = files.setdefault(body["file"], [])
    if body["type"] == "read":
        if body["chunk"] >= len(chunks):
            return {"type": "error", "code": 20}
        return {"type": "read_ok", "server": server, "data": chunks[body["chunk"]]}
    if not chunks or len(chunks[-1]) + len(body["record"]) > CHUNK_BYTES:
        chunks.append("")
    offset = len(chunks[-1])
    chunks[-1] += body["record"]
    return {"type": "append_ok", "chunk": len(chunks) - 1, "offset": offset}


for line in sys.stdin:
    message = json.loads(line)
    me, dest, request = message["dest"], message["src"], message["body"]
    if request["type"] == "init":
        first = request["node_ids"][0]
        answer = {"type": "init_ok", "in_reply_to": request["msg_id"]}
    elif request["type"] == "answer":
        dest, answer = request["client"], request["body"]
    elif me != first:
        dest, answer = first, {"type": "forward", "client": dest, "body": request}
    elif request["type"] == "forward":
        inner = request["body"]
        answer = request | {"type": "answer", "body": serve(inner, me) | {"in_reply_to": inner["msg_id"]}}
    else:
        answer = serve(request, me) | {"in_reply_to": request["msg_id"]}
    print(json.dumps({"src": me, "dest": dest, "body": answer}), flush=True)
