"""The part of facts.py that counts again whatever a finding has counted. It is mixed into Facts."""
import json
import re

from sentences import regex
from stored import NODE, VALUE, contains, is_client, seconds

CITED = r"(?: \(row \d+\))?"
TIME = r"-?\d+\.\d+ s"


def polled(op):
    """Returns the messages that a poll has returned, each with its key."""
    logs = op["value"][0][1] if op["f"] == "poll" and op["type"] == "ok" and len(op["value"][0]) > 1 else None
    return {(key, json.dumps(message)) for key, log in (logs or {}).items() for _, message in log or []}


class Counts:
    def is_total(self, total):
        return int(total) in (len(self.ends), len(self.tested))

    def succeeded(self, count, total):
        return any((int(count), int(total)) == (sum(op["type"] == "ok" for op in ops), len(ops)) for ops in (self.ends, self.tested))

    def failed(self, count, total):
        """Other failures may have an excuse."""
        return self.is_total(total) and int(count) <= sum(op["type"] != "ok" for op in self.ends)

    def stalled(self, f, node, count, until):
        ends = [op for op in self.ends if f in (op["f"], "operation") and node in (op.get("node"), None)]
        for last in (place for place, op in enumerate(ends) if seconds(op["time"]) == until):
            if "".join("." if op["type"] == "ok" else "x" for op in ends[:last + 1]).split(".")[-1] == "x" * int(count):
                return True
        return not self.history

    def wrong_replies(self, node, cause):
        """Returns how many replies of a node break the rule at least, and at most."""
        replies = [m for m in self.messages if m.src == node and is_client(m.dest)]
        most = len(replies) if self.run and not self.run.has_gap and re.match("answered|sent \\w+(,| with)|was asked", cause) else None
        if "malformed reply" in cause:
            log = self.folder / "jepsen.log"
            logged = log.read_text("utf-8", "replace").count(f"Maelstrom sent node {node} the following") if log.exists() else 0
            return max(logged, sum(op.get("node") == node and "malformed-rpc" in str(op.get("exception")) for op in self.ends)), most
        if "without in_reply_to" in cause:
            return sum(bool(m.arrivals) and "in_reply_to" not in m.body for m in replies), most
        if re.match(regex(f"<<unwritten-value value={VALUE.join('()')}>>"), cause) and most is not None and self.history:
            count = sum(self.has_unwritten(m) for m in replies if m.type == "read_ok" and m.request and m.arrivals)
            return count, count
        return 1, None if "too late" in cause or "twice" in cause else most

    def has_unwritten(self, reply):
        written = [op["value"] for op in self.ops if op["type"] == "invoke" and op["time"] <= self.run.times[reply.arrivals[0]]]
        return any(not contains(written, value) for values in reply.fields.values() if isinstance(values, list)
                   for value in values if value is not None)

    def broke_rule(self, node, cause, is_least, count):
        least, most = self.wrong_replies(node, cause)
        return least <= int(count or 1) and (most is None or int(count or 1) <= most or bool(is_least and least == int(count or 1)))

    def last_reads_lack(self, count, lacking):
        adds = [op for op in self.ends if op["f"] != "read" and op["type"] == "ok"]
        for missing, node in re.findall(rf"(\d+) values? at ({NODE})", lacking):
            read = [op for op in self.ends if op["f"] == "read" and op["node"] == node][-1]
            if int(missing) != sum(op["index"] < self.starts[read["index"]]["index"] and op["value"] not in (read["value"] or [])
                                   for op in adds):
                return False
        return int(count) == len(adds)

    def repeats(self, node, value, count):
        return any(op["f"] == "read" and op["type"] == "ok" and op.get("node", node) == node and
                   (op["value"] or []).count(json.loads(value)) == int(count) for op in self.ends)

    def unseen(self):
        sends = [op["value"][0] for op in self.tested if op["f"] == "send" and op["type"] == "ok"]
        return {(str(key), json.dumps(message)) for _, key, (_, message) in sends}.difference(*map(polled, self.tested))

    def servers_sent(self, count, is_part):
        sent = sum(m.is_inside for m in self.messages)
        return not self.run or int(count) == sent or bool(is_part or self.run.has_gap)

    def was_sent(self, kind, count):
        sent = sum(m.is_inside and m.type == kind and not m.request for m in self.messages)
        return not self.run or int(count) == sent or "in the first" in self.text or self.run.has_gap

    def counts(self):
        share = r"count=(?P<count>\d+) total=(?P<total>\d+)"
        return {
            rf"<<succeeded-count {share}>>": self.succeeded,
            rf"<<request-refused node=\S+ request=.*? error=.*? excuse=[a-z ]+ {share}>>": self.failed,
            rf"<<requests-given-up {share} excuse=[a-z ]+>>": self.failed,
            r"(?P<count>\d+) of (?P<total>\d+) operations timed out": self.failed,
            rf"<<stall-seen operations=(?P<f>\S+)(?: at (?P<node>{NODE}))? since=[^:]* count=(?P<count>\d+) from={TIME}{CITED} "
            rf"until=(?P<until>{TIME})>>": self.stalled,
            rf"^(?P<node>{NODE}) (?P<cause>.*?) <<broke-rule node=(?P=node) times=(?P<is_least>at least )?(?:once|(?P<count>\d+) times)>>":
                self.broke_rule,
            r"<<set-extent count=(?P<count>\d+) lacking=(?P<lacking>[^.]*)>>": self.last_reads_lack,
            rf"<<set-repeats node=(?P<node>{NODE}) read=.*? value=(?P<value>{VALUE}) count=(?P<count>\d+)>>": self.repeats,
            r"<<kafka-unseen-count count=(?P<count>\d+)>>": lambda count: int(count) == len(self.unseen()) or not self.history,
            r"<<traffic-total count=(?P<count>\d+) time=(?P<is_part>the first )?[^:]* types=>>": self.servers_sent,
            r'<<traffic-sent message="(?P<kind>[^"]*)" row=\d+ times=(?P<count>\d+) links=>>': self.was_sent,
        }
