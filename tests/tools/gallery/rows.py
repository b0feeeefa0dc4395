#!/usr/bin/env python3
"""Checks that every row and figure of the explanation on stdin is found in the run's own log.

    rows.py FOLDER    for a stored run
    rows.py FILE      for a run that ends its process; the file has the output of --log-net-send --log-net-recv

This is a second implementation of docs/reference/why.md. explanation.json only splits a row into columns, and says which messages
it means. A note that this script does not know is an error. tests/scripts/more/verdicts/causes.py checks the experiments.
"""
import gc
import json
import re
import sys
from functools import cache
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "sentences"))
from facts import Facts
from screen import Screen, unwrapped
from sentences import regex
from stored import FAULTS, NODE, Message, Run, is_client, is_deadline, seconds, targets

TIME = r"(-?\d+\.\d{3} s)"

# The groups are sums, which no single row shows.
SUMS = [r"<<counter-sum sum=(-?\d+)>>", r"<<bank-total actual=(-?\d+) expected=(-?\d+).*?>>"]

to_json = json.JSONEncoder(ensure_ascii=False).encode


@cache
def written_key(key):
    return key if re.fullmatch(r"[A-Za-z][\w-]{0,63}", key, re.A) else to_json(key)


def written(value):
    if isinstance(value, Message):
        return f"{value.type} {written(value.fields)}" if value.fields else value.type
    if isinstance(value, dict):
        return "{" + ", ".join(f"{written_key(key)}: {written(item)}" for key, item in value.items()) + "}"
    return "[" + ",".join(map(written, value)) + "]" if isinstance(value, list) else to_json(value)


def squeezed(text):
    """A line may break at a space or after a comma, so spaces do not count."""
    return "".join(text.split())


def shows(text, value):
    """Whether the text is the value or the message. `...` stands for anything but a whole field of a message."""
    if not all(key in text for key in getattr(value, "fields", ())):
        return False
    pieces, whole = re.split(r"\.{3,}", squeezed(text)), squeezed(written(value))  # the data may have dots, too
    if len(pieces) == 1:
        return pieces[0] == whole
    end = len(pieces[0])  # a pattern would backtrack for hours on a text with many dots
    for piece in pieces[1:-1]:
        if (found := whole.find(piece, end + 1)) < 0:
            return False
        end = found + len(piece)
    return whole.startswith(pieces[0]) and whole.endswith(pieces[-1]) and end < len(whole) - len(pieces[-1])


def words(text):
    return set(re.findall(r"-?\w+", text))


def without_sums(seen):
    for said in (said for pattern in SUMS for said in re.finditer(regex(pattern), seen)):
        for start, end in said.regs[1:]:
            seen = seen[:start] + "_" * (end - start) + seen[end:]
    return seen


class Explanation:
    def __init__(self, screen, data, run):
        self.screen, self.data, self.run = screen, data, run
        self.rows = {row["row"]: row for row in data["rows"] if "row" in row}

    def requests(self, number):
        return [self.run.messages[i] for i in self.rows[int(number)].get("messages", [])]

    def operation(self, number):
        """Returns the invocation and the completion, or the start and the stop. A missing one is empty."""
        index = self.rows[int(number)].get("operation")
        return ({}, {}) if index is None else (self.run.history[index], self.run.ends.get(index, {}))

    def check(self):
        assert len(self.screen.rows) == len(self.data["rows"]), "the screen and the JSON differ in their rows"
        for number in map(int, re.findall(r"\brow (\d+)", self.screen.facts()) + self.screen.cited("ROWS")):
            assert number in self.rows, f"row {number} is cited, but not shown"
        for printed, row in zip(self.screen.rows, self.data["rows"]):
            try:
                self.check_row(printed, row)
            except AssertionError as error:
                raise AssertionError(f"row {printed.number}: {error}: {printed.text}") from None
        self.check_extent()
        self.check_gaps()
        self.check_finding()
        self.check_needs()
        self.check_cause()
        self.check_trail()

    # ---- rows --------------------------------------------------------------------------------------------------------

    def check_row(self, printed, row):
        text = "".join(row.get(column, "") for column in ("who", "what", "outcome"))
        assert squeezed(printed.text) == squeezed(text + (f"({row['notes']})" if "notes" in row else "")), "not as in JSON"
        assert (printed.number, printed.is_witness) == (row.get("row", 0), row["witness"]), "not as in JSON"
        place = row.get("place", "") if row["time"] >= 0 or row["witness"] else ""
        assert printed.place in (place, re.sub("^((?:after )?)[^:]*", r"\1", place)), "wrong place"
        assert printed.time == (seconds(row["time"]) if row["time"] >= 0 else "set-up"), "wrong time"
        if "messages" in row:
            self.check_messages(row, self.requests(row["row"]))
        elif "who" in row and "row" in row:
            self.check_operation(row, *self.operation(row["row"]))
        elif "row" in row:
            self.check_fault(row, *self.operation(row["row"]))

    def check_operation(self, row, op, end):
        assert op["index"] in self.run.history_rows and row["time"] == op["time"], "no such operation"
        assert row["who"] == f"process {op['process']} -> {op['node']}", "wrong process or node"
        assert shows(row["what"].removeprefix(op["f"]), op["value"]), "wrong request"
        assert shows(row["outcome"].removeprefix(end["type"]), end.get("error", end["value"])), "wrong outcome"
        assert row["notes"] == f"ends at {seconds(end['time'])}", "wrong end"

    def check_fault(self, row, op, stop):
        text, hit = row["what"], targets(op)
        assert row["time"] == op["time"] and self.run.faults.get(op["index"], "?") in text, "no such fault"
        assert "notes" not in row or (stop and row["notes"] == f"until {seconds(stop['time'])}"), "wrong end"
        assert ("lets some" in text) == (self.run.history[op["index"] - 1]["value"] == "flaky"), "wrong kind"
        true = set()
        for node, how in hit.items() if op["f"] in FAULTS else ():
            parameters = ", ".join(f"{key} {written(how[key])}" for key in how) if isinstance(how, dict) else how
            true |= {(sender, node) for sender in how} if isinstance(how, list) else {(node, parameters)}
        nodes = r"(n\d+(?:(?:,| and) (?:n\d+|\d+ others))*)"
        sides = re.findall(f"separates {nodes} from {nodes}", text)
        pairs = sides + [side[::-1] for side in sides] + re.findall(f"from {nodes} to {nodes}", text)
        pairs += re.findall(nodes + r" (?:\(|is |are )([^)]*)", text)
        pairs += [(left, "") for left in re.findall(rf"(?:remove|\),? and) {nodes}$", row["what"])]
        said = {(a, b) for left, right in pairs for a in re.findall(NODE, left) for b in re.findall(NODE, right) or [right]}
        assert said == true or (" others" in text and said < true), f"the fault hits {hit}"

    def check_messages(self, row, group):
        first, (op, end) = group[0], self.operation(row["row"])
        assert group == self.run.groups.get(first.id), "these messages are not one row"
        assert row.get("replies", []) == [m.reply.id for m in group if m.reply], "these are not their replies"
        assert row["time"] == first.time, "wrong time"
        if "who" not in row:
            assert (first.type, row["what"]) == ("init", f"{first.dest} restarts"), "no such restart"
            return
        assert row["who"] == f"{first.src} -> {','.join(m.dest for m in group)}", "wrong sender or receivers"
        assert shows(row["what"], first), f"the body is {first.body}"
        assert not op or (op["client"] == first.src and op["time"] <= first.time), "wrong operation"
        assert self.is_outcome(row.get("outcome", ""), group, op, end), f"wrong outcome for {first.fate()}"
        notes = re.findall(r'((?:"(?:\\.|[^"\\])*"|[^;])+)(?:; |$)', row.get("notes", ""))
        if notes and (said := re.fullmatch(f"{first.dest} logs (.*)", notes[-1])):
            log = (self.run.folder / "node-logs" / f"{first.dest}.log").read_text(encoding="utf-8")
            assert any(shows(said[1], line) for line in log.splitlines()), "the node did not log that"
            notes.pop()
        if "inspection" in notes:
            assert op.get("inspection?") or op.get("survivors?"), "the note 'inspection' is false"
            notes.remove("inspection")
        is_given_up = first.reply and row.get("outcome") == "no reply"
        for note in self.due_notes(group, is_given_up):
            assert note in notes, f"the note '{note}' is missing"
            notes.remove(note)
        if "repeats" in row:
            self.check_repeats(notes.pop() if notes else "", group, [self.run.groups.get(i) for i in row["repeats"]])
        for note in notes:
            assert self.is_true_note(note, group, end), f"the note '{note}' is false"

    def is_outcome(self, text, group, op, end):
        m = group[0]
        if m.reply:
            return shows(text, m.reply) or (text == "no reply" and is_deadline(m.reply))
        if self.run.has_gap and not m.dropped:  # its arrival or its reply may be in the gap
            return text == ""
        if not m.arrivals:
            return text == (f"lost ({m.dropped})" if m.dropped else "still in flight")
        if text == "no direct reply":
            return not any(b.cause in group and b.dest == m.src for b in self.run.messages.values())
        if "msg_id" not in m.body or "in_reply_to" in m.body or (op.get("node", m.dest) != m.dest and m.why != "retry"):
            return text == ""
        if text == "msg_id reused":
            return any(b is not m and (b.link, b.body.get("msg_id")) == (m.link, m.body["msg_id"])
                       for b in self.run.messages.values())
        strangers = [b for b in self.run.messages.values() if b.place > m.place and b.dest == m.src and not b.request and
                     b.src != m.dest and b.body.get("in_reply_to") == m.body["msg_id"]]
        if text == f"no reply from {m.dest}":
            return strangers
        back = [b for b in self.run.messages.values() for one in group
                if (b.src, b.dest) == (one.dest, one.src) and b.place > one.place]
        if any(b.cause is m and b.body.get("in_reply_to") == m.body["msg_id"] for b in back):
            return False
        if said := re.fullmatch(r"no reply in ([\d.]+) (m?s)", text):
            waited = (end.get("time", 0) - m.time) / (1e9 if said[2] == "s" else 1e6)
            return said[1] in (f"{waited:.0f}", f"{waited:.1f}")
        return text == "no reply" or (text == "no reply to its msg_id" and back)

    def due_notes(self, group, is_given_up):
        """Returns the notes that a row must have. One that `is_given_up` has only the runtime's error as its reply."""
        m, reply = group[0], None if is_given_up else group[0].reply
        notes = {"forged": m.why == "lie", "timer": m.cause == "timer" and m.why != "lie"}
        for prefix, messages in ("", group), ("reply ", [reply and one.reply for one in group]):
            if messages[0] and len(messages[0].arrivals) > 1:
                last = self.run.times[max(one.arrivals[-1] for one in messages)]
                notes[f"{prefix}arrives {len(messages[0].arrivals)} times, last at {seconds(last)}"] = True
        if reply:
            notes.update({f"answered by {reply.src}": reply.src != m.dest, "from an old state": reply.why == "old",
                          "without in_reply_to": "msg_id" in m.body and "in_reply_to" not in reply.body,
                          "reply forged": reply.why == "lie", f"reply lost ({reply.dropped})": reply.dropped,
                          "reply still in flight": not reply.dropped and not reply.arrivals and not self.run.has_gap})
        return [note for note, is_due in notes.items() if is_due]

    def is_true_note(self, note, group, end):
        m = group[0]
        if note == "sent again":
            return m.why == "retry"
        if said := re.fullmatch(r"repeats row (\d+)", note):
            return m.why == "retry" and m.attempts[m.attempts.index(m) - 1] in self.requests(said[1])
        if said := re.fullmatch(r"caused by row (\d+)", note):
            return m.cause and any(m.cause in (one, one.reply) for one in self.requests(said[1]))
        if said := re.fullmatch(rf"(arrives|reply|reaches|reply of) (?:(\S+) )?(?:at {TIME}, )?after row (\d+)", note):
            late = [one.reply if "reply" in said[1] else one for one in group if said[2] in (None, one.dest)]
            return late and all(one and one.arrivals and self.arrives_after(one, int(said[4])) and
                                said[3] in (None, seconds(self.run.times[one.arrivals[0]])) for one in late)
        if said := re.fullmatch(rf"written (?:in the set-up|at {TIME}), waited in the startup queue", note):
            asked = [one for one in self.run.messages.values() if is_client(one.src) and one.dest == m.src and
                     one.arrivals and self.run.times[one.arrivals[0]] < (float(said[1][:-2]) - 0.001) * 1e9] if said[1] else []
            return not asked or (asked[-1].type == "init" and float(said[1][:-2]) <= round(m.time / 1e9, 3))
        if said := re.fullmatch(r"the runtime's error 0 follows after ([\d.]+) (m?s)", note):
            waited = (m.reply.time - self.run.times[m.arrivals[0]]) / (1e9 if said[2] == "s" else 1e6)
            return is_deadline(m.reply) and said[1] in (f"{waited:.0f}", f"{waited:.1f}")
        if said := re.fullmatch(r"replaces (.*), which (\S+) wrote", note):
            value, writer = self.stored_before(m)
            return shows(said[1], value) and said[2] == writer != m.src and value != m.body.get("value")
        return (note == "after the time-out" and "timeout" in str(end.get("error")) and
                all(self.run.times[place] >= end["time"] for place in m.reply.arrivals))

    def arrives_after(self, m, number):
        """If that row goes to the same receiver, it must also have arrived first."""
        others = self.requests(number)
        if not others:
            return self.rows[number]["time"] <= self.run.times[m.arrivals[0]]
        rivals = [other for other in others if other.dest == m.dest != other.src]
        return others[0].place < m.arrivals[0] and all(r.arrivals and r.arrivals[0] < m.arrivals[0] for r in rivals)

    def stored_before(self, write):
        value = writer = None
        for reply in self.run.messages.values():
            if reply is write.reply:
                break
            if reply.src == write.dest and reply.type in ("write_ok", "cas_ok") and reply.why != "old":
                asked = (reply.request or reply.cause).body
                if asked["key"] == write.body.get("key") and asked.get("to", asked.get("value")) != value:
                    value, writer = asked.get("to", asked.get("value")), reply.dest
        return value, writer

    def check_repeats(self, note, group, repeats):
        said = re.fullmatch(rf"(\d+) times(?: over all nodes| until {TIME}(?:, the same but for (.*))?)?", note)
        assert said and all(repeats) and int(said[1]) == 1 + len(repeats), "wrong count"
        first, last, changing = group[0], repeats[-1][0], {}
        assert said[2] in (None, seconds(last.time)), "wrong end"
        assert said[2] or ("all nodes" in note) == any(other[0].dest != first.dest for other in repeats), "wrong receivers"
        for other in repeats:
            assert first.id < other[0].id <= last.id and other[0].fate() == first.fate(), "a repetition fares otherwise"
            assert not said[2] or {m.link for m in other} == {m.link for m in group}, "a repetition goes elsewhere"
            if said[2] and other[0].src != first.src:
                changing["the client"] = None
            for whose, old, new, newest in zip(("", "the reply's "), first.content(), other[0].content(), last.content()):
                changing.update({whose + key: newest.get(key) for key in {*(old or ()), *(new or ())}
                                 if old.get(key, ...) != new.get(key, ...)})
        named = dict(re.findall(r"(.+?)(?: \(last: (.*?)\))?(?:, |$)", said[3] or ""))
        assert set(named) == set(changing), f"the fields that change are {list(changing)}"
        assert all(shows(text, changing[name]) for name, text in named.items() if text), f"the last values are {changing}"

    # ---- the whole ---------------------------------------------------------------------------------------------------

    def check_extent(self):
        run, rows = self.run, self.rows.values()
        covered = [i for row in rows for i in row.get("messages", [])[:1] + row.get("repeats", [])]
        assert len(covered) == len(set(covered)), "a message is in two rows"
        hidden = run.history_rows - {row.get("operation") for row in rows}
        left_out, count = len(run.groups) - len(covered) + len(hidden), len(run.groups) + len(run.history_rows)
        faults = sum(run.history[i]["f"] in FAULTS for i in hidden)
        figures = [n for n in (left_out, count, faults) if n and left_out]
        if said := re.search(r"up to (\d+)\.(\d+) s", self.screen.extent):
            marked, figures = max(row["time"] for row in self.data["rows"] if row["witness"]), [int(said[1]), int(said[2])]
            unshown = [run.groups[i][0].time for i in run.groups.keys() - covered] + [run.history[i]["time"] for i in hidden]
            assert min(unshown) > marked and self.data["later"] == left_out, "an earlier row is left out"
            assert min(unshown) / 1e6 >= int(said[1] + said[2]) - 0.5, "wrong end"
        assert list(map(int, re.findall(r"\d+", self.screen.extent))) == figures, f"wrong extent: it is {figures}"
        assert (self.data["left-out"], self.data["row-count"]) == (left_out, count), f"wrong extent: {count} rows"
        times = sorted([group[0].time for group in run.groups.values()] + [run.history[i]["time"] for i in run.history_rows])
        assert all(times[row["row"] - 1:row["row"]] == [row["time"]] for row in rows), "a row has a wrong number"
        for key in "row", "time", "messages":
            column = [row[key] for row in self.data["rows"] if key in row]
            assert column == sorted(column), "the rows are out of order"

    def check_gaps(self):
        """A gap counts the rows between two that are shown, but for those that are folded into any."""
        run, rows = self.run, list(self.rows.values())
        starts = sorted([(group[0].time, first) for first, group in run.groups.items()] +
                        [(run.history[i]["time"], -1) for i in run.history_rows])
        folded = sorted(run.messages[i].time for row in rows for i in row.get("repeats", []))
        gaps = [row.get("gap", 0) for row in rows]
        last = self.data["left-out"] - self.data["later"] - sum(gaps)
        for before, row in zip([{"row": 0, "time": starts[0][0]}] + rows, rows):
            between = row["row"] - before["row"] - 1
            least = sum(before["time"] < time < row["time"] for time in folded)
            most = sum(before["time"] <= time <= row["time"] for time in folded)
            assert between - most <= row.get("gap", 0) <= between - least, f"the gap before row {row['row']} is wrong"
        assert self.screen.gaps == [gap for gap in gaps + [last] if gap], "the gaps are not as in JSON"

    def check_needs(self):
        lines = self.data.get("needs", [])
        printed = [(number, squeezed(text)) for number, text in self.screen.needs]
        assert len(printed) == len(lines) and all(number == line["row"] and squeezed(line["text"]).startswith(text)
                                                  for (number, text), line in zip(printed, lines)), "the needs are not as in JSON"
        for line in lines:
            if "message" in line:
                assert self.is_true_need(line, self.run.messages[line["message"]]), f"this is false: {line['text']}"

    def is_true_need(self, line, m):
        (op, stop), text, times = self.operation(line["row"]), line["text"], [self.run.times[i] for i in m.arrivals]
        if line["kind"] == "operation":
            return m in self.requests(line["row"]) and shows(text.removeprefix(f"{m.src} -> {m.dest} "), m)
        hit = targets(op)
        if line["kind"] == "restart":
            said = re.fullmatch(r"(\S+) restarts in row (\d+)", text)
            return said[1] == m.dest in hit and m in self.requests(said[2]) and m.type == "init" and m.time >= op["time"]
        said = re.fullmatch(rf"the (\w+) (\w+) (the reply in )?row (\d+) \((\S+) -> ([^ )]+) ?(.*?)\)(?: \w+(?: at)? {TIME})?.*", text)
        agent, verb, is_reply, number, src, dest, kind, time = said.groups()
        if (m.request if is_reply else m) not in self.requests(number) or (src, dest, kind) != (m.src, m.dest, m.type or ""):
            return False
        on_link = isinstance(hit.get(m.dest), list) and m.src in hit[m.dest]
        lasts = op["time"] <= m.time <= stop.get("time", m.time)
        was_in_flight = on_link and m.time <= op["time"] <= (m.dropped_at if m.dropped else max(times, default=op["time"]))
        if op["f"] == "start-retry":
            first = m.request or m
            return (len(first.attempts) > 1 and first is first.attempts[0] and first.dest in hit and
                    op["time"] <= first.time <= stop.get("time", first.time) and
                    {"loses": m.dropped == "retry", "holds": not times and not m.dropped,
                     "delays": times and time == seconds(times[0])}[verb])
        reasons = {"start-partition": "partition", "start-loss": "loss", "drop": "loss", "disturb-service": "service",
                   "kill": "killed sender-killed", "pause": "paused", "start-lie": "lie"}
        return {
            "loses": lambda: m.dropped in reasons[op["f"]].split() and op["time"] <= m.dropped_at <= stop.get("time", m.dropped_at)
            and (on_link if op["f"] in ("start-partition", "drop") else m.src in hit or m.dest in hit),
            "holds": lambda: op["f"] == "hold" and was_in_flight and time == (
                seconds(times[0]) if times else seconds(m.dropped_at) if m.dropped else None),
            "delays": lambda: time == seconds(times[0]) and (
                m.dest in hit and times[0] >= stop["time"] if agent == "pause" else lasts and (m.src in hit or m.dest in hit)),
            "delivers": lambda: len(times) > 1 and time == seconds(times[-1]) and (
                was_in_flight if op["f"] == "copy" else op["f"] == "start-duplicate" and lasts),
            "releases": lambda: op["f"] == "release" and was_in_flight,
            "forges": lambda: m.why == "lie" and m.src in hit and lasts,
        }[verb]()

    def check_finding(self):
        run, finding = self.run, self.data["finding"]
        seen = finding.get("seen", "")
        assert self.screen.finding.startswith((unwrapped(f"{finding['title']} {seen}"), unwrapped(seen) or "?")), \
            "the finding is not as in JSON"
        for said in re.finditer(regex(r"<<silent-node node=(?P<node>\S+) row=(?P<row>\d+)>>"), seen):
            node, request = said["node"], self.requests(said["row"])[0]
            later = [m for m in run.messages.values() if m.src == node and m.place > request.arrivals[0]]
            assert request.dest == node and all("in_reply_to" not in m.body or is_deadline(m) for m in later), "it answers"
        marked = {row.get("operation") for row in self.rows.values() if row["witness"]}
        for index in finding["witnesses"]:
            op = run.starts.get(index, run.history[index])
            assert op["index"] in marked or "client" not in op, f"the witness {index} is not marked"
        moments = {*run.times, *(one["time"] for one in run.history + self.data["rows"])}
        if re.search(regex("<<late-not-lost>>"), seen):  # the questions after a failed test are off the record
            late = int(re.search(r":eddy/late (\d+)", (run.folder / "results.edn").read_text())[1])
            assert late >= max(moments), "the nodes caught up before the end of the test"
            moments.add(late)
        assert set(re.findall(TIME, seen)) <= set(map(seconds, moments)), "nothing happened at a time of the finding"
        for clause, number in re.findall(r"(.*?) \(row (\d+)\)", without_sums(seen)):
            assert self.rows[int(number)]["witness"], f"row {number} is cited, but not marked"
            self.check_clause(clause.rpartition(". ")[2], number)
        for pattern, holds in self.relations().items():
            for said in re.finditer(regex(pattern), unwrapped(seen)):
                assert holds(**said.groupdict()), f"the finding is false: {said[0]}"

    def check_clause(self, clause, number):
        """The words before a citation describe its operation: the node, the kind, the values and the outcome."""
        op, end = self.operation(number)
        known = words(written([one.get(key) for one in (op, end) for key in ("f", "node", "value")] +
                              [[m.src, m.dest, m.type, *m.content()] for m in self.requests(number)]))
        values = re.findall(r'\b(?:returned|read|as|of|to|at|from|with|before|key|offset|'
                            r'message|value|account|term) (null|n\d+|-?\d+(?![.\d]| m?s\b)|["[]\S*)', clause, re.I)
        kinds = {one["f"] for one in self.run.starts.values()} & set(re.findall(r"\b(?:[Aa]n?|One|final) (\w+)", clause))
        false = words(" ".join(value for value in values if " ... " not in clause)) - known
        assert not false and (not kinds or kinds & known), f"row {number} does not show {false or kinds}: {clause}"
        if re.search("(succeeded|was acknowledged)$", clause):
            assert end.get("type") == "ok", f"row {number} has not succeeded"

    def relations(self):
        """Returns the sentences that relate several operations, each with its test."""
        def precedes(a, b):
            return self.operation(a)[1]["index"] < self.operation(b)[0]["index"]

        def none_succeeded(f, start, end):
            return not any(op["f"] == f and float(start) < round(op["time"] / 1e9, 3) < float(end) for op in done)

        def all_failed(f, node, success, count, end):
            since = self.operation(success)[1]["index"] if success else 0
            ended = [op for op in self.run.history[since + 1:] if op["index"] in self.run.starts and
                     f in (op["f"], "operation") and node in (op["node"], None)][:int(count)]
            return (len(ended) == int(count) and all(op["type"] != "ok" for op in ended) and
                    seconds(ended[-1]["time"]) == end)

        def is_missing(value, known, node, row):
            read = self.operation(row)[1]
            return (int(value) not in (read["value"] or []) and read.get("node", node) == node and
                    (known is None or value in words(written([op.get("value") for op in self.operation(known)]))))

        done = [op for op in self.run.history if op["type"] == "ok"]
        named = dict(re.findall(r"(T\d+) \(row (\d+)\)", self.screen.finding))
        return {
            r"<<register-after-that before=\(row (?P<a>\d+)\)\. node=\S+ kind=\S+ outcome=.*?\(row (?P<b>\d+)\)>>": precedes,
            r"<<txn-went-back first=\(row (?P<a>\d+)\) second=.*?\(row (?P<b>\d+)\)>>": precedes,
            r"<<txn-ended-before first=(?P<a>\d+) second=(?P<b>\d+)>>": lambda a, b: precedes(named["T" + a], named["T" + b]),
            r"<<kind-always-refused kind=(?P<f>\S+) from=(?P<start>\S+) to=(?P<end>\S+) count=.*?>>": none_succeeded,
            r"<<stall-seen operations=(?P<f>\S+)(?: at (?P<node>n\d+))? since=(?:<<stall-since row= \(row (?P<success>\d+)\)>>)? "
            r"count=(?P<count>\d+) from=.*? until=(?P<end>-?\d+\.\d{3} s)>>": all_failed,
            r"<<counter-sum sum=(?P<total>-?\d+)>>":
                lambda total: int(total) == sum(op["value"] for op in done if op["f"] == "add"),
            r"<<missing-value-seen value=(?P<value>\d+) how=[^.]*?(?:\(row (?P<known>\d+)\))? read=[^.]* "
            r"node=(?P<node>[^.]*?) row= \(row (?P<row>\d+)\)>>": is_missing,
        }

    def carriers(self, value, before=None):
        """Returns the messages between nodes that have a value: all, or those before the reply in a row."""
        end = self.requests(before)[0].reply.place if before else float("inf")
        word = re.compile(rf"(?<![\w.-]){re.escape(value)}(\.0)?(?![\w.-])")
        return [m for m in self.run.messages.values() if m.place < end and not is_client(m.src) and
                not is_client(m.dest) and word.search(json.dumps(list(m.fields.values())))]

    def check_trail(self):
        def in_row(messages, node, number):
            return [m for one in self.requests(number) for m in (one, one.reply) if m in messages and node in (m.dest, None)]

        def reached(value, node, number):
            return any(m.arrivals for m in in_row(self.carriers(value), node, number))

        def sent_to(node, value, read):
            return [m for m in self.carriers(value, read) if m.dest == node]

        def is_silent(write, read, node):
            request, answer = self.requests(write)[0], self.requests(read)[0].reply
            sent = [m for m in self.run.messages.values() if m.src == node and request.place < m.place < answer.place]
            return request.dest == node and all(is_client(m.dest) for m in sent)

        trail = self.data.get("trail", "")
        sentences = {
            "": lambda: True,
            r"From row (\d+) to the reply in row (\d+), (\S+) sent no message to a node or a service\.": is_silent,
            r'Row (\d+) brought (\S+) a message with (.+) in "(.*)"\.':
                lambda number, node, value, field: any(m.arrivals and value in json.dumps(m.fields.get(field))
                                                       for m in in_row(self.carriers(value), node, number)),
            r"The first message between nodes with (.+) is in row (\d+)\.":
                lambda value, number: in_row(self.carriers(value)[:1], None, number),
            r"Before the reply in row (\d+), no message between nodes contains (.+)\.": lambda read, value: not self.carriers(value, read),
            r"Before the reply in row (\d+), the last attempt to send (.+) to (\S+) is row (\d+)\.":
                lambda read, value, node, number: in_row(sent_to(node, value, read)[-1:], node, number),
            r"Before the reply in row (\d+), no message to (\S+) contains (.+)\. The last attempt to send it to another node "
            r"that lacked it is row (\d+)\.":
                lambda read, node, value, number: not sent_to(node, value, read) and in_row(self.carriers(value, read), None, number),
            r"Before the reply in row (\d+), no message to (\S+) contains (.+)\. It got as far as (\S+), in row (\d+)\.":
                lambda read, node, value, last, number: not sent_to(node, value, read) and
                (reached(value, last, number) or is_client(self.requests(number)[0].src)),
        }
        assert any((said := re.fullmatch(pattern, trail)) and holds(*said.groups())
                   for pattern, holds in sentences.items()), f"the trail is false: {trail}"
        assert trail in self.screen.finding, "the trail is not as in JSON"

    def check_cause(self):
        cause, cited = self.data.get("cause", {}), self.screen.cited
        faults = [n for n in self.rows if self.operation(n)[0].get("index") in self.run.faults and
                  self.operation(n)[0]["f"] in FAULTS]
        operations = [n for n in self.rows if self.operation(n)[0].get("type") == "invoke"]
        for part, fitting in ("faults", faults), ("operations", operations):
            said, needed = self.screen.needed(part == "faults"), cause.get(part, {}).get("needed", [])
            assert set(said) <= set(fitting), f"the cause names other rows than {part}"
            assert set(said) == set(needed), "the cause is not as in JSON"
        assert set(cited("The run without ROWS")) <= set(faults), "the neighbour lacks no fault"
        assert all(map(self.requests, cited("this one at ROWS"))), "the runs part at no message"
        assert set(cited("ROWS is the point")) <= {*faults, *operations}, "the point of no return is no step"


def check_stored(output, folder):
    data = json.loads(Path(folder, "explanation.json").read_text(encoding="utf-8"))
    explanation = Explanation(Screen(output), data, Run(folder))
    explanation.check()
    Facts(explanation.screen, folder, explanation.run).check()
    return explanation


def check_logged(output, log):
    """Such a log has no times, causes or faults. So this checks the order, links, bodies, replies and losses."""
    sent = [Message(**json.loads(line)) for line in re.findall(r"^:send (.*)", log, re.M)]
    received = set(map(int, re.findall(r'^:recv \{"id":(\d+)', log, re.M)))

    def fits(at, text):
        m = sent[at]
        for cut in re.finditer(r"(?<![,:]) (?=[a-z(])|$", text):
            if shows(text[:cut.start()], m):
                outcome = re.sub(r"(^| )\([^{]*(\(last: .*)?\)$", "", text[cut.end():])
                if outcome in ("lost", "still in flight"):
                    return m.id not in received
                back = (sent[i] for i in range(at + 1, len(sent)) if sent[i].dest == m.src)
                return m.id in received and (not outcome or outcome.startswith("no ") or any(
                    (b.src == m.dest or is_client(m.src)) and shows(outcome, b) for b in back))
        return False

    unread = enumerate(sent)
    for row in Screen(output).rows:
        said = re.fullmatch(r"(\S+) -> (\S+) (.*)", row.text)
        for dest in said[2].split(",") if said else ():
            assert any((m.src, m.dest) == (said[1], dest) and fits(at, said[3]) for at, m in unread), \
                f"row {row.number} is not in the log: {row.text}"


if __name__ == "__main__":
    gc.disable()  # all messages live until the end, so it would only walk through them again and again
    try:
        if Path(sys.argv[1]).is_dir():
            check_stored(sys.stdin.read(), sys.argv[1])
        else:
            check_logged(sys.stdin.read(), Path(sys.argv[1]).read_text(encoding="utf-8"))
    except AssertionError as error:
        sys.exit(error)
