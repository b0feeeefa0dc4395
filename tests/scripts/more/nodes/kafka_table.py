#!/usr/bin/env python3
"""Measures the nodes of the workload kafka in simulations, for the table in workloads/kafka/README.md.

    tests/scripts/more/nodes/kafka_table.py EDDY     prints the table, and fails if the page has another; REWRITE=1 writes it

It runs in the root of the tree. The page says what the columns mean.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

PAGE = Path("workloads/kafka/README.md")
HEAD = """\
| node | messages, 2 nodes | messages, 5 nodes | sends that succeed under partitions | recovery from a dead node |
|---|---|---|---|---|
"""
LOAD = "--concurrency 2n --rate 1000 --time-limit 5"
PARTITIONS = "--node-count 5 --concurrency 20n --rate 10 --time-limit 300 --latency 5 --nemesis partition"
KEYS = 20
DEATH_S = 3
WATCHED_S = 10
STEP_S = 0.25


def simulate(*flags, statuses=(0,)):
    """Returns the results and the history of a run."""
    with tempfile.TemporaryDirectory() as store:
        command = [sys.argv[1], "sim", "-q", "--store", store, "--results-only", *flags]
        ended = subprocess.run(command, capture_output=True, text=True, check=False)
        assert ended.returncode in statuses, (command, ended.stdout, ended.stderr)
        run = Path(store, "latest")
        return json.loads((run / "results.json").read_text()), (run / "history.edn").read_text()


def messages(node, count):
    results, _ = simulate(node, "--node-count", str(count), *LOAD.split())
    return f"{results['net']['servers']['msgs-per-op']:.1f}"


def successes(node):
    sends = simulate(node, *PARTITIONS.split())[0]["stats"]["by-f"]["send"]
    return f"{100 * sends['ok-count'] / sends['count']:.0f} %"


def scenario_of_death(node, count, victim):
    """From the death on, each key gets a send in each step. Each has a client of its own, at a living node."""
    sends = KEYS * int(WATCHED_S / STEP_S)
    workers = [worker for worker in range(2 * sends) if worker % count != victim][:sends]
    lines = ["format 2", f"run -w kafka --node {node} --node-count {count} --concurrency {2 * sends} --latency 5"]
    for i, worker in enumerate(workers):
        step, key = divmod(i, KEYS)
        lines.append(f'op {DEATH_S + step * STEP_S + 0.001:.3f} {worker} send [[:send "{key}" {step + 1}]]')
    return "\n".join([*lines, f"fault {DEATH_S} kill n{victim}", ""])


def seconds_to_recover(node, count, victim):
    """Returns when each key has had an acknowledged send. The run is invalid, since nobody polls these messages."""
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(scenario_of_death(node, count, victim))
        file.flush()
        _, history = simulate("--replay", file.name, statuses=(1,))
    first = {}
    for time, key in re.findall(r':time (\d+), :type :ok, .*\[\[:send "(\d+)"', history):
        first.setdefault(key, int(time) / 1e9 - DEATH_S)
    return max(first.values()) if len(first) == KEYS else float("inf")


def recovery(node):
    worst = max(seconds_to_recover(node, count, victim) for count in (3, 5) for victim in range(count))
    return f"{worst:.1f} s" if worst < WATCHED_S else "never"


def main():
    listed = json.loads(subprocess.run([sys.argv[1], "list", "--json"], capture_output=True, check=True).stdout)
    table = HEAD
    for node in [node["name"] for node in listed if node["workload"] == "kafka"]:
        figures = [messages(node, 2), messages(node, 5), successes(node), recovery(node)]
        table += f"| [{node}](../../{next(Path('nodes').rglob(node + '.c'))}) | {' | '.join(figures)} |\n"
    print(table)
    page = PAGE.read_text()
    renewed, found = re.subn(re.escape(HEAD) + r"(\|.*\n)*", table, page)
    if os.environ.get("REWRITE"):
        PAGE.write_text(page := renewed)
    if found != 1 or page != renewed or LOAD not in page or PARTITIONS not in page:
        sys.exit(f"{PAGE} must have this table and its flags; `make renew ONLY=more/kafka-isr` writes the table")


if __name__ == "__main__":
    main()
