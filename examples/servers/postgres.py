#!/usr/bin/python3
"""txn-list-append on one PostgreSQL server, at the isolation level of your choice. examples/servers/isolation.md explains it."""
import argparse
import json
import os
import sys
import time
from typing import Any

import postgres_server as server
from adapter import Body, serve, step

PAUSE = 0.002  # seconds after each statement. The server takes no time, so transactions would not overlap otherwise

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--isolation", choices=["read-committed", "repeatable-read", "serializable"],
                    default="read-committed")
parser.add_argument("--prepare", metavar="FOLDER", help="only make a folder for eddy's --node-files")
options = parser.parse_args()

keys: set[int] = set()  # that are known to have a row


def start(me: str, nodes: list[str]) -> None:
    if len(nodes) > 1:
        sys.exit("This adapter runs one server. Give eddy --node-count 1.")
    if not os.path.exists(server.DATA):
        server.create(server.DATA)
    server.start(deadlock_timeout="20ms")


def execute(sql: Any, statement: str, *values: int) -> Any:
    """Runs a statement, and returns the value that it has selected."""
    sql.execute(statement, values)
    value = sql.fetchone()[0] if sql.description else None
    step(sql.query.decode() + (f" -> {json.dumps(value)}" if sql.description else ""))
    time.sleep(PAUSE)
    return value


def handle(body: Body) -> Body:
    done = []
    with server.session() as sql:
        for key in {key for _, key, _ in body["txn"]} - keys:
            sql.execute("INSERT INTO lists (key) VALUES (%s) ON CONFLICT DO NOTHING", [key])
            keys.add(key)
        execute(sql, "BEGIN ISOLATION LEVEL " + options.isolation.upper().replace("-", " "))
        for function, key, value in body["txn"]:
            if function == "r":
                value = execute(sql, "SELECT list FROM lists WHERE key = %s", key)
            else:
                execute(sql, "UPDATE lists SET list = list || %s WHERE key = %s", value, key)
            done.append([function, key, value])
        execute(sql, "COMMIT")
    return {"txn": done}


if options.prepare:
    server.prepare(options.prepare)
else:
    serve(start, handle, drop_late=True)
