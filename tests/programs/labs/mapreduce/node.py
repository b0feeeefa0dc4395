"""A solution of the lab mapreduce that is unlike the paper. MISTAKE names a mistake to plant.

Workers push their counts to the reducers, and keep nothing. A job runs in rounds. If a round is overdue, the next one
does the whole job again, with the workers that have said "here" in the last one.
"""
import random
import zlib
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

import helper
from helper import Body

MISTAKE = ""
SLACK_MS = 150  # for messages, and for the tasks of other jobs. It grows with each round
GIVE_UP_MS = 4000


@dataclass
class Round:
    client: str
    request: Body
    began: int  # of the job
    number: int
    reducers: list[str]
    here: set[str] = field(default_factory=set)
    sums: list[tuple[str, Body]] = field(default_factory=list)


rounds: dict[str, Round] = {}  # by name: those that this node coordinates
parts: dict[str, list[tuple[Any, Body]]] = {}  # by the name of a round: what this node has got as a reducer
free_at = 0
names = 0


def words_of(text: str) -> list[str]:
    if MISTAKE == "empty-word":
        return text.split(" ")
    return sorted(set(text.split())) if MISTAKE == "once-per-split" else text.split()


# ---- the worker


def on_plan(src: str, plan: Body) -> None:
    global free_at
    helper.send(src, {"type": "here", "round": plan["round"]})
    for number, text in plan["splits"]:
        start = helper.now if MISTAKE == "maps-all-at-once" else max(free_at, helper.now)
        free_at = start + (0 if MISTAKE == "does-not-wait" else plan["ms"])
        task = text if MISTAKE == "tasks-by-text" else number
        helper.after(free_at - helper.now, lambda task=task, text=text: push(src, plan, task, text))


def push(coordinator: str, plan: Body, task: Any, text: str) -> None:
    reducers = plan["reducers"]
    for place, reducer in enumerate(reducers):
        counts = Counter(word for word in words_of(text) if zlib.crc32(word.encode()) % len(reducers) == place)
        helper.send(reducer, {"type": "part", "round": plan["round"], "coordinator": coordinator, "task": task,
                              "tasks": plan["tasks"], "counts": counts})


def add_up(pieces: list[tuple[Any, Body]]) -> Counter[str]:
    total: Counter[str] = Counter()
    for _, counts in pieces:
        total.update(counts)
    return total


def on_part(src: str, part: Body) -> None:
    name = part["round"]
    if name not in parts:
        parts[name] = []
        helper.after(GIVE_UP_MS, lambda: parts.pop(name))
    got = parts[name]
    if MISTAKE != "counts-parts" and any(task == part["task"] for task, _ in got):
        return
    got.append((part["task"], part["counts"]))
    if len(got) == part["tasks"]:
        helper.send(part["coordinator"], {"type": "sum", "round": name, "counts": add_up(got)})


# ---- the coordinator


def others() -> list[str]:
    return [node for node in helper.nodes if node != helper.me]


def begin_round(client: str, request: Body, began: int, number: int, workers: list[str]) -> None:
    global names
    names += 1
    name = str(names) if MISTAKE == "shared-names" else f"{helper.me}-{random.getrandbits(40)}"
    workers = workers[:1] if MISTAKE == "one-worker" else random.sample(workers, len(workers))
    reducers = [helper.me] if MISTAKE == "no-shuffle" else workers[:3]
    rounds[name] = Round(client, request, began, number, reducers)
    splits = list(enumerate(request["splits"]))
    for node in others():
        share = splits[workers.index(node)::len(workers)] if node in workers else []
        helper.send(node, {"type": "plan", "round": name, "ms": request["ms"], "splits": share, "tasks": len(splits),
                           "reducers": reducers})
    slack = 2000 if MISTAKE == "waits-long" else SLACK_MS * number
    if MISTAKE != "waits-for-ever":
        helper.after(request["ms"] * -(-len(splits) // len(workers)) + slack, lambda: on_overdue(name))


def on_overdue(name: str) -> None:
    last = rounds.pop(name, None)
    if last is not None and helper.now - last.began < GIVE_UP_MS:
        workers = others() if MISTAKE == "asks-the-same" else sorted(last.here) or others()
        if MISTAKE == "answers-with-what-it-has":
            helper.reply(last.client, last.request, {"type": "job_ok", "counts": add_up(last.sums)})
        elif MISTAKE == "refuses-when-overdue":
            helper.reply(last.client, last.request, {"type": "error", "code": 11})
        elif MISTAKE == "does-the-rest-itself":
            count_alone(last.client, last.request)
        else:
            begin_round(last.client, last.request, last.began, last.number + 1, workers)


def on_here(src: str, body: Body) -> None:
    if body["round"] in rounds:
        rounds[body["round"]].here.add(src)


def on_sum(src: str, body: Body) -> None:
    this = rounds.get(body["round"])
    if this is None or (MISTAKE != "counts-sums" and any(reducer == src for reducer, _ in this.sums)):
        return
    this.sums.append((src, body["counts"]))
    if len(this.sums) == len(this.reducers):
        del rounds[body["round"]]
        if helper.now - this.began < GIVE_UP_MS:
            helper.reply(this.client, this.request, {"type": "job_ok", "counts": add_up(this.sums)})


def count_alone(client: str, request: Body) -> None:
    counts = Counter(word for text in request["splits"] for word in words_of(text))
    helper.reply(client, request, {"type": "job_ok", "counts": counts})


def on_job(src: str, body: Body) -> None:
    if not others() or not body["splits"] or MISTAKE == "counts-alone":
        count_alone(src, body)
    else:
        begin_round(src, body, helper.now, 1, others())


helper.run({"job": on_job, "plan": on_plan, "here": on_here, "part": on_part, "sum": on_sum})
