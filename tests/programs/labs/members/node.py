"""A solution of the lab members: of any two nodes the earlier one pings, and each sign of life renews a lease."""
import itertools
from typing import Any

import helper
from helper import Body

MISTAKE = ""
PING_MS = 6000
LEASE_MS = {"tight-lease": PING_MS, "long-lease": 10500, "two-missed-pings": 2 * PING_MS}.get(MISTAKE, 7500)

leases: dict[str, int] = {}  # until when each other node counts as alive
buried: set[str] = set()  # those whose lease had run out at the last round of pings
highest: dict[str, int] = {}  # the greatest number in a message of each node
numbers = itertools.count(1)


def now() -> int:
    return helper.wall if MISTAKE == "wall-clock" else helper.now


def is_alive(node: str) -> bool:
    if node == helper.me:
        return MISTAKE != "omits-itself"
    if MISTAKE == "looks-once-a-round":
        return node not in buried
    return node not in leases or now() < leases[node]


def members() -> list[str]:
    return [node for node in helper.nodes if is_alive(node)]


def tell(node: str, kind: str) -> None:
    helper.send(node, {"type": kind, "number": next(numbers), "members": members(), "sent": now()})


def on_pong(src: str, body: Body) -> None:
    if MISTAKE == "numbers-restart" and body["number"] <= highest.get(src, 0):
        return
    if MISTAKE == "never-forgives" and not is_alive(src):
        return
    highest[src] = body["number"]
    for node in body["members"] if MISTAKE == "hearsay" else [src]:
        leases[node] = (body["sent"] if MISTAKE == "senders-clock" else now()) + LEASE_MS


def on_ping(src: str, body: Body) -> None:
    on_pong(src, body)
    tell(src, "pong")


def on_members(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "members_ok", "members": members()})


def ping() -> None:
    buried.clear()
    buried.update(node for node, end in leases.items() if end <= now())
    for node in helper.nodes[helper.nodes.index(helper.me) + 1:]:
        if MISTAKE != "shuns-suspects" or is_alive(node):
            tell(node, "ping")
    helper.after(PING_MS, ping)


def start(records: list[Any]) -> None:
    if MISTAKE != "trusts-the-unheard":
        leases.update({node: now() + LEASE_MS for node in helper.nodes})
    ping()


helper.run({"members": on_members, "ping": on_ping, "pong": on_pong}, start)
