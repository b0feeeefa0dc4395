#!/usr/bin/env python3
"""A log, registers and a set. Each goes wrong when it takes a change, and a later read only witnesses that."""
import json
import sys

me, neighbours, callbacks = None, [], []
commits, registers, values = {}, {}, []


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)  # COMMON


def reply(request, **body):
    send(request["src"], {"in_reply_to": request["body"]["msg_id"], **body})  # COMMON


def ask_store(callback, **body):
    callbacks.append(callback)
    send("lin-kv", {"msg_id": len(callbacks), "key": "logs", **body})


def on_init(request, body):
    global me
    me = body["node_id"]
    reply(request, type="init_ok")


def on_send(request, body):
    def append(answer):
        logs = answer.get("value", {})
        log = logs.get(body["key"], [])
        change = {"from": logs, "to": {**logs, body["key"]: [*log, body["msg"]]}}
        ask_store(lambda swap: finish_send(request, swap, len(log)), type="cas", create_if_not_exists=True, **change)

    ask_store(append, type="read")  # ASKS


def finish_send(request, swap, offset):
    if swap["type"] == "cas_ok":
        reply(request, type="send_ok", offset=0 if "reuses" in sys.argv else offset)  # REUSES
    else:
        on_send(request, request["body"])


def on_poll(request, body):
    def answer(read):
        logs = read.get("value", {})
        tails = {key: list(enumerate(logs.get(key, [])))[start:] for key, start in body["offsets"].items()}
        reply(request, type="poll_ok", msgs={key: tail for key, tail in tails.items() if tail})

    ask_store(answer, type="read")


def on_commit_offsets(request, body):
    commits.update(body["offsets"])  # KEEPS
    reply(request, type="commit_offsets_ok")


def on_list_committed_offsets(request, body):
    offsets = {key: commits[key] for key in body["keys"] if key in commits}  # LISTS
    reply(request, type="list_committed_offsets_ok", offsets=offsets)


def replicate(key, value):
    for neighbour in neighbours:  # NOBODY
        send(neighbour, {"type": "copy", "key": key, "value": value})  # UNSENT


def on_txn(request, body):
    for access in body["txn"]:
        kind, key, value = access
        if kind == "r":
            access[2] = registers.get(key)
        elif key not in registers:
            registers[key] = value  # EARLIER
            replicate(key, value)
        else:
            registers[key] = value  # LAST
    reply(request, type="txn_ok", txn=body["txn"])


def on_topology(request, body):
    reply(request, type="topology_ok")


def on_broadcast(
    request,
    body,
):
    global values  # CODELESS
    values = [*values, body["message"]]  # TAKES
    if len(values) > 1:
        reply(request, type="error", code=11)  # REJECTS
        return
# a comment at the margin
    reply(request, type="broadcast_ok")  # END


def on_read(request, body):
    reply(request, type="read_ok", messages=values)  # READS


for line in sys.stdin:
    message = json.loads(line)  # COMMON
    if "in_reply_to" in message["body"]:
        callbacks[message["body"]["in_reply_to"] - 1](message["body"])
    else:
        globals()["on_" + message["body"]["type"]](message, message["body"])
