#!/usr/bin/env python3
"""An echo node that counts to its peers at each request, and ends if a number of theirs comes late or twice."""
import json
import sys

heard, count, peers = {}, 0, []
for line in sys.stdin:
    message = json.loads(line)
    src, me, body = message["src"], message["dest"], message["body"]
    if body["type"] == "count":
        assert body["count"] > heard.get(src, 0), "out of order"
        heard[src] = body["count"]
        continue
    peers = body.get("node_ids", peers)
    count += 1
    for peer in peers:
        print(json.dumps({"src": me, "dest": peer, "body": {"type": "count", "count": count}}))
    body.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": me, "dest": src, "body": body}), flush=True)
