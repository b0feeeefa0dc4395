#!/usr/bin/env python3
"""Nodes with everyday mistakes, for `eddy sim --cooperative`. The first argument names one; tests/programs/causes/mistakes lists them."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../search"))
import turns

MISTAKE = sys.argv[1]
me, nodes = "", []
waiting = {}  # by msg_id: what to do with the answer
state = {}


def reply(message, **body):
    turns.send(me, message["src"], {"type": message["body"]["type"] + "_ok", **body, "in_reply_to": message["body"]["msg_id"]})


def call(dest, then, **body):
    waiting[len(waiting) + 1] = then
    turns.send(me, dest, {**body, "msg_id": len(waiting)})


def counter_without_cas(message, body):
    """Reads the sum from lin-kv, and writes the new one back."""
    def has_read(answer):
        total = answer.get("value", 0)
        if body["type"] == "read":
            reply(message, value=total)
        else:
            call("lin-kv", lambda _: reply(message), type="write", key="sum", value=total + body["delta"])

    call("lin-kv", has_read, type="read", key="sum")


def counter_with_own_keys(message, body):
    """Each node writes its count under a key of its own, and trusts what seq-kv says of the others."""
    def read_from(rest, total):
        if rest:
            call("seq-kv", lambda a: read_from(rest[1:], total + a.get("value", 0)), type="read", key=rest[0])
        else:
            reply(message, value=total)

    if body["type"] == "read":
        read_from(nodes, 0)
    else:
        state["count"] = state.get("count", 0) + body["delta"]
        call("seq-kv", lambda _: reply(message), type="write", key=me, value=state["count"])


def set_without_disk(message, body):
    """Tells its own adds to the others for ever, but stores nothing."""
    def gossip():
        for node in nodes:
            turns.send(me, node, {"type": "have", "elements": state["own"]})
        turns.after(500, gossip)

    if not state:
        state.update(own=[], all=set())
        gossip()
    if body["type"] == "add":
        state["own"].append(body["element"])
        state["all"].add(body["element"])
        reply(message)
    elif body["type"] == "have":
        state["all"].update(body["elements"])
    else:
        reply(message, value=sorted(state["all"]))


def counter_told_once(message, body):
    """Tells each add to the others once, and counts each copy that arrives."""
    if body["type"] == "read":
        reply(message, value=state.get("sum", 0))
        return
    state["sum"] = state.get("sum", 0) + body["delta"]
    if body["type"] == "add":
        reply(message)
        for node in nodes:
            if node != me:
                turns.send(me, node, {"type": "added", "delta": body["delta"]})


def ids_unlocked_once(message, body):
    """Takes a lock at the first node for each id, and gives it back with one message that nobody acknowledges."""
    def finish(**answer):
        if not finished:
            finished.append(True)
            reply(message, **answer)
            turns.send(me, nodes[0], {"type": "unlock", "holder": holder})

    if body["type"] == "lock":
        reply(message, granted=state.setdefault("holder", body["holder"]) == body["holder"])
    elif body["type"] == "unlock":
        if state.get("holder") == body["holder"]:
            del state["holder"]
    else:
        finished, holder = [], f"{me}-{len(waiting)}"
        call(nodes[0], lambda a: finish(id=holder) if a["granted"] else finish(type="error", code=11),
             type="lock", holder=holder)
        turns.after(300, lambda: finish(type="error", code=11))


def ids_need_two_copies(message, body):
    """Tells two other nodes of each id, one id at a time, and never again. A smaller cluster gives out none."""
    def begin():
        state["missing"] = 2
        for node in [node for node in nodes if node != me][:2]:
            call(node, copied, type="copy")

    def copied(_):
        state["missing"] -= 1
        if state["missing"] == 0:
            reply(state["queue"].pop(0), id=f"{me}-{len(waiting)}")
            if state["queue"]:
                begin()

    if body["type"] == "copy":
        reply(message)
        return
    state.setdefault("queue", []).append(message)
    if len(state["queue"]) == 1:
        begin()


def ask_next_node(message, body, tries, acknowledges_duplicates):
    """Has the next node note each id, one at a time. It stays busy if it gives up, or never hears `noted`."""
    def ask(number, left):
        if state.get("busy") is message and left > 0:
            turns.send(me, nodes[(nodes.index(me) + 1) % len(nodes)], {"type": "note", "number": number})
            turns.after(100, lambda: ask(number, left - 1))

    if body["type"] == "note":
        if acknowledges_duplicates or body["number"] not in state.setdefault("seen", set()):
            turns.send(me, message["src"], {"type": "noted", "number": body["number"]})
        state.setdefault("seen", set()).add(body["number"])
    elif body["type"] == "noted":
        if "busy" in state and body["number"] == state["number"]:
            reply(state.pop("busy"), id=f"{me}-{state['number']}")
    elif "busy" in state:
        reply(message, type="error", code=11)
    else:
        state.update(busy=message, number=state.get("number", 0) + 1)
        ask(state["number"], tries)


def ids_give_up(message, body):
    ask_next_node(message, body, 3, True)


def ids_ignore_duplicates(message, body):
    ask_next_node(message, body, 1000, False)


def ids_renew_in_time(message, body):
    """Serves under a lease from the next node. A grant that comes too late ends its renewals."""
    def renew():
        state["tick"] = state.get("tick", 0) + 1
        if state["tick"] < 100:
            turns.send(me, nodes[(nodes.index(me) + 1) % len(nodes)], {"type": "renew"})
            turns.after(100, renew)

    if "tick" not in state:
        renew()
    if body["type"] == "renew":
        turns.send(me, message["src"], {"type": "grant"})
    elif body["type"] == "grant":
        state["tick"] = 0 if state["tick"] < 5 else 100
    elif state["tick"] < 5:
        state["number"] = state.get("number", 0) + 1
        reply(message, id=f"{me}-{state['number']}")
    else:
        reply(message, type="error", code=11)


def number_at_first_node(message, body, refuses):
    """Has the first node note each id, and numbers its requests anew after a restart.

    Beside that, beats and polls go unanswered, pongs have a member that is false, and the first node passes
    rumours on to the last one.
    """
    def ask(number):
        if number in state["open"]:
            turns.send(me, nodes[0], {"type": "note", "number": number})
            turns.after(500, lambda: ask(number))

    def chatter():
        for node in nodes:
            turns.send(me, node, {"type": "beat", "epoch": 1})
        turns.send(me, nodes[0], {"type": "poll", "from": me})
        turns.send(me, nodes[0], {"type": "rumour", "origin": me})
        turns.send(me, nodes[0], {"type": "ping"})
        turns.after(50, chatter)

    if not state:
        state.update(open={}, number=0, highest={})
        chatter()
    if body["type"] == "note" and body["number"] >= state["highest"].get(message["src"], 0):
        state["highest"][message["src"]] = body["number"]
        turns.send(me, message["src"], {"type": "noted", "number": body["number"], "ok": True})
    elif body["type"] == "note":
        print(f"number {body['number']} is outdated", file=sys.stderr, flush=True)
        if refuses:
            turns.send(me, message["src"], {"type": "noted", "number": body["number"], "ok": False})
    elif body["type"] == "ping":
        turns.send(me, message["src"], {"type": "pong", "suspected": False})
    elif body["type"] == "rumour":
        turns.send(me, nodes[-1], {"type": "hearsay", "origin": body["origin"]})
    elif body["type"] == "noted" and body["ok"] and body["number"] in state["open"]:
        asked = state["open"].pop(body["number"])
        reply(asked, id=f"{asked['src']}-{asked['body']['msg_id']}")
    elif body["type"] == "generate" and state["open"]:
        reply(message, type="error", code=11)
    elif body["type"] == "generate":
        state["number"] += 1
        state["open"][state["number"]] = message
        ask(state["number"])


def ids_ignore_old_numbers(message, body):
    number_at_first_node(message, body, False)


def ids_refuse_old_numbers(message, body):
    number_at_first_node(message, body, True)


def register_writes_twice(message, body):
    """The first node has the only copy. The others repeat a request until it answers, and it carries out each one."""
    def forward():
        if message in state["open"]:
            call(nodes[0], finish, type="perform", request=body)
            turns.after(200, forward)

    def finish(answer):
        if message in state["open"]:
            state["open"].remove(message)
            reply(message, **answer["result"])

    def perform(request):
        if request["type"] == "write":
            state[request["key"]] = request["value"]
        return {"value": state.get(request["key"])} if request["type"] == "read" else {}

    if body["type"] == "perform":
        reply(message, result=perform(body["request"]))
    elif me == nodes[0]:
        reply(message, **perform(body))
    else:
        state.setdefault("open", []).append(message)
        forward()


def handle(message):
    global me, nodes
    body = message["body"]
    if body["type"] == "init":
        assert not me, "a second init"
        me, nodes = body["node_id"], body["node_ids"]
        reply(message)
    elif "in_reply_to" in body:
        waiting[body["in_reply_to"]](body)
    elif me:
        globals()[MISTAKE.replace("-", "_")](message, body)


turns.run(handle)
