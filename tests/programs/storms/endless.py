#!/usr/bin/env python3
"""A broadcast node whose run has no end, in the way that its argument names."""
import json
import queue
import sys
import threading
import time

inbox = queue.SimpleQueue()


def answer(m, **body):
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)


def handle(m):
    """Each offer has a new time, so none repeats another."""
    kind = m["body"]["type"]
    if kind == "offer":
        answer(m, type="offer", at=time.time_ns())  # REPEATS
        return
    answer(m, type=kind + "_ok", in_reply_to=m["body"]["msg_id"], **({"messages": []} if kind == "read" else {}))
    for _ in range(50 if kind == "broadcast" else 0):
        answer({**m, "src": "n0"}, type="offer")


def read_lines():
    for line in sys.stdin:
        inbox.put(json.loads(line))


if sys.argv[1] == "spins":
    threading.Thread(target=read_lines, daemon=True).start()
    with open(sys.argv[2], "a", encoding="utf-8") as notice:
        print("polling", file=notice)
    while True:
        if not inbox.empty():  # SPINS
            handle(inbox.get())
for text in sys.stdin:
    handle(json.loads(text))
