#!/usr/bin/env python3
"""tempting.py MISTAKE: nodes whose failures tempt eddy to name a wrong row, value or order."""
import json
import sys

mistake = sys.argv[1]
values, logs, commits, reads = [], {}, {}, 0


def answer(me, body):
    global reads
    kind = body["type"]
    if kind == "broadcast":
        values.append(body["message"])
    elif kind == "read" and mistake == "invents":  # each read of n0 has one more value that nobody has added
        reads += 1
        return {"messages": values + (list(range(1000, 1000 + reads)) if me == "n0" else [])}
    elif kind == "read":  # it is left from another test
        return {"value": 3}
    elif kind == "send":
        logs.setdefault(body["key"], []).append(body["msg"])
        return {"offset": len(logs[body["key"]]) - 1}
    elif kind == "poll":
        return {"msgs": {key: list(enumerate(logs.get(key, [])))[at:] for key, at in body["offsets"].items()}}
    elif kind == "list_committed_offsets":  # no commit is kept
        return {"offsets": commits}
    return {}


for message in map(json.loads, sys.stdin):
    request = message["body"]
    if mistake != "is-mute" or request["type"] == "init":
        reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **answer(message["dest"], request)}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
