"""A second solution of the lab bank: the coordinator repeats a commit until it is acknowledged, and reads take locks.

A read locks all nodes against transfers. That lock is only in memory and expires, so the read counts only if each node
still has it at the release. tests/programs/labs/prove.sh plants a mistake by its name, or picks a variant that is right, too.
"""
import random
from dataclasses import dataclass, field
from typing import Any

import helper
from helper import Body

MISTAKE = ""
ACCOUNTS, OPENING = 10, 10
TICK_MS = 1000 if MISTAKE == "patient" else 250
GIVE_UP_MS = 1500 if MISTAKE == "patient" else 400
IMPATIENT_MS = 3000 if MISTAKE == "aborts-alone-late" else 1000

Changes = dict[str, int]  # by account


@dataclass
class Operation:
    client: str
    request: Body
    parties: list[str]
    answers: dict[str, Body] = field(default_factory=dict)
    parts: dict[str, Changes] = field(default_factory=dict)  # of a transfer, by node
    balances: dict[str, int] = field(default_factory=dict)  # of a read, once all are locked


balances: dict[str, int] = {}
prepared: dict[str, Changes] = {}  # by transfer
committed: dict[str, dict[str, Changes]] = {}  # by transfer: the parts that are not acknowledged yet
overdue: set[str] = set()  # what was in there at the last tick
readers: set[str] = set()
running: dict[str, Operation] = {}
last_number = 0 if MISTAKE == "ids-from-zero" else random.getrandbits(24)


def home(account: int) -> str:
    return helper.nodes[account % len(helper.nodes)]


def tell(node: str, kind: str, name: str, **more: Any) -> None:
    helper.send(node, {"type": kind, "id": name, **more})


def save() -> None:
    if MISTAKE == "hoards":
        helper.store([balances, prepared, committed])
    else:
        helper.replace([[balances, prepared, committed]])


def start(records: list[Any]) -> None:
    balances.update({str(account): OPENING for account in range(ACCOUNTS) if home(account) == helper.me})
    if records and MISTAKE != "stores-nothing":
        balances.update(records[-1][0])
        prepared.update({} if MISTAKE == "vote-not-stored" else records[-1][1])
        committed.update({} if MISTAKE == "decision-not-stored" else records[-1][2])
    tick(set(prepared) if MISTAKE == "does-not-ask-after-kill" else set())


def tick(forgotten: set[str]) -> None:
    for name in [name for name in committed if name in overdue and MISTAKE != "decision-sent-once"]:
        for node, changes in committed[name].items():
            tell(node, "commit", name, changes=changes)
    for name in prepared:
        if name not in forgotten and MISTAKE not in ("decision-sent-once", "abort-sent-once"):
            tell(name.split("-")[0], "doubt", name)
    overdue.clear()
    overdue.update(committed)
    helper.after(TICK_MS, lambda: tick(forgotten))


# ---- accounts ----

def refusal(changes: Changes) -> int:
    locked = any(account in other for other in prepared.values() for account in changes)
    if readers or (locked and MISTAKE != "ignores-locks"):
        return 30
    return 22 if any(balances[account] + change < 0 for account, change in changes.items()) else 0


def on_prepare(src: str, body: Body) -> None:
    code = refusal(body["changes"])
    if code == 0:
        prepared[body["id"]] = body["changes"]
        if MISTAKE != "vote-before-store":
            save()
        if MISTAKE in ("aborts-alone", "aborts-alone-late"):
            helper.after(IMPATIENT_MS, lambda: on_abort(src, body))
        if MISTAKE == "commits-alone":
            helper.after(IMPATIENT_MS, lambda: on_commit(src, body))
    tell(src, "vote", body["id"], code=code)
    if code == 0 and MISTAKE == "vote-before-store":
        save()


def on_commit(src: str, body: Body) -> None:
    if prepared.pop(body["id"], None) is not None or MISTAKE == "commits-twice":
        for account, change in body["changes"].items():
            balances[account] += change
        if MISTAKE != "commit-not-stored":
            save()
    tell(src, "done", body["id"])


def on_abort(src: str, body: Body) -> None:
    if prepared.pop(body["id"], None) is not None:
        save()


def on_lock(src: str, body: Body) -> None:
    if prepared and MISTAKE != "reads-past-locks":
        tell(src, "locked", body["id"], code=30)
        return
    if MISTAKE != "read-takes-no-lock":
        readers.add(body["id"])
    if MISTAKE != "read-lock-stays":
        helper.after(GIVE_UP_MS, lambda: readers.discard(body["id"]))
    tell(src, "locked", body["id"], code=0, balances=balances)


def on_release(src: str, body: Body) -> None:
    tell(src, "released", body["id"], code=0 if body["id"] in readers or MISTAKE == "read-takes-no-lock" else 11)
    readers.discard(body["id"])


# ---- a coordinator ----

def begin(op: Operation) -> str:
    global last_number
    last_number += 1
    name = f"{helper.me}-{last_number:x}"
    running[name] = op
    helper.after(GIVE_UP_MS, lambda: refuse(name, 11))
    return name


def refuse(name: str, code: int) -> None:
    op = running.pop(name, None)
    if op is not None:
        for node in op.parties:
            tell(node, "abort" if op.parts else "release", name)
        helper.reply(op.client, op.request, {"type": "error", "code": code})


def all_agree(src: str, body: Body) -> bool:
    op = running.get(body["id"])
    if op is None or body["code"] != 0:
        refuse(body["id"], body["code"])
        return False
    op.answers[src] = body
    return len(op.answers) == len(op.parties) or (MISTAKE == "one-vote-is-enough" and body["type"] == "vote")


def on_transfer(src: str, body: Body) -> None:
    parts: dict[str, Changes] = {}
    for account, change in (body["from"], -body["amount"]), (body["to"], body["amount"]):
        parts.setdefault(home(account), {})[str(account)] = change
    if MISTAKE == "only-within-a-node" and len(parts) > 1:
        helper.reply(src, body, {"type": "error", "code": 30})
        return
    if MISTAKE == "all-nodes-vote":
        parts = {node: parts.get(node, {}) for node in helper.nodes}
    name = begin(Operation(src, body, list(parts), parts=parts))
    for node, changes in parts.items():
        tell(node, "prepare", name, changes=changes)


def on_vote(src: str, body: Body) -> None:
    if not all_agree(src, body):
        return
    op = running.pop(body["id"])
    committed[body["id"]] = op.parts
    if MISTAKE != "commit-before-store":
        save()
    for node, changes in op.parts.items():
        tell(node, "commit", body["id"], changes=changes)
    helper.reply(op.client, op.request, {"type": "transfer_ok"})
    if MISTAKE == "commit-before-store":
        save()


def on_done(src: str, body: Body) -> None:
    parts = committed.get(body["id"], {})
    if parts.pop(src, None) is not None and (not parts or MISTAKE == "forgets-at-first-ack"):
        del committed[body["id"]]
        save()


def on_doubt(src: str, body: Body) -> None:
    if body["id"] not in committed and (body["id"] not in running or MISTAKE == "undecided-means-abort"):
        tell(src, "abort", body["id"])


def on_read(src: str, body: Body) -> None:
    name = begin(Operation(src, body, helper.nodes))
    for node in helper.nodes:
        tell(node, "lock", name)


def on_locked(src: str, body: Body) -> None:
    if not all_agree(src, body):
        return
    op = running[body["id"]]
    for answer in op.answers.values():
        op.balances.update(answer["balances"])
    op.answers = {}
    for node in op.parties:
        tell(node, "release", body["id"])


def on_released(src: str, body: Body) -> None:
    if all_agree(src, body):
        op = running.pop(body["id"])
        reply = {"type": op.request["type"] + "_ok", "value": op.balances}
        helper.reply(op.client, op.request, {**reply, "under_way": {}} if op.request["type"] == "snapshot" else reply)


helper.run({"transfer": on_transfer, "read": on_read, "snapshot": on_read, "prepare": on_prepare, "vote": on_vote,
            "commit": on_commit, "done": on_done, "abort": on_abort, "doubt": on_doubt, "lock": on_lock,
            "locked": on_locked, "release": on_release, "released": on_released}, start)
