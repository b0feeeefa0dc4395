#!/usr/bin/env python3
"""corrupt.py EDDY STORE: makes one detail of an explanation false at a time, and expects rows.py to reject it.

The screen and the JSON get the same change, so only the log can tell.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

import rows
from screen import Screen
from sentences import regex
from stored import Run

FINDING = regex(r"<<missing-value-seen value=(?P<value>\d+) how=\w+ \(row (?P<row>\d+)\) read=final node=(?P<node>n\d) "
                r"row= \(row \d+\)>>")


def with_fact(name, text):
    """Returns a replacement for FINDING that changes one fact. {} stands for the true one."""
    return lambda said: (said.string[said.start():said.start(name)] + text.format(said[name]) +
                         said.string[said.end(name):said.end()])


# A change is a regular expression and its replacement. The log of a run that ends its process can refute these, too.
OF_MESSAGES = [(r"(?<=n\d -> )n\d", "n7"), (r"pass \{message: ", r"\g<0>7"), (r"messages: \[\]", "messages: [...]"),
               (r"pass \{message: \d+", "pass {..."), ("broadcast_ok", "still in flight"), (r"lost \(partition\)", "pass_ok")]
RUNS = {
    "-w broadcast --node broken:broadcast-once --node-count 3 --rate 1 --time-limit 2 --latency 10 --nemesis partition "
    "--nemesis-interval 1": OF_MESSAGES + [
        (r"1(\d\.\d+ s  )", r"2\1"), (r"lost \(partition", "lost (loss"), ("broadcast_ok", "no reply"),
        ("2 times", "3 times"), (r"(a partition [a-z ]*)n\d", r"\1n7"), ("the partition heals", "the losses end"),
        (FINDING, with_fact("node", "n7")), (FINDING, with_fact("value", "7{}")), (r"(?<=loses row )\d+", "4"), (r"(?<=loses row \d \()n\d", "n7"),
        (r"attempt\s+to\s+send\s+", r"\g<0>7"), (r"(send\s+\d+\s+to\s+)n\d", r"\1n7"),
        (FINDING, with_fact("row", "77")), (r'(?m)^ +1 +set-up.*\n|\{"row":1,.*?all nodes".*?(?=\{"row":\d)', "")],
    "-w lin-kv --node broken:lin-kv-torn --node-count 3 --concurrency 4n --rate 200 --time-limit 1 --latency 20 "
    "--minimise-budget 0": [
        (r"\d+ of \d+ are left", r"1\g<0>"), (r'\d+ rows left out|(?<="gap":)\d+', r"1\g<0>"),
        ("These are the nearest rows.*", "This is the whole run:"),
        ("replaces ", r"\g<0>7"), (r"which n\d", "which n7"), (r"caused by row \d+", "timer"),
        ("reply after row", "caused by row"), ("reply after row", "arrives after row")],
    "-w unique-ids --node-count 2 --rate 10 --time-limit 2 --latency 5 --nemesis loss --nemesis-interval 0.5 --liveness 6 "
    "--minimise-budget 0 --cooperative --turn-limit 600 --bin tests/programs/causes/node.py -- ids-unlocked-once": [
        ("times until ", r"\g<0>1"), (r", the same but for holder \(last:[^)]*\)", ""), ("last: ", r"\g<0>7"),
        (r"\d+ in\s+all", r"1\g<0>")],
}


def objection(check, *arguments):
    try:
        check(*arguments)
    except AssertionError as error:
        return str(error)


def check_run(eddy, store, flags, changes):
    sweep = [eddy, "sim", "--seeds", "1..300", "--jobs", "1", "--store", store, *flags.split()]
    output = subprocess.run(sweep, capture_output=True, text=True).stdout.replace("\n" + " " * 20, " ")  # unwraps rows
    folder = Path(store, "latest" if "--minimise-budget 0" in flags else "minimised/latest")
    data, run = (folder / "explanation.json").read_text(), Run(folder)
    log = "".join(f":{event} " + json.dumps(dict(id=m.id, src=m.src, dest=m.dest, body=m.body), separators=",:") + "\n"
                  for m in run.messages.values() for event in ["send"] + ["recv"] * len(m.arrivals))
    rows.check_stored(output, folder)
    rows.check_logged(output, log)
    for change in changes:
        false = re.sub(*change, output)
        assert false != output, f"{output}\nnothing matches {change}"
        why = objection(rows.Explanation(Screen(false), json.loads(re.sub(*change, data)), run).check)
        assert why and "JSON" not in why, f"{false}\nthe log does not refute {change}: {why}"
        assert change not in OF_MESSAGES or objection(rows.check_logged, false, log), f"{false}\nit accepts {change}"
        print(change, why)


for case in RUNS.items():
    check_run(*sys.argv[1:], *case)
