#!/usr/bin/env python3
"""lies.py RUN LIARS: checks the messages of a stored run of lin-kv-pbft, with the signatures of docs/reference/faults.md."""
import json
import re
import sys
from pathlib import Path

page = {}
exec(re.search(r"```python\n(.*?)```", Path("docs/reference/faults.md").read_text(), re.S)[1], page)

lines = [json.loads(line) for line in Path(sys.argv[1], "messages.jsonl").read_text().splitlines()]
liars = {line["message"]["src"] for line in lines if line.get("why") == "lie"}
assert len(liars) == int(sys.argv[2]), liars
for line in lines:
    message, body = line["message"], line["message"]["body"]
    if line["type"] != "send":
        continue
    if not body["type"].startswith("pbft_"):
        assert "why" not in line and (body["type"] == "init" or message["dest"] not in liars), line
    elif "why" not in line:
        assert page["signature"](body) == body["signature"], line
