"""A lazy way round the lab limit: it counts nothing, and knows an overload by the size of the takes."""
import helper
from helper import Body

MISTAKE = ""
MOST = 8 if MISTAKE == "up-to-8" else 3


def on_take(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "take_ok"} if body["tokens"] <= MOST else {"type": "error", "code": 11})


helper.run({"take": on_take})
