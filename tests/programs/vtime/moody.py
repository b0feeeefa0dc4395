#!/usr/bin/env python3
"""An echo node, traced or cooperative, whose first argument says what it depends on.

after SECONDS   it answers wrongly while its clock shows less than so many seconds since 1970
stubborn        it answers wrongly, and in a cluster of fewer than three nodes it computes for ever
once FILE       it answers wrongly and creates the file; if that is there at init, it computes for ever
busy            it computes for ever
writer          it is right, and appends to a file before each answer
"""
import json
import os
import sys
import time

mood = sys.argv[1]

for line in sys.stdin:
    packet = json.loads(line)
    ask = packet.get("body")
    if ask is not None:
        answer = {"type": ask["type"] + "_ok", "in_reply_to": ask["msg_id"]}
        while mood == "busy" or (mood == "stubborn" and ask["type"] == "init" and len(ask["node_ids"]) < 3):
            pass
        if mood == "once" and ask["type"] == "init":
            has_run = os.path.exists(sys.argv[2])
            while has_run:
                pass
            open(sys.argv[2], "w").close()
        if mood == "writer":
            with open("journal", "a") as journal:
                journal.write(100 * line)
        if ask["type"] == "echo":
            now = packet["wall"] / 1000 if "wall" in packet else time.time()
            is_wrong = mood in ("stubborn", "once") or (mood == "after" and now < int(sys.argv[2]))
            answer["echo"] = "wrong" if is_wrong else ask["echo"]
        print(json.dumps({"src": packet["dest"], "dest": packet["src"], "body": answer}), flush=True)
    if "wall" in packet:
        print("done", flush=True)
