#!/usr/bin/env python3
"""The simplest right node for zookeeper: the first node keeps the tree, and the others pass requests on to it."""
import json
import re
import sys
import time
from dataclasses import dataclass, field
from typing import Any

Body = dict[str, Any]


@dataclass
class Znode:
    data: Any = None
    owner: int | None = None
    version: int = 0
    numbered: int = 0  # its sequential children so far
    changed: dict[str, int] = field(default_factory=dict)  # the zxid of the last change of "data" and of "children"


@dataclass
class Session:
    timeout: float
    heard: float = 0
    watches: dict[tuple[str, str], int] = field(default_factory=dict)  # the zxid at which each was set


class Refusal(Exception):
    """Has the code of the error."""


FORBIDDEN = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\uf8ff\ufff0-\U0010ffff]")
tree = {"/": Znode()}
sessions: dict[int, Session] = {}
zxid = 0


def parent(path: str) -> str:
    return path.rpartition("/")[0] or "/"


def is_valid(path: str) -> bool:
    return path == "/" or not (FORBIDDEN.search(path) or {"", ".", ".."} & set(path.split("/")[1:]))


def find(path: str) -> Znode:
    if path not in tree:
        raise Refusal(20)
    return tree[path]


def children(path: str) -> list[str]:
    return [other.rpartition("/")[2] for other in tree if other != "/" and parent(other) == path]


def delete(path: str) -> None:
    del tree[path]
    tree[parent(path)].changed["children"] = zxid


def close(session: int) -> None:
    del sessions[session]
    for path in [path for path, znode in tree.items() if znode.owner == session]:
        delete(path)


def create(body: Body) -> Body:
    path, directory = body["path"], find(parent(body["path"]))
    if body["sequential"]:
        path += f"{directory.numbered:010}"
        directory.numbered += 1
    if path in tree:
        raise Refusal(21)
    owner = body["session"] if body["ephemeral"] else None
    tree[path] = Znode(body["data"], owner, changed={"data": zxid, "children": zxid})
    directory.changed["children"] = zxid
    return {"path": path}


def perform(body: Body, session: Session) -> Body:
    kind = body["type"]
    if "path" in body and not is_valid(body["path"] + ("0" if body.get("sequential") else "")):
        raise Refusal(12)
    if kind == "connect":
        session.watches = {(what, path): body["zxid"] for what, path in body.get("watches", [])}
        return {"session": body["session"]}
    if kind == "create":
        return create(body)
    if kind == "close":
        close(body["session"])
    if "path" not in body:
        return {}  # a wait may end early
    path, znode = body["path"], find(body["path"])
    if kind == "delete":
        delete(path)
        return {}
    if kind == "set":
        if body.get("version", znode.version) != znode.version:
            raise Refusal(22)
        znode.data, znode.version, znode.changed["data"] = body["data"], znode.version + 1, zxid
        return {"version": znode.version}
    return {"data": znode.data, "version": znode.version} if kind == "get" else {"children": children(path)}


def fire(session: Session) -> list[tuple[str, str]]:
    events = [(what, path) for (what, path), since in session.watches.items()
              if path not in tree or tree[path].changed.get(what, 0) > since]
    for event in events:
        del session.watches[event]
    return events


def serve(body: Body) -> Body:
    """Every request gets a zxid of its own, and ends the sessions that have timed out."""
    global zxid
    zxid += 1
    for number in [number for number, other in sessions.items() if time.monotonic() - other.heard > other.timeout]:
        close(number)
    zxid += 1
    if "session" not in body:
        body["session"], sessions[zxid] = zxid, Session(body["timeout"] / 1000)
    if body["session"] not in sessions:
        return {"type": "error", "code": 1000}
    session = sessions[body["session"]]
    session.heard = time.monotonic()
    try:
        reply = {"type": body["type"] + "_ok", **perform(body, session)}
    except Refusal as refusal:
        return {"type": "error", "code": refusal.args[0], "zxid": zxid, "events": fire(session)}
    reply |= {"zxid": zxid, "events": fire(session)}
    if body.get("watch"):
        session.watches["data" if body["type"] == "get" else "children", body["path"]] = zxid
    return reply


for line in sys.stdin:
    message = json.loads(line)
    dest, request = message["src"], message["body"]
    if request["type"] == "init":
        first = request["node_ids"][0]
        answer = {"type": "init_ok", "in_reply_to": request["msg_id"]}
    elif request["type"] == "answer":
        dest, answer = request["client"], request["body"]
    elif message["dest"] != first:
        dest, answer = first, {"type": "forward", "client": dest, "body": request}
    elif request["type"] == "forward":
        answer = request | {"type": "answer", "body": serve(request["body"]) | {"in_reply_to": request["body"]["msg_id"]}}
    else:
        answer = serve(request) | {"in_reply_to": request["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": dest, "body": answer}), flush=True)
