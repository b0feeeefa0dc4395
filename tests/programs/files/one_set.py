"""The main loop of a g-set on one node. A store has the set `items`, and add() keeps a new element of that."""
import json
import sys


def serve(open_store):
    for line in sys.stdin:
        m = json.loads(line)
        body = m["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "init":
            store = open_store()
        elif body["type"] == "add":
            store.items.add(body["element"])
            store.add(body["element"])
        else:
            reply["value"] = sorted(store.items)
        print(json.dumps({"src": m["dest"], "dest": m["src"], "body": reply}), flush=True)
