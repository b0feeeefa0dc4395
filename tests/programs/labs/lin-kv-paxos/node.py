"""A solution of the lab lin-kv-paxos: both phases of Paxos for each operation. MISTAKE names a mistake to plant.

Unlike the reference node.c it sends each question to all nodes, tells answers apart by their ballots, and works on one
operation of a key at a time.
"""
import random
from dataclasses import dataclass, field
from typing import Any

import helper
from helper import Body

MISTAKE = ""

ATTEMPTS = 4
PHASE_MS = 150
BACKOFF_MS = 30
PATIENCE_MS = 800  # clients wait for a second

Ballot = list[int]  # a round, and the index of the proposer
NEVER: Ballot = [0, 0]


@dataclass
class Operation:
    client: str
    request: Body
    asked: int
    attempts: int = 0
    phase: str = "waiting"  # or the type of the answers that it collects
    ballot: Ballot = field(default_factory=list)
    answers: dict[str, Body] = field(default_factory=dict)
    refusals: set[str] = field(default_factory=set)
    reply: Body = field(default_factory=dict)


acceptors: dict[str, list[Any]] = {}  # by key: the promised ballot, the accepted one, and its value
queues: dict[str, list[Operation]] = {}  # by key; the first one is being proposed
last_round = 0


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def execute(request: Body, value: Any) -> tuple[Any, Body]:
    if request["type"] == "write":
        return request["value"], {"type": "write_ok"}
    if value is None:
        return value, error(20)
    if request["type"] == "read":
        return value, {"type": "read_ok", "value": value}
    return (request["to"], {"type": "cas_ok"}) if value == request["from"] else (value, error(22))


def is_majority(count: int) -> bool:
    return count >= len(helper.nodes) // 2 + (MISTAKE != "half-is-enough")


def send(dest: str, body: Body) -> None:
    if dest == helper.me:
        HANDLERS[body["type"]](dest, body)
    else:
        helper.send(dest, body)


# ---- the acceptor

def save() -> None:
    stored = acceptors
    if MISTAKE == "promise-not-stored":
        stored = {key: [accepted, accepted, value] for key, (_, accepted, value) in acceptors.items()}
    if MISTAKE == "accepted-ballot-not-stored":
        stored = {key: [promised, NEVER if value is None else [1, 0], value]
                  for key, (promised, _, value) in acceptors.items()}
    if MISTAKE == "keeps-every-record":
        helper.store(stored)
    elif MISTAKE != "nothing-stored":
        helper.replace([stored])


def start(records: list[Any]) -> None:
    for record in records:
        acceptors.update(record)


def acceptor(key: str) -> list[Any]:
    return acceptors.get(key, [NEVER, NEVER, None])


def answer(src: str, question: Body, kind: str, **members: object) -> None:
    send(src, {"type": kind, "key": question["key"], "ballot": question["ballot"], **members})


def on_prepare(src: str, body: Body) -> None:
    promised, accepted, value = acceptor(body["key"])
    is_tie = body["ballot"] == promised and MISTAKE == "shared-ballots"
    if body["ballot"] <= (accepted if MISTAKE == "promises-go-back" else promised) and not is_tie:
        return answer(src, body, "refused", promised=promised)
    acceptors[body["key"]] = [body["ballot"], accepted, value]
    save()
    answer(src, body, "promise", accepted=accepted, value=value)


def on_accept(src: str, body: Body) -> None:
    promised, accepted, _ = acceptor(body["key"])
    if body["ballot"] < (accepted if MISTAKE == "breaks-promises" else promised):
        return answer(src, body, "refused", promised=promised)
    acceptors[body["key"]] = [max(promised, body["ballot"]), body["ballot"], body["value"]]
    if MISTAKE != "accepted-not-stored":
        save()
    answer(src, body, "accepted")


# ---- the proposer

def ask_all(key: str, op: Operation, phase: str, question: Body) -> None:
    """The node's own acceptor comes first. So a ballot is on the disk before it is sent, and is never used again."""
    ballot = op.ballot
    op.phase, op.answers, op.refusals = phase, {}, set()
    helper.after(PHASE_MS, lambda: give_up(key, op) if (op.phase, op.ballot) == (phase, ballot) else None)
    for node in sorted(helper.nodes, key=lambda node: node != helper.me):
        send(node, {**question, "key": key, "ballot": ballot})


def prepare(key: str, op: Operation) -> None:
    global last_round
    if helper.now - op.asked > PATIENCE_MS or op.attempts == ATTEMPTS:
        return finish(key, op, error(13 if op.reply else 11))
    last_round = max(last_round, acceptor(key)[0][0]) + 1
    op.ballot = [last_round, 0 if MISTAKE == "shared-ballots" else helper.nodes.index(helper.me)]
    op.attempts += 1
    ask_all(key, op, "promise", {"type": "prepare"})


def give_up(key: str, op: Operation) -> None:
    if op.phase == "accepted" and MISTAKE != "repeats-second-phase":
        return finish(key, op, error(11 if MISTAKE == "says-no-too-late" else 13))
    op.phase = "waiting"
    helper.after(random.randint(1, BACKOFF_MS), lambda: prepare(key, op))


def finish(key: str, op: Operation, reply: Body) -> None:
    op.phase = "done"
    helper.reply(op.client, op.request, reply)
    queues[key].pop(0)
    if queues[key]:
        prepare(key, queues[key][0])


def latest_value(promises: list[Body]) -> Any:
    if MISTAKE == "own-value-wins":
        return next((promise["value"] for promise in promises if promise["value"] is not None), None)
    if MISTAKE == "last-promise-wins":
        return promises[-1]["value"]
    return max(promises, key=lambda promise: list(promise["accepted"]))["value"]


def propose(key: str, op: Operation) -> None:
    value, op.reply = execute(op.request, latest_value(list(op.answers.values())))
    if MISTAKE == "reads-in-one-phase" and op.request["type"] == "read":
        return finish(key, op, op.reply)
    if MISTAKE == "fails-in-one-phase" and op.reply.get("code") == 22:
        return finish(key, op, op.reply)
    ask_all(key, op, "accepted", {"type": "accept", "value": value})


def on_answer(src: str, body: Body) -> None:
    global last_round
    key, kind = body["key"], body["type"]
    if kind == "refused":
        last_round = max(last_round, body["promised"][0])
    if not queues.get(key):
        return
    op = queues[key][0]
    believes_old = (MISTAKE, kind) in (("counts-old-promises", "promise"), ("counts-old-acceptances", "accepted"))
    if op.phase == "waiting" or (body["ballot"] != op.ballot and not believes_old):
        return
    if kind == "refused":
        op.refusals.add(src)
        if not is_majority(len(helper.nodes) - len(op.refusals)):
            give_up(key, op)
    elif kind == op.phase or (MISTAKE, kind) == ("promise-counts-as-acceptance", "promise"):
        op.answers[src] = body
        if is_majority(len(op.answers)) and op.phase == "promise":
            propose(key, op)
        elif is_majority(len(op.answers)):
            finish(key, op, op.reply)


def on_operation(src: str, body: Body) -> None:
    key = str(body["key"])
    queues.setdefault(key, []).append(Operation(src, body, helper.now))
    if len(queues[key]) == 1:
        prepare(key, queues[key][0])


HANDLERS: dict[str, helper.Handler] = {
    "prepare": on_prepare,
    "accept": on_accept,
    **dict.fromkeys(("promise", "accepted", "refused"), on_answer),
    **dict.fromkeys(("read", "write", "cas"), on_operation),
}
helper.run(HANDLERS, start)
