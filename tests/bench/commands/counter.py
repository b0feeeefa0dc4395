#!/usr/bin/env python3
"""A counter for commands.sh. A second thread gossips the counts of all nodes."""
import json
import sys
import threading
import time

lock, counts, cluster = threading.Lock(), {}, {}


def send(dest, **body):
    print(json.dumps({"src": cluster["node_id"], "dest": dest, "body": body}), flush=True)


def gossip():
    while True:
        time.sleep(0.3)
        with lock:
            for peer in cluster["node_ids"]:
                if peer != cluster["node_id"]:
                    send(peer, type="gossip", counts=counts)


def handle(src, body):
    if body["type"] == "gossip":
        for node, count in body["counts"].items():
            counts[node] = max(counts.get(node, 0), count)  # MERGE
    elif body["type"] == "read":
        send(src, type="read_ok", in_reply_to=body["msg_id"], value=sum(counts.values()))
    elif body["type"] == "add":
        counts[cluster["node_id"]] = counts.get(cluster["node_id"], 0) + body["delta"]
        send(src, type="add_ok", in_reply_to=body["msg_id"])
    else:
        cluster.update(body)
        threading.Thread(target=gossip, daemon=True).start()
        send(src, type="init_ok", in_reply_to=body["msg_id"])


for line in sys.stdin:
    message = json.loads(line)
    with lock:
        handle(message["src"], message["body"])
