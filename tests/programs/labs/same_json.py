#!/usr/bin/env python3
"""Copies the input, but writes the JSON at the end of a line in one way, whichever helper has written it.

Languages differ in blanks and in the order of members. With the argument "diagram", it prints only the messages of a
messages.svg, and without their ids.
"""

import html
import json
import re
import sys

in_diagram = sys.argv[1:] == ["diagram"]


def rewritten(match):
    try:
        body = json.loads(match[0])
    except ValueError:
        return match[0]
    if in_diagram:
        body = {name: value for name, value in body.items() if name not in ("msg_id", "in_reply_to")}
    return json.dumps(body, sort_keys=True)


text = sys.stdin.read()
if in_diagram:
    text = "".join(html.unescape(title) + "\n" for title in re.findall(r"<title>(\S+ to \S+: .*)</title>", text))
sys.stdout.write(re.sub(r'(?m)\{".*\}$', rewritten, text))
