#!/usr/bin/env python3
"""A node for mapreduce with a mode for each promise of workloads/mapreduce/README.md. hub.py says how to run it."""
from collections import Counter

import hub
from hub import MALFORMED, MODE, STUCK, UNSEEN, error

MODES = {
    "drops-split": ("wrong-count", "leaves out the eighth split"),
    "repeats-split": ("wrong-count", "counts the first split twice"),
    "merges-equal-splits": ("wrong-count", "counts two splits with the same text once"),
    "empty-word": ("wrong-count", "finds a word in an empty split"),
    "glues-splits": ("wrong-count", "joins the splits without a space"),
    "once-a-split": ("wrong-count", "counts a word once in each split"),
    "keeps-counts": ("wrong-count", "adds the counts of the job before"),
    "no-counts": ("wrong-count", "answers without a word"),
    "quoted-counts": (MALFORMED, "gives counts as strings"),
    "busy-for-long-jobs": ("refused-request", "gives error 11 to a job with more than four splits"),
    "busy-elsewhere": ("refused-request", "gives error 11 at all nodes but the first"),
    "last-node-busy": (STUCK, "gives error 11 at the last node", "--time-limit 1 --liveness 10"),
    "lower-case": (UNSEEN, "takes capital letters for small ones"),
    "any-white-space": (UNSEEN, "also separates words at tabs and new lines"),
}
last = Counter()


def words(split):
    if MODE == "empty-word":
        return split.split(" ")
    if MODE == "any-white-space":
        return split.split()
    found = [word.lower() if MODE == "lower-case" else word for word in split.split(" ") if word]
    return sorted(set(found)) if MODE == "once-a-split" else found


def serve(request, entry):
    global last
    splits = request["splits"]
    if (MODE == "busy-for-long-jobs" and len(splits) > 4) or (MODE == "busy-elsewhere" and entry != hub.nodes[0]):
        return error(11)
    if MODE == "last-node-busy" and entry == hub.nodes[-1]:
        return error(11)
    splits = {
        "drops-split": splits[:7],
        "repeats-split": splits + splits[:1],
        "merges-equal-splits": sorted(set(splits)),
        "glues-splits": ["".join(splits)],
        "no-counts": [],
    }.get(MODE, splits)
    before, last = last, Counter(word for split in splits for word in words(split))
    if MODE == "quoted-counts":
        return {"counts": {word: str(count) for word, count in last.items()}}
    if MODE == "keeps-counts":
        return {"counts": before + last}
    return {"counts": {"unicorn": 0, **last}}  # a word with the count 0 is allowed


hub.run(serve, MODES)
