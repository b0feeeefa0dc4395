#!/usr/bin/python3
"""lin-kv on PySyncObj, with its own TCP transport and a journal. Reads go through the log, too."""
import json
import threading
from typing import Any

from adapter import MISMATCH, NO_KEY, TIMEOUT, UNAVAILABLE, Body, Refusal, require, serve

try:
    from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated  # type: ignore
except ImportError:
    require(False, "python3-pysyncobj")

PORT = 4321


class Store(SyncObj):  # type: ignore
    def __init__(self, me: str, others: list[str]) -> None:
        super().__init__(me, others, SyncObjConf(journalFile="journal", connectionRetryTime=1, autoTick=False))
        self.values: dict[str, Any] = {}
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        """The library's own thread would end with the one that has handled init."""
        while True:
            self.doTick(0.05)

    @replicated  # type: ignore
    def apply(self, body: Body) -> Body:
        key = json.dumps(body["key"])
        if body["type"] != "write" and key not in self.values:
            return {"code": NO_KEY}
        if body["type"] == "read":
            return {"value": self.values[key]}
        if body["type"] == "cas" and self.values[key] != body["from"]:
            return {"code": MISMATCH}
        self.values[key] = body["value" if body["type"] == "write" else "to"]
        return {}


stores: list[Store] = []


def start(me: str, nodes: list[str]) -> None:
    stores.append(Store(f"{me}:{PORT}", [f"{node}:{PORT}" for node in nodes if node != me]))


def handle(body: Body) -> Body:
    if not stores or stores[0].getStatus()["leader"] is None:
        raise Refusal(UNAVAILABLE, "no leader is known")
    try:
        result: Body = stores[0].apply(body, sync=True, timeout=2)
    except SyncObjException as error:
        raise Refusal(TIMEOUT, f"PySyncObj: {error.errorCode}") from error
    if "code" in result:
        raise Refusal(result["code"], "the key does not have that value")
    return result


serve(start, handle)
