#!/usr/bin/env python3
"""Unique ids: a counter behind the value of the argument, an expression that is evaluated before the first read."""
import json
import os
import random
import sys
import time

prefix = eval(sys.argv[1], {"os": os, "random": random, "time": time})
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "id": f"{prefix} {count}"}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
