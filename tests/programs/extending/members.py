#!/usr/bin/env python3
"""Echo, for the fault `membership`. Its first argument says how it answers the administrator.

It keeps a file in its --data-dir, and exits if that file has outlived a wipe.
"""
import json
import os
import sys

WAY, FOLDER = sys.argv[1], sys.argv[3]
ids, is_outside = [], False


def start(body):
    path = os.path.join(FOLDER, body["node_id"])
    ids.extend(body["node_ids"])
    if "initial_member_ids" in body and (os.path.exists(path) or body["node_id"] in body["initial_member_ids"]):
        sys.exit("a wiped node has its file, or is a member")
    os.makedirs(FOLDER, exist_ok=True)
    with open(path, "w", encoding="utf-8"):
        return {"type": "init_ok"}


def change(body):
    done, place = {"type": body["type"] + "_ok"}, ids.index(body["node_id"]) // 2 * 2
    return {
        "accepts": done,
        "outsider": done,
        "pairs": {**done, "node_ids": ids[place:place + 2]},
        "stranger": {**done, "node_ids": [body["node_id"], "n99"]},
        "refuses": {"type": "error", "code": 22},
        "never-adds": done if body["type"] == "remove_member" else {"type": "error", "code": 22},
        "hesitates": {"type": "error", "code": 11},
        "only-first": done if body["node_id"] == ids[0] else {"type": "error", "code": 22},
    }[WAY]


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if request["type"] == "init":
        reply, is_outside = start(request), WAY == "outsider" and "initial_member_ids" in request
    elif request["type"] == "echo":
        reply = {"type": "error", "code": 40} if is_outside else {"type": "echo_ok", "echo": request["echo"]}
    else:
        reply = change(request)
    answer = {"src": message["dest"], "dest": message["src"], "body": {**reply, "in_reply_to": request["msg_id"]}}
    print(json.dumps(answer), flush=True)
