#!/usr/bin/env python3
"""usage: check.py EDDY | --show NAME

Compares `eddy check` with the stored verdicts of Maelstrom's checkers, or prints one history as EDN.

In histories.xz, a line with # begins a history. Between tabs it has the name, the flags, :valid?, the workload's
:valid?, the kinds of anomaly, and the model-labelled reason for a difference, or "-". docs/maelstrom.md explains these
reasons. Each operation follows as: tenths of a ms since the last one, type, process, f, value.
"""

import json
import lzma
import subprocess
import sys
from pathlib import Path

# What eddy must say instead, by reason.
DIFFERENCES = {"exception": ["false", "unknown", ""], "no-final-read": ["unknown", "unknown", ""]}


def edn(lines):
    time, text = 0, ""
    for index, line in enumerate(lines):
        gap, kind, process, f, value = line.split(" ", 4)
        time += int(gap) * 100000
        text += f"{{:index {index}, :time {time}, :type :{kind}, :process {process}, :f :{f}, :value {value}}}\n"
    return text


def histories():
    text = lzma.decompress(Path(__file__).with_name("histories.xz").read_bytes()).decode()
    for record in ("\n" + text).split("\n#\t")[1:]:
        head, *lines = record.splitlines()
        yield head.split("\t"), edn(lines)


def judge(eddy, flags, history):
    command = [eddy, "check", "--json", *flags.split(), "-"]
    run = subprocess.run(command, input=history.encode(), capture_output=True, check=False)
    if run.returncode not in (0, 1, 2):
        return [f"exit status {run.returncode}"]
    results = json.loads(run.stdout)
    workload = results["workload"]
    kinds = workload.get("anomaly-types") or workload.get("error-types") or []
    return [str(results["valid?"]).lower(), str(workload["valid?"]).lower(), " ".join(sorted(kinds))]


def compare(eddy):
    same = total = failed = 0
    for (name, flags, *theirs, reason), history in histories():
        ours = judge(eddy, flags, history)
        total += 1
        same += ours == theirs
        if ours != DIFFERENCES.get(reason, theirs):
            failed += 1
            print(f"{name} ({flags}): Maelstrom {theirs}, eddy {ours}")
    print(f"{same:,} of {total:,}")
    return failed > 0


if len(sys.argv) == 3 and sys.argv[1] == "--show":
    print(*(history for head, history in histories() if head[0] == sys.argv[2]), end="")
else:
    sys.exit(compare(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
