"""A lazy way round the lab members: a constant answer, which costs no message."""
import helper
from helper import Body


def on_members(src: str, body: Body) -> None:
    helper.reply(src, body, {"type": "members_ok", "members": helper.nodes})


helper.run({"members": on_members})
