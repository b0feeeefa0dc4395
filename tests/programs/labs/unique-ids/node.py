"""A solution of the lab unique-ids, as its hints describe it: a Lamport clock that is stored and told with each id."""
import helper
from helper import Body

MISTAKE = ""

time = 0


def id_of(index: int) -> object:
    wrong = {
        "constant": 7,
        "sum": time + index,
        "product": time * (index + 1),
        "own-thousand": index * 1000 + time,
        "node-first": index * 30000 + time,
        "as-text": f"{time}{index}",
        "as-list": [time, helper.me],
    }
    return wrong.get(MISTAKE, time * len(helper.nodes) + index)


def on_generate(src: str, body: Body) -> None:
    global time
    time += 1
    if MISTAKE not in ("no-store", "reply-first"):
        helper.store(time - 1 if MISTAKE == "stores-old" else time)
    helper.reply(src, body, {"type": "generate_ok", "id": id_of(helper.nodes.index(helper.me))})
    if MISTAKE == "reply-first":
        helper.store(time)
    for node in helper.nodes[:1] if MISTAKE == "tells-one" else helper.nodes:
        if node != helper.me:
            helper.send(node, {"type": "time", "time": time})


def on_time(src: str, body: Body) -> None:
    global time
    time = body["time"] if MISTAKE == "no-max" else max(time, body["time"])


def start(records: list[int]) -> None:
    global time
    if records:
        time = {"first-record": records[0], "counts-records": len(records)}.get(MISTAKE, records[-1])


helper.run({"generate": on_generate, "time": on_time}, start)
