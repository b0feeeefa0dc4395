#!/usr/bin/env python3
"""tempting.py MISTAKE: nodes whose failures tempt eddy to name a wrong row, value or order."""
import json
import sys

mistake = sys.argv[1]
values, logs, commits, reads = [-1, -2, -3] if mistake == "is-filled" else [], {}, {}, 0
handed_out = {}


def answer(me, body):
    global reads
    kind = body["type"]
    if kind == "broadcast":
        values.append(body["message"])
    elif kind == "read" and mistake == "invents":  # each read of n0 has one more value that nobody has added
        reads += 1
        return {"messages": values + (list(range(1000, 1000 + reads)) if me == "n0" else [])}
    elif kind == "read" and mistake == "is-filled":
        return {"messages": values}
    elif kind == "generate":
        reads += 1
        return {"type": "error", "code": 22} if reads == 5 and mistake == "refuses-once" else {"id": [me, reads]}
    elif kind == "poll" and mistake == "hands-out-once":  # and the first commit fails
        new = {key: list(enumerate(logs.get(key, [])))[handed_out.get(key, 0):] for key in body["offsets"]}
        handed_out.update({key: len(logs.get(key, [])) for key in new})
        return {"msgs": new}
    elif kind == "poll" and mistake == "goes-blank" and reads > 0:  # after its first commit, which fails
        return {"msgs": {}}
    elif kind == "commit_offsets" and mistake in ("hands-out-once", "goes-blank"):
        reads += 1
        return {"type": "error", "code": 11} if reads == 1 else {}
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
        if mistake == "misspells" and request["type"] != "init":
            reply["type"] = "ok"
        if mistake == "omits-id" and request["type"] != "init":
            del reply["in_reply_to"]
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply},
                         indent=1 if mistake == "indents" else None), flush=True)
