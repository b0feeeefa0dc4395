"""The part of facts.py that compares the faults among the rows with those of the history."""
import re
from typing import NamedTuple

from stored import FAULTS, NODE, seconds, targets

WORDS = {"kill": r"(is|are) killed", "pause": r"(is|are) paused", "start-partition": r"^a partition"}


class Fault(NamedTuple):
    f: str
    begins: int  # the nemesis announces it
    done: int  # the nemesis reports its result
    until: float  # it lasts at least that long
    nodes: set


def nodes_of(op):
    """Maelstrom also lists the nodes that it has missed. A fault of one message has its sender and its receiver."""
    hit = targets(op)
    if op["f"] in ("kill", "pause"):
        return {node for node, result in hit.items() if result in ("killed", "paused")}
    if not hit and isinstance(op["value"], list):
        return {item for item in op["value"][:2] if re.fullmatch(NODE, str(item))}
    return {*hit, *(node for how in hit.values() if isinstance(how, list) for node in how if isinstance(node, str))}


def faults_of(history):
    """The nemesis writes each event twice."""
    ops, faults, intent = [op for op in history if op["process"] == "nemesis" and "time" in op], [], None
    for place, op in enumerate(ops):
        is_result = intent is not None and intent["f"] == op["f"]
        if is_result and op["f"] in FAULTS and nodes_of(op):
            stop = next((later["time"] for later in ops[place:] if later["f"] not in FAULTS or later["f"] == "release"), float("inf"))
            faults.append(Fault(op["f"], intent["time"], op["time"], stop if FAULTS[op["f"]][1] else op["time"], nodes_of(op)))
        intent = None if is_result else op
    return faults


def check_times(row, faults):
    for f in (f for f, words in WORDS.items() if re.search(words, row.text)):
        same = [fault for fault in faults if fault.f == f and seconds(fault.begins) == row.time]
        assert same, f"no such fault begins at the time of row {row.number}"
        named = set(re.findall(NODE, row.text))
        same = [fault for fault in same if named == fault.nodes or (" others" in row.text and named < fault.nodes)]
        assert same, f"the fault in row {row.number} hits other nodes"
        said = re.search(r"takes effect by (\S+ s)", row.text)
        assert any(seconds(fault.done) == said[1] if said else fault.done - fault.begins < 10**6 for fault in same), \
            f"the fault in row {row.number} takes effect at another time"


def check_fault_rows(screen, history):
    """A fault has the time at which it begins. None is missing that hits a witness's node between the witnesses."""
    faults, timed = faults_of(history), [row for row in screen.rows if row.time != "set-up"]
    shown = [row for row in timed if row.number and not re.match(r"process \d|\S+ -> ", row.text)]
    for row in shown if history else ():
        check_times(row, faults)
    witnesses = [row for row in timed if row.is_witness]
    times = [float(row.time[:-2]) * 1e9 for row in witnesses]
    ends = (re.match(r"(?:process )?\S+(?: -> \S+)?", row.text)[0] for row in witnesses)
    nodes = set(re.findall(NODE, " ".join(ends)))
    for fault in faults:
        if fault.nodes & nodes and fault.begins < max(times) - 10**6 and fault.until > min(times) + 10**6:
            assert any(row.time == seconds(fault.begins) for row in shown), \
                f"the {fault.f} at {seconds(fault.begins)} is left out"
