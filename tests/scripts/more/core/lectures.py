#!/usr/bin/env python3
"""Tests what a lecture needs from an installation. install.sh runs it, with the prefix in place of a build."""

from __future__ import annotations

import json
import re
import shlex
import sys
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "pages"))
from play_server import ask, send
from playing import BUILD, ROOT, contains, eddy, equal, found, hash_in, run_tests, serving

DATA = BUILD / "share/eddy"
NODES = json.loads(eddy("list", "--json"))
EVENTS_MAX = 10

# The word for `eddy list`, the scenario, what its screen must show, and the flags with which the same events are valid.
# No flags: the scenario is valid without the argument that the list gives the node.
FAILURES = [
    ("paxos", "two-values", ["<<consensus-two-decisions>>", "accept {instance: 0, ballot: 5, value: 1}"], ""),
    ("paxos", "duel", ["<<consensus-undecided>>"], ""),
    ("raft", "figure-8", ["Leader Completeness is broken", "append_entries from n5"], "--node lin-kv-plain"),
    ("2pc", "blocked", ["<<too-few-succeeded>>", "n0 is killed", "another transaction has a lock"], "--node bank-3pc"),
    ("abd", "new-then-old", ["<<register-read key=0 value=1>>", "read_ok {value: 2}"], ""),
    ("chain", "old-tail", ["<<register-read key=0 value=1>>", 'members: ["n0","n1"]'], ""),
    ("dynamo", "sloppy-quorum", ["<<register-read key=0 value=1>>"], "--node register-abd"),
    ("chord", "two-rings", ["<<register/diverged>>"], ""),
    ("crdt", "comes-back", ["<<or-set-revived element=7>>"], "--node or-set"),
    ("crdt", "lost-increment", ["<<counter-wrong expected=5>>"], "--node pn-counter"),
]


def test_each_local_link_resolves() -> None:
    links = []
    for page in DATA.rglob("*.md"):
        prose = re.sub(r"(?ms)^```.*?^```|`[^`\n]*`", "", page.read_text())
        targets = re.findall(r'(?:\]\(|^\[[^]]+\]: |(?:href|src)=")([^)"#\s]+)', prose, re.MULTILINE)
        links += [page.parent / target for target in targets if not re.match("[a-z]+:", target)]
    assert len(links) > 1000, len(links)
    equal([str(link) for link in links if not link.exists() or not link.resolve().is_relative_to(DATA)], [])


def test_the_list_has_the_source_and_the_scenarios_of_each_node() -> None:
    for node in NODES:
        listed = eddy("list", node["name"])
        source = Path(found(r"^  code +(.*)", listed))
        equal(source.name, node["name"] + ".c")
        equal(source.read_text(), (ROOT / source.relative_to(DATA)).read_text())
        replayed = re.findall(r"--replay (tests/scenarios/\S+)", source.read_text())
        for scenario in replayed + [one["scenario"] for one in node["breaks"] if "scenario" in one]:
            assert f" {DATA / scenario}\n" in listed, f"eddy list {node['name']} lacks {scenario}"


def test_the_scenarios_of_all_pages_are_there() -> None:
    pages = [*DATA.rglob("*.md"), *DATA.glob("nodes/**/*.[ch]")]
    named = {path for page in pages for path in re.findall(r"--replay (\S+/[a-z0-9.-]*[a-z0-9])\b", page.read_text())}
    in_tree = {path for path in named if (ROOT / path).is_file() and not path.startswith(("/", "build", "store"))}
    assert len(in_tree) > 40, in_tree
    equal([path for path in in_tree if not (DATA / path).is_file()], [])


def test_an_installed_source_can_be_simulated() -> None:
    source = found(r"^  code +(.*)", eddy("list", "register-abd"))
    equal(hash_in(eddy("sim", source, "--time-limit", "2")), hash_in(eddy("sim", "register-abd", "--time-limit", "2")))


def shows_its_failure(word: str, name: str, shown: list[str], cure: str) -> None:
    arguments = shlex.split(found(rf"^  watch it break +eddy play (.*/{name}\b.*)", eddy("list", word)))
    scenario, crashes = Path(arguments[0]), name == "figure-8"
    assert scenario.is_relative_to(DATA), scenario
    screen = eddy("sim", "--replay", *arguments, status=255 if crashes else 1)
    for part in shown:
        contains(" ".join(screen.split()), part)
    eddy("sim", "--replay", scenario, *cure.split())
    with serving(*arguments) as port:
        events = re.findall(r"(?m)^(?:op|final|fault|end|conclude)\b.*", send(port, "/scenario", "", {})[1])
        equal(ask(port, "open", *events)[0]["type"], "cluster")
        verdict = ask(port, "judge", *events)[-1]
    equal((verdict["hash"], bool(verdict["failure"])), (hash_in(screen), True))
    assert crashes or len(events) <= EVENTS_MAX, events


if __name__ == "__main__":
    failures = {f"test_{row[0]}_{row[1]}": partial(shows_its_failure, *row) for row in FAILURES}
    sys.exit(run_tests("lectures", {**globals(), **failures}, lambda test: test()))
