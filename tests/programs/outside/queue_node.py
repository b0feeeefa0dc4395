"""A node for examples/queue on the labs' helper: the first node owns the queue. Its first argument may plant a bug."""
import sys
from typing import Any

import helper

Body = dict[str, Any]
BUG = sys.argv[1] if len(sys.argv) > 1 else ""
RARELY = 7  # a bug strikes at one element in so many
queue: list[int] = []
repeated: set[int] = set()


def error(code: int) -> Body:
    return {"type": "error", "code": code, "text": "no"}


def strikes(bug: str, element: int) -> bool:
    return BUG == bug and element % RARELY == 0


def enqueue(element: int) -> Body:
    if BUG == "refuses-enqueues":
        return error(11)
    if not strikes("loses", element):
        queue.append(element)
    return error(11) if strikes("denies", element) else {"type": "enqueue_ok"}


def dequeue() -> Body:
    if BUG == "doubts-dequeues":
        return error(0)
    if not queue or BUG == "always-empty":
        return error(20)
    if queue[0] not in repeated and (strikes("duplicates", queue[0]) or strikes("hides", queue[0])):
        repeated.add(queue[0])
        return error(20) if BUG == "hides" else {"type": "dequeue_ok", "element": queue[0]}
    if strikes("drops", queue[0]):
        queue.pop(0)
        return error(11)
    element = queue.pop(1 if len(queue) > 1 and strikes("reorders", queue[1]) else 0)
    return {"type": "dequeue_ok", "element": str(element) if BUG == "quotes" else element}


def perform(request: Body) -> Body:
    if BUG == "only-errors":
        return error(11)
    return enqueue(request["element"]) if request["type"] == "enqueue" else dequeue()


def on_request(client: str, request: Body) -> None:
    if helper.me == helper.nodes[0] or BUG == "islands":
        helper.reply(client, request, perform(request))
    else:
        helper.send(helper.nodes[0], {"type": "forward", "client": client, "request": request})


def on_forward(src: str, body: Body) -> None:
    helper.send(src, {**body, "type": "result", "reply": perform(body["request"])})


def on_result(src: str, body: Body) -> None:
    helper.reply(body["client"], body["request"], body["reply"])


helper.run({"enqueue": on_request, "dequeue": on_request, "forward": on_forward, "result": on_result})
