"""A solution of the lab lin-kv-primary-backup. MISTAKE names a mistake to plant.

Unlike the reference node.c it reports a restart by a heartbeat with the view number 0, and changes no view before the
primary has acknowledged it. The primary forwards one request at a time, and performs it when the backup has done so.
"""
from typing import Any, Optional

import helper
from helper import Body

MISTAKE = ""

HEARTBEAT_MS, DEAD_MS, FORWARD_MS = (300, 1200, 400) if MISTAKE == "slow-timers" else (100, 500, 100)

view: Body = {"number": 0, "primary": None, "backup": None}
store: Body = {"values": {}, "last": {}}


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def execute(request: Body) -> Body:
    key, values = str(request["key"]), store["values"]
    if request["type"] == "write":
        values[key] = request["value"]
        return {"type": "write_ok"}
    if key not in values:
        return error(20)
    if request["type"] == "read":
        return {"type": "read_ok", "value": values[key]}
    if values[key] != request["from"]:
        return error(22)
    values[key] = request["to"]
    return {"type": "cas_ok"}


def perform(call: Body) -> Body:
    request, last = call["request"], store["last"].get(call["client"], [0, None])
    if request["msg_id"] > last[0]:
        last = store["last"][call["client"]] = [request["msg_id"], execute(request)]
    return dict(last[1]) if request["msg_id"] == last[0] else error(13)


# ---- the view service

heard: dict[str, int] = {}  # by server: the time of its last heartbeat
acknowledged = False


def is_alive(server: Optional[str]) -> bool:
    return server in heard and helper.now - heard[server] < DEAD_MS


def idle_server(*busy: Optional[str]) -> Optional[str]:
    if MISTAKE == "no-new-backup" and view["number"] > 1:
        return None
    return next((server for server in heard if server not in busy and is_alive(server)), None)


def change_view(primary: str, *busy: Optional[str]) -> None:
    global view, acknowledged
    view = {"number": view["number"] + 1, "primary": primary, "backup": idle_server(primary, *busy)}
    acknowledged = False


def review(restarted: Optional[str]) -> None:
    primary, backup = view["primary"], view["backup"]
    if not is_alive(primary) or (restarted == primary and MISTAKE != "misses-restart-of-primary"):
        if is_alive(backup):
            change_view(backup)
        elif MISTAKE == "promotes-idle" and (idle := idle_server(primary, backup)):
            change_view(idle)
    elif backup is None:
        if idle_server(primary):
            change_view(primary)
    elif not is_alive(backup) and MISTAKE != "keeps-dead-backup":
        change_view(primary)
    elif restarted == backup and MISTAKE != "misses-restart-of-backup":
        change_view(primary)


def on_heartbeat(src: str, body: Body) -> None:
    global acknowledged
    heard[src] = helper.now
    if body["number"] == view["number"] and (src == view["primary"] or MISTAKE == "anybody-acknowledges"):
        acknowledged = True
    if view["number"] == 0:
        change_view(src, *helper.nodes)
    elif acknowledged or MISTAKE == "no-acknowledgement":
        review(src if body["number"] == 0 and acknowledged else None)
    helper.send(src, {"type": "view", "view": view})


# ---- a server

ready = 0  # the last view in which it has played its part: a primary has sent its store, and a backup has got it
queue: list[tuple[str, Body]] = []  # at the primary: who has relayed which call
is_asking = False
relayed = 0


def is_primary() -> bool:
    return bool(view["primary"] == helper.me)


def beat() -> None:
    number = view["number"] if not is_primary() or MISTAKE == "acknowledges-before-transfer" else max(ready, 1)
    helper.send(helper.nodes[0], {"type": "heartbeat", "number": number})
    helper.after(HEARTBEAT_MS, beat)


def on_view(_: str, body: Body) -> None:
    global view, ready
    if body["view"]["number"] <= view["number"] and (MISTAKE != "takes-older-views" or body["view"] == view):
        return
    same_pair = (view["primary"], view["backup"]) == (body["view"]["primary"], body["view"]["backup"])
    view = body["view"]
    if view["backup"] is None or (MISTAKE == "transfers-only-to-another-node" and same_pair):
        ready = view["number"]
    if MISTAKE == "no-transfer":
        ready = view["number"]
    while queue and not is_primary():
        finish(error(11 if MISTAKE == "says-no-too-late" else 13))
    advance()


def finish(reply: Body) -> None:
    helper.reply(*queue.pop(0), reply)


def advance() -> None:
    global is_asking
    if is_asking or not is_primary():
        return
    while queue and view["backup"] is None:
        finish(perform(queue[0][1]))
    if ready < view["number"]:
        sent = {**store, "last": {}} if MISTAKE == "transfer-without-table" else store
        question: Body = {"type": "transfer", "store": sent}
    elif queue:
        question = {"type": "forward", "client": queue[0][1]["client"], "request": queue[0][1]["request"]}
    else:
        return
    number, is_asking = view["number"], True
    question["view"] = number
    helper.rpc(view["backup"], question, lambda reply: on_answer(number, question, reply), FORWARD_MS)


def on_answer(number: int, question: Body, reply: Body) -> None:
    global is_asking, ready
    if reply.get("code") == 11:
        return helper.after(FORWARD_MS // 4, lambda: on_answer(number, question, error(13)))
    is_asking = False
    if number != view["number"]:
        pass
    elif question["type"] == "transfer":
        if reply["type"] != "error" or MISTAKE == "transfers-once":
            ready = number
    elif reply["type"] != "error" or (MISTAKE == "goes-on-without-backup" and reply["code"] == 0):
        finish(perform(queue[0][1]))
    elif MISTAKE == "skips-request-after-time-out":
        finish(error(13))
    advance()


def on_relay(src: str, body: Body) -> None:
    request = body["request"]
    if not is_primary():
        return helper.reply(src, body, error(13))  # another copy of this message may have been performed
    if MISTAKE == "reads-alone" and request["type"] == "read":
        return helper.reply(src, body, execute(request))
    if MISTAKE == "cas-fails-alone" and request["type"] == "cas":
        if store["values"].get(str(request["key"]), request["from"]) != request["from"]:
            return helper.reply(src, body, error(22))
    if MISTAKE == "answers-before-backup":
        helper.reply(src, body, perform(body))
    queue.append((src, body))
    advance()


def is_for_me(body: Body) -> bool:
    return bool(body["view"] == view["number"] and view["backup"] == helper.me)


def on_transfer(src: str, body: Body) -> None:
    global store, ready
    if not is_for_me(body):
        return helper.reply(src, body, error(11))
    if ready < view["number"] or MISTAKE == "installs-transfer-again":
        store, ready = body["store"], view["number"]
    helper.reply(src, body, {"type": "transfer_ok"})


def on_forward(src: str, body: Body) -> None:
    if not is_for_me(body) and MISTAKE != "backup-ignores-views":
        return helper.reply(src, body, error(11))
    if MISTAKE == "backup-keeps-no-table":
        execute(body["request"])
    else:
        perform(body)
    helper.reply(src, body, {"type": "forward_ok"})


def on_operation(src: str, body: Body) -> None:
    global relayed
    if view["primary"] is None:
        return helper.reply(src, body, error(11))
    call = {"type": "relay", "client": src, "request": body}
    if MISTAKE == "relays-as-its-own":
        relayed += 1
        call.update(client=f"{helper.me} {src}", request={**body, "msg_id": relayed})
    helper.rpc(view["primary"], call, lambda reply: helper.reply(src, body, reply), 900)


def start(_: list[Any]) -> None:
    if helper.me != helper.nodes[0]:
        beat()


helper.run({
    "heartbeat": on_heartbeat, "view": on_view, "relay": on_relay, "transfer": on_transfer, "forward": on_forward,
    **dict.fromkeys(("read", "write", "cas"), on_operation),
}, start)
