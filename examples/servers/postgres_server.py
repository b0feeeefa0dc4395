"""What the adapters of PostgreSQL share: a new database, the server, and connections to it."""
import contextlib
import glob
import os
import shutil
import subprocess
import sys
import tempfile
from collections import defaultdict
from importlib.util import find_spec
from typing import Any, Iterator

from adapter import CONFLICT, TIMEOUT, UNAVAILABLE, Refusal, require, retry, spawn, step

SERVER = shutil.which("postgres") or max(["", *glob.glob("/usr/lib/postgresql/*/bin/postgres")])
require(SERVER and find_spec("psycopg2"), "postgresql python3-psycopg2")

import psycopg2  # type: ignore

BIN = os.path.dirname(os.path.realpath(SERVER))
DATA = os.path.abspath("data")  # as a host, it means the Unix socket in that folder
# The templates are two thirds of the files that each run would copy.
SET_UP = """CREATE TABLE lists (key int PRIMARY KEY, list int[])
CREATE TABLE registers (key int PRIMARY KEY, value int)
CREATE TABLE elements (element int)
UPDATE pg_database SET datistemplate = false
DROP DATABASE template0
DROP DATABASE template1
"""
# PostgreSQL refuses to run as root.
USER: dict[str, Any] = {"user": "nobody", "group": "nogroup", "extra_groups": []} if os.geteuid() == 0 else {}

idle: dict[str, list[Any]] = defaultdict(list)  # connections, by their host


def run(program: str, *arguments: str, text: str = "") -> None:
    """Runs one of PostgreSQL's programs, with this text as its input."""
    subprocess.run([f"{BIN}/{program}", *arguments], input=text.encode(), stdout=subprocess.DEVNULL, cwd="/",
                   check=True, **USER)


def hand_over(data: str) -> None:
    """Makes sure that this folder exists, and belongs to the server's user."""
    os.makedirs(data, 0o700, exist_ok=True)
    if USER:
        subprocess.run(["chown", "-R", "nobody:nogroup", data], check=True)


def create(data: str) -> None:
    """Makes a database with empty tables, which trusts the other nodes."""
    hand_over(data)
    run("initdb", "--username=eddy", "--auth=trust", "--no-locale", "--wal-segsize=1", data)
    run("postgres", "--single", "-D", data, "--log_checkpoints=off", "postgres", text=SET_UP)
    with open(f"{data}/pg_hba.conf", "a") as rules:
        rules.write("host all,replication eddy 10.0.0.0/24 trust\n")


def prepare(folder: str) -> None:
    """Makes a folder for --node-files. The database begins elsewhere, since the server's user may not get there."""
    if os.path.lexists(f"{folder}/data"):
        sys.exit(f"{folder}/data exists already. Use it, remove it, or name another folder.")
    with tempfile.TemporaryDirectory() as data:
        create(data)
        shutil.copytree(data, f"{folder}/data")


def start(**settings: str) -> None:
    """Starts the server on the node's database, and waits until it takes connections."""
    hand_over(DATA)
    for lock in f"{DATA}/postmaster.pid", f"{DATA}/.s.PGSQL.5432.lock":
        if os.path.exists(lock) and os.path.getsize(lock) == 0:
            os.remove(lock)  # A power failure has emptied it, and the server leaves that to its operator.
    settings = {"unix_socket_directories": DATA, "listen_addresses": "", "shared_buffers": "4MB", **settings}
    spawn(SERVER, "-D", DATA, *[f"--{name}={value}" for name, value in settings.items()], **USER)
    idle[DATA].append(retry(connect, Refusal))


def connect(host: str = DATA) -> Any:
    try:
        connection = psycopg2.connect(host=host, user="eddy", dbname="postgres", sslmode="disable",
                                      gssencmode="disable", connect_timeout=2)
    except psycopg2.OperationalError as error:
        raise Refusal(UNAVAILABLE, "the server takes no connections") from error
    connection.autocommit = True
    return connection


@contextlib.contextmanager
def session(host: str = DATA) -> Iterator[Any]:
    """Lends a cursor. Only after a rollback is it certain that the work has had no effect."""
    try:
        connection = idle[host].pop()
    except IndexError:
        connection = connect(host)
    try:
        yield connection.cursor()
    except psycopg2.extensions.TransactionRollbackError as error:
        step(f"ERROR: {error.diag.message_primary}")
        connection.cursor().execute("ROLLBACK")
        raise Refusal(CONFLICT, error.diag.message_primary) from error
    except psycopg2.OperationalError as error:
        connection.close()
        raise Refusal(TIMEOUT, str(error)) from error
    finally:
        if not connection.closed:
            idle[host].append(connection)
