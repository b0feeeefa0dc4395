#!/usr/bin/env python3
"""Two promises of every built-in node. Each test records a run without faults, and restarts nodes in its middle.

usage: restarts.py BIN SCRATCH twice RENUMBER [NODE...]
       restarts.py BIN SCRATCH empty - [NODE...]

twice: a node refuses --data-dir, or it performs every write that it acknowledges, even if the second half of the run
       has the same names and msg_ids as the first.
empty: after nodes restart without their data, as far as `eddy list` allows that, all answers are right or are errors.
"""
import itertools
import json
import re
import subprocess
import sys
from pathlib import Path

BIN, SCRATCH, TEST, RENUMBER = Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3], sys.argv[4]
ONLY_ERRORS = re.compile(r"workload:(no-reply:\w+|free-lock-refused)")  # failures without a wrong answer
HALF_S, QUIET_S = 4, 12  # nodes have that long to spread their data before the restart, and to recover after it


def sets_of(count, most):
    return [chosen for size in range(1, most + 1) for chosen in itertools.combinations(range(count), size)]


# The clusters and the sets of their nodes that may restart empty. A node that keeps all its promises anyway takes ANY.
ANY = [(3, chosen) for chosen in sets_of(3, 3)]
ALL_BUT_ONE = [(3, chosen) for chosen in sets_of(3, 2)]
MINORITY = [(3, chosen) for chosen in sets_of(3, 1)] + [(5, chosen) for chosen in ((0, 1), (1, 3), (3, 4))]
ONE_OF_FOUR = [(4, chosen) for chosen in sets_of(4, 1)]
MAY_RESTART = [
    (ANY, "kafka-isr lin-kv-chain"),
    (ALL_BUT_ONE, "broadcast broadcast-direct broadcast-flood broadcast-plumtree g-counter g-counter-plain g-set "
     "g-set-merkle g-set-plain or-set pn-counter text-fugue txn-rw-register-hat"),
    (MINORITY, "bank-3pc kafka lin-kv lin-kv-caspaxos lin-kv-epaxos lin-kv-paxos lock-lease register-chord "
     "register-kademlia txn-list-append txn-list-append-calvin txn-list-append-spanner txn-rw-register"),
    (MINORITY + [(6, (0, 1)), (6, (4, 5)), (9, (0, 1, 2, 3)), (9, (3, 4, 5)), (9, (1, 2, 7, 8))], "lin-kv-sharded"),
    (ONE_OF_FOUR, "lin-kv-hotstuff lin-kv-pbft lin-kv-tendermint"),
    (ONE_OF_FOUR[1:], "lin-kv-primary-backup register-parity"),
    ([], "broadcast-plain consensus-paxos index-by-document index-by-term txn-rw-register-plain"),  # they lose data
]


def eddy(*words):
    return subprocess.run([BIN / "eddy", *map(str, words)], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          check=False)


def allowed_restarts(node):
    listed = " ".join(eddy("list", node).stdout.split())
    for restarts, names in MAY_RESTART:
        if node in names.split():
            return restarts
    if "must not be restarted" in listed:
        return []
    if "after a kill all promises hold" in listed and "without a disk" not in listed:
        return ANY
    sys.exit(f"{node} needs a row in MAY_RESTART")


def record(node, count):
    path = SCRATCH / "recorded"
    made = eddy("sim", node, "--node-count", count, "--concurrency", "2n", "--rate", 20, "--time-limit", 2 * HALF_S, "-q",
                "--minimise=false", "--record", path)
    if made.returncode != 0:
        sys.exit(made.stdout)
    return path.read_text().splitlines()


def with_restart(lines, chosen):
    def later(time):
        return f"{float(time) + 2 * QUIET_S:.9f}" if float(time) > HALF_S else time

    timed = [re.sub(r"^(op|final|end|fault) ([\d.]+)", lambda m: f"{m[1]} {later(m[2])}", line) for line in lines]
    return timed + [f"fault {HALF_S + QUIET_S + after} {what} n{i}"
                    for after, what in ((0, "kill"), (0.1, "restart")) for i in chosen]


def replay(lines):
    """Returns the exit status, the signature of the failure, and the output."""
    (SCRATCH / "scenario").write_text("\n".join(lines) + "\n")
    run = eddy("sim", "--replay", SCRATCH / "scenario", "--minimise=false", "--store", SCRATCH / "store")
    entry = json.loads((SCRATCH / "store/latest/test.json").read_text()) if run.returncode == 1 else {}
    return run.returncode, entry.get("signature", ""), run.stdout


def has_unknown_outcome():
    """Nothing is in flight at the restart. So only a client that crashes on purpose may miss an answer."""
    kinds = json.loads((SCRATCH / "store/latest/results.json").read_text())["stats"]["by-f"]
    return any(counts["info-count"] > 0 for kind, counts in kinds.items() if kind != "crash")


def twice(node):
    if subprocess.run([BIN / node, "--data-dir", SCRATCH / "unused"], stdin=subprocess.DEVNULL, capture_output=True,
                      check=False).returncode == 2:
        return None
    count = 6 if node == "lin-kv-sharded" else 4
    lines = [f"{line.replace(f'--node {node}', f'--bin {RENUMBER}')} -- {BIN / node} --data-dir data"
             if line.startswith("run ") else line for line in record(node, count)]
    status, _, output = replay(with_restart(lines, range(count)))
    return output if status != 0 or has_unknown_outcome() else None


def empty(node):
    for count, restarts in itertools.groupby(allowed_restarts(node), key=lambda restart: restart[0]):
        lines = record(node, count)
        for _, chosen in restarts:
            status, signature, output = replay(with_restart(lines, chosen))
            if status not in (0, 2) and not ONLY_ERRORS.fullmatch(signature):
                return f"{signature} after a restart of {chosen} among {count}:\n{output}"
    return None


nodes = sys.argv[5:] or [line.split()[1] for line in eddy("cases", "--list", "--brief", "--no-broken").stdout.splitlines()]
failures = {node: failure for node in nodes if (failure := (twice if TEST == "twice" else empty)(node)) is not None}
for node, failure in failures.items():
    print(f"---- {node}: {failure}")
sys.exit(1 if failures or not nodes else 0)
