#!/usr/bin/env python3
"""A workload for the model that the variable MODEL names. With KEYS, each operation names one of two objects.

With the arguments `node MODEL`, it is a cooperative node for one such workload. With a further one, that node is wrong.
"""
import json
import os
import sys

MODEL = sys.argv[2] if sys.argv[1:] else os.environ["MODEL"]
IS_WRONG = len(sys.argv) > 3
REFUSED = object()

# For each model: its operations, and a function from the index of an operation to its value.
QUEUE = {"enqueue": lambda i: i, "dequeue": None}
SET = {"add": lambda i: i, "read": None}
OPERATIONS = {
    "register": {"write": lambda i: i, "read": None},
    "cas-register": {"write": lambda i: i, "cas": lambda i: [i - 1, i], "read": None},
    "multi-register": {"txn": lambda i: [["read", 0, None], ["write", 0, i]]},
    "mutex": {"acquire": None, "release": None},
    "fifo-queue": QUEUE,
    "total-queue": QUEUE,
    "kv": {"put": str, "append": str, "get": None},
    "list-append": {"txn": lambda i: [["r", 0, None], ["append", 0, i]]},
    "rw-register": {"txn": lambda i: [["r", 0, None], ["w", 0, i]]},
    "bank": {"transfer": lambda i: {"from": i % 4 // 2, "to": 1 - i % 4 // 2, "amount": 1}, "read": None},
    "counter": {"add": lambda i: 1, "read": None},
    "set": {"add": lambda i: i},
    "set-full": SET,
    "long-fork": {"txn": lambda i: [["w", i // 2, 1]] if i % 2 == 0 else [["r", i // 4 * 2 + k, None] for k in (0, 1)]},
    "comments": {"write": lambda i: i, "read": None},
    "sequential": {"write": lambda i: i // 2, "read": lambda i: i // 2},
}[MODEL]
FINAL = {"total-queue": "drain", "set": "read", "set-full": "read"}.get(MODEL)


def answer(q):
    if q["ask"] == "describe":
        names = [*OPERATIONS, *([FINAL] if FINAL else [])]
        return {"model": MODEL, "operations": {f: {"reply": {"value": "any"}, "errors": [22]} for f in names}}
    if q["ask"] == "generate":
        f, value = list(OPERATIONS.items())[q["index"] % len(OPERATIONS)]
        key = {"key": q["index"] // 6 % 2} if "KEYS" in os.environ else {}
        return {"f": f, "value": value and value(q["index"]), **key}
    if q["ask"] == "request":
        return {"type": q["f"], "value": q["value"], "object": q.get("key")}
    if q["ask"] == "reply":
        return {"outcome": "ok", "value": q["reply"]["value"]} if "value" in q["reply"] else {"outcome": "fail"}
    return {"f": FINAL} if FINAL and q["previous"] is None else None


class Object:
    """The state of any model. A wrong one forgets every third change."""

    def __init__(self):
        self.value, self.items, self.keys, self.changes = None, [], {}, 0
        self.money = {"0": 100, "1": 100}

    def keeps(self):
        self.changes += 1
        return not IS_WRONG or self.changes % 3 != 0

    def write(self, value):
        if self.keeps():
            self.value = value
            self.items.append(value)
        return value

    put = add = enqueue = write

    def append(self, value):
        self.write((self.value or "") + value)
        return value

    def cas(self, value):
        if self.value != value[0]:
            return REFUSED
        self.write(value[1])
        return value

    def acquire(self, _):
        if self.value:
            return REFUSED
        self.value = True

    def release(self, _):
        if IS_WRONG and not self.keeps():
            self.value = None
            return REFUSED
        self.value = None

    def dequeue(self, _):
        return self.items.pop(0) if self.items else None if MODEL == "fifo-queue" else REFUSED

    def drain(self, _):
        items, self.items = self.items, []
        return items

    def transfer(self, value):
        self.money[str(value["from"])] -= 1
        self.money[str(value["to"])] += self.keeps()
        return value

    def txn(self, steps):
        for step in steps:
            if step[0] in ("r", "read"):
                step[2] = self.keys.get(step[1])
            elif self.keeps():
                self.keys[step[1]] = [*self.keys.get(step[1], []), step[2]] if step[0] == "append" else step[2]
        if MODEL == "long-fork" and IS_WRONG and len(steps) == 2:
            self.keys.pop(steps[0][1], None)
        return steps

    def get(self, _):
        return self.value or ""

    def read(self, value):
        if MODEL == "sequential":
            return [value, [f"{value}_1", f"{value}_0" if value in self.items else None]]
        return {"bank": self.money, "counter": len(self.items), "register": self.value,
                "cas-register": self.value}.get(MODEL, self.items)


def serve():
    objects = {}
    for m in map(json.loads, sys.stdin):
        body = m["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] != "init":
            result = getattr(objects.setdefault(body["object"], Object()), body["type"])(body["value"])
            reply.update({"type": "error", "code": 22} if result is REFUSED else {"value": result})
        print(json.dumps({"src": m["dest"], "dest": m["src"], "body": reply}), "done", sep="\n", flush=True)


if sys.argv[1:]:
    serve()
else:
    for line in sys.stdin:
        print(json.dumps(answer(json.loads(line))), flush=True)
