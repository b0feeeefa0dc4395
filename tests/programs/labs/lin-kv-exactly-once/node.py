"""A solution of the lab lin-kv-exactly-once. MISTAKE names a mistake to plant.

Unlike the reference node.c it logs each request, and performs the log again after a kill. Snapshots keep it short.
"""
from typing import Any, Optional

import helper
from helper import Body

MISTAKE = ""

LOG_MAX = 8  # records after the snapshot

values: dict[str, Any] = {}
last: dict[str, list[Any]] = {}  # by client: the msg_id of its last request, the reply, and the time
logged = 0


def execute(request: Body) -> Body:
    key = str(request["key"])
    if request["type"] == "write":
        values[key] = request["value"]
        return {"type": "write_ok"}
    if key not in values:
        return {"type": "error", "code": 20}
    if request["type"] == "read":
        return {"type": "read_ok", "value": values[key]}
    if values[key] != request["from"]:
        return {"type": "error", "code": 22}
    values[key] = request["to"]
    return {"type": "cas_ok"}


def slot(client: str, request: Body) -> str:
    if MISTAKE == "one-entry-for-all":
        return "everybody"
    if MISTAKE == "keeps-every-result":
        return f"{client} {request['msg_id']}"
    return client


def remember(client: str, request: Body, reply: Body) -> None:
    name = slot(client, request)
    if MISTAKE == "forgets-errors" and reply["type"] == "error":
        return
    if MISTAKE == "only-writes" and request["type"] != "write":
        return
    if MISTAKE == "read-keeps-old-result" and request["type"] == "read" and name in last:
        last[name][0] = request["msg_id"]
    elif MISTAKE == "read-erases-entry" and request["type"] == "read":
        last.pop(name, None)
    else:
        last.pop(name, None)
        last[name] = [request["msg_id"], reply, helper.now]
    if MISTAKE == "ten-clients" and len(last) > 10:
        del last[next(iter(last))]


def find(client: str, request: Body) -> Optional[list[Any]]:
    """Returns the client's entry, if the request is not new."""
    entry = last.get(slot(client, request))
    if entry is None or MISTAKE == "no-table":
        return None
    if MISTAKE == "expires-after-a-second" and helper.now - entry[2] > 1000:
        return None
    if MISTAKE == "performs-stale":
        return entry if request["msg_id"] == entry[0] else None
    if MISTAKE == "off-by-one":
        return entry if request["msg_id"] < entry[0] else None
    return entry if request["msg_id"] <= entry[0] else None


def answer_again(src: str, body: Body, reply: Body) -> None:
    if MISTAKE == "refuses-duplicates":
        reply = {"type": "error", "code": 11}
    if MISTAKE == "duplicate-says-ok" and body["type"] != "read":
        reply = {"type": body["type"] + "_ok"}
    if MISTAKE != "ignores-duplicates":
        helper.reply(src, body, reply)


def save(client: str, request: Body) -> None:
    global logged
    if MISTAKE == "nothing-stored":
        return
    logged += 1
    if logged > LOG_MAX and MISTAKE != "keeps-every-record":
        helper.replace([{"values": values, "last": {} if MISTAKE == "snapshot-without-table" else last}])
        logged = 0
    else:
        helper.store([client, request])


def start(records: list[Any]) -> None:
    global logged
    for record in records:
        if isinstance(record, dict):
            values.update(record["values"])
            last.update(record["last"])
            continue
        client, request = record
        reply = execute(request)
        if MISTAKE != "replays-without-table":
            remember(client, request, reply)
        logged += 1


def on_operation(src: str, body: Body) -> None:
    if MISTAKE == "reads-skip-the-table" and body["type"] == "read":  # this is correct, too
        return helper.reply(src, body, execute(body))
    if entry := find(src, body):
        if entry[0] == body["msg_id"]:
            answer_again(src, body, entry[1])
        return
    reply = execute(body)
    remember(src, body, reply)
    if MISTAKE == "answers-before-storing":
        helper.after(20, lambda: save(src, body))
    elif MISTAKE != "stores-only-changes" or reply["type"] in ("write_ok", "cas_ok"):
        save(src, body)
    helper.reply(src, body, reply)


helper.run(dict.fromkeys(("read", "write", "cas"), on_operation), start)
