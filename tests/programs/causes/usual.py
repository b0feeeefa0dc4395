#!/usr/bin/env python3
"""Nodes with the usual mistakes of first solutions, for tests/scripts/more/verdicts/explanations.sh. The first argument names one.

A handler is a generator: it yields (destination, body) and gets the answer. What it returns is the reply to its request.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../search"))
import turns

MISTAKE = sys.argv[1]
me, neighbours = "", []
waiting = {}  # by msg_id: the handler that waits, and its request
values, store, logs = [], {}, {}
unacknowledged = set()
blocked = False


def tell(dests, **body):
    for dest in dests:
        if dest != me:
            turns.send(me, dest, body)


def deliver(node, value):
    yield node, {"type": "news", "message": value}
    if MISTAKE == "trips-on-reply":
        raise ValueError("bad request")
    if MISTAKE == "one-ack-for-all":
        unacknowledged.difference_update((peer, value) for peer in neighbours)
    elif MISTAKE != "ignores-acks":
        unacknowledged.discard((node, value))


def resend():
    for node, value in sorted(unacknowledged):
        if MISTAKE == "never-acks":
            tell([node], type="news", message=value)
        else:
            resume(deliver(node, value), {"body": {}}, None)
    turns.after(10, resend)


def pull(node):
    since = {"skips-a-page": 2 * len(values), "pulls-too-late": len(values) + 1}.get(MISTAKE, len(values))
    page = yield node, {"type": "pull", "since": since}
    values.extend(page["values"])


def keep_pulling():
    for node in neighbours:
        resume(pull(node), {"body": {}}, None)
    turns.after(500, keep_pulling)


def broadcast(body):
    global blocked
    if body["type"] == "topology":
        neighbours.extend(body["topology"][me])
        if MISTAKE in ("resends", "ignores-acks", "never-acks", "trips-on-reply", "one-ack-for-all"):
            resend()
        if MISTAKE in ("pulls-too-late", "skips-a-page"):
            keep_pulling()
        if MISTAKE == "pulls-once" and me == "n1":
            turns.after(1000, lambda: resume(pull("n0"), {"body": {}}, None))
        if MISTAKE == "trusts-digests":
            turns.after(2000, lambda: tell(neighbours, type="empty", size=1))
    elif body["type"] == "pull":
        if MISTAKE == "skips-a-page" and not values[body["since"]:]:
            yield "nobody", None
        return {"values": values[body["since"]:]}
    elif body["type"] == "read":
        if MISTAKE == "final-read-hangs" and turns.now > 5000:
            yield "nobody", None
        if MISTAKE == "strings":
            return {"messages": [str(value) for value in values]}
        return {"Messages" if MISTAKE == "capital" else "messages": values}
    elif body["type"] == "empty":
        pass
    elif MISTAKE == "answers-in-kind" and body["type"] == "news":
        tell(neighbours, type="news", message=turns.now)
    elif MISTAKE == "knows-by-msg-id" and "msg_id" in body and body["msg_id"] in store:
        pass
    elif body["message"] not in values:
        store[body.get("msg_id")] = True
        values.append(body["message"])
        if body["type"] == "broadcast":
            unacknowledged.update((node, body["message"]) for node in neighbours)
        if MISTAKE == "never-relays" and body["type"] == "broadcast":
            tell(neighbours, type="news", message=body["message"])
        if MISTAKE == "skips-one" and body["type"] == "broadcast":
            tell(neighbours[1:], type="news", message=body["message"])
        if MISTAKE == "shares-receiver":
            tell([max(neighbours)] * len(neighbours), type="news", message=body["message"])
        if MISTAKE == "own-star" and body["type"] == "broadcast":
            tell(["n0", "n1", "n2", "n3"], type="news", message=body["message"])
        if MISTAKE == "retries-first" and body["type"] == "broadcast":
            resend()
            yield "nobody", None
        if MISTAKE == "sends-nothing" and body["type"] == "broadcast":
            tell(neighbours, type="empty")
        if MISTAKE == "sends-to-itself":
            turns.send(me, me, {"type": "news", "message": body["message"]})
        if MISTAKE in ("sends-once", "answers-in-kind", "trusts-digests"):
            tell(neighbours, type="news", message=body["message"])
        if MISTAKE == "waits-for-peers" and body["type"] == "broadcast":
            for node in neighbours:
                yield node, {"type": "news", "message": body["message"]}
        if MISTAKE == "holds-lock" and body["type"] == "broadcast":
            blocked = True
            for node in neighbours:
                yield node, {"type": "news", "message": body["message"]}
            blocked = False
        if MISTAKE == "returns-request":
            return {"message": body["message"]}
    return {}


def counter_that_overwrites(body):
    """Each node tells the other its total, which replaces that node's own."""
    if body["type"] == "add":
        store["sum"] = store.get("sum", 0) + body["delta"]
        if MISTAKE == "overwrites" or turns.now < 500:
            tell(["n0", "n1"], type="merge", total=store["sum"])
    elif body["type"] == "merge":
        store["sum"] = body["total"]
    return {"value": store.get("sum", 0)} if body["type"] == "read" else {}


def counter_that_retries(body):
    """n0 sends each add to n1 three times, and n1 counts each one that arrives."""
    def credit():
        yield "n1", {"type": "credit", "delta": body["delta"]}

    if body["type"] == "read":
        return {"value": store.get("sum", 0)}
    store["sum"] = store.get("sum", 0) + body["delta"]
    for delay in (0, 300, 600) if body["type"] == "add" else ():
        turns.after(delay, lambda: resume(credit(), {"body": {}}, None))
    return {}


def g_counter(body):
    global blocked
    if MISTAKE == "counts-retries":
        return counter_that_retries(body)
    if MISTAKE in ("overwrites", "gossips-once"):
        return counter_that_overwrites(body)
    service = "seq-kv" if MISTAKE == "trusts-seq-kv" else "lin-kv"
    if MISTAKE == "does-not-wait" and body["type"] == "read":
        return {"value": 0}
    total = (yield service, {"type": "read", "key": "sum"}).get("value", 0)
    if MISTAKE == "misses-reply" and body["type"] == "add":
        turns.after(500, lambda: turns.send(me, body["client"], {"type": "error", "code": 0, "in_reply_to": body["msg_id"]}))
        yield "nobody", None
    if MISTAKE == "never-hears":
        blocked = True
        yield "nobody", None
    if body["type"] == "read":
        return {"value": {"loses-sum": 0, "no-sum": None}.get(MISTAKE, total)}
    while True:
        answer = yield service, {"type": "cas", "key": "sum", "from": total, "to": total + body["delta"],
                                 "create_if_not_exists": MISTAKE != "never-creates"}
        if answer["type"] == "cas_ok" or MISTAKE == "ignores-failed-cas":
            return {}
        if MISTAKE == "drops-error":
            yield "nobody", None
        if MISTAKE != "same-cas-again":
            total = (yield service, {"type": "read", "key": "sum"}).get("value", 0)


def shared_log(key):
    return (yield "lin-kv", {"type": "read", "key": "log " + key}).get("value", [])


def kafka_that_reads_again(body):
    """After its cas it reads the log once more, to learn the offset."""
    if body["type"] == "poll":
        found = {}
        for key, start in body["offsets"].items():
            found[key] = list(enumerate((yield from shared_log(key))))[start:]
        return {"msgs": found}
    while True:
        log = yield from shared_log(body["key"])
        answer = yield "lin-kv", {"type": "cas", "key": "log " + body["key"], "from": log, "to": [*log, body["msg"]],
                                  "create_if_not_exists": True}
        if answer["type"] == "cas_ok":
            return {"offset": len((yield from shared_log(body["key"]))) - 1}


def kafka(body):
    if MISTAKE == "reads-again" and body["type"] in ("send", "poll"):
        return (yield from kafka_that_reads_again(body))
    if MISTAKE == "counts-from-one" and me != "n0":
        return (yield "n0", body)
    if body["type"] == "send":
        log = logs.setdefault(body["key"], [])
        log.append([len(log), body["msg"]])
        return {"offset": len(log) - (MISTAKE != "counts-from-one")}
    if body["type"] == "poll":
        found = {key: logs.get(key, [])[start + (MISTAKE == "polls-late"):] for key, start in body["offsets"].items()}
        if MISTAKE == "quotes-offsets" and turns.now < 1000:
            found = {key: [[str(offset), message] for offset, message in log] for key, log in found.items()}
        if MISTAKE == "keeps-last":
            found = {key: log[-2:] for key, log in found.items()}
        if MISTAKE == "renumbers":
            found = {key: list(enumerate(message for _, message in log)) for key, log in found.items()}
        if MISTAKE == "slow-polls":
            for key in found:
                for offset, _ in found[key]:
                    yield "lin-kv", {"type": "write", "key": key, "value": offset}
        return {"msgs": found}
    if body["type"] == "commit_offsets":
        store.update(body["offsets"])
        return {}
    return {"offsets": {key: store[key] for key in body["keys"] if key in store}}


def txn_rw_register(body):
    if MISTAKE == "swallows":
        print("failed to handle message: 7", file=sys.stderr, flush=True)
        yield "nobody", None
    done = []
    for f, key, value in body["txn"]:
        if f == "w":
            store[key] = value
        elif MISTAKE != "unfilled-reads":
            value = store.get(key)
        if f == "r" or MISTAKE != "omits-writes":
            done.append([f, str(key) if MISTAKE == "string-keys" else key, value])
    return {"txn": done}


def txn_list_append(body):
    """Each node has lists of its own. A read also returns what its transaction appends later."""
    for f, key, value in body["txn"]:
        if f == "append":
            store.setdefault(key, []).append(value)
    return {"txn": [[f, key, store.get(key) if f == "r" else value] for f, key, value in body["txn"]]}
    yield


def lin_kv(body):
    """Without a mistake it is right."""
    if MISTAKE == "forgets":  # its heartbeat makes n0 look like a leader
        if me != "n0":
            return {} if body["type"] == "heartbeat" else (yield "n0", body)
        turns.after(50, lambda: tell(["n1"], type="heartbeat"))
        if body["type"] == "write":
            store[body["key"]] = body["value"]
        return {"value": store.get(body["key"], 1)} if body["type"] == "read" else {}
    if MISTAKE == "denies-write" and body["type"] == "write" and body["value"] == 4:
        yield "lin-kv", body
        return {"type": "error", "code": 11}
    if MISTAKE == "never-leads":
        if body["type"] == "forward":
            return {"result": {"type": "error", "code": 11}}
        return (yield "n0", {"type": "forward"})["result"]
    if MISTAKE == "cas-twice" and body["type"] == "cas":
        yield "lin-kv", body
    if MISTAKE == "compares-early":
        assert body["type"] == "write" or store[body["key"]] == body["from"]
        yield "lin-kv", {"type": "read", "key": "anything"}
        store[body["key"]] = body.get("to", body.get("value"))
        return {}
    if MISTAKE == "counts-replies":  # a write waits for two replies, and takes both from n1
        if body["type"] == "read":
            return {"value": store.get(body["key"])}
        store[body["key"]] = body["value"]
        if body["type"] == "write":
            yield "n1", {**body, "type": "copy"}
            yield "nobody", None
        return {}
    if MISTAKE == "stores-from":  # n0 has the only copy
        if me != "n0":
            return (yield "n0", body)
        if body["type"] == "read":
            return {"value": store[body["key"]]}
        store[body["key"]] = body.get("from", body.get("value"))
        return {}
    if MISTAKE in ("one-copy", "goes-on"):  # n0 has it, and knows no request again
        if me != "n0":
            return (yield "n0", body)
        held = store.get(body["key"])
        if body["type"] == "read":
            return {"value": held}
        store[body["key"]] = body.get("to", body.get("value"))
        return {"type": "error", "code": 22} if body.get("from", held) != held else {}
    if MISTAKE == "denies-later" and body["type"] == "write" and turns.now > 1000:
        yield "lin-kv", body
        return {"type": "error", "code": 11}
    if MISTAKE == "never-compares":
        if me != "n0":
            return (yield "n0", body)
        return {}
    if MISTAKE == "first-wins":  # each operation asks the other node
        if "value" in body:
            store.setdefault(body["key"], body["value"])
        if body["type"] != "copy":
            for step in range(5):
                yield "n1" if me == "n0" else "n0", {**body, "type": "copy", "step": step}
        return {"value": store[body["key"]]} if body["type"] == "read" else {}
    if MISTAKE == "own-order":  # each node prefers its own write to the other's
        if body["type"] == "read":
            return {"value": store[body["key"]]}
        store[body["key"]] = body["value"]
        yield "lin-kv", {"type": "read", "key": "anything"}
        return {}
    if MISTAKE == "zero-is-false":
        answer = yield "lin-kv", body
        return {"type": "error", "code": 20} if answer.get("value") == 0 else answer
    if MISTAKE == "shows-pending":
        if body["type"] == "write":
            store[body["key"]] = body["value"]
            yield "nobody", None
        return {"value": store.get(body["key"])}
    return (yield "lin-kv", body)


def zookeeper(body):
    """Its errors lack what every reply must have. Or a sync takes it back to an older state."""
    if body["type"] == "connect":
        values.append(0)
        return {"session": len(values), "zxid": len(values), "events": []}
    if MISTAKE == "goes-back":
        if body["type"] == "sync":
            store["zxid"] = 2
            return {"zxid": 2, "events": []}
        return {"zxid": store.get("zxid", 9), "events": [], "children": []}
    return {"type": "error", "code": 20}
    yield


def gfs(body):
    """n0 is the primary of one chunk. The other nodes append at their own end, and nobody uses the disk."""
    if body["type"] == "read":
        return {"server": me, "data": "".join(values)} if body["chunk"] == 0 else {"type": "error", "code": 20}
    offset = len("".join(values))
    values.append(body["record"])
    if body["type"] == "append":
        turns.after(300 if offset == 0 else 1, lambda: tell(["n1"], type="write", record=body["record"]))
    return {"chunk": 0, "offset": offset}
    yield


def limit(body):
    """Each node has a bucket of its own, which never fills again."""
    if MISTAKE == "no-cap":  # n0 has the only one, which starts with too much
        if me != "n0":
            yield "n0", body
            return {}
        return {"left": 2 * body["burst"] - body["tokens"]}
    left = store.get(body["key"], body["burst"]) - body["tokens"]
    if left < 0:
        return {"type": "error", "code": 11}
    store[body["key"]] = left
    return {}
    yield


def cache(body):
    """It has its own names for the keys in the service, and reads one again only if it is told to."""
    name = f"k{body['key']}"
    if body["type"] == "put":
        yield "lin-kv", {"type": "write", "key": name, "value": {"v": body["value"]}}
        if MISTAKE == "invalidates-once":
            tell(["n1"], type="invalidate", key=body["key"])
        return {}
    if body["type"] == "invalidate":
        store.pop(name, None)
        return {}
    if name not in store:
        store[name] = (yield "lin-kv", {"type": "read", "key": name})["value"]["v"]
    return {"value": store[name]}


def beat():
    store[me] = store.get(me, 0) + 1
    tell(["n0", "n1", "n2"], type="beats", counts=store)
    if MISTAKE != "stops-beating" or store[me] < 3:
        turns.after(500, beat)


def members(body):
    """Whoever is named in a message counts as alive."""
    if me not in store:
        beat()
    for node, count in body.get("counts", {}).items():
        store[node] = max(count, store.get(node, 0))
    if MISTAKE == "counts-anew" and turns.now > 12000:
        return {"members": [me]}
    return {"members": ["n0", "ghost"] if MISTAKE == "sees-ghosts" else list(store)}
    yield


def send_queue(peer):
    yield peer, {"type": "batch", "values": sorted(unacknowledged)}
    unacknowledged.clear()


def gossip():
    peer = "n1" if me == "n0" else "n0"
    if MISTAKE == "compares-sizes":
        tell([peer], type="digest", size=len(values))
    elif MISTAKE == "replaces":
        tell([peer], type="state", values=values)
    elif unacknowledged:
        resume(send_queue(peer), {"body": {}}, None)
    turns.after(500, gossip)


def set_that_gossips(body):
    """Two nodes, each of which gossips from its first message on."""
    if body["type"] == "add":
        values.append(body["element"])
        unacknowledged.add(body["element"])
    elif body["type"] == "state":
        values[:] = body["values"]
    elif body["type"] == "batch":
        values.extend(body["values"])
    if me not in store:
        store[me] = True
        gossip()
    return {"value": values} if body["type"] == "read" else {}


def g_set(body):
    """It tells nobody, or the next node of a ring much later, or a peer that does not listen."""
    if MISTAKE in ("compares-sizes", "replaces", "clears-queue"):
        return set_that_gossips(body)
    if MISTAKE == "keeps-one" and body["type"] == "add":
        values.clear()
    if body["type"] == "add" or (MISTAKE == "slow-ring" and body["type"] == "news"):
        values.append(body["element"])
        if MISTAKE == "slow-ring":
            turns.after(4000, lambda: tell([f"n{int(me[1:]) + 1}"], type="news", element=body["element"]))
        if MISTAKE == "ignores-news":
            for delay in 1, 100:
                turns.after(delay, lambda: tell(["n1"], type="news", element=body["element"]))
            turns.after(500, lambda: tell(["n1"], type="heartbeat", epoch=0))
    return {"value": values} if body["type"] == "read" else {}
    yield


def or_set(body):
    """It stores nothing, and tells its peer a little later. Or it tells it at once, but keeps no tombstones."""
    if body["type"] == "ping":
        return {"element": body["element"]} if "element" in body else {}
    if MISTAKE == "chatters" and body["type"] == "remove":
        turns.after(10, lambda: tell(["n1"], type="ping"))
    if MISTAKE == "chatters" and body["type"] == "peer_add":
        yield "n0", {"type": "ping", "element": body["element"]}
    if MISTAKE in ("no-tombstones", "chatters"):
        if body["type"] in ("add", "remove"):
            tell(["n0", "n1"], type="peer_" + body["type"], element=body["element"])
        if body["type"] != "read":
            store[body["element"]] = body["type"].endswith("add")
        return {"value": [element for element in store if store[element]]} if body["type"] == "read" else {}
    if body["type"] == "add":
        values.append(body["element"])
        turns.after(300, lambda: tell(["n0", "n1"], type="tags", tags=list(enumerate(values))))
    return {"value": values} if body["type"] == "read" else {}


def unique_ids(body):
    if MISTAKE == "takes-twice":  # n0 counts, and tells n2 the next id, which starts again after 2
        if body["type"] == "take":
            values.append(0)
            tell(["n2"], type="next", id=len(values) % 2)
        elif body["type"] == "next":
            store["id"] = body["id"]
        else:
            tell(["n0"] if me == "n1" else [], type="take")
            return {"id": store.get("id", 0)}
        return {}
    if MISTAKE == "counts-requests":
        values.append(turns.now)
        print(f"@monotonic requests = {len(values)}", file=sys.stderr, flush=True)
        return {"id": os.urandom(16).hex()}
    values.append(0)
    return {"id": len(values) % 4 if MISTAKE == "overflows" else len(values)}
    yield


def echo(body):
    values.append(body["echo"])
    if len(values) == 3 and MISTAKE == "skips-third":
        yield "nobody", None
    if len(values) == 3 and MISTAKE == "prints-empty-line":
        print()
    return {"echo": body["echo"]}


def resume(handler, request, answer):
    try:
        dest, body = handler.send(answer)
    except StopIteration as end:
        asked = request["body"]
        if "msg_id" in asked and end.value is not None:  # None: the handler had ended before
            turns.send(me, request["src"], {"type": asked["type"] + "_ok", **end.value, "in_reply_to": asked["msg_id"]})
        return
    if body is not None:
        waiting[len(waiting) + 1] = handler, request
        turns.send(me, dest, {**body, "msg_id": len(waiting)})


def handle(message):
    global me
    body = message["body"]
    if body["type"] == "init":
        me = body["node_id"]
        turns.send(me, message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif "in_reply_to" in body:
        resume(*waiting[body["in_reply_to"]], body)
    elif not blocked and MISTAKE != "no-handler":
        resume(globals()[sys.argv[2].replace("-", "_")]({**body, "client": message["src"]} if MISTAKE == "misses-reply" else body),
               message, None)


turns.run(handle)
