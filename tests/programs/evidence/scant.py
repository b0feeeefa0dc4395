#!/usr/bin/env python3
"""Cooperative nodes whose runs are easy to misjudge, for tests/scripts/more/evidence/. The argument is a mode."""
import itertools
import os
import random
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../search"))
import turns

MODE = sys.argv[1]
numbers, registers, elements = itertools.count(), {}, []
is_blind = random.random() < 0.7


def error(code):
    return {"type": "error", "code": code}


def generate(me, _):
    number = next(numbers)
    return {"id": {"objects": {"node": me, "number": number}, "equal-objects": {"number": number},
                   "mixed": [me, number] if number % 2 else f"{me}-{number}",
                   "surrogates": me + chr(0xD800 + number)}[MODE]}


def write(_, body):
    """`tires` refuses for good, and `naps` only until 7 s."""
    if MODE in ("tires", "naps") and turns.now > 2000 and (MODE == "tires" or turns.now < 7000):
        return error(11)
    registers[body["key"]] = body["value"]
    return {}


def cas(_, body):
    if registers.get(body["key"]) != body["from"]:
        return error(22 if body["key"] in registers else 20)
    registers[body["key"]] = body["to"]
    return {}


def add(_, body):
    if MODE == "stays-zero":
        return error(22) if body["delta"] else {}
    elements.append(body["element"])
    return {}


def read(_, body):
    """By chance, `moody` refuses its final reads, or has lost all elements by then."""
    if MODE == "stays-zero":
        return {"value": 0}
    if MODE == "moody":
        return {"value": elements} if turns.now < 5000 else error(11) if is_blind else {"value": []}
    return {"value": registers[body["key"]]} if body["key"] in registers else error(20)


def init(*_):
    if MODE == "timer":
        turns.after(150, lambda: 1 // 0)
    return {}


HANDLERS = {"init": init, "generate": generate, "write": write, "cas": cas, "add": add, "read": read,
            "echo": lambda _, body: {"echo": body["echo"]}}


def handle(message):
    me, body = message["dest"], message["body"]
    turns.send(me, message["src"],
               {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **HANDLERS[body["type"]](me, body)})


turns.run(handle)
