"""A node for echo and unique ids. Each word in the name of this file adds a habit or a mistake."""
import json
import os
import sys

HABITS = os.path.basename(__file__).removesuffix(".py").split("_")

if "typo" in HABITS:
    __import__("colections")
if "logs" in HABITS:
    folder = os.path.join(os.path.dirname(__file__), "logs")
    os.makedirs(folder, exist_ok=True)
    for path in os.path.join(folder, "new.log"), os.path.join(os.path.dirname(__file__), "old.log"):
        with open(path, "a") as log:
            print("started", file=log)
        with open(path) as log:
            assert "started" in log.read()
    with open("own", "w"):
        os.chmod("own", 0o600)


def answer(body, count):
    kind = body["type"]
    if kind == "init":
        return {}
    if kind == "echo" and "noecho" not in HABITS:
        return {"echo": body["echo"]}
    if kind == "generate" and "extra" in HABITS:
        return {"id": count, "extra": 1}
    if kind == "generate" and "crashes" in HABITS:
        return {"id": count // 0}
    if "anything" in HABITS:
        return {"type": "echo_ok"}
    if "refuses" in HABITS:
        return {"type": "error", "code": 10}
    if "exits" in HABITS:
        sys.exit(f"no handler for '{kind}'")
    return None


for count, message in enumerate(map(json.loads, sys.stdin)):
    request = message["body"]
    if (reply := answer(request, count)) is not None:
        reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]} | reply
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
