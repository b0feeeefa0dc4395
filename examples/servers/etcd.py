#!/usr/bin/python3
"""lin-kv on etcd. With --serializable, a member answers reads from its own copy."""
import base64
import http.client
import json
import shutil
import sys
from typing import Any

from adapter import MISMATCH, NO_KEY, TIMEOUT, UNAVAILABLE, Body, Refusal, require, serve, spawn

idle: list[http.client.HTTPConnection] = []


def start(me: str, members: list[str]) -> None:
    spawn("etcd", "--name", me, "--data-dir", "data", "--logger", "zap",
          "--initial-cluster", ",".join(f"{member}=http://{member}:2380" for member in members),
          "--listen-peer-urls", "http://0.0.0.0:2380", "--initial-advertise-peer-urls", f"http://{me}:2380",
          "--listen-client-urls", "http://127.0.0.1:2379", "--advertise-client-urls", "http://127.0.0.1:2379")


def connect() -> http.client.HTTPConnection:
    try:
        return idle.pop()
    except IndexError:
        connection = http.client.HTTPConnection("127.0.0.1", 2379, timeout=5)
    try:
        connection.connect()
    except OSError as error:
        raise Refusal(UNAVAILABLE, str(error)) from error
    return connection


def call(method: str, request: Body) -> Body:
    """Calls etcd's JSON gateway. No error of etcd's says that the request has had no effect."""
    connection = connect()
    connection.request("POST", f"/v3/kv/{method}", json.dumps(request).encode())
    response = connection.getresponse()
    text = response.read().decode()
    idle.append(connection)
    if response.status != 200:
        raise Refusal(TIMEOUT, text)
    result: Body = json.loads(text)
    return result


def encode(value: Any) -> str:
    return base64.b64encode(json.dumps(value).encode()).decode()


def value_in(found: Body) -> Any:
    if "kvs" not in found:
        raise Refusal(NO_KEY, "no such key")
    return json.loads(base64.b64decode(found["kvs"][0]["value"]))


def handle(body: Body) -> Body:
    key = encode(body["key"])
    if body["type"] == "read":
        return {"value": value_in(call("range", {"key": key, "serializable": "--serializable" in sys.argv}))}
    if body["type"] == "write":
        call("put", {"key": key, "value": encode(body["value"])})
        return {}
    result = call("txn", {"compare": [{"key": key, "target": "VALUE", "value": encode(body["from"])}],
                          "success": [{"request_put": {"key": key, "value": encode(body["to"])}}],
                          "failure": [{"request_range": {"key": key}}]})
    if not result.get("succeeded"):
        raise Refusal(MISMATCH, f"the value is {value_in(result['responses'][0]['response_range'])}")
    return {}


require(shutil.which("etcd"), "etcd-server")
serve(start, handle)
