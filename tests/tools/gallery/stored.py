"""Reads a stored run, and arranges its messages and faults as docs/reference/why.md describes. It never reads the explanation."""
import json
import math
import re
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from journal import read_journal

NODE = r"\bn\d+\b"
VALUE = r'-?\d+|"[^"]*"'

# For each start of a fault in the history: words of its row, its stop, and words of that row.
FAULTS = {
    "start-partition": ("a partition", "stop-partition", "partition heals"),
    "start-loss": ("loses", "stop-loss", "losses end"),
    "start-duplicate": ("duplicates", "stop-duplicate", "duplication ends"),
    "start-slow": ("delays", "stop-slow", "delays end"),
    "start-disk": ("disk is", "stop-disk", "disks recover"),
    "start-lie": ("be lies", "stop-lie", "lies end"),
    "start-lag": ("delay one request", "stop-lag", "lag ends"),
    "start-retry": ("and retry", "stop-retry", "retries end"),
    "start-membership": ("to remove", "stop-membership", "add all nodes back"),
    "disturb-service": ("services are", "restore-service", "services recover"),
    "bump-clock": ("clocks of", "reset-clock", "clocks are reset"),
    "pause": ("paused", "resume", "resume"),
    "kill": ("killed", "start", None),  # each node's init is a row instead
    "hold": ("holds back", "release-all", "releases all"),
    "copy": ("keeps a copy", "release-all", "releases all"),
    "drop": ("drops", None, None),
    "release": ("releases what", None, None),
}


@cache
def atom_of(token):
    if re.match(r'"|-?\d', token):
        return json.loads(token, strict=False)
    return {"nil": None, "true": True, "false": False}.get(token, token.lstrip(":"))


def from_edn(text):
    """Keywords, symbols and the keys of maps become strings, and sets become lists."""
    stack = [[]]
    for token in re.findall(r'"(?:\\.|[^"\\])*"|#\{|[][(){}]|[^][(){}\s,]+', text):
        if token in ("[", "(", "{", "#{"):
            stack.append([token])
        elif token in "])}":
            bracket, *items = stack.pop()
            stack[-1].append(dict(zip(map(str, items[::2]), items[1::2])) if bracket == "{" else items)
        else:
            stack[-1].append(atom_of(token))
    return stack[0]


def read_history(folder):
    """Returns the operations, if the run has them in history.edn. Those of Maelstrom get their nodes from its command."""
    path = Path(folder, "history.edn")
    history = [op for op in from_edn(path.read_text("utf-8")) if isinstance(op, dict)] if path.exists() else []
    text = "".join(file.read_text("utf-8", "replace") for file in (Path(folder, "command"), Path(folder, "jepsen.log"))
                   if file.exists())
    if command := re.search(r"(?:maelstrom|lein run) test .*", text):
        flags = dict(zip(command[0].split(), command[0].split()[1:]))
        nodes = [f"n{i}" for i in (range(int(flags["--node-count"])) if "--node-count" in flags else range(1, 6))]
        count, per_node, _ = flags.get("--concurrency", "1n").partition("n")
        for op in history:
            if op["process"] != "nemesis":
                op.setdefault("node", nodes[op["process"] % (int(count) * (len(nodes) if per_node else 1)) % len(nodes)])
    return history


def contains(whole, part):
    if isinstance(whole, (list, dict)) and whole != part:
        return any(contains(item, part) for item in (whole.values() if isinstance(whole, dict) else whole))
    return whole == part and type(whole) is type(part)


def seconds(ns):
    return f"{ns / 1e9:.3f} s"


def is_deadline(reply):
    return reply.type == "error" and reply.body.get("code") == 0 and str(reply.body.get("text")).startswith("no answer within ")


def is_client(name):
    return name[0] == "c"


@dataclass(eq=False, repr=False)
class Message:
    """A place is the number of a line in the log."""
    id: int
    src: str
    dest: str
    body: dict
    session: int = None  # only --log-net-send shows it
    place: int = 0
    time: int = 0
    why: str = None
    cause: object = None  # a message, or "timer"
    dropped: str = None
    dropped_at: int = 0  # a time
    arrivals: list = field(default_factory=list)  # places
    request: object = None
    reply: object = None
    attempts: list = field(default_factory=list)  # of a client's request: all of them, in the order of sending

    def __post_init__(self):
        self.type = self.body.get("type")
        self.fields = {key: value for key, value in self.body.items() if key not in ("type", "msg_id", "in_reply_to")}
        self.is_inside = not is_client(self.src) and not is_client(self.dest)

    @property
    def link(self):
        return tuple("client" if is_client(name) else name for name in (self.src, self.dest))

    def fate(self):
        return self.type, self.why in ("lie", "old") and self.why, self.dropped, len(self.arrivals), self.reply and self.reply.fate()

    def content(self):
        return self.fields, self.reply and self.reply.fields

    def answer(self, request):
        if request and not (request.request or request.reply or self.request or self.reply):
            request.reply, self.request = self, request


def are_one_row(group, m):
    first = group[0]
    return (first.is_inside and m.is_inside and m.id == group[-1].id + 1 and m.time - first.time < 10**6 and
            (first.src, first.cause, first.fate(), first.content()) == (m.src, m.cause, m.fate(), m.content()) and
            all(other.dest != m.dest for other in group))


def answered_attempt(attempts, reply):
    """Returns its cause, or else the open attempt that reached its sender first, or else the last open one."""
    waiting = [m for m in attempts if m.arrivals and not m.reply]
    own = sorted((m for m in waiting if m.dest == reply.src), key=lambda m: m.arrivals[0])
    return reply.cause if reply.cause in waiting else next(iter(own + waiting[::-1]), None)


class Run:
    def __init__(self, folder):
        self.folder = Path(folder)
        self.messages = {}  # by id
        self.times = []  # by place
        self.has_gap = False  # the log of a flood ends early
        self.groups = {}  # the requests of each row, by the id of the first
        self.ends = {}  # by the index of an invocation or a fault: its completion or its stop
        self.starts = {}  # by the index of a completion: its invocation
        self.faults = {}  # by the index of each start or stop that has a row: words of that row
        self.history = read_history(folder)
        self.read_messages(self.events())
        self.pair_without_ids()
        self.group_messages()
        self.pair_operations()
        logged_until = max((m.time for m in self.messages.values()), default=0) if self.has_gap else math.inf
        # The indices of all that has a row without a message. Behind the end of the log, operations have such rows.
        self.history_rows = {*self.faults, *(i for i, end in self.ends.items()
                                             if end["index"] in self.starts and self.history[i]["time"] > logged_until)}

    def events(self):
        with open(self.folder / "messages.jsonl", encoding="utf-8") as log:
            yield from map(json.loads, log)

    def read_messages(self, events):
        def call(caller, callee, number):
            return caller, is_client(caller) or callee, str(number)  # any node may answer a client

        calls, attempts = {}, {}
        for place, event in enumerate(events):
            self.times.append(event["time"])
            m = self.messages.get(event["id"])
            if event["type"] == "send":
                cause = event.get("cause")
                m = self.messages[event["id"]] = Message(event["id"], **event["message"], place=place, time=event["time"],
                                                         why=event.get("why"), cause=self.messages.get(cause, cause))
                key, answered = call(m.src, m.dest, m.body.get("msg_id")), call(m.dest, m.src, m.body.get("in_reply_to"))
                if is_client(m.src) and (key not in attempts or m.why == "retry"):
                    m.attempts = attempts.setdefault(key, [])
                    m.attempts.append(m)
                repeated = attempts.get(answered, [])
                m.answer(answered_attempt(repeated, m) if len(repeated) > 1 else calls.get(answered))
            elif event["type"] == "gap":
                self.has_gap = True
            elif event["type"] == "drop":
                m.dropped_at = m.dropped_at if m.dropped else event["time"]
                m.dropped = None if m.arrivals else m.dropped or event["why"]
            else:
                m.dropped = None  # only a copy was lost
                m.arrivals.append(place)
                key = call(m.src, m.dest, m.body.get("msg_id"))
                is_passed_on = is_client(m.src) and key in calls and not calls[key].reply
                if "msg_id" in m.body and not is_passed_on:
                    calls[key] = m

    def pair_without_ids(self):
        caused = [m for m in self.messages.values() if m.cause]
        no_answers = {m.type for m in caused if m.cause == "timer" or m.cause.src != m.dest}
        for m in caused:
            if m.is_inside and m.type not in no_answers and "in_reply_to" not in {*m.body, *m.cause.body}:
                m.answer(m.cause)

    def group_messages(self):
        group = None
        for m in self.messages.values():
            if m.request or (m.type == "init" and m.time <= 0 and m.reply and m.reply.type == "init_ok"):
                continue
            if not group or not are_one_row(group, m):
                group = self.groups[m.id] = []
            group.append(m)

    def pair_operations(self):
        invoked, active = {}, {}
        for op in self.history:
            if op["type"] == "invoke":
                invoked[op["process"]] = op
            elif op["process"] in invoked:
                start = self.starts[op["index"]] = invoked.pop(op["process"])
                self.ends[start["index"]] = op
            elif op["f"] == "aftermath":
                if op["value"] is not None:
                    self.faults[op["index"]] = op["value"]
            elif op["f"] in FAULTS and targets(op):
                self.faults[op["index"]], stop, _ = FAULTS[op["f"]]
                active.setdefault(stop, []).append(op)
            else:
                for start in active.pop(op["f"], []):
                    self.ends[start["index"]] = op
                    if healing := FAULTS[start["f"]][2]:
                        self.faults[op["index"]] = healing


class MaelstromRun(Run):
    """Its messages are on the journal's clock until shift() is called. Maelstrom records no drops and no causes."""

    def events(self):
        events, self.has_gap = read_journal(self.folder)
        sent = set()
        for event in events:
            number = event["message"].pop("id")
            if event["type"] == "send" or number not in sent:  # the sending may be in a gap
                yield {**event, "id": number, "type": "send"}
            if event["type"] != "send":
                yield {**event, "id": number}
            sent.add(number)

    def shift(self, origin):
        self.times = [time - origin for time in self.times]
        for m in self.messages.values():
            m.time -= origin


def targets(op):
    """Returns the nodes that a fault hits, each with its parameters or with the nodes that it does not hear."""
    value = op["value"][-1] if isinstance(op["value"], list) else op["value"]
    return {node: how for node, how in value.items() if how != []} if isinstance(value, dict) else {}
