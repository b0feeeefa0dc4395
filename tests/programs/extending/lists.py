#!/usr/bin/env python3
"""One server for txn-list-append. Its argument says what it does with a request that it has seen before."""
import json
import sys

ON_COPY = sys.argv[1]  # "performs", "recalls", or the code of an error
lists, results = {}, {}


def perform(txn):
    for step in txn:
        if step[0] == "append":
            lists.setdefault(step[1], []).append(step[2])
        else:
            step[2] = list(lists.get(step[1], []))
    return {"type": "txn_ok", "txn": txn}


for line in sys.stdin:
    message = json.loads(line)
    body, key = message["body"], (message["src"], message["body"]["msg_id"])
    if body["type"] == "init":
        reply = {"type": "init_ok"}
    elif key not in results or ON_COPY == "performs":
        reply = results[key] = perform(body["txn"])
    else:
        reply = results[key] if ON_COPY == "recalls" else {"type": "error", "code": int(ON_COPY)}
    answer = {"src": message["dest"], "dest": message["src"], "body": {**reply, "in_reply_to": body["msg_id"]}}
    print(json.dumps(answer), flush=True)
