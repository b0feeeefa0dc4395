#!/usr/bin/env python3
"""Compares the checkers of register and bank with brute force, on small random histories.

usage: storage_histories.py EDDY DIRECTORY linearizable|converged|bank|saga
"""
import collections
import itertools
import json
import random
import subprocess
import sys
from types import SimpleNamespace as Op

COUNT = 2000
draw = random.Random(1)


def subsets(items):
    return itertools.chain.from_iterable(itertools.combinations(items, n) for n in range(len(items) + 1))


def worlds(ops):
    """All sets of operations that may have happened."""
    for some in subsets([op for op in ops if op.type == "info"]):
        yield [op for op in ops if op.type == "ok"] + list(some)


def schedule(main, finals):
    """Gives two workers the operations (f, value), with times that overlap, and outcomes."""
    ops, free, process = [], [0.0, 0.0], [0, 1]
    for f, value in main:
        worker = draw.randrange(2)
        began = free[worker] + draw.random()
        free[worker] = began + 2 * draw.random()
        outcome = draw.choice(["ok"] * 4 + ["fail", "info"])
        ops.append(Op(f=f, value=value, process=process[worker], began=began, ended=free[worker],
                      type=outcome, final=False))
        process[worker] += 2 * (outcome == "info")
    for i, value in enumerate(finals(ops)):
        ops.append(Op(f="read", value=value, process=100 + i, began=100 + i, ended=100.5 + i, type="ok", final=True))
    return ops


def registers():
    main = []
    for i in range(draw.randint(1, 6)):
        key = int(draw.random() < 0.2)
        main.append(("write", [key, i]) if draw.random() < 0.55 else ("read", [key, plausible(main, key)]))
    last = [[key, plausible(main, key)] for key in (0, 1)]
    return schedule(main, lambda _: last + [last[0] if draw.random() < 0.8 else [0, plausible(main, 0)]])


def plausible(main, key):
    values = [None] + [value[1] for f, value in main if f == "write" and value[0] == key]
    return values[-1] if draw.random() < 0.5 else draw.choice(values)


def can_order(ops, state):
    for op in ops:
        key, value = op.value
        if any(other.type == "ok" and other.ended < op.began for other in ops):
            continue
        if op.f == "write" or state.get(key) == value:
            if can_order([other for other in ops if other is not op], state | {key: value}):
                return True
    return not ops


def linearizable(ops):
    return set() if any(can_order(world, {}) for world in worlds(ops)) else {"failures"}


def converged(ops):
    errors = set()
    for key in (0, 1):
        own = [op for op in ops if op.value[0] == key]
        first, *others = [op.value for op in own if op.final]
        reads, writes = ([op for op in own if op.f == f and op.type == "ok"] for f in ("read", "write"))
        for read in (op for op in reads if not op.final and op.value[1] is not None):
            if not any(w.f == "write" and w.value == read.value and w.type != "fail" and w.began < read.ended
                       for w in own):
                errors.add("invented-read")
        if any(other != first for other in others):
            errors.add("diverged")
        if first[1] is None:
            errors |= {"overwritten-value" for _ in writes}
        elif not any(op.f == "write" and op.value == first for world in worlds(own) for op in world):
            errors.add("unwritten-value")
        elif any(r.value == first != w.value and r.process == w.process and r.ended < w.began
                 for r in reads for w in writes):
            errors.add("overwritten-value")
    return errors


def after(transfers):
    balances = dict.fromkeys(range(10), 10)
    for transfer in transfers:
        balances[transfer["from"]] -= transfer["amount"]
        balances[transfer["to"]] += transfer["amount"]
    return balances


def accounts():
    def spoiled(balances, missing=0):
        return balances | {0: balances[0] - missing + draw.choice([0] * 16 + [-1, 1])}

    def finals(ops):
        chance = {"ok": 0.9, "info": 0.5, "fail": 0.2}
        return [spoiled(after(op.value for op in ops if op.f == "transfer" and draw.random() < chance[op.type]))]

    transfers = [dict(zip(("from", "to"), draw.sample([0, 1, 9], 2)), amount=draw.randint(1, 7)) for _ in range(4)]
    snapshot = {"balances": spoiled(after(transfers[:2]), 2), "under-way": {1: 3, 9: -1}}
    main = [("transfer", t) for t in transfers] + [("read", spoiled(after(transfers[:3]))), ("snapshot", snapshot)]
    return schedule(draw.sample(main, len(main)), finals)


def totals(ops):
    ends = [after(op.value for op in world) for world in worlds([op for op in ops if op.f == "transfer"])]
    errors = set()
    for op in (op for op in ops if op.type == "ok" and op.f != "transfer"):
        balances = op.value.get("balances", op.value)
        if sum(balances.values()) + sum(op.value.get("under-way", {}).values()) != 100:
            errors.add("wrong-total" if op.f == "read" else "wrong-snapshot")
        for account, balance in balances.items():
            possible = [end[account] for end in ends]
            if balance < 0:
                errors.add("negative-value")
            if op.final and not min(possible) <= balance <= max(possible):
                errors.add("wrong-balance")
    return errors


def bounds(ops, strict):
    """Any of the transfers that were asked for may have happened; in a strict bank those that had ended are decided."""
    for op in (op for op in ops if op.type == "ok" and op.f != "transfer" and not op.final):
        asked = [t for t in ops if t.f == "transfer" and t.began < op.ended]
        for with_under_way in (True, False) if op.f == "snapshot" else (True,):
            decided = [t for t in asked if strict and with_under_way and t.type != "info" and t.ended < op.began]
            done = [t for t in decided if t.type == "ok"]
            ends = [after(t.value for t in [*done, *some]) for some in subsets([t for t in asked if t not in decided])]
            for account, balance in op.value.get("balances", op.value).items():
                seen = balance + with_under_way * op.value.get("under-way", {}).get(account, 0)
                if not min(end[account] for end in ends) <= seen <= max(end[account] for end in ends):
                    return {"impossible-balance"}
    return set()


def can_serialize(ops, done):
    for op in ops:
        if any(other.type == "ok" and other.ended < op.began for other in ops):
            continue
        then = done + [op.value] * (op.f == "transfer")
        if min(after(then).values()) >= 0 and (op.f == "transfer" or op.value == after(done)):
            if can_serialize([other for other in ops if other is not op], then):
                return True
    return not ops


def bank(ops):
    ordered = any(can_serialize(world, []) for world in worlds([op for op in ops if op.f != "snapshot"]))
    return totals(ops) | bounds(ops, True) or (set() if ordered else {"no-order"})


def saga(ops):
    return totals([op for op in ops if op.f != "read" or op.final]) | bounds(ops, False)


def edn(value):
    if isinstance(value, dict):
        return "{" + " ".join(edn(item) for pair in value.items() for item in pair) + "}"
    if isinstance(value, list):
        return "[" + " ".join(map(edn, value)) + "]"
    return "nil" if value is None else ":" + value if isinstance(value, str) else json.dumps(value)


def write(path, ops):
    events = [(op.began, "invoke", op) for op in ops] + [(op.ended, op.type, op) for op in ops]
    with open(path, "w") as file:
        for _, kind, op in sorted(events, key=lambda event: event[0]):
            unknown = [op.value[0], None] if isinstance(op.value, list) else None
            value = op.value if kind == "ok" or op.f in ("write", "transfer") else unknown
            print(edn({"process": op.process, "type": kind, "f": op.f, "value": value, "final?": op.final}), file=file)


def main(eddy, directory, name):
    generate, judge, model, kinds = {
        "linearizable": (registers, linearizable, "linearizable", 1),
        "converged": (registers, converged, "eventual", 4),
        "bank": (accounts, bank, "strict-serializable", 6),
        "saga": (accounts, saga, "eventual", 5),
    }[name]
    histories = {f"{directory}/{name}-{i}.edn": generate() for i in range(COUNT)}
    for path, ops in histories.items():
        write(path, ops)
    command = [eddy, "check", "--json", "--consistency-models", model, *histories]
    lines = subprocess.run(command, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    assert len(lines) == COUNT
    seen = collections.Counter()
    for (path, ops), line in zip(histories.items(), lines):
        result, expected = json.loads(line)["workload"], judge(ops)
        found = {"failures"} if result.get("failures") else set(result.get("bad-error-types", []))
        assert found == expected and result["valid?"] is (not expected), (expected, result, open(path).read())
        seen.update(expected or ["valid"])
    print(dict(seen))
    assert len(seen) == kinds + 1 and min(seen.values()) >= 10


main(*sys.argv[1:])
