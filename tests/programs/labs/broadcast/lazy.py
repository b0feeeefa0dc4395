"""Ways round the lab broadcast. Nodes send all that they know along a ring, and never acknowledge it."""
import helper
from helper import Body

MISTAKE = ""
TICK_MS = 250
AWAKE_MS = 2500

values: set[int] = set()
waiting: list[tuple[str, Body]] = []
last_change = 0
restarted = False


def learn(news: list[int]) -> None:
    global last_change
    for value in sorted(set(news) - values):
        values.add(value)
        helper.store(value)
        last_change = helper.now


def neighbours() -> list[str]:
    if MISTAKE == "star":
        return helper.nodes[1:] if helper.me == "n0" else ["n0"]
    return [helper.nodes[(helper.nodes.index(helper.me) + step) % len(helper.nodes)] for step in (-1, 1)]


def tick() -> None:
    sleeps = MISTAKE == "falls-asleep" or (MISTAKE == "ten-send-once" and len(helper.nodes) == 10)
    if not sleeps or helper.now - last_change <= (AWAKE_MS if MISTAKE == "falls-asleep" else TICK_MS):
        for node in neighbours():
            helper.send(node, {"type": "news", "values": sorted(values)})
    helper.after(TICK_MS, tick)


def on_broadcast(src: str, body: Body) -> None:
    if MISTAKE == "retires" and restarted:
        helper.reply(src, body, {"type": "error", "code": 11})
        return
    learn([body["message"]])
    if MISTAKE == "waits-for-others":
        waiting.append((src, body))
    else:
        helper.reply(src, body, {"type": "broadcast_ok"})


def on_news(src: str, body: Body) -> None:
    learn(body["values"])
    for client, request in list(waiting):
        if request["message"] in body["values"]:
            waiting.remove((client, request))
            helper.reply(client, request, {"type": "broadcast_ok"})


def on_read(src: str, body: Body) -> None:
    messages = range(1000) if MISTAKE == "guesses" else values
    helper.reply(src, body, {"type": "read_ok", "messages": sorted(messages)})


def start(records: list[int]) -> None:
    global last_change, restarted
    values.update(records)
    last_change, restarted = helper.now, bool(records)
    tick()


helper.run({
    "topology": lambda src, body: helper.reply(src, body, {"type": "topology_ok"}),
    "broadcast": on_broadcast,
    "read": on_read,
    "news": on_news,
}, start)
