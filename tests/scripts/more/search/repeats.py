#!/usr/bin/env python3
"""The property of repeats.sh. Usage: repeats.py BUILD SCRATCH [PATTERN]"""

import json
import os
import random
import re
import shlex
import subprocess
import sys
from collections import defaultdict
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

sys.path.append(str(Path(__file__).resolve().parents[1]))
from named_tests import run_named

ROOT = Path(__file__).resolve().parents[4]
EDDY = Path(sys.argv[1]).resolve() / "bin/eddy"
HANG_S = 600
INVALID, BAD_ARGUMENTS = 1, 254
QUIET = ["-q", "--minimise=false"]
TRIES = 20  # to draw a command that the workload accepts

FAULTS = "partition loss duplicate slow service pause kill lie lag retry membership clock disk".split()
CORES = "one majority majority,clean majority,survivors one,survivors all-but-one two-thirds".split()


def nodes_of_cases():
    """Returns a map from a workload and a node to the lists of arguments that its cases give it."""
    nodes = defaultdict(list)
    for cases in sorted(ROOT.glob("workloads/*/cases")):
        for line in cases.read_text().splitlines():
            if line and not line.startswith("#"):
                nodes[cases.parent.name, line.split()[0]].append(line.partition(" -- ")[2].format(data="data").split())
    return nodes


def draw_flags(draw):
    faults = draw.sample(FAULTS, draw.choice([0, 1, 1, 2, 3])) + draw.sample(["partition", "kill", "pause"], 1)
    flags = f"--seed {draw.randrange(1000)} --node-count {draw.choice([2, 3, 3, 4])} --concurrency 2n"
    flags += f" --rate {draw.choice([0.5, 1, 1, 3, 20])} --time-limit {draw.randint(1, 6)}"
    if draw.random() < 0.9:
        flags += f" --nemesis {','.join(faults)} --nemesis-interval {draw.choice([0.5, 1, 3])}"
    if draw.random() < 0.6:
        flags += f" --liveness {draw.choice([1, 3, 8])}"
        if draw.random() < 0.5:
            flags += f" --core {draw.choice(CORES)}"
    for chance, flag in [
        (0.3, f"--latency {draw.choice([5, 50])} --latency-dist {draw.choice(['constant', 'exponential'])}"),
        (0.15, "--transit 0"),
        (0.15, "--max-down 1"),
        (0.1, f"--adversary {draw.choice(['isolate', 'restart', 'mixed'])}"),
        (0.1, f"--clients {draw.choice(['chase', 'crowd', 'audit', 'bursts'])}"),
        (0.1, "--message-budget 100"),
        (0.1, "--availability 0.9"),
        (0.2, "--as-maelstrom"),
    ]:
        if draw.random() < chance:
            flags += f" {flag}"
    return flags.split()


def eddy(*arguments):
    """Returns the exit status, and the hash if the command prints one."""
    done = subprocess.run([EDDY, *arguments], capture_output=True, text=True, check=False, timeout=HANG_S)
    return done.returncode, re.findall(r"^hash (\w+)", done.stdout, re.MULTILINE)[:1]


def replay_command(run):
    """Returns what follows `eddy sim` on the line Replay. A run without a screen has them in its description."""
    screen = run / "screen.tsv"
    lines = re.findall(r"^replay\t\t(.*)", screen.read_text(), re.MULTILINE) if screen.exists() else []
    return shlex.split(lines[0] if lines else json.loads((run / "test.json").read_text())["command"])[2:]


def differences(command, outcome, explains):
    """Yields each way of repeating the run that has another outcome. `explains` adds the costly screen and shrinking."""
    status, run = outcome[0], Path("whole/latest")
    again = [word for word in replay_command(run) if explains or word != "--transcript"]
    for way, other in [
        ("its recording", eddy("sim", "--replay", "recorded", *QUIET)),
        ("its Replay command", eddy("sim", *QUIET, *again)),
        ("--results-only", eddy("sim", *QUIET, "--store", "brief", "--results-only", *command)),
    ]:
        if other != outcome:
            yield f"{way} gives {other}"
    if (run / "results.json").exists():
        for store in "whole", "brief":
            if (other := eddy("check", "-q", f"{store}/latest")[0]) != status:
                yield f"eddy check of the {store} store gives {other}"
    if status == INVALID:
        eddy("sim", "-q", "--minimise-work=0.05" if explains else "--minimise=false", "--scenario", "shrunk", *command)
        if json.loads((run / "test.json").read_text()).get("signature") and not Path("shrunk").exists():
            yield "it has no shrunk scenario"
        elif Path("shrunk").exists() and (other := eddy("sim", "--replay", "shrunk", *QUIET)[0]) != INVALID:
            yield f"its shrunk scenario gives {other}"


def problems_of_draw(workload, node, arguments, number):
    draw = random.Random(f"{workload} {node} {number}")
    for _ in range(TRIES):
        command = ["-w", workload, "--node", node, *draw_flags(draw), "--", *draw.choice(arguments)]
        outcome = eddy("sim", *QUIET, "--store", "whole", "--record", "recorded", *command)
        if outcome[0] != BAD_ARGUMENTS:
            found = differences(command, outcome, explains=draw.random() < 0.1)
            return [f"eddy sim {shlex.join(command)} gives {outcome}, but {difference}" for difference in found]
    return [f"eddy refuses {TRIES} commands, such as: eddy sim {shlex.join(command)}"]


def repeats(workload, node, arguments):
    first, problems = int(os.environ.get("FIRST_DRAW", "1")), []
    for number in range(first, first + int(os.environ.get("DRAWS", "1"))):
        with TemporaryDirectory(dir=SCRATCH) as folder:
            os.chdir(folder)
            problems += problems_of_draw(workload, node, arguments, number)
            os.chdir(SCRATCH)
    assert not problems, "\n".join(problems)


SCRATCH = Path(sys.argv[2]).resolve()
tests = [(f"repeats: {w} {n}", partial(repeats, w, n, arguments)) for (w, n), arguments in nodes_of_cases().items()]
sys.exit(run_named(tests, "".join(sys.argv[3:])))
