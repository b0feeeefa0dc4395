"""What the nodes of tests/scripts/more/verdicts/promises.sh share. The first node has all state, and the others relay requests to it.

A node's argument names its mode: `right`, or the promise that it breaks. With `--list` it prints a line for each wrong
mode: its name, what eddy must say of it, and further flags of the run. The state does not survive a kill.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../search"))
import turns

MODE = sys.argv[1]
UNSEEN = "valid"  # in place of an error: the README lists the mistake under what the checker cannot see
MALFORMED = "malformed"  # in place of an error: the client rejects the reply
DELAY_MS = "delay_ms"  # a member of a reply, which then leaves so much later
STUCK = "stuck"  # in place of an error: --liveness finds a node that makes no progress
nodes = []
answers = {}  # by (client, msg_id), since the network may duplicate a message between nodes


def seconds():
    return turns.now / 1000


def error(code, **members):
    return {"type": "error", "code": code, **members}


def run(serve, modes):
    """serve(request, entry) returns the members of the reply. `entry` is the node that the client has asked."""
    if MODE == "--list":
        for name, (verdict, _what, *flags) in modes.items():
            print(name, verdict, *flags)
        return
    assert MODE == "right" or MODE in modes, MODE

    def answer(request, entry):
        return {"type": request["type"] + "_ok", **serve(request, entry), "in_reply_to": request["msg_id"]}

    def reply(me, client, body):
        if DELAY_MS in body:
            turns.after(body.pop(DELAY_MS), lambda: turns.send(me, client, body))
        else:
            turns.send(me, client, body)

    def handle(message):
        src, me, body = message["src"], message["dest"], message["body"]
        if body["type"] == "init":
            nodes[:] = body["node_ids"]
            turns.send(me, src, {"type": "init_ok", "in_reply_to": body["msg_id"]})
        elif body["type"] == "relayed":
            key = body["client"], body["request"]["msg_id"]
            if key not in answers:
                answers[key] = answer(body["request"], src)
                turns.send(me, src, {"type": "answered", "client": body["client"], "reply": answers[key]})
        elif body["type"] == "answered":
            key = body["client"], body["reply"]["in_reply_to"]
            if key not in answers:
                answers[key] = body["reply"]
                reply(me, body["client"], body["reply"])
        elif me == nodes[0]:
            reply(me, src, answer(body, me))
        else:
            turns.send(me, nodes[0], {"type": "relayed", "client": src, "request": body})

    turns.run(handle)
