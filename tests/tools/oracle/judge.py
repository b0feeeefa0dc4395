"""Holds the changes that eddy shows for n1 against the log that the program has written itself.

Each change must be in the log of its step, with its name, its values and its lines, and under the row of that step.
Each logged write that has changed something must be shown.
"""
import collections
import json
import re

Write = collections.namedtuple("Write", "kind line name text")
TOKEN = re.compile(r'"[^"]*"|\'[^\']*\'|<[^>]*>|\.\.\.|[-\w.]+|\S')
CHANGE = re.compile(r"(?P<verb> = | gains | loses | now leads to | no longer leads to )(?P<new>.*?)(, was (?P<old>.*))?$")
BLANK = re.compile(r'0|NULL|false|""|<unset>|\w+_ZERO|190|-66|48830|-16706')  # the last are unset bytes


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
        return {} if token == "..." else {"": token}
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


class Step:
    """`values` and `orders` are what the log says of the variables; it brings them up to the end of the step."""

    def __init__(self, writes, values, orders):
        self.writes, self.before, self.after, self.orders = writes, dict(values), values, orders
        for write in writes:
            key, _, order = write.text.partition(" ")
            if write.kind == "value":
                values[write.name] = write.text
            elif write.kind == "gains":
                values[f"{write.name}[#{key}].key"] = key
                orders[write.name] = order.split()
            elif write.kind == "loses":
                orders[write.name].remove(key)
                for name in [name for name in values if is_part(name, f"{write.name}[#{key}]")]:
                    del values[name]
        self.changed = {name for name in {*self.before, *values} if self.before.get(name) != values.get(name)
                        and not all(BLANK.fullmatch(side.get(name, "0")) for side in (self.before, values))}

    def resolve(self, name):
        """The log knows the items of a container by their keys."""
        match = re.match(r"(.*?)\[(\d+)\]", name := name.replace("->", "."))
        if not match or match[1] not in self.orders:
            return name
        expect(int(match[2]) < len(self.orders[match[1]]), "there is no such item")
        return f"{match[1]}[#{self.orders[match[1]][int(match[2])]}]{name[match.end():]}"

    def check_values(self, name, text, truth):
        for rest, value in parse(TOKEN.findall(text)).items():
            logged = truth.get(name + rest)
            expect(value == logged or (logged is None and BLANK.fullmatch(value)), name + rest, "is", logged)

    def lines_of(self, name, verb, text):
        """Returns the lines that may be named for a change."""
        writes = [w for w in self.writes if is_part(w.name, name) or (w.kind == "makes" and is_part(name, w.name))]
        if verb != " = ":
            kind = "loses" if verb in (" loses ", " no longer leads to ") else "gains"
            return {w.line for w in writes if w.kind == kind and (w.text.split()[0] in text or "..." in text)}
        values = [write for write in writes if write.kind == "value" and write.name == name]
        lasting = [w for i, w in enumerate(values) if i == 0 or w.text != values[i - 1].text]
        return {lasting[-1].line} if lasting else {write.line for write in writes}

    def check(self, change):
        """Returns the name of what it shows."""
        name = self.resolve(change["name"])
        if change["text"].startswith("changed bytes"):
            lines = {write.line for write in self.writes if write.kind == "unnamed" and write.name == name}
        else:
            match = CHANGE.match(change["text"][len(change["name"]):])
            expect(match, "the log has nothing like it")
            is_loss = match["verb"] in (" loses ", " no longer leads to ")
            self.check_values(name, match["new"], self.before if is_loss else self.after)
            if match["old"]:
                expect(match["old"] != match["new"], "that is no change")
                self.check_values(name, match["old"], self.before)
            lines = self.lines_of(name, match["verb"], match["new"])
        expect(lines, "the step has no such write")
        named = {int(number) for number in re.findall(r"[: ](\d+)", change.get("place", ""))}
        expect(named <= lines, "the lines are", lines)
        return name

    def check_all(self, shown):
        names = []
        for change in shown.get("changed", []):
            try:
                names.append(self.check(change))
            except Mistake as mistake:
                raise Mistake(f"{change}: {mistake}") from None
        quiet = shown.get("quiet", "")
        for name in self.changed:
            expect(any(is_part(name, other) for other in names), name, "has changed, but is not shown in", shown)
        for write in self.writes:
            if write.kind == "unnamed":
                expect(write.name in names or shown.get("limit"), write, "is not mentioned in", shown)
            if write.kind in ("unnamed", "makes"):
                expect(not quiet.startswith(("changed nothing", "changed no global")), write, "gets", quiet)
        if sum(write.kind == "order" for write in self.writes) % 2 == 1:
            expect(quiet != "changed nothing", "the order has changed")
        if not self.writes and "after" in shown:
            expect(quiet.startswith(("changed nothing", "changed no global")) or shown.get("limit"), "it is", shown)


def judge(run):
    """Raises a Mistake, or returns the counts of the changes in a stored run, and of those with a line."""
    source = json.loads((run / "source.json").read_text())
    rows = [row for row in json.loads((run / "explanation.json").read_text())["rows"] if "state" in row]
    messages = {m["id"]: m["message"]["body"] for m in map(json.loads, (run / "messages.jsonl").open())}
    steps = {}
    expect("changes" in source, "eddy has no changes:", source.get("listing"))
    for step in source["changes"]:
        expect(step["node"] == "n1" or not step["changed"], "n0 writes nothing:", step)
        if step["node"] == "n1":
            number = messages[step["after"]]["step"] if "after" in step else 2 * round(step["time"] / 1e8) - 2
            expect(number not in steps, "step", number, "is there twice")
            steps[number] = {**step, "limit": source.get("limit", "")}
    values, orders, counts = {}, {}, collections.Counter()
    log = read_log((run / "node-logs" / "n1.log").read_text())
    expect(set(steps) <= {number for _, number, _ in log} and log, "the log lacks a step")
    for kind, number, writes in log:
        shown = steps.get(number, {"limit": source.get("limit", "")})
        expect(kind == "timer" or "after" in shown, "step", number, "is missing")
        Step(writes, values, orders).check_all(shown)
        under = [line["text"] for row in rows for line in row["state"]
                 if kind == "timer" or row.get("what") == f"pass {{step: {number}}}"]
        for change in shown.get("changed", []):
            expect(any(change["text"] in text for text in under), change, "is not under its row")
            counts.update(changes=1, lines="place" in change)
    return counts
