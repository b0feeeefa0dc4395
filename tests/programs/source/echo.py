#!/usr/bin/env python3
"""echo.py MISTAKE: an echo node with a thread for each request, whose third echo goes wrong. Words in capitals mark the
lines that tests/scripts/more/languages/source.sh looks for."""
import json
import random
import sys
import threading
import time

mistake = sys.argv[1]
guard = threading.Lock()
count = 0


def reply(request, **body):
    body["in_reply_to"] = request["body"]["msg_id"]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


def choose(text):
    if count == 3 and not (mistake == "shy" and sys.gettrace()):
        text = f"{random.random()} at {time.time():.3f}"  # WRONG
    if mistake == "differs" and count == 3 and sys.gettrace():
        text = "watched"  # UNUSED
    return text


def handle_echo(request):
    global count
    count += 1  # FIRST
    if count == 3 and mistake == "returns":
        return  # RETURNS
    if count >= 3 and mistake == "waits":
        guard.acquire()  # WAITS
    while count == 3 and mistake == "spins":  # SPINS
        pass  # SPINS
    reply(request, type="echo_ok", echo=choose(request["body"]["echo"]))  # SENDS


guard.acquire()
for line in sys.stdin:
    message = json.loads(line)
    if message["body"]["type"] == "init":
        reply(message, type="init_ok")
    else:
        threading.Thread(target=handle_echo, args=[message]).start()
