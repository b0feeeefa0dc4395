"""The part of facts.py that looks for whatever a finding says did not happen. It is mixed into Facts.

The file `unchecked` lists the other sentences with "no", "never" or "without", and says why they are not checked here.
"""
import json
import re

from counts import CITED, TIME, polled
from stored import NODE, VALUE, contains, is_client, is_deadline, seconds

HALF_MS = 0.0005  # times on the screen are rounded


def is_between(op, start, end):
    return float(start) + HALF_MS < op["time"] / 1e9 < float(end) - HALF_MS


class Denials:
    # ---- operations ------------------------------------------------------------------------------------------------------

    def never_succeeded(self, kind):
        return not any(op["f"] == kind and op["type"] == "ok" for op in self.ops)

    def none_succeeded(self, kind, start, end, node=None, process=None):
        return not any(op["f"] == kind and op["type"] == "ok" and node in (op.get("node"), None) and
                       process in (str(op["process"]), None) and is_between(op, start, end) for op in self.tested)

    def none_granted(self, start, end):
        return not any(op["f"] == "acquire" and op["type"] == "ok" and is_between(self.starts[op["index"]], start, end)
                       for op in self.ends)

    def none_named(self, process, start, end):
        return not any(op["process"] == int(process) and op["type"] == "ok" and op["value"] and op["value"][0] and
                       is_between(op, start, end) for op in self.ends)

    def no_final_succeeded(self, kind="read", node=None):
        return not any(op["f"] == kind and op["type"] == "ok" and op.get("final?") and node in (op.get("node"), None)
                       for op in self.tested)

    def writes(self, may_have_happened=False):
        """Returns the invocations that write, or only those that no definite error has ended."""
        refused = {self.starts[op["index"]]["index"] for op in self.ends if op["type"] == "fail" and may_have_happened}
        return [op for op in self.ops if op["type"] == "invoke" and op["f"] not in ("read", "get", "find", "remove") and
                op["index"] not in refused]

    def is_never_written(self, value):
        return not any(contains(op["value"], json.loads(value)) for op in self.writes())

    def before_wrong_answer(self, is_wrong):
        """Returns the values of the writes that may have happened before the first answer that passes a test."""
        first = next((op["index"] for op in self.ends if op["type"] == "ok" and is_wrong(op)), None)
        assert first is not None, "no answer is as the finding says"
        return [op["value"] for op in self.writes(may_have_happened=True) if op["index"] < first]

    def not_yet_added(self, value):
        value = json.loads(value)
        written = self.before_wrong_answer(lambda op: op["f"] == "read" and contains(op["value"], value))
        return not any(one == value or (isinstance(one, list) and one[0] == value) for one in written)

    def not_yet_written(self, key, value):
        pair = [json.loads(key), json.loads(value)]
        return pair not in self.before_wrong_answer(
            lambda op: op["value"] == pair and op["f"] not in ("write", "put") or
            (op["f"] == "find" and op["value"][0] == pair[1] and pair[0] in op["value"][1]))

    def no_register_writer(self, value):
        """The finding's first sentence has the key. A later write does not count."""
        key, value = json.loads(re.search(rf"of key ({VALUE})", self.text)[1]), json.loads(value)

        def found(op):
            return op["value"][1][0] if op["f"] == "cas" else op["value"][1] if op["f"] == "read" else None

        first = next(op for op in self.ends if op["type"] == "ok" and op["value"][0] == key and found(op) == value)
        return not any(op["value"][0] == key and (op["value"][1][1] if op["f"] == "cas" else op["value"][1]) == value and
                       op is not self.starts[first["index"]] for op in self.writes() if op["index"] < first["index"])

    def no_txn_writer(self, value, key=None):
        key = json.loads(key or re.findall(rf"key ({VALUE})", self.text)[0])
        return not any(mop[0] != "r" and mop[1:] == [key, json.loads(value)] for op in self.writes() for mop in op["value"])

    def read_without(self, reader, key, value):
        m = self.request(row[1]) if (row := re.search(rf"T{reader} \(row (\d+)\)", self.text)) else None
        txns = [m.reply.body["txn"]] if m and m.reply else [op["value"] for op in self.ends if op["type"] == "ok"]
        return not txns or any(mop[:2] == ["r", json.loads(key)] and not contains(mop[2], json.loads(value))
                               for txn in txns for mop in txn)

    def never_decided(self, node, instance, first, last):
        start, end = (float(self.screen.by_number[int(row)].time[:-2]) for row in (first, last))
        return not any(op["type"] == "ok" and op["node"] == node and op["value"][0] == int(instance) and
                       is_between(self.starts[op["index"]], start, end) and is_between(op, start, end) for op in self.ends)

    def never_polled(self, message, key):
        return not any((str(json.loads(key)), message) in polled(op) for op in self.tested)

    def last_read_lacked(self, node, time):
        value = json.loads(re.search(rf"[Vv]alue ({VALUE})", self.text)[1])
        return any(op["f"] == "read" and op["type"] == "ok" and value not in (op["value"] or []) for op in self.ended_at(node, time))

    def ended_at(self, node, time):
        return [op for op in self.ends if op.get("node") == node and seconds(op["time"]) == time]

    def fetched_nothing(self, node, time):
        return any(op["f"] == "fetch" and op["type"] == "ok" and not op["value"][2] for op in self.ended_at(node, time))

    def holder_failed(self, process, kind, time):
        return any(op["process"] == int(process) and op["f"] == kind and op["type"] != "ok" and
                   seconds(self.starts[op["index"]]["time"]) == f"{time} s" for op in self.ends)

    def leader_is_mute(self):
        """The last node in the finding is the leader that was named."""
        leader = re.findall(NODE, self.text)[-1]
        return self.no_final_succeeded("leader", leader)

    def was_killed(self, nodes):
        killed = {node for op in self.history if op["process"] == "nemesis" and op["f"] in ("kill", "start-disk")
                  for node in re.findall(NODE, json.dumps(op["value"]))}
        return set(re.findall(NODE, nodes)) <= killed

    # ---- messages --------------------------------------------------------------------------------------------------------

    def has_no_reply(self, node, kind, row):
        """In a slow network, the runtime's error at the deadline is a correct answer."""
        m = self.request(row)
        is_given_up = m and m.reply and is_deadline(m.reply) and ("its handler" in m.reply.body["text"] or not self.is_slow())
        return self.exchange(row)[1:] in ((node, kind), ("", kind)) and (not m or not m.reply or is_given_up)

    def is_slow(self):
        text = "".join(path.read_text("utf-8", "replace") for name in ("test.json", "command", "jepsen.log")
                       if (path := self.folder / name).exists())
        return any(int(ms) >= 40 for ms in re.findall(r"--latency (\d+)", text))

    def sent_after(self, node, row):
        m = self.request(row)
        return [later for later in self.messages if later.src == node and later.place > m.arrivals[0]] if m else []

    def answers_nothing(self, node, row):
        return all("in_reply_to" not in m.body or is_deadline(m) for m in self.sent_after(node, row))

    def sent_nothing(self, node, row, duration, unit):
        if not (m := self.request(row)):
            return True
        waited = (float(duration) - 0.05) * 1e9 if unit == "s" else (float(duration) - 0.5) * 1e6
        return all(later.time >= self.run.times[m.arrivals[0]] + waited for later in self.sent_after(node, row))

    def is_open(self, row, node=None):
        m = self.request(row)
        return not m or (not m.reply and node in (m.src, m.dest, None))

    def no_restart_worked(self, row):
        first = self.request(row)
        return not any(m.reply for m in self.messages if (m.type, m.dest) == ("init", first.dest) and m.place >= first.place)

    def gave_up(self, words):
        return not self.run or any(is_deadline(m) and ("its handler" in m.body["text"]) == words for m in self.messages)

    def never_reached(self, kind, node):
        return any((m.type, m.dest) == (kind, node) and is_client(m.src) and not m.arrivals for m in self.messages)

    def is_mute(self, node=None):
        node = node or re.search(NODE, self.text)[0]
        return not any(m.src == node for m in self.messages)

    def answered_none(self, node):
        return not any(op["type"] == "ok" and op.get("node") == node for op in self.ends)

    def others_silent(self, nodes):
        return all(any(m.dest == node and is_client(m.src) and not m.reply for m in self.messages) for node in re.findall(NODE, nodes))

    def had_no_reply(self, kind, count):
        return int(count) <= sum(m.is_inside and m.type == kind and not m.reply for m in self.messages) or \
            not self.run or "in the first" in self.text

    def failed_poll_had_it(self, message, key, row):
        m = self.request(row)
        return any(json.dumps(pair[1]) == message for pair in m.reply.body["msgs"][json.loads(key)])

    def never_committed(self, key):
        """Some reply lists an offset that no earlier request has."""
        key, committed = json.loads(key), set()
        for m in self.messages:
            if m.type == "commit_offsets" and is_client(m.src):
                committed.add(m.body["offsets"].get(key))
            elif m.type == "list_committed_offsets_ok" and is_client(m.dest) and m.body["offsets"].get(key) not in {None, *committed}:
                return True
        return not self.run

    def polled_in_vain(self, node, time):
        return any(m.type == "poll" and m.dest == node and seconds(m.time) == time and m.reply and
                   not any(m.reply.body["msgs"].values()) for m in self.messages)

    def is_restarted_after(self, row):
        """What a node got before its last restart cannot have ended its last process."""
        got = self.request(row)
        return any((m.type, m.dest) == ("init", got.dest) and m.place > got.arrivals[0] for m in self.messages)

    def denials(self):
        row, node, value, key = r"(?P<row>\d+)", f"(?P<node>{NODE})", f"(?P<value>{VALUE})", f"(?P<key>{VALUE})"
        span = r"from=(?P<start>\S+) to=(?P<end>\S+)"
        never_replied = rf"<<never-replied node={node} request=an? (?P<kind>\S+)>> \(row {row}\)"
        kafka_lost = rf"<<kafka-lost message=(?P<message>{VALUE}) key={key}>>"
        kafka_passed = kafka_lost.replace("kafka-lost", "kafka-passed-over")
        return {
            "<<there-was-no-fault>>": lambda: len(self.ops) == len(self.history),
            r"<<never-succeeded kind=(?P<kind>\S+)>>": self.never_succeeded,
            r"<<too-short-for-success kind=(?P<kind>\S+)>>": lambda kind: all(op["f"] != kind or op["type"] != "ok" for op in self.tested),
            "<<none-answered>>": lambda: all(op["type"] != "ok" for op in self.ops),
            "<<no-request-failed>>": lambda: all(op["type"] == "ok" or op["f"] == "crash" for op in self.tested),
            rf"<<kind-always-refused kind=(?P<kind>\S+) {span} excuse=[a-z ]+ count=\d+>>": self.none_succeeded,
            rf"<<kind-refused-for-good who=(?:{node}|[Tt]he cluster) kind=(?P<kind>\S+) from=(?P<start>\S+) s count=\d+ excuse=>>":
                lambda **said: self.none_succeeded(**said, end="inf"),
            "<<set-no-final-read>>": self.no_final_succeeded,
            rf"no final (?P<kind>\S+) succeeded(?: at {node})?,": self.no_final_succeeded,
            rf"<<lock-none-granted {span}>>": self.none_granted,
            rf"<<election-no-answer process=(?P<process>\d+) {span}>>": lambda **said: self.none_succeeded("leader", **said),
            rf"<<election-no-leader-named process=(?P<process>\d+) {span}>>": self.none_named,
            rf"<<consensus-no-decision node={node} count=\d+ instance=(?P<instance>\d+) first= \(row (?P<first>\d+)\) "
            r"last= \(row (?P<last>\d+)\)>>": self.never_decided,
            r"<<lock-holder-refused process=(?P<process>\d+) from=\S+ to=\S+ kind=(?P<kind>\S+) time=(?P<time>\S+)>>": self.holder_failed,
            "<<election-leader-mute>>": self.leader_is_mute,
            rf"<<set-last-read-lacked node={node} time=(?P<time>{TIME})>>": self.last_read_lacked,
            rf"<<group-no-result time=(?P<time>{TIME}) node={node} place=>>": self.fetched_nothing,

            rf"<<set-never-sent node=\S+ read=.*? value={value}>>": self.is_never_written,
            rf"\bbut {value}(?:\.| was never written)": self.is_never_written,
            rf"<<rows-unwritten value={value}>>": self.is_never_written,
            rf"<<causal-unposted value={value} verb=(?:had )?posted>>": self.not_yet_added,
            rf"<<or-set-never-added node=\S+ value={value}{CITED}>>": self.not_yet_added,
            rf"<<or-set-not-yet-added value={value}>>": self.not_yet_added,
            rf"<<register-not-yet-written key={key} value={value}>>": self.not_yet_written,
            rf"<<index-not-yet-put kind=\S+ key={key} attribute={value}>>": self.not_yet_written,
            rf"<<register-no-writer value={value}>>": self.no_register_writer,
            rf"<<consensus-answer instance=(?P<key>\d+) node=\S+ value={value}{CITED} objection=<<consensus-unproposed>>>>":
                self.not_yet_written,
            rf"<<txn-unwritten value={value}>>": self.no_txn_writer,
            rf"<<elle-unwritten operation=\d+ value={value} key={key}>>": self.no_txn_writer,
            rf"<<long-fork-unwritten operation=\d+ value={value} key={key}>>": self.no_txn_writer,
            rf"<<txn-read-without reader=(?P<reader>\d+) key={key} value={value} writer=\d+>>": self.read_without,
            r"<<members-unknown node=(?P<node>\S+)>>": lambda node: not any(node in m.body.get("node_ids", ()) for m in self.messages),

            kafka_lost: self.never_polled,
            kafka_passed: self.never_polled,
            rf"{kafka_passed}.* <<kafka-failed-poll node=\S+ row={row} reason=>>": self.failed_poll_had_it,
            "<<kafka-nothing-polled>>": lambda: not any(map(polled, self.ends)),
            rf"{kafka_lost}.* <<kafka-failed-poll node=\S+ row={row} reason=>>": self.failed_poll_had_it,
            "<<kafka-polls-failed>>": lambda: not self.history or
                (bool(self.unseen()) and any(op["f"] == "poll" and op["type"] != "ok" for op in self.ends)),
            rf"<<kafka-never-committed key={key}>>": self.never_committed,
            rf"<<kafka-uncommitted-answer before=of key {key}, and answered \d+>>": self.never_committed,
            rf"<<kafka-empty-poll time=(?P<time>{TIME}) node={node}>>": self.polled_in_vain,
            "<<no-disk nodes=(?P<nodes>[^.]*)>>": self.was_killed,
            "<<no-survival nodes=(?P<nodes>[^.]*)>>": self.was_killed,

            never_replied: self.has_no_reply,
            rf"<<never-replied node={node} request=an? \S+>> \(row {row}\)\. <<sent-nothing duration=(?P<duration>[\d.]+) (?P<unit>m?s)>>":
                self.sent_nothing,
            rf"<<open-request when=\w+ node={node} request=an? \S+ receiver=\S+ row={row}>>": self.is_open,
            "<<handler-forgot>>": lambda: self.gave_up(True),
            "<<handler-deferred>>": lambda: self.gave_up(False),
            rf"<<silent-node node={node} row={row}>>": self.answers_nothing,
            rf"<<never-reached request=an? (?P<kind>\S+) node={node}>>": self.never_reached,
            rf"<<answered-none node={node} count=\d+>>": self.answered_none,
            r'<<traffic-sent message="(?P<kind>[^"]*)" row=\d+ times=\d+ links=>>[^"]*?(?:"[^"]*" [^"]*?)?<<traffic-unanswered count=(?P<count>\d+)>>':
                self.had_no_reply,
            "<<wrote-nothing>>": self.is_mute,
            "<<got-no-message>>": self.is_mute,
            r"Servers sent no messages": lambda: not any(m.is_inside for m in self.messages),
            "<<others-silent nodes=(?P<nodes>[^.]*)>>": self.others_silent,
            rf"<<silent-after request=an? \S+ sender=\S+ row={row}>>":
                lambda row: not self.sent_after(self.request(row).dest, row) and not self.is_restarted_after(row),
            rf"<<restart-unanswered node={node} row={row}>>": self.is_open,
            rf"<<restarts-unanswered row={row}>>": self.no_restart_worked,
        }
