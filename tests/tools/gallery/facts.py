#!/usr/bin/env python3
"""facts.py FOLDER: checks the facts of the finding on stdin against the history and the messages of its run.

The folder is a run that eddy or Maelstrom has stored. The facts are the rows, nodes, values, orders and counts that the
finding names, what it says did not happen, and the faults among the rows. They come from its named sentences
(tests/README.md), and from explanation.json if there is one. This script finds the operation of a row by itself, and
never asks eddy which one it means. If the output has no rows, all of it counts as the finding.
"""
import json
import re
import sys
from itertools import takewhile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "sentences"))
from counts import Counts
from denials import Denials
from fault_rows import check_fault_rows
from screen import EXTENT, Screen, unwrapped
from sentences import regexes
from stored import NODE, VALUE, MaelstromRun, Run, contains, is_client, read_history

ROUNDING = 10**6  # of two times on the screen, in nanoseconds


class Words:
    """Output without rows."""

    def __init__(self, output):
        self.sentences, self.rows, self.by_number = unwrapped(output), [], {}


def read_run(folder):
    if Path(folder, "messages.jsonl").exists():
        return Run(folder)
    return MaelstromRun(folder) if Path(folder, "net-journal").is_dir() else None


class Facts(Counts, Denials):
    def __init__(self, screen, folder, run=None):
        self.screen, self.text = screen, screen.sentences
        self.folder, self.run = Path(folder), run or read_run(folder)
        self.messages = list(self.run.messages.values()) if self.run else []
        self.history = self.run.history if self.run else read_history(folder)
        explanation = Path(folder, "explanation.json")
        self.data = json.loads(explanation.read_text("utf-8")) if explanation.exists() else {"finding": {}, "rows": []}
        self.ops = [op for op in self.history if op["process"] != "nemesis"]
        self.starts, invoked = {}, {}  # by the index of a completion
        for op in self.ops:
            if op["type"] == "invoke":
                invoked[op["process"]] = op
            else:
                self.starts[op["index"]] = invoked.pop(op["process"], op)
        self.by_index = {op["index"]: op for op in self.history}
        self.ends = [op for op in self.ops if op["type"] != "invoke"]
        # The completions of the test itself, without eddy's questions after it.
        self.tested = list(takewhile(lambda op: not op.get("inspection?"), self.ends))
        self.requests = {row["row"]: self.run.messages[row["messages"][0]] for row in self.data["rows"]
                         if self.run and "messages" in row}
        if isinstance(self.run, MaelstromRun):
            self.find_requests()

    # ---- a row ---------------------------------------------------------------------------------------------------------

    def exchange(self, number):
        """Returns the sender, the receivers, and the type or function that a row shows. None: it shows no request."""
        assert int(number) in self.screen.by_number, f"row {number} is cited, but not shown"
        said = re.match(r"(process \d+|\S+)(?: -> (\S+))? (\S+)", self.screen.by_number[int(number)].text)
        return (said[1], said[2] or "", said[3]) if said and (said[2] or said[1].startswith("process")) else None

    def request(self, number):
        return self.requests.get(int(number))

    def candidates(self, row):
        """Returns the messages that have the sender, the first receiver and the type of a row. None: it has no message."""
        if said := re.fullmatch(rf"({NODE}) restarts", row.text):
            return [m for m in self.messages if (m.dest, m.type) == (said[1], "init")]
        said = self.exchange(row.number)
        if not said or said[0].startswith("process"):
            return None
        return [m for m in self.messages if (m.src, m.dest) == (said[0], said[1].split(",")[0]) and m.type in (said[2], None)]

    def find_requests(self):
        """Maelstrom's journal has a clock of its own. One offset must lead from each row to a message."""
        rows = [(row.number, float(row.time[:-2]) * 1e9, self.candidates(row)) for row in self.screen.rows
                if row.number and row.time != "set-up"]
        rows = sorted((row for row in rows if row[2] is not None), key=lambda row: len(row[2]))
        if not rows:
            return
        fitting = []
        for origin in (m.time - int(rows[0][1]) for m in rows[0][2]):
            found = {number: min(all, key=lambda m: abs(m.time - origin - time)) for number, time, all in rows}
            if all(abs(found[number].time - origin - time) <= ROUNDING for number, time, _ in rows):
                fitting.append((origin, found))
        assert fitting, "the rows are not the messages of the journal"
        asked = next((m.time for m in self.messages if is_client(m.src) and m.type not in ("init", "topology")), 0)
        expected = asked - self.ops[0]["time"] if self.ops else 0  # a client sends soon after its invocation
        origin, self.requests = min(fitting, key=lambda one: abs(one[0] - expected))
        self.run.shift(origin)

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
        endings = [op for op in self.history if op["process"] == "nemesis" and op["f"] in ("kill", "start-disk", "aftermath")]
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
        replies = [m for m in self.messages if m.src == node and m.request and
                   is_client(m.dest) and contains(m.fields, json.loads(value))]
        if not replies:
            return True
        writes = [op["value"] for op in self.invoked_before(replies[0]) if op["f"] in ("write", "add", "broadcast")]
        return json.loads(value) not in writes and (key is None or [json.loads(key), json.loads(value)] not in writes)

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
            rf"never replied to [^.]* {row('row')}.* As a result, no (?P<kind>\S+) ever": self.is_result,
        }

    def check(self):
        self.check_citations()
        self.check_restarts()
        self.check_data()
        check_fault_rows(self.screen, self.history)
        tests = {**self.tests(), **self.counts(), **self.denials()}
        for pattern, holds in zip(regexes(*tests), tests.values()):
            for said in re.finditer(pattern.removeprefix(".*"), self.text):  # that would only cost time
                assert holds(**said.groupdict()), f"this is false: {said[0]}"


if __name__ == "__main__":
    try:
        output = sys.stdin.read()
        Facts(Screen(output) if re.search(EXTENT, output, re.M) else Words(output), sys.argv[1]).check()
    except AssertionError as error:
        sys.exit(error)
