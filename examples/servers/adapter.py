"""What the adapters share: Maelstrom's protocol on stdin and stdout, and a server as a child."""
import json
import os
import subprocess
import sys
import threading
import time
import traceback
from typing import Any, Callable, TypeVar

Body = dict[str, Any]
Result = TypeVar("Result")

TIMEOUT, UNAVAILABLE, NO_KEY, MISMATCH, CONFLICT = 0, 11, 20, 22, 30
ANSWER_WITHIN = 4  # seconds

current = threading.local()  # has the request that a thread works on


class Refusal(Exception):
    """An error for the client. With any code but TIMEOUT, the operation has not happened and never will."""

    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


def require(present: object, packages: str) -> None:
    """Ends the node with the command that installs these packages, unless what it needs of them is present."""
    if not present:
        sys.exit(f"A package is missing. Install it with: sudo apt install {packages}")


def step(text: str) -> None:
    """Tells eddy what this thread has just done for its request. The transcript of a failure shows it."""
    sys.stderr.write(f"step {current.request['src']} {current.request['body']['msg_id']} {text}\n")


def retry(attempt: Callable[[], Result], *errors: type[Exception]) -> Result:
    """Repeats an attempt until it raises none of these errors."""
    while True:
        try:
            return attempt()
        except errors:
            time.sleep(0.1)


def spawn(*command: str, **how: Any) -> None:
    """Starts a server that logs to stderr, with further arguments for Popen. If it ends, so does the node."""
    child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=sys.stderr, **how)
    threading.Thread(target=lambda: os._exit(child.wait() or 1), daemon=True).start()


def serve(start: Callable[[str, list[str]], None], handle: Callable[[Body], Body], drop_late: bool = False) -> None:
    """Calls start(node_id, node_ids) for init, and handle(body) for any other request, each in a thread of its own.
    Set drop_late if handle() has no time-out of its own."""
    printing = threading.Lock()

    def start_or_end(body: Body) -> None:
        try:
            start(body["node_id"], body["node_ids"])
        except BaseException as error:
            print(error if isinstance(error, SystemExit) else traceback.format_exc().rstrip(), file=sys.stderr)
            os._exit(1)

    def answer(request: Body) -> None:
        current.request = request
        body, began = request["body"], time.monotonic() if drop_late else 0
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        try:
            if body["type"] == "init":
                start_or_end(body)
            else:
                reply.update(handle(body))
        except Refusal as refusal:
            reply.update(type="error", code=refusal.code, text=str(refusal))
        except OSError as error:
            reply.update(type="error", code=TIMEOUT, text=str(error))
        if drop_late and body["type"] != "init" and time.monotonic() - began > ANSWER_WITHIN:
            return  # The client may be gone.
        with printing:
            print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)

    for line in sys.stdin:
        threading.Thread(target=answer, args=[json.loads(line)], daemon=True).start()
