"""What the adapters share: Maelstrom's protocol on stdin and stdout, and a server as a child."""
import json
import os
import subprocess
import sys
import threading
from typing import Any, Callable

Body = dict[str, Any]

TIMEOUT, UNAVAILABLE, NO_KEY, MISMATCH = 0, 11, 20, 22


class Refusal(Exception):
    """An error for the client. With any code but TIMEOUT, the operation has not happened and never will."""

    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


def spawn(*command: str) -> None:
    """Starts a server that logs to stderr. If it ends, so does the node."""
    child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=sys.stderr)
    threading.Thread(target=lambda: os._exit(child.wait() or 1), daemon=True).start()


def serve(start: Callable[[str, list[str]], None], handle: Callable[[Body], Body]) -> None:
    """Calls start(node_id, node_ids) for init, and handle(body) for any other request, each in a thread of its own."""
    printing = threading.Lock()

    def answer(request: Body) -> None:
        body = request["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        try:
            if body["type"] == "init":
                start(body["node_id"], body["node_ids"])
            else:
                reply.update(handle(body))
        except Refusal as refusal:
            reply.update(type="error", code=refusal.code, text=str(refusal))
        except OSError as error:
            reply.update(type="error", code=TIMEOUT, text=str(error))
        with printing:
            print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)

    for line in sys.stdin:
        threading.Thread(target=answer, args=[json.loads(line)], daemon=True).start()
