"""A solution of the lab broadcast, as its last hints describe it: a ring, and what each neighbour has acknowledged."""
import helper
from helper import Body

MISTAKE = ""
TICK_MS = {"slow-timer": 800, "no-batches": 10}.get(MISTAKE, 250)

values: set[int] = set()
acknowledged: dict[str, set[int]] = {}  # by neighbour
tries: dict[tuple[str, int], int] = {}
unanswered: dict[str, int] = {}  # ticks with something to send since the neighbour's last answer


def learn(news: list[int], keep: bool) -> None:
    for value in sorted(set(news) - values):
        values.add(value)
        if keep:
            helper.store(value)


def is_worth_sending(neighbour: str, value: int) -> bool:
    tries[neighbour, value] = tries.get((neighbour, value), 0) + 1
    return tries[neighbour, value] <= {"sends-once": 1, "gives-up": 40}.get(MISTAKE, float("inf"))


def tick() -> None:
    for neighbour, known in acknowledged.items():
        news = [value for value in sorted(values - known) if is_worth_sending(neighbour, value)]
        ticks = unanswered[neighbour] = unanswered.get(neighbour, 0) + bool(news)
        if MISTAKE == "backs-off" and ticks & (ticks - 1):  # it sends at the ticks 1, 2, 4, 8, ...
            continue
        if news or MISTAKE == "empty-news":
            helper.send(neighbour, {"type": "news", "values": news})
    helper.after(TICK_MS, tick)


def start(records: list[int]) -> None:
    values.update(records)
    for step in (-2, 2) if MISTAKE == "two-rings" else (-1, 1):
        neighbour = helper.nodes[(helper.nodes.index(helper.me) + step) % len(helper.nodes)]
        acknowledged[neighbour] = set(records) if MISTAKE == "forgets-to-send" else set()
    tick()


def on_broadcast(src: str, body: Body) -> None:
    if MISTAKE != "reply-first":
        learn([body["message"]], keep=MISTAKE != "no-store")
    helper.reply(src, body, {"type": "broadcast_ok"})
    if MISTAKE == "reply-first":
        learn([body["message"]], keep=True)


def on_news(src: str, body: Body) -> None:
    if MISTAKE != "thanks-first":
        learn(body["values"], keep=MISTAKE not in ("no-store", "stores-only-own"))
    if MISTAKE == "keeps-news":
        for known in acknowledged.values():
            known.update(body["values"])
    helper.send(src, {"type": "thanks", "values": body["values"]})
    if MISTAKE == "thanks-first":
        learn(body["values"], keep=True)


def on_thanks(src: str, body: Body) -> None:
    unanswered[src] = 0
    acknowledged[src].update(values if MISTAKE == "thanks-for-all" else body["values"])


helper.run({
    "topology": lambda src, body: helper.reply(src, body, {"type": "topology_ok"}),
    "read": lambda src, body: helper.reply(src, body, {"type": "read_ok", "messages": sorted(values)}),
    "broadcast": on_broadcast,
    "news": on_news,
    "thanks": on_thanks,
}, start)
