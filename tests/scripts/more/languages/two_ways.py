#!/usr/bin/env python3
"""The table of two-ways.sh. Each command gets the flags of challenge 3b, and its seed."""

import json
import os
import shutil
import subprocess
import sys
from itertools import product
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "pages"))
from play_server import ask
from playing import EDDY, HANG_S, ROOT, eddy, equal, run_tests, serving, written

TEST = ["-w", "broadcast", "--node-count", "5", "--time-limit", "20", "--rate", "10"]
ONCE = ["--seed", "1", "--minimise-budget", "0", "--store", "store"]
LANGUAGES = {"c": "node.c", "python": "node.py", "go": "node.go"}

# A signature begins with these words in eddy's way, and in Maelstrom's. An empty one is that of a valid run.
MISTAKES = {
    "none": ("", ""),
    "hides": ("workload:lost", "workload:lost"),
    "repeats": ("workload:duplicated", ""),
    "refuses": ("workload:refused-request", ""),
    "drops": ("workload:no-reply", ""),
    "hangs": ("workload:no-reply", ""),
}


def prepare(language, mistake):
    """Makes a student's folder for a lab with that one test, and enters it. Returns the program."""
    Path("lab").mkdir()
    written("lab/stages", f"week 1 One\nbuild 100 all\nrun {' '.join(TEST)}\n" + "hint None.\n" * 3)
    eddy("lab", "start", "./lab", "--lang", language, "--out", "student")
    os.chdir("student")
    source = (ROOT / "tests/programs/ways" / LANGUAGES[language]).read_text()
    written(LANGUAGES[language], source.replace('"none"', f'"{mistake}"')).chmod(0o755)
    return "." if language == "go" else f"./{LANGUAGES[language]}"


def stored(folder):
    return json.loads(Path(folder, "test.json").read_text()).get("signature", "")


# ---- the commands: each must end with the status, and returns the signatures that it has stored


def simulate(status, *words, command=EDDY):
    shutil.rmtree("store", ignore_errors=True)
    done = subprocess.run([command, "sim", *words], capture_output=True, text=True, check=False, timeout=HANG_S)
    assert done.returncode == status, f"{words}: status {done.returncode}: {done.stdout}{done.stderr}"
    eddy("check", "store/latest", status=status)
    equal("INVALID" in eddy("why", "store/latest"), status == 1)
    return [stored("store/latest")]


def short_form(program, status, way):
    return simulate(status, *TEST[1:2], program, *TEST[2:], *ONCE, *way)


def long_form(program, status, way):
    return simulate(status, *TEST, "--bin", program, *ONCE, *way)


def sweep(program, status, way):
    shutil.rmtree("store", ignore_errors=True)
    eddy("sim", *TEST, "--bin", program, "--seeds", "1..1", *ONCE[2:], "--junit", "junit.xml", *way, status=status)
    equal("<failure" in Path("junit.xml").read_text(), status == 1)
    return [stored(path.parent) for path in Path("store/broadcast").glob("*/test.json")]


def playground(program, status, way):
    """The page's engine turns the run into a scenario, which is also replayed."""
    with serving(*TEST, "--bin", program, "--seed", "1", *way) as port:
        events = [line["text"].strip() for line in ask(port, "record") if line["type"] == "event"]
        file, end = ask(port, "judge", *events, "conclude")
    equal(end["status"], status)
    return [end["failure"], *simulate(status, written("played", file["text"]), *ONCE[2:])]


def lab(_program, status, _way):
    eddy("lab", status=status)
    return [stored(path.parent) for path in Path("eddy-results").glob("**/test.json")]


def glomers(program, status, _way):
    eddy("glomers", "3b", program, "--search", "0", "--out", "glomers", status=status)
    return [stored(path.parent) for path in Path("glomers/3b").glob("**/test.json")]


def real_time(program, status, way):
    """A real run has other operations, so only the verdict is compared. A case expects a valid run in eddy's way."""
    flags = [*TEST[2:], "--time-limit", "6", "--recovery", "2", *way]
    eddy("test", *TEST[:2], "--bin", program, *flags, "--store", "real", status=status)
    eddy("check", "real/latest", status=status)
    if not way:
        Path("cases/broadcast").mkdir(parents=True)
        written("cases/broadcast/cases", f"node valid {' '.join(flags)}\n")
        eddy("build", program)
        eddy("cases", "--workload", "broadcast", "--workloads-dir", "cases", "--bin-dir", ".", status=status)


WAYS = [
    ([], [short_form, long_form, sweep, playground, lab]),
    (["--as-maelstrom"], [short_form, long_form, sweep, playground, glomers]),
]


def check(language, mistake):
    program = prepare(language, mistake)
    for (way, commands), expected in zip(WAYS, MISTAKES[mistake]):
        status = int(expected != "")
        signatures = {command.__name__: command(program, status, way) for command in commands}
        (first,) = signatures["short_form"]
        assert first.startswith(expected) and bool(first) == bool(expected), (way, first)
        assert all(each == first for some in signatures.values() for each in some), (way, signatures)
        if language == "c" and mistake in ("none", "repeats"):
            real_time(program, status, way)


tests = {f"test_{', '.join(cell)}": cell for cell in product(LANGUAGES, MISTAKES)}
sys.exit(run_tests("two ways", tests, lambda cell: check(*cell)))
