#!/usr/bin/env python3
"""Tests the arguments of `eddy play`, and sends requests to its server. play-server.sh runs it."""

from __future__ import annotations

import json
import socket
import sys
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from unittest import SkipTest
from unittest.mock import patch

from playing import HANG_S, ROOT, contains, eddy, equal, hash_in, run_tests, serving, written

ECHO = "-w echo --node echo --time-limit 2 --seed 1".split()
RAFT = "-w lin-kv --node lin-kv --concurrency 2n --latency 20 --time-limit 15 --nemesis partition --seed 3".split()
REQUEST_MAX = 4 << 20
BAD_ARGUMENTS = 254


def send(port: int, path: str, body: str | None, changes: dict[str, str | None]) -> tuple[int, str]:
    """Sends what the page would, but for the changed headers. None leaves one out. Without a body it is a GET."""
    headers: dict[str, str | None] = {"Origin": f"http://127.0.0.1:{port}", **changes}
    with closing(HTTPConnection("127.0.0.1", port, timeout=HANG_S)) as connection:
        method = "GET" if body is None else "POST"
        connection.request(method, path, body, {name: value for name, value in headers.items() if value is not None})
        reply = connection.getresponse()
        return reply.status, reply.read().decode()


def ask(port: int, *lines: str) -> list[dict[str, Any]]:
    status, text = send(port, "/ask", "\n".join(lines), {})
    equal(status, 200)
    return [json.loads(line) for line in text.splitlines()]


# ---- what the server refuses


def test_it_listens_only_on_loopback() -> None:
    if sys.platform != "linux":
        raise SkipTest("only Linux lists its sockets in /proc")
    with serving(*ECHO) as port:
        rows = [line.split() for table in Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines()]
    listening = {local for _, local, _, state, *_ in rows if state == "0A" and local.endswith(f":{port:04X}")}
    equal(listening, {f"{socket.htonl(socket.INADDR_LOOPBACK):08X}:{port:04X}"})


def test_other_origins_are_refused() -> None:
    with serving(*ECHO) as port:
        own = f"http://127.0.0.1:{port}"
        for path in ("/ask", "/scenario"):
            equal(send(port, path, "", {})[0], 200)
            equal(send(port, path, None, {})[0], 404)
            for origin in (None, "", "null", "http://other.invalid", "http://127.0.0.1", f"{own}0", f"{own}.invalid"):
                equal((origin, send(port, path, "", {"Origin": origin})[0]), (origin, 403))


def test_other_hosts_are_refused() -> None:
    with serving(*ECHO) as port:
        for name, status in (("localhost", 200), ("other.invalid", 403), ("127.0.0.1.invalid", 403)):
            headers: dict[str, str | None] = {"Host": f"{name}:{port}", "Origin": f"http://{name}:{port}"}
            equal(send(port, "/", None, headers)[0], status)
            equal(send(port, "/scenario", "", headers)[0], status)


def test_a_request_has_only_events() -> None:
    run = "run -w echo --node broken:echo-wrong"
    with serving(*ECHO) as port:
        for line in (run, f" {run}", f"end 1\n{run}", "choice 1 drop", "format 2", "inspect", "--node-count 2"):
            [answer] = ask(port, "judge", line)
            contains(answer["text"], "a request may have only events")
        equal([answer["type"] for answer in ask(port, "judge", f"end 1\r{run}")], ["error"])
        for command in ("", run, "view 1", "view -1 1", "judge --node-count 2"):
            equal(ask(port, command), [{"type": "error", "text": "there is no such command"}])


def test_too_large_a_body_is_refused() -> None:
    with serving(*ECHO) as port:
        for length in (str(REQUEST_MAX + 1), "9" * 30, "-1"):
            status, text = send(port, "/ask", "", {"Content-Length": length})
            equal(status, 413)
            contains(text, f"at most {REQUEST_MAX}")
        equal(ask(port, "open".ljust(REQUEST_MAX, "\n"))[0]["type"], "cluster")


def test_bad_arguments() -> None:
    contains(eddy("play", status=BAD_ARGUMENTS), "usage: eddy play")
    Path("empty").mkdir()
    written("garbage", "no scenario\n")
    for arguments, explanation in (
        ([*ECHO, "--port", "65536"], "--port takes a number"),
        ([*ECHO, "--port"], "--port takes a number"),
        ([*ECHO, "--nonsense"], "--nonsense"),
        ([*ECHO, "--node-count", "26"], "lower --node-count"),
        (["-w", "echo", "--node", "nobody"], "nobody"),
        (["-w", "echo", "--node", "echo", "--seeds", "1..3"], "name one with --seed"),
        (["missing"], "missing"),
        (["garbage"], "garbage: line 1"),
        (["empty"], "empty"),
        (["empty", "--rate", "1"], "takes no flags"),
    ):
        contains(eddy("play", "--port", "0", *arguments, status=BAD_ARGUMENTS), explanation)
    with serving(*ECHO) as port:
        contains(eddy("play", *ECHO, f"--port={port}", status=BAD_ARGUMENTS), "--port 0 picks a free one")


# ---- the runs that it serves


def played_hash(*arguments: str | Path) -> str:
    """Returns the hash of the run that the page opens."""
    with serving(*arguments) as port:
        lines = send(port, "/scenario", "", {})[1].splitlines()
        events = [line for line in lines if line.startswith(("op", "final", "fault", "end", "conclude"))]
        events = events or [line["text"] for line in ask(port, "record")]
        return str(ask(port, "judge", *events)[-1]["hash"])


def test_flags_give_the_run_of_eddy_sim() -> None:
    equal(played_hash(*RAFT), hash_in(eddy("sim", *RAFT)))


def test_a_seed_of_a_swarm() -> None:
    for workload in ("broadcast", "lin-kv", "kafka"):
        for seed in "123":
            flags = ["-w", workload, "--node", workload, "--swarm", "--seed", seed]
            equal((flags, played_hash(*flags)), (flags, hash_in(eddy("sim", *flags))))


def test_a_scenario() -> None:
    recorded = hash_in(eddy("sim", *RAFT, "--record", "file"))
    equal(played_hash("file"), recorded)
    equal(played_hash("file", "--latency", "5"), hash_in(eddy("sim", "--replay", "file", "--latency", "5")))


def test_a_stored_run() -> None:
    stored = hash_in(eddy("sim", *RAFT, "--store", "store"))
    equal(played_hash("store"), stored)
    equal(played_hash("store/latest"), stored)


def test_a_node_in_a_c_file() -> None:
    written("node.c", (ROOT / "nodes/echo.c").read_text().replace("echo_program", "node_program"))
    flags = [*ECHO, "--node", "node.c"]
    stored = hash_in(eddy("sim", *flags, "--store", "store"))
    equal(played_hash(*flags), stored)
    equal(played_hash("store"), stored)


def test_a_workload_outside_suggests_no_value_twice() -> None:
    queue = ROOT / "examples/queue"
    events: list[str] = []
    with serving("-w", queue, "--node", "echo") as port:
        for _ in range(8):
            offers = {offer["f"]: offer for offer in ask(port, "offer", *events)}
            events.append(f"op 1 0 enqueue {offers['enqueue']['value']}")
    equal(len(set(events)), 8)


@patch.dict("os.environ", EDDY_CHECKED="off")  # or the node would abort in a process of its own
def test_the_server_outlives_a_node_that_aborts() -> None:
    source = (ROOT / "nodes/echo.c").read_text().replace("echo_program", "node_program")
    written("node.c", "#include <assert.h>\n" + source.replace("json_t *value;", 'json_t *value; assert(!"planted");'))
    with serving(*ECHO, "--node", "node.c") as port:
        for command in ("judge", "view 0 2000000000"):
            last = ask(port, command, 'op 1 0 echo "x"', "end 2")[-1]
            equal(last["type"], "crash")
            contains(last["text"], "planted")
        equal(ask(port, "judge", "end 2")[-1]["failure"], "")


if __name__ == "__main__":
    sys.exit(run_tests("play server", globals(), lambda test: test()))
