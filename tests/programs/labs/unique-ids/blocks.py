"""A solution of the lab unique-ids that stores only the end of a block of numbers, and tells its counter by a timer."""
import helper
from helper import Body

MISTAKE = ""
BLOCK = 100
TELL_MS = 300 if MISTAKE == "tells-late" else 100

counter = reserved = 0


def on_generate(src: str, body: Body) -> None:
    global counter, reserved
    counter += 1
    if counter == reserved + 1 if MISTAKE == "jumps-over-end" else counter > reserved:
        reserved = counter + BLOCK
        helper.replace([counter if MISTAKE == "stores-beginning" else reserved])
    helper.reply(src, body, {"type": "generate_ok", "id": counter * 10 + int(helper.me[1:])})


def on_counter(src: str, body: Body) -> None:
    global counter
    counter = max(counter, body["counter"])


def tell() -> None:
    for node in helper.nodes:
        if node != helper.me:
            helper.send(node, {"type": "counter", "counter": counter})
    helper.after(TELL_MS, tell)


def start(records: list[int]) -> None:
    global counter, reserved
    counter = reserved = max(records, default=0)
    tell()


helper.run({"generate": on_generate, "counter": on_counter}, start)
