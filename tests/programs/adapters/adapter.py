#!/usr/bin/env python3
"""A node with one habit of a real system, which its argument or the variable ADAPTER_MODE names.

Without a habit it is correct for echo, unique-ids and lin-kv, and for a g-set on one node.
"""

import json
import os
import sys
import tempfile
import threading
import time
import traceback

mode = sys.argv[1] if len(sys.argv) > 1 else os.environ.get("ADAPTER_MODE", "")
output = threading.Lock()
me, peers, asked, expected, elements, sent, count = "", [], {}, {}, [], 0, 0


def send(dest, **body):
    with output:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    body.setdefault("type", request["body"]["type"] + "_ok")
    send(request["src"], **{**body, "in_reply_to": request["body"]["msg_id"]})


def init(request):
    global me, peers
    me = request["body"]["node_id"]
    peers = [node for node in request["body"]["node_ids"] if node != me]
    if mode == "quorum" and len(peers) < 2:
        sys.exit("a cluster needs three nodes")
    if mode == "odd" and len(peers) % 2 == 1 or mode == "small" and len(peers) > 3:
        sys.exit("this size is not supported")
    if mode == "nameless":
        me = 0
    if mode == "trace":
        try:
            raise KeyError("no configuration")
        except KeyError:
            traceback.print_exc()
    if mode not in ("trace", "mute"):
        reply(request)


def scratch_file():
    return os.path.join(tempfile.gettempdir(), "elements")


def add(request):
    global sent
    element = request["body"]["element"]
    if mode == "bounded" and element == 700:
        sys.exit("the element is too large")
    if mode == "scratch":
        with open(scratch_file(), "a") as file:
            print(element, file=file)
    elements.append(element)
    for peer in peers:
        send(peer, type="entry", number=sent, element=element)
    sent += 1
    reply(request)


def read_set(request):
    if mode == "scratch" and os.path.exists(scratch_file()):
        with open(scratch_file()) as file:
            reply(request, value=[int(line) for line in file])
    else:
        reply(request, value=elements)


def take_entry(message):
    """Drops what does not come next, which is correct over TCP."""
    if message["body"]["number"] == expected.get(message["src"], 0):
        expected[message["src"]] = message["body"]["number"] + 1
        elements.append(message["body"]["element"])


def forward(request):
    """A mode that is a number is the error for a request that overlaps another one."""
    if mode.isdigit() and asked:
        reply(request, type="error", code=int(mode), text="busy")
        return
    asked[count] = request
    send("lin-kv", **{**request["body"], "msg_id": count})


def count_naps(request):
    """Answers after a thousand very short sleeps of a second thread."""
    for _ in range(1000):
        time.sleep(0.00001)
    reply(request, echo=request["body"]["echo"])


for line in sys.stdin:
    message = json.loads(line)
    body, count = message["body"], count + 1
    if message["src"] == "lin-kv":
        reply(asked.pop(body["in_reply_to"]), **body)
    elif "key" in body:
        forward(message)
    elif body["type"] == "echo" and mode == "naps":
        threading.Thread(target=count_naps, args=(message,)).start()
    elif body["type"] == "echo":
        reply(message, echo=body["echo"])
    elif body["type"] == "generate":
        reply(message, id=count if mode == "plain-ids" else [me, count])
    else:
        {"init": init, "add": add, "read": read_set, "entry": take_entry}[body["type"]](message)
