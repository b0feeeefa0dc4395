"""Your node for the lab lin-kv-shards. README.md has the task, and TASKS.md explains the helper."""
from typing import Any

import helper
from helper import Body

SHARDS = 12


def groups() -> list[list[str]]:
    """The first node is the controller. The others form groups of one, or of three if there are enough of them."""
    size = 3 if len(helper.nodes) >= 7 else 1
    return [helper.nodes[first:first + size] for first in range(1, len(helper.nodes), size)]


def start(records: list[Any]) -> None:
    """Called first, and again after a kill, with the records that this node has stored."""


def on_operation(src: str, body: Body) -> None:
    """A read, a write or a cas, for the owner of the shard body["key"] % SHARDS."""
    helper.reply(src, body, {"type": "error", "code": 10, "text": "the store is not written yet"})


def on_change(src: str, body: Body) -> None:
    """An add_member or a remove_member for the group of body["node_id"]. The controller performs it."""
    helper.reply(src, body, {"type": "error", "code": 10, "text": "changes are not written yet"})


helper.run({"read": on_operation, "write": on_operation, "cas": on_operation,
            "add_member": on_change, "remove_member": on_change}, start)
