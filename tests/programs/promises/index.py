#!/usr/bin/env python3
"""A node for index with a mode for each promise of workloads/index/README.md. hub.py says how to run it."""
import hub
from hub import MALFORMED, MODE, UNSEEN

EVENTUAL = "--consistency-models=eventual"
RIGHT = "valid"  # in place of an error: another way to keep the promise
MODES = {
    "lags": ("missing-entry", "finds show the records of 3 s ago"),
    "lags-eventual": (RIGHT, "the same", EVENTUAL),
    "rebuilds": (RIGHT, "builds its index anew every 8 s", EVENTUAL),
    "flickers": (RIGHT, "hides a key for 1 s after each put, even if the attribute stays", EVENTUAL),
    "two-copies": (RIGHT, "every other find is stale", EVENTUAL),
    "lags-while-busy": ("missing-entry", "finds are 20 s late until the puts stop", EVENTUAL),
    "short-partial": (UNSEEN, "omits a key from 2 s to 5 s after its put", EVENTUAL),
    "first-three": ("missing-entry", "returns only three keys", EVENTUAL),
    "one-blind-node": ("missing-entry", "one node never lists one key", EVENTUAL),
    "no-return": ("missing-entry", "a key cannot come back to an attribute that it has left", EVENTUAL),
    "keeps-entries": ("outdated-entry", "never removes an entry", EVENTUAL),
    "removes-late": ("outdated-entry", "removes an entry after 1 s"),
    "prefix": ("invented-read", "also lists attributes that begin with the one in question", EVENTUAL),
    "refused-put": ("invented-read", "does a put that it refuses"),
    "entry-per-put": ("repeated-entry", "lists a key once for each put", EVENTUAL),
    "stale-get": ("outdated-record", "gets show the records of 3 s ago", EVENTUAL),
    "doubtful-put": ("contradicting-answers", "a put with an indefinite error never reaches the index", EVENTUAL),
    "no-finds": ("always-refused", "refuses all finds"),
    "null-keys": (RIGHT, "returns null for no keys, as Go does"),
    "counts-keys": (MALFORMED, "returns the number of keys"),
}
log = []  # of (time, key, attribute)
unindexed = set()


def records(age=0):
    return {key: attribute for time, key, attribute in log if time <= hub.seconds() - age}


def index(request):
    """Returns pairs of a key and an attribute."""
    now = hub.seconds()
    if MODE == "keeps-entries":
        return {put[1:] for put in log}
    if MODE == "removes-late":
        return records().items() | records(1).items()
    if MODE == "entry-per-put":
        current = records()
        return [put[1:] for put in log if current[put[1]] == put[2]]
    if MODE == "doubtful-put":
        return dict(put[1:] for put in log if put not in unindexed).items()
    ages = {"lags": 3, "lags-eventual": 3, "rebuilds": now % 8, "two-copies": 3 * (request["msg_id"] % 2),
            "lags-while-busy": 20 if log and now - log[-1][0] < 5 else 0}
    return records(ages.get(MODE, 0)).items()


def is_hidden(key, entry):
    times, _, attributes = zip(*(put for put in log if put[1] == key))
    age = hub.seconds() - times[-1]
    return {"flickers": age < 1, "short-partial": 2 < age < 5, "one-blind-node": key == "k9" and entry == hub.nodes[-1],
            "no-return": len(set(attributes[attributes.index(attributes[-1]):])) > 1}.get(MODE)


def find(request, entry):
    wanted = request["attribute"]
    keys = sorted(key for key, attribute in index(request)
                  if attribute == wanted or MODE == "prefix" and attribute.startswith(wanted))
    keys = [key for key in keys if not is_hidden(key, entry)]
    return {"first-three": keys[:3], "null-keys": keys or None, "counts-keys": len(keys)}.get(MODE, keys)


def serve(request, entry):
    if request["type"] == "get":
        return {"attribute": records(3 if MODE == "stale-get" else 0).get(request["key"])}
    if request["type"] == "find":
        return hub.error(11) if MODE == "no-finds" else {"keys": find(request, entry)}
    log.append((hub.seconds(), request["key"], request["attribute"]))
    if MODE in ("refused-put", "doubtful-put") and len(log) % 10 == 0:
        unindexed.add(log[-1])
        return hub.error(11 if MODE == "refused-put" else 13)
    return {}


hub.run(serve, MODES)
