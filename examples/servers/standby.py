#!/usr/bin/python3
"""lin-kv and g-set on two PostgreSQL servers, for `eddy sim`. The first is the primary, and takes the writes. The
second is its standby, and answers the reads. Once the standby has lost its primary, it takes over for good."""
import argparse
import os
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

import postgres_server as server
from adapter import MISMATCH, NO_KEY, UNAVAILABLE, Body, Refusal, retry, serve, step

STREAMING = "EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')"
FOLLOWED = Path("followed")  # exists once this node has been a standby

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--commit", choices=["local", "on", "remote_apply"], default="local",
                    help="synchronous_commit: whether a commit waits until the standby has stored it, or applied it")
options = parser.parse_args()

hosts: dict[str, str] = {}  # for "writes" and for "reads"


def wait_until(condition: str) -> None:
    """Waits until this SQL is true on the second server."""
    def holds() -> Any:
        with server.session(hosts["reads"]) as sql:
            sql.execute(f"SELECT {condition}")
            return sql.fetchone()[0]

    while not retry(holds, Refusal):
        time.sleep(0.2)


def fail_over(me: str) -> None:
    if me == hosts["reads"]:
        wait_until(f"NOT {STREAMING}")
        wait_until("CASE WHEN pg_is_in_recovery() THEN pg_promote() ELSE true END")
    wait_until("NOT pg_is_in_recovery()")
    hosts["writes"] = hosts["reads"]


def start_primary(me: str) -> None:
    if not os.path.exists(server.DATA):
        server.create(server.DATA)
    server.start(listen_addresses=me, synchronous_standby_names="*", synchronous_commit=options.commit)


def start_standby(me: str, primary: str) -> None:
    """With --node-files it has a copy of the primary's database already."""
    source, is_new = f"host={primary} user=eddy", not FOLLOWED.exists()
    if not os.path.exists(server.DATA):
        retry(lambda: server.run("pg_basebackup", "--checkpoint=fast", "-d", source, "-D", server.DATA),
              subprocess.CalledProcessError)
    if is_new:
        Path(server.DATA, "standby.signal").touch()
        FOLLOWED.touch()
    server.start(listen_addresses=me, primary_conninfo=source, wal_receiver_timeout="1s",
                 wal_retrieve_retry_interval="200ms")
    if is_new:
        wait_until(STREAMING)


def start(me: str, nodes: list[str]) -> None:
    if len(nodes) != 2:
        sys.exit("This adapter runs a primary and a standby. Give eddy --node-count 2.")
    hosts.update(writes=nodes[0], reads=nodes[1])
    if me == nodes[0]:
        start_primary(me)
    else:
        start_standby(me, nodes[0])
    threading.Thread(target=fail_over, args=[me], daemon=True).start()


def execute(statement: str, *values: int) -> list[int]:
    """Runs a statement as a transaction of its own, and returns the first column of its result."""
    host = hosts["reads" if statement.startswith("SELECT") else "writes"]
    with server.session(host) as sql:
        sql.execute(statement, values)
        column = [row[0] for row in sql] if sql.description else []
        step(f"on {host}: {sql.query.decode()}" + (f" -> {column}" if sql.description else ""))
    return column


def read(key: int) -> int:
    if not (found := execute("SELECT value FROM registers WHERE key = %s", key)):
        raise Refusal(NO_KEY, "no such key")
    return found[0]


def compare_and_set(key: int, old: int, new: int) -> None:
    """An UPDATE that changes nothing does not wait for the standby. So a deposed primary may be wrong about that."""
    if not execute("UPDATE registers SET value = %s WHERE key = %s AND value = %s RETURNING value", new, key, old):
        value = read(key)
        raise Refusal(MISMATCH if value != old else UNAVAILABLE, f"the value is {value} now")


def handle(body: Body) -> Body:
    match body:
        case {"type": "add", "element": element}:
            execute("INSERT INTO elements VALUES (%s)", element)
        case {"type": "write", "key": key, "value": value}:
            execute("INSERT INTO registers VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET value = %s",
                    key, value, value)
        case {"type": "cas", "key": key, "from": old, "to": new}:
            compare_and_set(key, old, new)
        case {"type": "read", "key": key}:
            return {"value": read(key)}
        case {"type": "read"}:
            return {"value": execute("SELECT element FROM elements")}
    return {}


serve(start, handle, drop_late=True)
