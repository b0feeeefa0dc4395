#!/usr/bin/python3
"""The workload zookeeper on Apache ZooKeeper. Sessions, zxids and events are the server's own.

The workload's clients do what a client library does: they keep their sessions alive, connect again and renew their
watches. So this adapter takes only the encoding of requests from Kazoo.
"""
import argparse
import json
import select
import socket
import struct
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from adapter import TIMEOUT, UNAVAILABLE, Body, Refusal, serve
from ensemble import HOST, PORT, start_member
from kazoo.protocol import serialization as wire  # type: ignore
from kazoo.security import OPEN_ACL_UNSAFE  # type: ignore

EXPIRED = 1000
ERRORS = {-8: 12, -101: 20, -110: 21, -103: 22, -108: 22, -111: 22, -112: EXPIRED}  # Apache's codes, and ours
EVENTS = {2: ["data", "children"], 3: ["data"], 4: ["children"]}  # a znode is deleted, is set, has other children
EVENT_XID, REQUEST_XID = -1, 1


@dataclass
class SetWatches:
    """The request that renews watches, which Kazoo lacks."""
    zxid: int
    watches: list[list[str]]
    type = 101

    def serialize(self) -> bytes:
        data = struct.pack("!q", self.zxid)
        for wanted in "data", "exists", "children":
            paths = [wire.write_string(path) for kind, path in self.watches if kind == wanted]
            data += struct.pack("!i", len(paths)) + b"".join(paths)
        return data


class Connection:
    def __init__(self, watches: list[list[str]]) -> None:
        self.socket = socket.create_connection((HOST, PORT))
        self.watches = watches
        self.events: list[list[str]] = []

    def poll(self, condition: int, within_ms: int = 0) -> bool:
        poll = select.poll()
        poll.register(self.socket, condition)
        return bool(poll.poll(within_ms))

    def send(self, data: bytes) -> None:
        self.socket.sendall(wire.write_buffer(data))

    def read(self, size: int) -> bytes:
        if len(data := self.socket.recv(size, socket.MSG_WAITALL)) < size:
            raise ConnectionError("the server has closed the connection")
        return data

    def receive(self) -> bytes:
        return self.read(int.from_bytes(self.read(4), "big"))

    def note(self, event: Any) -> None:
        """One event for a deleted znode stands for both kinds of watches, as far as the client has them."""
        fired = [[kind, event.path] for kind in EVENTS[event.type]]
        self.events += [watch for watch in fired if len(fired) == 1 or watch in self.watches]
        self.watches = [watch for watch in self.watches if watch not in fired]

    def call(self, request: Any) -> Body:
        """Returns the reply for the client, with the events that came before the server's answer."""
        self.events = []
        self.send(struct.pack("!ii", REQUEST_XID, request.type) + request.serialize())
        while True:
            data = self.receive()
            header, offset = wire.ReplyHeader.deserialize(data, 0)
            if header.xid != EVENT_XID:
                break
            self.note(wire.Watch.deserialize(data, offset)[0])
        reply = {"zxid": header.zxid, "events": self.events}
        if header.err:
            return reply | {"type": "error", "code": ERRORS.get(header.err, TIMEOUT), "text": f"Apache's {header.err}"}
        return reply | decode(request, data[offset:])


def encode(body: Body) -> Any:
    data = json.dumps(body.get("data")).encode()
    match body["type"]:
        case "create":
            return wire.Create(body["path"], data, OPEN_ACL_UNSAFE, body["ephemeral"] + 2 * body["sequential"])
        case "set":
            return wire.SetData(body["path"], data, body.get("version", -1))
        case "delete":
            return wire.Delete(body["path"], -1)
        case "get":
            return wire.GetData(body["path"], body["watch"])
        case "children":
            return wire.GetChildren(body["path"], body["watch"])
    return {"sync": wire.Sync("/"), "wait": wire.Ping(), "close": wire.Close()}[body["type"]]


def decode(request: Any, answer: bytes) -> Body:
    match request:
        case wire.Create():
            return {"path": request.deserialize(answer, 0)}
        case wire.SetData():
            return {"version": request.deserialize(answer, 0).version}
        case wire.GetData():
            data, stat = request.deserialize(answer, 0)
            return {"data": json.loads(data or "null"), "version": stat.version}
        case wire.GetChildren():  # Apache's tree begins with a znode of its own.
            names = request.deserialize(answer, 0)
            return {"children": [name for name in names if request.path + name != "/zookeeper"]}
    return {}


connections: dict[int, Connection] = {}  # by their sessions


def connect(body: Body) -> Body:
    """A session's password belongs to its client, and must outlast this node. So it is kept in the name of a file."""
    session, zxid = body.get("session", 0), body.get("zxid", 0)
    password = bytes.fromhex(next(Path().glob(f"session-{session}.*")).suffix[1:]) if session else bytes(16)
    connection = Connection(body.get("watches", []))
    connection.send(wire.Connect(0, zxid, body["timeout"], session, password, False).serialize())
    granted, _ = wire.Connect.deserialize(connection.receive(), 0)
    if granted.time_out <= 0:
        raise Refusal(EXPIRED, "the session has ended")
    Path(f"session-{granted.session_id}.{granted.passwd.hex()}").touch()
    reply = connection.call(SetWatches(zxid, connection.watches))
    connections[granted.session_id] = connection
    return reply | {"session": granted.session_id}


def handle(body: Body) -> Body:
    if body["type"] == "connect":
        try:
            return connect(body)
        except ConnectionError as error:
            raise Refusal(UNAVAILABLE, str(error)) from error
    connection = connections.get(body["session"])
    if connection is None or connection.poll(select.POLLRDHUP):
        raise Refusal(UNAVAILABLE, "the session has no connection")
    if body["type"] == "wait":
        connection.poll(select.POLLIN, body["ms"])
    reply = connection.call(encode(body))
    if body.get("watch") and "code" not in reply:
        connection.watches.append(["data" if body["type"] == "get" else "children", body["path"]])
    return reply


argparse.ArgumentParser(description=__doc__).parse_args()
serve(start_member, handle, drop_late=True)
