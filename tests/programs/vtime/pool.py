#!/usr/bin/env python3
"""A set whose two jobs share a pool with a worker for each processor, as tokio's tasks do. One job blocks on stdin."""
import json
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

cluster, elements, printing = {}, set(), threading.Lock()


def send(dest, **body):
    with printing:
        print(json.dumps({"src": cluster["node_id"], "dest": dest, "body": body}), flush=True)


def serve():
    for message in map(json.loads, sys.stdin):
        body = message["body"]
        if body["type"] == "init":
            cluster.update(body)
        elements.update(body.get("elements", []), [body["element"]] if "element" in body else [])
        more = {"value": sorted(elements)} if body["type"] == "read" else {}
        if "msg_id" in body:
            send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)


def gossip():
    while True:
        time.sleep(1)
        for peer in sorted(set(cluster["node_ids"]) - {cluster["node_id"]}):
            send(peer, type="merge", elements=sorted(elements))


with ThreadPoolExecutor(os.cpu_count()) as pool:
    pool.submit(serve)
    pool.submit(gossip)
