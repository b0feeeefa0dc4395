#!/usr/bin/env python3
"""facts.py FOLDER: checks the facts of the finding on stdin against the history and the messages of its run.

The folder is a run that eddy or Maelstrom has stored. The facts are the rows, nodes, values and orders that the finding
names. They come from its named sentences (tests/README.md), and from explanation.json if there is one. This script finds
the operation of a row by itself, and never asks eddy which one it means.
"""
import json
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "sentences"))
from screen import Screen
from sentences import regex
from stored import Run, from_edn, is_client

NODE = r"\bn\d+\b"
VALUE = r'-?\d+|"[^"]*"'


def contains(whole, part):
    if isinstance(whole, (list, dict)) and whole != part:
        return any(contains(item, part) for item in (whole.values() if isinstance(whole, dict) else whole))
    return whole == part and type(whole) is type(part)


class Facts:
    def __init__(self, screen, folder, run=None):
        self.screen, self.text = screen, screen.sentences
        self.run = run or (Run(folder) if Path(folder, "messages.jsonl").exists() else None)
        history, explanation = Path(folder, "history.edn"), Path(folder, "explanation.json")
        self.history = self.run.history if self.run else from_edn(history.read_text("utf-8")) if history.exists() else []
        self.data = json.loads(explanation.read_text("utf-8")) if explanation.exists() else {"finding": {}, "rows": []}
        self.ops = [op for op in self.history if op["process"] != "nemesis"]
        self.starts, invoked = {}, {}  # by the index of a completion
        for op in self.ops:
            if op["type"] == "invoke":
                invoked[op["process"]] = op
            else:
                self.starts[op["index"]] = invoked.pop(op["process"], op)
        self.by_index = {op["index"]: op for op in self.history}

    # ---- a row ---------------------------------------------------------------------------------------------------------

    def exchange(self, number):
        """Returns the sender, the receivers, and the type or function that a row shows. None: it shows no request."""
        assert int(number) in self.screen.by_number, f"row {number} is cited, but not shown"
        said = re.match(r"(process \d+|\S+)(?: -> (\S+))? (\S+)", self.screen.by_number[int(number)].text)
        return (said[1], said[2] or "", said[3]) if said and (said[2] or said[1].startswith("process")) else None

    def request(self, number):
        row = next((row for row in self.data["rows"] if row.get("row") == int(number)), {})
        return self.run.messages[row["messages"][0]] if self.run and "messages" in row else None

    def follows(self, later, earlier):
        """Whether the reply in one row came after that in another. Without messages, only their beginnings are known."""
        a, b = self.request(earlier), self.request(later)
        return (a.reply or a).place < (b.reply or b).place if a and b else int(earlier) < int(later)

    def invoked_before(self, reply):
        return [op for op in self.ops if op["type"] == "invoke" and (reply is None or op["time"] < reply.time)]

    # ---- any finding -----------------------------------------------------------------------------------------------------

    def check_citations(self):
        """The words before a citation name the node and the kind of request of that row, if they name any."""
        types = {m.type for m in self.run.messages.values() if is_client(m.src)} if self.run else set()
        kinds = {kind.split("_")[0] for kind in types - {None, "init"}}
        for clause, number in re.findall(r"(.*?) \(row (\d+)\)", self.text):
            clause, exchange = re.split(r"[.:] |, but |, and ", clause)[-1], self.exchange(number)
            if not exchange or not is_client(exchange[0]):
                continue
            nodes = re.findall(rf"\b[Aa]t ({NODE})", clause)
            assert not nodes or exchange[1] in nodes, f"row {number} is at {exchange[1]}: {clause}"
            named = kinds & set(re.findall(r"^(?:At \S+ )?(?:[Aa]n?|One|[Tt]he final|[Tt]he last) (\w+)", clause))
            is_part = named <= {op["f"] for op in self.ops} and exchange[2] not in {op["f"] for op in self.ops}
            assert not named or exchange[2].split("_")[0] in named or is_part, f"row {number} is a {exchange[2]}: {clause}"

    def check_restarts(self):
        endings = [op for op in self.history if op["process"] == "nemesis" and op["f"] in ("kill", "start-disk")]
        for row in self.screen.rows:
            if said := re.fullmatch(rf"({NODE}) restarts", row.text):
                assert any(said[1] in json.dumps(op["value"]) for op in endings), f"nothing has ended {said[1]}"

    def check_data(self):
        """The wrong answer has the actual value. A value that is followed was written by its operation."""
        finding = self.data["finding"]
        wrong, followed = self.by_index.get(finding.get("wrong")), finding.get("followed", {})
        if wrong and wrong["type"] == "ok" and finding.get("actual") is not None:
            assert contains(wrong["value"], finding["actual"]), f"operation {wrong['index']} lacks the actual value"
        if "write" in followed:
            write = self.by_index[followed["write"]]
            assert write["type"] != "fail" and contains(self.starts.get(write["index"], write)["value"], followed["value"]), \
                f"operation {write['index']} has not written {followed['value']}"
        for row in self.data["rows"]:
            m, op = self.request(row.get("row", 0)), self.by_index.get(row.get("operation"))
            if m and op and is_client(m.src) and m.type != "init":
                end = self.run.ends.get(op["index"], {"time": m.time})
                assert op["time"] <= m.time <= end["time"], f"row {row['row']} is not of operation {op['index']}"

    # ---- single sentences ------------------------------------------------------------------------------------------------

    def was_added(self, value, how=None, **_):
        adds = [op for op in self.ops if op["f"] != "read" and contains(op["value"], json.loads(value))]
        return any(op["type"] == "ok" for op in adds) if how == "acknowledged" else bool(adds)

    def is_unwritten(self, node, value, key=None):
        replies = [m for m in (self.run.messages.values() if self.run else ()) if m.src == node and m.request and
                   is_client(m.dest) and contains(m.fields, json.loads(value))]
        if not replies:
            return True
        writes = [op["value"] for op in self.invoked_before(replies[0]) if op["f"] in ("write", "add", "broadcast")]
        return json.loads(value) not in writes and (key is None or [json.loads(key), json.loads(value)] not in writes)

    def is_never_written(self, value):
        return not any(op["f"] != "read" and contains(op["value"], json.loads(value)) for op in self.ops)

    def has_no_reply(self, node, kind, row):
        m = self.request(row)
        is_given_up = m and m.reply and m.reply.type == "error" and m.reply.body.get("code") == 0
        return self.exchange(row)[1:] in ((node, kind), ("", kind)) and (not m or not m.reply or is_given_up)

    def never_succeeded(self, kind):
        return not any(op["f"] == kind and op["type"] == "ok" for op in self.ops)

    def is_result(self, row, kind):
        """A request may be a part of an operation that has another name."""
        asked = self.exchange(row)[2]
        return asked == kind or asked not in {op["f"] for op in self.ops}

    def tests(self):
        row = r"\(row (?P<{}>\d+)\)".format
        return {
            rf"<<missing-value value=(?P<value>{VALUE}) how=(?P<how>[a-z ]+) node=\S+>>": self.was_added,
            rf"<<missing-value-seen value=(?P<value>{VALUE}) how=(?P<how>acknowledged|read once)[^.]*>>": self.was_added,
            rf"[Vv]alue (?P<value>{VALUE}) is missing at": self.was_added,
            rf"{row('earlier')}\. A read at \S+ still lacked [^(]* {row('later')}": self.follows,
            rf"lacks it {row('later')}\. An earlier read [^(]* {row('earlier')}": self.follows,
            rf"{row('earlier')}\. After that, [^.]* {row('later')}": self.follows,
            rf"(?P<node>{NODE}) <<unwritten-value value=(?P<value>{VALUE}) again=\S+>>": self.is_unwritten,
            rf"(?P<node>{NODE}) <<unwritten-value-of-key key=(?P<key>{VALUE}) value=(?P<value>{VALUE}) again=\S+>>": self.is_unwritten,
            rf"\bbut (?:no client sent )?(?P<value>{VALUE})(?:\.| was never written)": self.is_never_written,
            rf"<<never-replied node=(?P<node>{NODE}) request=an? (?P<kind>\S+)>> {row('row')}": self.has_no_reply,
            r"[Nn]o (?P<kind>\S+) ever succeeded": self.never_succeeded,
            r"<<none-answered>>": lambda: all(op["type"] != "ok" for op in self.ops),
            rf"never replied to [^.]* {row('row')}.* As a result, no (?P<kind>\S+) ever": self.is_result,
        }

    def check(self):
        self.check_citations()
        self.check_restarts()
        self.check_data()
        for pattern, holds in self.tests().items():
            for said in re.finditer(regex(pattern), self.text):
                assert holds(**said.groupdict()), f"this is false: {said[0]}"


if __name__ == "__main__":
    try:
        Facts(Screen(sys.stdin.read()), sys.argv[1]).check()
    except AssertionError as error:
        sys.exit(error)
