#!/usr/bin/python3
"""g-set on NATS JetStream: one stream on disk, with a replica on each node. The client is the C library libnats."""
import argparse
import base64
import ctypes
import json
import os
import re
import subprocess
from pathlib import Path

from adapter import TIMEOUT, UNAVAILABLE, Body, Refusal, require, retry, serve, spawn, step

NO_MESSAGE = 10037  # JetStream's error at the end of a stream
TIMEOUT_MS = 1000

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--server", default="/usr/sbin/nats-server", help="the absolute path of the program")
parser.add_argument("--sync-always", action="store_true", help="sync each message before it is acknowledged")
options = parser.parse_args()

if options.server != parser.get_default("server") and not os.path.isfile(options.server):
    parser.error(f"--server needs the absolute path of a program, but there is none at {options.server}")
library = min(Path("/usr/lib").glob("*-linux-gnu/libnats.so.*"), default=None)
require(library and os.path.exists(options.server), "nats-server libnats-dev")
nats = ctypes.CDLL(str(library))
nats.natsMsg_GetData.restype = nats.natsStatus_GetText.restype = ctypes.c_char_p
connection = ctypes.c_void_p()


def check_version() -> None:
    version = subprocess.check_output([options.server, "--version"], text=True).split()[-1]
    if [int(number) for number in re.findall(r"\d+", version)] < [2, 10]:
        parser.error(f"--sync-always needs NATS 2.10 or later, but this is {version}. "
                     "Unpack Debian 13's nats-server with dpkg -x, and name its program with --server.")


def check(status: int, code: int) -> None:
    if status != 0:
        raise Refusal(code, nats.natsStatus_GetText(status).decode())


def ask(subject: str, value: object) -> Body:
    """JetStream's whole interface consists of such requests in JSON."""
    message = ctypes.c_void_p()
    check(nats.natsConnection_RequestString(ctypes.byref(message), connection, subject.encode(),
                                            json.dumps(value).encode(), ctypes.c_int64(TIMEOUT_MS)), TIMEOUT)
    answer: Body = json.loads(nats.natsMsg_GetData(message))
    nats.natsMsg_Destroy(message)
    if "error" in answer and answer["error"].get("err_code") != NO_MESSAGE:
        raise Refusal(TIMEOUT, answer["error"]["description"])
    return answer


def create_stream(replicas: int) -> None:
    """All nodes ask for the same stream. They sync it as if it were old, so that only its messages are at stake."""
    stream = {"name": "set", "subjects": ["add"], "storage": "file", "num_replicas": replicas}
    retry(lambda: ask("$JS.API.STREAM.CREATE.set", stream), Refusal)
    Path("created").touch()
    os.sync()


def start(me: str, nodes: list[str]) -> None:
    storage = {"store_dir": "data", "sync_interval": "always"} if options.sync_always else {"store_dir": "data"}
    settings: Body = {"server_name": me, "listen": "127.0.0.1:4222", "jetstream": storage}
    if routes := [f"nats://{node}:6222" for node in nodes if node != me]:
        settings["cluster"] = {"name": "eddy", "listen": f"{me}:6222", "routes": routes}
    Path("nats.conf").write_text(json.dumps(settings, indent=2))
    spawn(options.server, "--config", "nats.conf")
    retry(lambda: check(nats.natsConnection_ConnectTo(ctypes.byref(connection), b"127.0.0.1"), UNAVAILABLE), Refusal)
    if not os.path.exists("created"):
        create_stream(len(nodes))


def handle(body: Body) -> Body:
    if body["type"] == "add":
        number = ask("add", body["element"])["seq"]
        step(f"publish {body['element']} -> stored as message {number}")
        return {}
    elements, number = [], 0
    while message := ask("$JS.API.STREAM.MSG.GET.set", {"seq": number + 1, "next_by_subj": "add"}).get("message"):
        elements.append(json.loads(base64.b64decode(message["data"])))
        number = message["seq"]
    step(f"get all messages -> {elements}")
    return {"value": elements}


if options.sync_always:
    check_version()
serve(start, handle, drop_late=True)
