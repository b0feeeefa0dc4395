#!/usr/bin/python3
"""g-set on Redis. Each node runs a server and a Sentinel, and asks its Sentinel which server is the master."""
import io
import json
import os
import shutil
import socket
from typing import Any

from adapter import UNAVAILABLE, Body, Refusal, require, serve, spawn

REDIS, SENTINEL = 6379, 26379


def configure(path: str, *lines: str) -> None:
    """Both programs keep their state in their configuration, so a restart must find it as they left it."""
    if not os.path.exists(path):
        with open(path, "w") as file:
            file.write("\n".join(lines) + "\n")


def start(me: str, nodes: list[str]) -> None:
    master, *replicas = [socket.gethostbyname(node) for node in nodes]
    configure("redis.conf", "protected-mode no", "appendonly yes", "appendfsync always", "repl-diskless-sync-delay 0",
              "" if me == nodes[0] else f"replicaof {master} {REDIS}")
    configure("sentinel.conf", f"sentinel monitor set {master} {REDIS} {len(nodes) // 2 + 1}",
              "sentinel down-after-milliseconds set 1000", "sentinel failover-timeout set 2000",
              *[f"sentinel known-replica set {replica} {REDIS}" for replica in replicas])
    spawn("redis-server", "redis.conf")
    spawn("redis-sentinel", "sentinel.conf")


def read_reply(stream: io.BufferedReader) -> Any:
    line = stream.readline().decode()
    if not line.endswith("\n"):
        raise ConnectionError("the server has closed the connection")
    kind, rest = line[0], line[1:-2]
    if kind == "-":
        raise Refusal(UNAVAILABLE, rest)
    if kind == "*":
        return [read_reply(stream) for _ in range(int(rest))]
    if kind == "$" and len(text := stream.read(int(rest) + 2)) < int(rest) + 2:
        raise ConnectionError("the server has closed the connection")
    return text[:-2].decode() if kind == "$" else rest


def call(host: str, port: int, *words: str) -> Any:
    try:
        connection = socket.create_connection((host, port), timeout=2)
    except OSError as error:
        raise Refusal(UNAVAILABLE, f"{host}: {error}") from error
    with connection, connection.makefile("rb") as stream:
        connection.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
        return read_reply(stream)


def handle(body: Body) -> Body:
    master, _ = call("127.0.0.1", SENTINEL, "SENTINEL", "get-master-addr-by-name", "set")
    if body["type"] == "add":
        call(master, REDIS, "SADD", "set", json.dumps(body["element"]))
        return {}
    return {"value": [json.loads(member) for member in call(master, REDIS, "SMEMBERS", "set")]}


require(shutil.which("redis-server") and shutil.which("redis-sentinel"), "redis-server redis-sentinel")
serve(start, handle)
