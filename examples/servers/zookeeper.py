#!/usr/bin/python3
"""lin-kv on Apache ZooKeeper. Each key is a znode, and each node talks to its own member."""
import argparse
import json
from typing import Any

from adapter import MISMATCH, NO_KEY, TIMEOUT, UNAVAILABLE, Body, Refusal, serve, step
from ensemble import HOST, PORT, start_member
from kazoo.client import KazooClient  # type: ignore
from kazoo.exceptions import BadVersionError, KazooException, NodeExistsError, NoNodeError  # type: ignore

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--before-read", choices=["nothing", "sync", "write"], default="nothing",
                    help="how the member catches up before it answers a read")
options = parser.parse_args()

# A read would wait for all earlier writes of its session, also for those of other clients. So reads have their own.
reader, writer = [KazooClient(f"{HOST}:{PORT}", connection_retry={"max_tries": -1, "max_delay": 0.5}) for _ in range(2)]


def start(me: str, nodes: list[str]) -> None:
    start_member(me, nodes)
    for connected in reader.start_async(), writer.start_async():
        connected.wait(1)


def read(session: Any, path: str, before: str) -> tuple[Any, int]:
    """Returns the value and its version. A sync only asks the leader, which may be deposed. A write needs a quorum."""
    if before == "sync":
        session.sync(path)
        step(f"sync {path}")
    elif before == "write":
        session.set("/", b"")
        step("set /")
    try:
        data, stat = session.get(path)
    except NoNodeError as error:
        step(f"get {path} -> no znode")
        raise Refusal(NO_KEY, "no such key") from error
    step(f"get {path} -> {data.decode()}")
    return json.loads(data), stat.version


def write(path: str, data: str) -> None:
    try:
        writer.create(path, data.encode())
        step(f"create {path} {data}")
    except NodeExistsError:
        writer.set(path, data.encode())
        step(f"set {path} {data}")


def swap(path: str, expected: Any, data: str) -> None:
    while True:
        value, version = read(writer, path, before="write")
        if value != expected:
            raise Refusal(MISMATCH, f"the value is {value}")
        try:
            writer.set(path, data.encode(), version)
            step(f"set {path} {data} if its version is {version}")
            return
        except BadVersionError:
            step(f"set {path} {data} if its version is {version} -> it is not")


def handle(body: Body) -> Body:
    if not (reader.connected and writer.connected):
        raise Refusal(UNAVAILABLE, "the member does not serve")
    path = f"/key{body['key']}"
    try:
        if body["type"] == "read":
            value, _ = read(reader, path, options.before_read)
            return {"value": value}
        if body["type"] == "write":
            write(path, json.dumps(body["value"]))
        else:
            swap(path, body["from"], json.dumps(body["to"]))
        return {}
    except KazooException as error:
        raise Refusal(TIMEOUT, repr(error)) from error


serve(start, handle, drop_late=True)
