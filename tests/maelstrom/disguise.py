#!/usr/bin/env python3
"""disguise.py RUN NEW FLAG...: writes a run of eddy as Maelstrom would have stored a test with these flags.

The history loses its nodes and clients, the messages lose their drops, and the journal gets a clock of its own.
With KILL_MS in the environment, the nemesis reports each kill up to that much later, as Maelstrom's does.
"""
import json
import os
import re
import shutil
import struct
import sys
from pathlib import Path

CLOCK = 4_000_000_000_000


def encode(value):
    """Returns Fressian, in the long form of each code."""
    if value is None or isinstance(value, bool):
        return {None: b"\xf7", True: b"\xf5", False: b"\xf6"}[value]
    if isinstance(value, int):
        return bytes([value]) if 0 <= value < 64 else b"\xf8" + struct.pack(">q", value)
    if isinstance(value, float):
        return b"\xfa" + struct.pack(">d", value)
    if isinstance(value, str):
        return b"\xe3" + encode(len(value.encode())) + value.encode()
    if isinstance(value, dict):
        return b"\xc0" + encode([part for pair in value.items() for part in pair])
    return b"\xec" + encode(len(value)) + b"".join(map(encode, value))


def append_event(stripe, number, line):
    message = line["message"]
    event_tag, message_tag = (b"\xa0", b"\xa1") if stripe else (b"\xef\xdcev\x04", b"\xef\xddmsg\x04")
    stripe += event_tag + b"".join(map(encode, [number, CLOCK + line["time"], line["type"]]))
    stripe += message_tag + b"".join(map(encode, [line["id"], message["src"], message["dest"], message["body"]]))


def workers_of(history):
    """Returns the worker of each client. A worker's first process has its number, and later ones add the concurrency."""
    flags = dict(zip(sys.argv[3:], sys.argv[4:]))
    count, per_node, _ = flags.get("--concurrency", "1n").partition("n")
    concurrency = int(count) * (int(flags.get("--node-count", 5)) if per_node else 1)
    return {client: int(process) % concurrency for process, client in re.findall(r':process (\d+).*:client "(\w+)"', history)}


def write_journal(run, folder, workers):
    lines = map(json.loads, (run / "messages.jsonl").read_text().splitlines())
    stripes = {}
    for number, line in enumerate(line for line in lines if line["type"] in ("send", "recv")):
        who = line.get("by") or line["message"]["src" if line["type"] == "send" else "dest"]  # a test may add "by"
        thread = workers.get(who, who) if who.startswith("c") else (who, line["type"])
        append_event(stripes.setdefault(thread, bytearray()), number, line)
    folder.mkdir()
    for number, stripe in enumerate(stripes.values()):
        (folder / f"{number}.fressian").write_bytes(stripe)


def delay_kills(history, delay):
    """The nemesis does one thing at a time, so the result of a kill still comes before its next operation."""
    lines = history.splitlines(keepends=True)
    times = [int(re.search(r":time (\d+)", line)[1]) for line in lines]
    nemesis = [place for place, line in enumerate(lines) if ":process :nemesis" in line]
    for place, following in zip(nemesis, nemesis[1:] + [None]):
        if ":killed" in lines[place]:
            times[place] = min(times[place] + delay, times[following or -1])
    order = sorted(range(len(lines)), key=times.__getitem__)
    return "".join(re.sub(r":index \d+, :time \d+", f":index {index}, :time {times[place]}", lines[place], count=1)
                   for index, place in enumerate(order))


def main():
    run, new = Path(sys.argv[1]), Path(sys.argv[2])
    history = (run / "history.edn").read_text()
    if "KILL_MS" in os.environ:
        history = delay_kills(history, int(os.environ["KILL_MS"]) * 10**6)
    shutil.copytree(run / "node-logs", new / "node-logs")
    shutil.copy(run / "results.edn", new)
    (new / "history.edn").write_text(re.sub(r', :node "\w+", :client "\w+"', "", history))
    (new / "jepsen.log").write_text("2020-01-01 00:00:00,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Command line:\n"
                                    f"lein run test {' '.join(sys.argv[3:])}\n")
    write_journal(run, new / "net-journal", workers_of(history))


main()
