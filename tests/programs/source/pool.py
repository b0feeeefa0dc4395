#!/usr/bin/env python3
"""As echo.py, with one worker thread for all requests, and a lock that init takes too."""
import json
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

mistake = sys.argv[1]
guard, inner = threading.Lock(), threading.Lock()
count = 0


def handle_echo(body):
    global count
    count += 1
    if count != 3:
        return {"type": "echo_ok", "echo": body["echo"]}  # UNUSED
    with inner:
        if mistake == "returns":
            raise KeyError  # RETURNS
    total = 0
    for _ in range(100):
        total += 1  # LOOPS
    return {"type": "echo_ok", "echo": total}  # SENDS


def serve(request):
    guard.acquire()  # WAITS
    if mistake != "waits" or count == 0:
        guard.release()
    body = handle_echo(request["body"]) if "echo" in request["body"] else {"type": "init_ok"}
    body["in_reply_to"] = request["body"]["msg_id"]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


pool = ThreadPoolExecutor(1)
for line in sys.stdin:
    pool.submit(serve, json.loads(line))
