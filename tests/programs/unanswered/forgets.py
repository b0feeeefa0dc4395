#!/usr/bin/env python3
"""A broadcast node with one way not to reply, which its argument names."""
import json
import sys
import threading

MISTAKE = sys.argv[1]
values = []
peers = []
name = None
outer, inner, printing = threading.Lock(), threading.Lock(), threading.Lock()


def send(dest, **body):
    with printing:
        print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], in_reply_to=request["body"]["msg_id"], **body)


def pass_on(value):
    with inner:
        threading.Event().wait(0.3)
        with outer:  # WAITS
            for peer in peers:
                send(peer, type="gossip", message=value)


def relay(value):
    """Only n0 tells its peers, a little later. A second value in that time makes it wait for ever."""
    if name != "n0":
        send("n0", type="gossip", message=value)
        return
    with outer, inner:  # WAITS
        threading.Thread(target=pass_on, args=(value,), daemon=True).start()


def handle_broadcast(request):
    value = request["body"]["message"]
    values.append(value)
    if MISTAKE == "raises" and value == 2:
        raise OverflowError("the third value does not fit")  # RAISES
    if MISTAKE == "deadlocks":
        relay(value)
    else:
        for peer in peers:
            send(peer, type="gossip", message=value, **({"msg_id": value + 1} if MISTAKE == "asks" else {}))
    if MISTAKE not in ("forgets", "asks"):  # FORGETS
        reply(request, type="broadcast_ok")


for line in sys.stdin:
    message = json.loads(line)
    kind = message["body"]["type"]
    if kind == "init":
        name = message["body"]["node_id"]
        peers = [node for node in message["body"]["node_ids"] if node != name]
        reply(message, type="init_ok")
    elif kind == "topology":
        reply(message, type="topology_ok")
    elif kind == "read":
        reply(message, type="read_ok", messages=values)
    elif kind == "gossip":
        if message["body"]["message"] not in values:
            values.append(message["body"]["message"])
            if MISTAKE == "deadlocks" and name == "n0":
                relay(message["body"]["message"])
    elif MISTAKE == "raises":
        threading.Thread(target=handle_broadcast, args=(message,)).start()
    else:
        handle_broadcast(message)
