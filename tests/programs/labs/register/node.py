"""A second solution of the lab register: ABD with numbered phases, a log on the disk, and messages that are repeated.

tests/programs/labs/prove.sh plants a mistake by its name, or picks a variant that is right, too.
"""
import random
from dataclasses import dataclass, field
from typing import Any

import helper
from helper import Body

MISTAKE = ""
RESEND_MS = 400 if MISTAKE == "patient" else 50 if MISTAKE == "hasty" else 100
GIVE_UP_MS = 1000

Version = tuple[int, str]  # a counter, and the node that wrote
Copy = tuple[Version, Any]
UNWRITTEN: Copy = ((0, ""), None)


@dataclass
class Operation:
    client: str
    request: Body
    phase: int = 0  # its number; 0 when the client has its answer
    question: Body = field(default_factory=dict)
    answers: list[tuple[str, Copy]] = field(default_factory=list)


copies: dict[int, Copy] = {}
waiting: dict[int, Operation] = {}  # by the number of a phase
last_phase = random.getrandbits(30)


def copy_in(body: Body) -> Copy:
    return (body["version"][0], body["version"][1]), body["value"]


def start(records: list[Any]) -> None:
    for record in records[-1:] if MISTAKE == "loads-one-record" else records:
        copies[record["key"]] = copy_in(record)


# ---- a replica ----

def is_stored(body: Body, src: str) -> bool:
    return not (MISTAKE == "stores-nothing"
                or (MISTAKE == "own-copy-not-stored" and src == helper.me)
                or (MISTAKE == "write-back-not-stored" and body["for"] == "read"))


def serve(src: str, body: Body) -> None:
    key = body["key"]
    takes = body["type"] == "put" and (copy_in(body)[0] > copies.get(key, UNWRITTEN)[0] or MISTAKE == "takes-older")
    record = {name: body.get(name) for name in ("key", "version", "value")}
    if takes:
        copies[key] = copy_in(body)
        if MISTAKE == "stores-later":
            helper.after(50, lambda: helper.store(record))
        elif MISTAKE != "stores-after-answer" and is_stored(body, src):
            helper.store(record)
    version, value = copies.get(key, UNWRITTEN)
    answer = {"type": "answer", "phase": body["phase"], "version": version, "value": value}
    if src == helper.me:
        on_answer(src, answer)
    else:
        helper.send(src, answer)
    if takes and MISTAKE == "stores-after-answer":
        helper.store(record)


# ---- a coordinator ----

def quorum() -> int:
    if MISTAKE == "waits-for-all":
        return len(helper.nodes)
    return max(len(helper.nodes) // 2, 1) if MISTAKE == "small-quorum" else len(helper.nodes) // 2 + 1


def ask(op: Operation, phase: int, everybody: bool) -> None:
    if op.phase != phase:
        return
    others = [node for node in helper.nodes if node != helper.me]
    answered = [] if MISTAKE == "counts-a-node-twice" else [node for node, _ in op.answers]
    for node in others if everybody else others[:quorum() - 1]:
        if node not in answered:
            helper.send(node, op.question)
    helper.after(RESEND_MS, lambda: ask(op, phase, MISTAKE != "always-the-same-nodes"))


def begin_phase(op: Operation, question: Body) -> None:
    global last_phase
    waiting.pop(op.phase, None)
    if op.phase == 0 or MISTAKE != "one-number-for-both-phases":
        op.phase = last_phase = last_phase + 1
    op.question = {**question, "key": op.request["key"], "phase": op.phase, "for": op.request["type"]}
    op.answers = []
    waiting[op.phase] = op
    phase = op.phase
    serve(helper.me, op.question)
    ask(op, phase, MISTAKE in ("one-number-for-both-phases", "asks-everybody"))


def finish(op: Operation, reply: Body) -> None:
    if waiting.pop(op.phase, None) is not None:
        op.phase = 0
        helper.reply(op.client, op.request, reply)


def put_write(op: Operation, newest: Version) -> None:
    if MISTAKE != "one-version-for-two-writes":
        newest = max(newest, copies.get(op.request["key"], UNWRITTEN)[0])
    version = (newest[0] + 1, "" if MISTAKE == "no-tie-break" else helper.me)
    begin_phase(op, {"type": "put", "version": version, "value": op.request["value"]})


def put_read(op: Operation, newest: Copy) -> None:
    agree = all(copy[0] == newest[0] for _, copy in op.answers) and MISTAKE != "always-writes-back"
    if not agree and MISTAKE != "no-write-back":
        begin_phase(op, {"type": "put", "version": newest[0], "value": newest[1]})
    if agree or MISTAKE in ("no-write-back", "write-back-not-awaited"):
        finish(op, {"type": "read_ok", "value": newest[1]})


def on_answer(src: str, body: Body) -> None:
    op = waiting.get(body["phase"])
    if op is None or (any(node == src for node, _ in op.answers) and MISTAKE != "counts-a-node-twice"):
        return
    op.answers.append((src, copy_in(body)))
    if len(op.answers) < quorum():
        return
    newest = max((copy for _, copy in op.answers), key=lambda copy: copy[0])
    writes = op.request["type"] == "write"
    if op.question["type"] == "put":
        finish(op, {"type": "write_ok"} if writes else {"type": "read_ok", "value": op.question["value"]})
    elif writes:
        put_write(op, newest[0])
    else:
        put_read(op, newest)


def on_request(src: str, body: Body) -> None:
    op = Operation(src, body)
    if MISTAKE == "reads-locally" and body["type"] == "read":
        helper.reply(src, body, {"type": "read_ok", "value": copies.get(body["key"], UNWRITTEN)[1]})
    elif MISTAKE == "write-does-not-ask" and body["type"] == "write":
        put_write(op, UNWRITTEN[0])
    else:
        begin_phase(op, {"type": "get"})
    code = 11 if MISTAKE == "time-out-means-no" else 13
    helper.after(GIVE_UP_MS, lambda: finish(op, {"type": "error", "code": code}))


helper.run({"read": on_request, "write": on_request, "get": serve, "put": serve, "answer": on_answer}, start)
