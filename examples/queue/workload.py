#!/usr/bin/env python3
"""A workload for eddy: one queue, first in, first out. `eddy sim -w ./queue` asks, and this program answers."""
import json
import sys
from typing import Any

Json = dict[str, Any]
EMPTY = 20  # the error with which a node says that the queue is empty


def invalid(kind: str, why: str, *ops: Json) -> Json:
    return {"verdict": "invalid", "kind": kind, "why": why, "operations": [op["begin"] for op in ops],
            "promise": "Each element comes out once, and before all that went in after it."}


def judge(history: list[Json]) -> Json:
    """Compares only pairs of operations, so it can miss a slow dequeue that finds nothing in a queue that was never
    empty. The final phase may be cut short, so an element counts as lost only if a dequeue has overtaken it."""
    enqueues = {op["value"]: op for op in history if op["f"] == "enqueue" and op["outcome"] != "fail"}
    dequeues = [op for op in history if op["f"] == "dequeue" and op["outcome"] == "ok"]
    in_doubt = [op for op in history if op["f"] == "dequeue" and op["outcome"] == "info"]
    taken: dict[int, Json] = {}
    for op in (op for op in dequeues if op["value"] is not None):
        element = op["value"]
        if element not in enqueues or op["end"] < enqueues[element]["begin"]:
            return invalid("invented", f"{element} came out, but had not gone in.", op)
        if element in taken:
            return invalid("duplicated", f"{element} came out twice.", taken[element], op)
        taken[element] = op

    # A dequeue overtakes an element if it returns a later one, or begins later and finds the queue empty.
    overtaken = []
    for enqueue in (op for op in enqueues.values() if op["outcome"] == "ok"):
        later = [op for op in dequeues if enqueues.get(op["value"], op)["begin"] > enqueue["end"]]
        if later:
            overtaken.append((enqueue, min(later, key=lambda op: int(op["end"]))))
    # By then the element must be out. Each dequeue without an answer may have taken one.
    for enqueue, overtaker in sorted(overtaken, key=lambda pair: int(pair[1]["end"])):
        element, found = enqueue["value"], "nothing" if overtaker["value"] is None else overtaker["value"]
        if element in taken and taken[element]["begin"] > overtaker["end"]:
            why = f"A dequeue returned {found} while {element} was waiting."
            return invalid("overtaken", why, enqueue, overtaker, taken[element])
        if element not in taken and (not in_doubt or in_doubt.pop(0)["begin"] > overtaker["end"]):
            return invalid("lost", f"{element} never came out; a dequeue returned {found}.", enqueue, overtaker)
    return {"verdict": "valid"}


def answer(question: Json) -> object:
    ask = question["ask"]
    if ask == "describe":
        return {"operations": {"enqueue": {}, "dequeue": {"reply": {"element": "integer"}, "errors": [EMPTY]}}}
    if ask == "generate":  # the index makes each element unique
        return {"f": "enqueue", "value": question["index"]} if question["seed"] % 2 else {"f": "dequeue"}
    if ask == "request":
        return {"type": "enqueue", "element": question["value"]} if question["f"] == "enqueue" else {"type": "dequeue"}
    if ask == "reply":  # an enqueue keeps its value; that of a dequeue is the element, or stays None
        reply = question["reply"]
        return {"outcome": "ok", "value": reply["element"] if reply["type"] == "dequeue_ok" else question["value"]}
    if ask == "final":  # each client dequeues until it gets nothing
        previous = question["previous"]
        return {"f": "dequeue"} if previous is None or previous["value"] is not None else None
    return judge(question["history"])


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
