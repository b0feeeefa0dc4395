"""A solution of the lab or-set. A node sends its own changes straight to all others, until each has acknowledged them.

Changes arrive in any order. A change is [tag, element] for an add, and [tag] for its removal.
"""
from typing import Any

import helper
from helper import Body

MISTAKE = ""
BATCH = 1000 if MISTAKE == "one-message" else 1 if MISTAKE == "trickle" else 6
TICK_MS = 500 if MISTAKE == "trickle" else 100

Change = tuple[Any, ...]
elements: dict[str, int] = {}  # by tag
removed: set[str] = set()
unacknowledged: dict[str, dict[Change, int]] = {}  # by node, with the number of tries
adds = 0


def apply(change: Change) -> None:
    tag = change[0]
    if len(change) == 2:
        elements[tag] = change[1]
    elif MISTAKE == "no-tombstones":
        elements.pop(tag, None)
    elif tag in elements or MISTAKE != "ignores-early-remove":
        removed.add(tag)


def keep(change: Change, is_own: bool) -> None:
    forgets = {"no-store": True, "stores-only-own": not is_own, "stores-only-adds": len(change) == 1}
    if not forgets.get(MISTAKE):
        helper.store([is_own, change])


def publish(change: Change) -> None:
    for changes in unacknowledged.values():
        changes[change] = 0


def commit(src: str, request: Body, changes: list[Change]) -> None:
    answer = {"type": request["type"] + "_ok"}
    if MISTAKE == "reply-first":
        helper.reply(src, request, answer)
    for change in changes:
        keep(change, is_own=True)
        apply(change)
        publish(change)
    if MISTAKE != "reply-first":
        helper.reply(src, request, answer)


def tags_of(element: int) -> list[str]:
    return [tag for tag in elements if elements[tag] == element and tag not in removed]


def on_add(src: str, body: Body) -> None:
    global adds
    adds += 1
    tag = {"two-phase": str(body["element"]), "no-name": str(adds)}.get(MISTAKE, f"{helper.me}.{adds}")
    commit(src, body, [] if MISTAKE == "adds-only-new" and tags_of(body["element"]) else [(tag, body["element"])])


def on_remove(src: str, body: Body) -> None:
    tags = tags_of(body["element"])
    if MISTAKE == "removes-own":
        tags = [tag for tag in tags if tag.startswith(helper.me)]
    commit(src, body, [(tag,) for tag in (tags[:1] if MISTAKE == "removes-one" else tags)])


def on_read(src: str, body: Body) -> None:
    value = {element for tag, element in elements.items() if tag not in removed}
    helper.reply(src, body, {"type": "read_ok", "value": sorted(value)})


def on_news(src: str, body: Body) -> None:
    if MISTAKE == "thanks-first":
        helper.send(src, {**body, "type": "thanks"})
    for change in body["changes"]:
        keep(change, is_own=False)
        apply(change)
    if MISTAKE != "thanks-first":
        helper.send(src, {**body, "type": "thanks"})


def on_thanks(src: str, body: Body) -> None:
    for change in list(unacknowledged[src]) if MISTAKE == "thanks-for-all" else body["changes"]:
        unacknowledged[src].pop(tuple(change), None)


def tick() -> None:
    for node, changes in unacknowledged.items():
        batch = list(changes)[:BATCH]
        if batch:
            helper.send(node, {"type": "news", "changes": batch})
        for change in batch:
            changes[change] += 1
            if changes[change] == {"sends-once": 1, "gives-up": 100}.get(MISTAKE):
                del changes[change]
    helper.after(TICK_MS, tick)


def start(records: list[Any]) -> None:
    global adds
    unacknowledged.update({node: {} for node in helper.nodes if node != helper.me})
    for is_own, change in records:
        apply(change)
        if is_own and MISTAKE != "forgets-to-send":
            publish(tuple(change))
    adds = 0 if MISTAKE == "counts-anew" else len(records)
    tick()


helper.run({"add": on_add, "remove": on_remove, "read": on_read, "news": on_news, "thanks": on_thanks}, start)
