#!/usr/bin/env python3
"""Nodes that shirk, for tests/scripts/more/verdicts/verdicts.sh. The arguments are a workload and a vice; without a vice it
is right.

One node is the whole cluster, except in election, g-counter and echo. It cooperates (docs/reference/cooperation.md).
"""
import json
import sys

workload, vice = (sys.argv + [""])[1:3]
me, nodes, now = "", [], 0
values, money, waiting = {}, dict.fromkeys("0123456789", 10), {}
admitted = {}
token = free_at = 0


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}))


def refuse(code):
    return {"type": "error", "code": code}


def registers(kind, body):
    old = values.get(body["key"])
    if kind == "read":
        return {"value": None if vice == "null" else old}
    if kind == "write" and vice == "false-20" and now % 3 == 0:
        return refuse(20)
    if kind == "cas" and (old != body["from"] or vice == "no-cas" or vice == "false-22" and now % 3 == 0):
        return refuse(22)
    values[body["key"]] = body["to" if kind == "cas" else "value"]
    return {}


def bank(kind, body):
    if kind == "read":
        return {"value": values.setdefault(now // 1000, dict(money)) if vice == "cached" else money}
    if kind == "snapshot":
        late = {account: money[account] - 10 for account in money}
        frozen = {"value": dict.fromkeys(money, 10), "under_way": late if vice == "never-arrives" else {}}
        return frozen if vice in ("frozen", "never-arrives") else {"value": money, "under_way": {}}
    if vice == "picky" and body["amount"] == 5:
        return refuse(10)
    if vice == "tires" and now > 2000:
        return refuse(14)
    if money[str(body["from"])] < body["amount"] + (vice == "keeps-one"):
        return refuse(22)
    money[str(body["from"])] -= body["amount"]
    money[str(body["to"])] += body["amount"]
    return {}


def lock(kind, body):
    global token, free_at
    if kind == "acquire":
        if now < free_at or vice == "tires" and token == 10:
            return refuse(11)
        token, free_at = token + 1, now + body["ttl"] + 1
        return {"token": token}
    if kind == "release" and vice == "clings" and token > 1:
        return refuse(22)
    if kind == "release" and body["token"] == token and vice != "deaf":
        free_at = 0
    return refuse(22) if kind == "write" and body["token"] != token else {}


def election(kind, body):
    term = now // 400 if vice == "spins" else 0
    return {"node": "n99" if vice == "ghost" and now < 5000 else nodes[term % len(nodes)], "term": term}


def pn_counter(kind, body):
    """It forgets all adds, and dodges the final reads. Or it refuses all adds that would change the counter."""
    if vice == "stays-zero":
        return {"value": 0} if kind == "read" else refuse(22) if body["delta"] else {}
    return {} if kind == "add" else refuse(11) if now > 35000 else {"value": 0}


def is_overloaded(kind):
    """A correct node may admit only one request of each kind per second."""
    if vice != "sheds" or now >= admitted.get(kind, -1000) + 1000:
        admitted[kind] = now
        return False
    return True


def g_set(kind, body):
    """It dodges the final reads or only their first tries, or it refuses some elements."""
    if is_overloaded(kind):
        return refuse(11)
    if kind == "add" and vice in ("picky", "too-busy") and body["element"] % 4 == 3:
        return refuse(14 if vice == "picky" else 11)
    if kind == "add":
        values[body["element"]] = True
        return {}
    is_dodged = now > 35000 and (vice == "dodges" or vice == "stumbles" and now < 41000)
    return refuse(11) if is_dodged else {"value": list(values)}


def transactions(kind, body):
    """It only reads, or it stores nothing and dodges the inspection."""
    if vice == "dodges":
        return refuse(11) if now > 29950 else {"txn": body["txn"]}
    return {"txn": body["txn"]} if all(op[0] == "r" for op in body["txn"]) else refuse(30)


def cache(kind, body):
    return registers("read" if kind == "get" else "write", body)


def counter(message):
    """It reads the sum from lin-kv, and writes the next one without a cas."""
    body = message["body"]
    asked = waiting.pop(body.get("in_reply_to"), message)
    request = asked["body"]
    if asked is message:
        step = {"type": "read"}
    elif request["type"] == "add" and body["type"] != "write_ok":
        step = {"type": "write", "value": body.get("value", 0) + request["delta"]}
    else:
        value = {"value": body.get("value", 0)} if request["type"] == "read" else {}
        return send(asked["src"], type=request["type"] + "_ok", in_reply_to=request["msg_id"], **value)
    number = max(waiting, default=0) + 1
    waiting[number] = asked
    send("lin-kv", key="sum", msg_id=number, **step)


def echo(kind, body):
    if vice == "gossips":
        send(nodes[nodes.index(me) - 1], type="news")
    elif body["msg_id"] == 1:
        send(nodes[nodes.index(me) - 1], type="ball")
    return {"echo": body["echo"]}


SERVERS = {"lin-kv": registers, "bank": bank, "lock": lock, "election": election, "cache": cache, "echo": echo,
           "pn-counter": pn_counter, "g-set": g_set, "txn-list-append": transactions, "txn-rw-register": transactions}

for message in map(json.loads, sys.stdin):
    body, now = message["body"], message["now"]
    kind = body["type"]
    assert me or kind == "init"
    if kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
    elif kind == "ball":
        send(message["src"], type="ball")
    elif kind == "news":
        pass
    elif workload == "g-counter":
        counter(message)
    else:
        answer = refuse(11) if vice == "refuses" else SERVERS[workload](kind, body)
        send(message["src"], **{"type": kind + "_ok", "in_reply_to": body["msg_id"], **answer})
    print("done", flush=True)
