#!/usr/bin/env python3
"""Each node must open on a run that shows it working. play-openings.sh runs this.

If a node needs time to get ready, put a later `--opening` into `play` in its record.
"""

from __future__ import annotations

import json
import re
import shlex
import sys
from functools import partial
from pathlib import Path

from playing import eddy, equal, found, hash_in, run_tests

NODES = json.loads(eddy("list", "--json"))
FIRST = 3  # so many operations succeed before any fails
SOON_S = 5
# An answer that shows the effect of an operation at another node. In the other workloads any success will do.
EFFECTS = {
    "bank": ":read, :value {0 12,",
    "broadcast": ":read, :value [1]",
    "cache": ":get, :value [0 1009]",
    "causal": ":read, :value [0]",
    "consumer-group": ':fetch, :value [1 0 ["R1"]]',
    "g-counter": ":read, :value 3,",
    "g-set": ":read, :value [1]",
    "gfs": ':data "<1bbbb>"',
    "index": ':find, :value ["red" ["k3"]]',
    "kafka": '[[:poll {"0" [[0 1]]}]]',
    "lin-kv": ":read, :value [0 3]",
    "or-set": ":read, :value [1]",
    "pn-counter": ":read, :value 3,",
    "register": ":read, :value [9 1000001]",
    "text": ':result "cab"',
    "txn-list-append": "[[:r 1 [1]] [:r 2 [1]]]",
    "txn-rw-register": "[[:r 1 1] [:r 2 1]]",
}


def opens_well(node: dict[str, str]) -> None:
    """The page plays the recorded run. That must pass, and its first answers must be good ones."""
    drawn = eddy("sim", "--record", "file", *shlex.split(node["play"]))
    equal(hash_in(eddy("sim", "--replay", "file", "--store", "store")), hash_in(drawn))
    answers = re.findall(r".*:type :(?:ok|fail|info), :process \d.*", Path("store/latest/history.edn").read_text())
    good = [":type :ok" in answer for answer in answers]
    shown = next(i for i, answer in enumerate(answers) if EFFECTS.get(node["workload"], "") in answer)
    assert all(good[: max(FIRST, shown + 1)]), answers[: FIRST + shown]
    assert int(found(r":time (\d+)", answers[shown])) < SOON_S * 1e9, answers[shown]


def opening_of(name: str) -> str:
    node = next(node for node in NODES if node["name"] == name)
    flags = shlex.split(node["play"].replace(" -- ", " --time-limit 4 -- "))
    return eddy("sim", "--transcript", "--store", "store", *flags)


def test_only_the_index_by_term_opens_on_a_stale_find() -> None:
    for name, is_stale in (("index-by-document", False), ("index-by-term", True)):
        opening_of(name)
        finds = re.findall(r':find, :value \["red" \[(.*?)\]', Path("store/latest/history.edn").read_text())
        equal(["k1" in keys for keys in finds[:3]], [True, is_stale, False])


def test_spark_opens_on_three_stages_without_a_failure() -> None:
    rows = opening_of("mapreduce-spark")
    equal(set(re.findall(r"stage: \d|fetch_failed", rows)), {"stage: 0", "stage: 1", "stage: 2"})


def test_titles_are_short_and_unique() -> None:
    titles = [node["title"] for node in NODES]
    equal([title for title in titles if titles.count(title) > 1 or len(title) > 32], [])


if __name__ == "__main__":
    tests = {f"test_{node['name']}": partial(opens_well, node) for node in NODES}
    sys.exit(run_tests("opening", {**globals(), **tests}, lambda test: test()))
