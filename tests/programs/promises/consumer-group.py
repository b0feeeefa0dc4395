#!/usr/bin/env python3
"""A node for consumer-group with a mode for each promise of the workload's README. hub.py says how to run it."""
import hub
from hub import MALFORMED, MODE, UNSEEN

AT_MOST, AT_LEAST = "--consistency-models=at-most-once", "--consistency-models=at-least-once"
RIGHT = "valid"  # in place of an error: another way to keep the promise
MODES = {
    "lags": (RIGHT, "a result comes 8 s after its record"),
    "drips": (RIGHT, "a log grows by one result every 2 s"),
    "one-by-one": (RIGHT, "a fetch returns one result"),
    "null-results": (RIGHT, "returns null for no results, as Go does"),
    "idle": ("missing-result", "writes no result"),
    "idle-at-most": ("missing-result", "the same", AT_MOST),
    "idle-at-least": ("missing-result", "the same", AT_LEAST),
    "loses": ("missing-result", "skips one record"),
    "loses-at-most": ("missing-result", "the same, without the excuse of a fault", AT_MOST),
    "loses-at-least": ("missing-result", "the same", AT_LEAST),
    "loses-excused": (UNSEEN, "the same, with faults that did not cause it", AT_MOST, "--nemesis=clock"),
    "stops": ("missing-result", "stops for good while there are faults", AT_MOST, "--nemesis=clock"),
    "waits": ("late-result", "writes nothing for the first 25 s"),
    "twice": ("repeated-result", "writes one result twice"),
    "twice-at-most": ("repeated-result", "the same", AT_MOST),
    "twice-at-least": (RIGHT, "the same", AT_LEAST),
    "endless": ("unknown", "repeats its first result for ever", AT_LEAST),
    "overtakes": ("reordered-results", "holds one record back for 3 s"),
    "overtakes-at-least": ("reordered-results", "the same", AT_LEAST),
    "overtakes-at-most": (RIGHT, "the same", AT_MOST),
    "copies": ("invented-result", "does not process the records"),
    "invents": ("invented-result", "adds a result of its own"),
    "misplaces": ("invented-result", "writes one result to another partition"),
    "refused-record": ("invented-result", "processes a record that it refuses"),
    "own-order": ("changed-result", "one node shows pairs of results the other way round", AT_MOST),
    "stale-node": ("shrunken-log", "one node shows the logs of 3 s ago"),
    "no-fetches": ("always-refused", "refuses all fetches"),
    "counts-results": (MALFORMED, "returns the number of results"),
}
KIND = MODE.removesuffix("-at-most").removesuffix("-at-least").removesuffix("-excused")
ODD = 30  # the number of the record that a mode treats wrongly
logs = [[], [], [], []]  # of (time, result)
count = 0


def produce(partition, record):
    global count
    count += 1
    now, log, result = hub.seconds(), logs[partition], record.upper()
    times = {"lags": now + 8, "drips": max([now] + [time + 2 for time, _ in log]), "waits": max(now, 25)}
    entries = [(times.get(KIND, now), record if KIND == "copies" else result)]
    if KIND == "idle" or KIND == "stops" and count >= ODD:
        entries = []
    if count == ODD:
        entries = {"loses": [], "twice": 2 * entries, "overtakes": [(now + 3, result)],
                   "invents": entries + [(now, "R0")]}.get(KIND, entries)
        log = logs[partition - 1] if KIND == "misplaces" else log
    log += entries
    log.sort(key=lambda entry: entry[0])
    return hub.error(11) if KIND == "refused-record" and count == ODD else {}


def fetch(partition, offset, is_last_node):
    age = 3 if KIND == "stale-node" and is_last_node else 0
    shown = [result for time, result in logs[partition] if time <= hub.seconds() - age]
    if KIND == "own-order" and is_last_node and len(shown) > 1:
        shown[:2] = shown[1::-1]
    results = shown[offset:]
    return {"one-by-one": results[:1], "null-results": results or None, "counts-results": len(results),
            "endless": 1000 * shown[:1]}.get(KIND, results)


def serve(request, entry):
    if request["type"] == "produce":
        return produce(request["partition"], request["record"])
    if KIND == "no-fetches":
        return hub.error(11)
    return {"results": fetch(request["partition"], request["offset"], entry == hub.nodes[-1])}


hub.run(serve, MODES)
