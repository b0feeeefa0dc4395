#!/usr/bin/env python3
"""bounded.py MAX_DOWN GAP SPARED SCENARIO...: the recorded faults keep these bounds, and all kinds of them occur."""
import re
import sys

MOST, GAP, SPARED = int(sys.argv[1]), float(sys.argv[2]), sys.argv[3]
seen = set()
for path in sys.argv[4:]:
    down, in_force, calm_from = {}, set(), 0.0
    with open(path, encoding="utf-8") as scenario:
        events = re.findall(r"^fault (\S+) (start|stop) (\w+)(.*)", scenario.read(), re.MULTILINE)
    for time, what, kind, rest in events:
        nodes = set(re.findall(r'"(n\d+)"', rest))
        if what == "stop":
            calm_from = float(time) if kind in in_force else calm_from
            in_force.discard(kind)
            down.pop(kind, None)
            continue
        if kind in ("kill", "pause") and nodes:
            assert SPARED not in nodes, f"{path}: {SPARED} goes down at {time}"
            assert GAP == 0 or (not in_force and float(time) - calm_from >= GAP - 1e-9), f"{path}: no rest before {time}"
            down.setdefault(kind, set()).update(nodes)
            assert len(set().union(*down.values())) <= MOST, f"{path}: too many are down at {time}"
        seen.add(kind)
        in_force |= {kind} & {"kill", "pause", "partition"}
assert seen >= {"kill", "pause", "partition"}, f"only {seen} occur"
