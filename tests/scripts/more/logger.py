#!/usr/bin/env python3
"""An echo node for pages.py that logs each message in many ways. Only its lines with NEWS say anything else."""
import json
import sys
import time
from typing import Any


def say(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


def log(message: dict[str, Any], verb: str, foreign: str) -> None:
    src, dest, body = message["src"], message["dest"], message["body"]
    raw, camel = json.dumps(body), body["type"].title().replace("_", "")
    members = ", ".join(f"{key}: {value!r}" for key, value in body.items() if key != "type")
    say(f"{time.strftime('%Y/%m/%d %H:%M:%S')} {verb} {{{src} {dest} {raw}}}")
    say(f"{verb} {message}".replace("': ", "=>").replace("'", ":"))
    say(f"[{time.time():.3f}] node.py:17 DEBUG {json.dumps(message, sort_keys=True)}")
    say(f'Message {{ src: "{src}", dst: "{dest}", body: {camel} {{ {members} }} }}')
    say(f"\x1b[32mINFO\x1b[0m {src} -> {dest} {body['type']}")
    say(f"{foreign}: {raw}")
    if len(raw) < 200:
        say(f"Got {json.dumps(message, indent=2)}")
        say(f"{{Src:{src} Dest:{dest} Body:[{' '.join(map(str, raw.encode()))}]}}")


for count, line in enumerate(sys.stdin):
    request = json.loads(line)
    body = request["body"]
    log(request, "Received", "empfangen")
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply.update(echo=body["echo"], padding=list(range(1000, 1000 + 700 * count)))
        say(f"NEWS no handler for {line.strip()}")
    say(f"NEWS got {body['type']}, total {700 + count}")
    say("NEWS waiting")
    answer = {"src": request["dest"], "dest": request["src"], "body": reply}
    log(answer, "Sent", "gesendet")
    print(json.dumps(answer), flush=True)
