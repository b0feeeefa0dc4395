#!/usr/bin/python3
"""txn-list-append on one MariaDB server. Each list is a JSON array in a row of an InnoDB table."""
import argparse
import json
import os
import sys
import time
from importlib.util import find_spec
from typing import Any

from adapter import CONFLICT, TIMEOUT, UNAVAILABLE, Body, Refusal, require, retry, serve, spawn, step

SERVER = "/usr/sbin/mariadbd"
ROLLED_BACK = 1020, 1213  # the errors for a row that has changed, and for a deadlock

require(os.path.exists(SERVER) and find_spec("pymysql"), "mariadb-server-core python3-pymysql")
import pymysql  # type: ignore

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--isolation", default="repeatable-read",
                    choices=["read-uncommitted", "read-committed", "repeatable-read", "serializable"])
options = parser.parse_args()
idle: list[Any] = []


def connect(database: str | None = None) -> Any:
    try:
        return pymysql.connect(unix_socket="data/socket", user="eddy", database=database, autocommit=True).cursor()
    except pymysql.OperationalError as error:
        raise Refusal(UNAVAILABLE, str(error)) from error


def start(me: str, nodes: list[str]) -> None:
    """Without grant tables, the server starts from an empty folder. Small files and buffers make that quick."""
    if len(nodes) > 1:
        sys.exit("This adapter runs one server. Give eddy --node-count 1.")
    os.makedirs("data", exist_ok=True)
    spawn(SERVER, "--no-defaults", f"--datadir={os.path.abspath('data')}", "--tmpdir=.", f"--user={os.geteuid()}",
          "--socket=socket", "--skip-networking", "--skip-grant-tables",
          "--loose-innodb-snapshot-isolation=OFF",  # ON since 11.6.2. With "loose", a server without it starts, too.
          "--innodb-buffer-pool-size=8M", "--innodb-log-file-size=4M", "--innodb-log-buffer-size=2M",
          "--aria-pagecache-buffer-size=1M", "--key-buffer-size=0", f"--transaction-isolation={options.isolation}")
    cursor = retry(connect, Refusal)
    cursor.execute("CREATE DATABASE IF NOT EXISTS eddy")
    cursor.execute("CREATE TABLE IF NOT EXISTS eddy.lists (id int PRIMARY KEY, elements text) ENGINE InnoDB")
    cursor.connection.close()


def execute(cursor: Any, statement: str) -> None:
    cursor.execute(statement)
    step(statement)


def read(cursor: Any, key: int) -> Any:
    statement = f"SELECT elements FROM lists WHERE id = {key:d}"
    cursor.execute(statement)
    row = cursor.fetchone()
    step(f"{statement} -> {row[0] if row else 'no row'}")
    return json.loads(row[0]) if row else None


def append(cursor: Any, key: int, element: int) -> int:
    execute(cursor, f"INSERT INTO lists VALUES ({key:d}, '[{element:d}]') "
                    f"ON DUPLICATE KEY UPDATE elements = JSON_ARRAY_APPEND(elements, '$', {element:d})")
    return element


def transact(cursor: Any, txn: list[Any]) -> list[Any]:
    results = []
    execute(cursor, "BEGIN")
    for kind, key, element in txn:
        results.append([kind, key, read(cursor, key) if kind == "r" else append(cursor, key, element)])
        time.sleep(0.01)  # A statement takes no simulated time, so without this no transactions would overlap.
    execute(cursor, "COMMIT")
    return results


def handle(body: Body) -> Body:
    try:
        cursor = idle.pop()
    except IndexError:
        cursor = connect("eddy")
    try:
        results = transact(cursor, body["txn"])
    except pymysql.MySQLError as error:
        cursor.connection.close()
        raise Refusal(CONFLICT if error.args[0] in ROLLED_BACK else TIMEOUT, str(error)) from error
    idle.append(cursor)
    return {"txn": results}


serve(start, handle, drop_late=True)
