"""Your node for the lab lin-kv-primary-backup. README.md has the task, and TASKS.md explains the helper."""
from typing import Any

import helper
from helper import Body


def start(records: list[Any]) -> None:
    """Called first, and again after a kill. Servers start their heartbeats to the view service, n0, here."""


def on_operation(src: str, body: Body) -> None:
    """A read, a write or a cas, which the primary must perform. Its copies have the same src and body["msg_id"]."""
    helper.reply(src, body, {"type": "error", "code": 10, "text": "the store is not written yet"})


helper.run({"read": on_operation, "write": on_operation, "cas": on_operation}, start)
