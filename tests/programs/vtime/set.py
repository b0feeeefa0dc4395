#!/usr/bin/env python3
"""A g-set on asyncio. Its gossip shows the time, random numbers, addresses and the order of a hash table."""
import asyncio
import json
import os
import random
import sys
import time

elements = set()


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


async def gossip(me, nodes):
    while True:
        await asyncio.sleep(0.2)
        noise = [time.time_ns(), os.urandom(4).hex(), os.getpid(), id(object()), list(set(nodes))]
        send(me, random.choice(nodes), type="gossip", elements=list(elements), noise=noise)


async def main():
    tasks = []
    while line := await asyncio.to_thread(sys.stdin.readline):
        message = json.loads(line)
        me, body = message["dest"], message["body"]
        elements.update([body["element"]] if "element" in body else body.get("elements", []))
        if body["type"] == "init":
            tasks.append(asyncio.create_task(gossip(me, body["node_ids"])))
        if "msg_id" in body:
            value = {"value": list(elements)} if body["type"] == "read" else {}
            send(me, message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **value)


asyncio.run(main())
