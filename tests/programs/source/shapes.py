#!/usr/bin/env python3
"""As shapes.c, with all that Python can hold. Its main loop has variables of its own, which are no state."""
import collections
import enum
import json
import sys
import threading

LAST = 16


class Role(enum.Enum):
    FOLLOWER = 1
    LEADER = 2


class Entry:
    __slots__ = ("term", "owner")

    def __init__(self, term, owner):
        self.term, self.owner = term, owner

    def __repr__(self):
        return "an entry"


class Replica:
    def __init__(self):
        self.lock = threading.Lock()
        self.role, self.log = Role.FOLLOWER, []

    @property
    def trap(self):
        sys.exit("eddy has run a property")


replica, seen, table, queue = Replica(), set(), {}, collections.deque()
me = hidden = None
heard = 0


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def change(step):
    if step == 1:
        replica.role = Role.LEADER
    elif step == 2:
        replica.log.append(Entry(1, replica))
    elif step == 3:
        replica.log[0].term = 2
    elif step == 4:
        seen.add(3)
    elif step == 5:
        seen.update(range(100, 130))
    elif step == 6:
        seen.discard(3)
    elif step == 7:
        table[("k", 1)] = [1]
    elif step == 8:
        table[("k", 1)].append(table)
    elif step == 9:
        queue.append("job")
    elif step <= 13:
        send("n1", type="note", what=["ignore", "count", "lose", "ignore again"][step - 10])
    elif step == 14:
        table["huge"] = list(range(100000))


def on_note(what):
    global heard, hidden
    if what == "count":
        heard += 1
    if what == "lose":
        hidden = memoryview(b"")


def main():
    global me
    step = 0
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            me = body["node_id"]
            send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
        elif body["type"] == "note":
            on_note(body["what"])
        else:
            if me == "n0":
                step += 1  # COUNTS
                change(step)  # CHANGES
            echo = None if step == LAST else body["echo"]
            send(message["src"], type="echo_ok", in_reply_to=body["msg_id"], echo=echo)


main()
