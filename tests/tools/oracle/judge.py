"""Holds the changes that eddy shows for n1 against the log that the program has written itself.

Each change must be in the log of its step, with its name, its values and its lines, and under the row of that step. A
value that the log lacks must be a zero from the program's start or from calloc(3). Each logged write that has changed
something must be shown. So must all that a restart has forgotten.
"""
import collections
import copy
import json
import re

Write = collections.namedtuple("Write", "kind line name text")
TOKEN = re.compile(r'"[^"]*"|\'[^\']*\'|<[^>]*>|&[\w.]+\[\d+\]|\.\.\.|[-\w.]+|\S')
CHANGE = re.compile(r"(?P<verb> = | gains | loses | now leads to | no longer leads to | is gone| changed)"
                    r"(?P<new>.*?)(, was (?P<old>.*))?$")
ZERO = re.compile(r'0|NULL|false|""|\w+_ZERO')
NO_VALUE = ("...", "<pointer>", "<union>")


class Mistake(Exception):
    pass


def expect(condition, *words):
    if not condition:
        raise Mistake(" ".join(map(str, words)))


def read_log(text):
    """Returns the kind, the number and the writes of each step."""
    steps = []
    for fields in (line.split("\t") for line in text.splitlines()):
        if len(fields) == 2:
            steps.append((fields[0], int(fields[1]), []))
        elif len(fields) == 4:
            steps[-1][2].append(Write(fields[0], int(fields[1]), fields[2].replace("->", "."), fields[3]))
    return steps


def parse(tokens):
    """Returns the plain values in a value, by the names that lead to them."""
    token = tokens.pop(0)
    if token not in "[{":
        if tokens and tokens[0][0] == "'":  # a char is written as 120 'x'
            tokens.pop(0)
        return {} if token in NO_VALUE else {"": token}
    found, index = {}, 0
    while tokens[0] not in "]}":
        name = f"[{index}]"
        if token == "{" and tokens[0] == "[":
            name, tokens[:4] = f"[{tokens[1]}]", []
        elif tokens[1] == ":":
            name, tokens[:2] = f"[{tokens[0]}]" if tokens[0][0] in "\"'" else "." + tokens[0], []
        item = parse(tokens)
        name = f"[#{item['.key']}]" if ".key" in item else name
        found.update({name + rest: value for rest, value in item.items()})
        index += 1
        if tokens[0] == ",":
            tokens.pop(0)
    tokens.pop(0)
    return found


def is_part(name, whole):
    return name == whole or name.startswith((whole + ".", whole + "["))


class Variables:
    """What the log says of the variables at one moment."""

    def __init__(self):
        self.values, self.orders = {}, {}
        self.zeroed = {}  # of a block: the index from which on it has not been cleared
        self.on_heap, self.unnamed = set(), set()

    def forget(self, whole):
        self.values = {name: value for name, value in self.values.items() if not is_part(name, whole)}

    def take(self, write):
        key, _, order = write.text.partition(" ")
        if write.kind == "frees" or (write.kind == "makes" and self.values.get(write.name) == "<freed>"):
            self.forget(write.name)
        if write.kind in ("value", "frees"):
            self.values[write.name] = write.text
        elif write.kind == "makes":
            self.zeroed.setdefault(write.name, int(key))
        elif write.kind == "gains":
            self.values[f"{write.name}[#{key}].key"] = key
            self.orders[write.name] = order.split()
        elif write.kind == "loses":
            self.orders[write.name].remove(key)
            self.forget(f"{write.name}[#{key}]")
        elif write.kind in ("heap", "unnamed"):
            (self.on_heap if write.kind == "heap" else self.unnamed).add(write.name)

    def is_unwritten(self, name):
        for block, zeroed in self.zeroed.items():
            index = re.match(r"\[(\d+)\]", name[len(block):])
            if name != block and is_part(name, block) and (int(index[1]) if index else 0) >= zeroed:
                return True
        return False

    def check(self, name, text):
        for rest, value in parse(TOKEN.findall(text)).items():
            logged = self.values.get(name + rest)
            is_zero = logged is None and ZERO.fullmatch(value) and not self.is_unwritten(name + rest)
            expect(value == logged or is_zero, name + rest, "is", logged)

    def resolve(self, name):
        """The log knows the items of a container by their keys."""
        match = re.match(r"(.*?)\[(\d+)\]", name := name.replace("->", "."))
        if not match or match[1] not in self.orders:
            return name
        expect(int(match[2]) < len(self.orders[match[1]]), "there is no such item")
        return f"{match[1]}[#{self.orders[match[1]][int(match[2])]}]{name[match.end():]}"


class Step:
    """A restart has all the writes of the incarnation before it, and no lines."""

    def __init__(self, before, writes, is_restart, has_record):
        self.before, self.after = before, Variables() if is_restart else copy.deepcopy(before)
        self.writes, self.is_restart, self.has_record = writes, is_restart, has_record
        for write in writes:
            self.after.take(write)
        old, new = before.values, self.after.values
        self.changed = {name for name in {*old, *new} if old.get(name) != new.get(name)
                        and not all(ZERO.fullmatch(side.get(name, "0")) for side in (old, new))}

    def lines_of(self, name, verb, text):
        """Returns the lines that may be named for a change."""
        writes = [w for w in self.writes if is_part(w.name, name) or (w.kind != "value" and is_part(name, w.name))]
        if verb not in (" = ", " changed") and self.has_record:
            kind = "loses" if verb in (" loses ", " no longer leads to ") else "gains"
            return {w.line for w in writes if w.kind == kind and (w.text.split()[0] in text or "..." in text)}
        values = [write for write in writes if write.kind in ("value", "frees") and write.name == name]
        lasting = [w for i, w in enumerate(values) if i == 0 or w.text != values[i - 1].text]
        is_last = lasting and self.has_record and all(write.kind != "makes" for write in writes)
        return {lasting[-1].line} if is_last else {write.line for write in writes}

    def check(self, change):
        """Returns the name of what it shows."""
        name = self.after.resolve(change["name"])
        match = CHANGE.match(change["text"].removeprefix("memory behind ")[len(change["name"]):])
        expect(match, "the log has nothing like it")
        if match["new"]:
            is_loss = match["verb"] in (" loses ", " no longer leads to ")
            (self.before if is_loss else self.after).check(name, match["new"])
        if match["old"]:
            expect(match["old"] != match["new"], "that is no change")
            self.before.check(name, match["old"])
        if self.is_restart:
            known = (*self.before.values, *self.before.unnamed, *self.before.zeroed, *self.before.orders)
            expect(any(is_part(other, name) or is_part(name, other) for other in known), "it was never written")
            return name
        lines = self.lines_of(name, match["verb"], match["new"])
        expect(lines, "the step has no such write")
        named = {int(number) for number in re.findall(r"[: ](\d+)", change.get("place", ""))}
        expect(named <= lines, "the lines are", lines)
        return name

    def is_out_of_sight(self, name, shown):
        is_on_heap = any(is_part(name, block) for block in self.after.on_heap)
        return not self.has_record and is_on_heap and "checked build" in shown["limit"]

    def check_all(self, shown):
        names = []
        for change in shown.get("changed", []):
            try:
                names.append(self.check(change))
            except Mistake as mistake:
                raise Mistake(f"{change}: {mistake}") from None
        quiet = shown.get("quiet", "")
        for name in {*self.changed, *(write.name for write in self.writes if write.kind == "unnamed")}:
            expect(any(is_part(name, other) or is_part(other, name) for other in names)
                   or self.is_out_of_sight(name, shown), name, "has changed, but is not shown in", shown)
        for write in self.writes:
            if write.kind in ("unnamed", "makes") and not self.is_out_of_sight(write.name, shown):
                expect(not quiet.startswith(("changed nothing", "changed no global")), write, "gets", quiet)
        if sum(write.kind == "order" for write in self.writes) % 2 == 1:
            expect(quiet != "changed nothing", "the order has changed")
        if not self.writes and "after" in shown and not self.is_restart:
            expect(quiet.startswith(("changed nothing", "changed no global"))
                   or (not self.has_record and quiet.startswith("no change seen")), "it is", shown)


def judge(run, has_record):
    """Raises a Mistake, or returns the counts of the changes in a stored run, and of those with a line."""
    source = json.loads((run / "source.json").read_text())
    rows = [row for row in json.loads((run / "explanation.json").read_text())["rows"] if "state" in row]
    messages = {m["id"]: m["message"]["body"] for m in map(json.loads, (run / "messages.jsonl").open())}
    steps = {}
    expect("changes" in source, "eddy has no changes:", source.get("listing"))
    for step in source["changes"]:
        expect(step["node"] == "n1" or not step["changed"], "n0 writes nothing:", step)
        if step["node"] == "n1":
            number = messages[step["after"]].get("step", 0) if "after" in step else 2 * round(step["time"] / 1e8) - 2
            expect(number not in steps, "step", number, "is there twice")
            steps[number] = {**step, "limit": source.get("limit", "")}
    variables, counts = Variables(), collections.Counter()
    log = read_log((run / "node-logs" / "n1.log").read_text())
    expect(set(steps) <= {number for _, number, _ in log} and log, "the log lacks a step")
    for index, (kind, number, writes) in enumerate(log):
        shown = steps.get(number, {"limit": source.get("limit", "")})
        step = Step(variables, writes, kind == "start", has_record)
        variables = step.after
        if (index, kind) == (0, "start"):
            continue
        expect(kind != "message" or "after" in shown, "step", number, "is missing")
        step.check_all(shown)
        under = [line["text"] for row in rows for line in row["state"]
                 if kind != "message" or row.get("what") == f"pass {{step: {number}}}"]
        for change in shown.get("changed", []):
            expect(any(change["text"] in text for text in under), change, "is not under its row")
            counts.update(changes=kind != "start", lines="place" in change)
    return counts
