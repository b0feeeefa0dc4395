#!/usr/bin/env python3
"""A teacher's workload whose promise shows only in messages: a node tells its peers each word before it echoes it."""
import json
import sys


def judge(history, messages):
    told = [message for message in messages if message["body"].get("type") == "tell"]
    for op in (op for op in history if op["outcome"] == "ok"):
        if not any(m["src"] == op["node"] and m["body"].get("word") == op["argument"] and m["sent_ns"] <= op["end_ns"]
                   for m in told):
            return {"verdict": "invalid", "kind": "untold", "why": f"{op['node']} told nobody.",
                    "operations": [op["begin"]]}
    return {"verdict": "valid", "figures": {"lost-words": sum(m["received_ns"] is None for m in told)}}


def answer(question):
    if question["ask"] == "describe":
        return {"operations": {"say": {}}, "messages": True, "figures": {"lost-words": "words never arrived"}}
    if question["ask"] == "generate":
        return {"f": "say", "value": question["index"]}
    if question["ask"] == "request":
        return {"type": "say", "word": question["value"]}
    if question["ask"] == "reply":
        return {"outcome": "ok"}
    if question["ask"] == "final":
        return None
    return judge(question["history"], question["messages"])


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
