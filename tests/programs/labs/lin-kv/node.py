"""A solution of the lab lin-kv: Raft as in Figures 2 and 13 of its paper. MISTAKE names a mistake to plant.

It is unlike the reference node.c where the paper leaves a choice. A new leader appends no entry of its own, the disk
gets a record for each change, a snapshot is a message of its own, and followers pass requests on under a number.
"""
import random
from typing import Any, Optional

import helper
from helper import Body

MISTAKE = ""

HEARTBEAT_MS = 100
ELECTION_MS = 400  # to twice as much
FORWARD_MS = 400  # only for the mistake of passing a request on again
SNAPSHOT_EVERY = 15  # applied entries

Entry = dict[str, Any]


def error(code: int) -> Body:
    return {"type": "error", "code": code}


class Raft:
    def __init__(self) -> None:
        # On the disk. The log has the entries behind the snapshot.
        self.term = 0
        self.voted_for: Optional[str] = None
        self.snapshot: Body = {"index": 0, "term": 0, "values": {}}
        self.log: list[Entry] = []

        self.peers: list[str] = []
        self.role = "follower"
        self.leader: Optional[str] = None
        self.deadline = 0
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.applied = 0
        self.values: dict[str, Any] = {}
        self.waiting: dict[int, tuple[str, Body]] = {}  # by index: whom a leader answers
        self.forwarded: dict[int, tuple[str, Body]] = {}  # by number: whom a follower answers
        self.last_number = random.getrandbits(40)  # so that no answer from before a kill fits

    def send(self, dest: str, kind: str, **members: object) -> None:
        helper.send(dest, {"type": kind, "term": self.term, **members})

    def is_majority(self, count: int) -> bool:
        return count >= len(helper.nodes) // 2 + (MISTAKE != "half-is-enough")

    # ---- the log and the disk

    @property
    def base(self) -> int:
        return int(self.snapshot["index"])

    @property
    def last(self) -> int:
        return self.base + len(self.log)

    def term_at(self, index: int) -> int:
        return int((self.snapshot if index == self.base else self.log[index - self.base - 1])["term"])

    def has(self, index: int, term: int) -> bool:
        return self.base <= index <= self.last and self.term_at(index) == term

    def term_and_vote(self) -> Body:
        return {"term": 0 if MISTAKE == "term-not-stored" else self.term,
                "vote": None if MISTAKE == "vote-not-stored" else self.voted_for}

    def write_log(self, first: int, entries: list[Entry]) -> None:
        """Replaces the entries from the index `first` on."""
        self.log[first - self.base - 1:] = entries
        if MISTAKE != "log-not-stored" and (MISTAKE != "own-entries-not-stored" or self.role != "leader"):
            helper.store({"first": first, "entries": entries})

    def write_snapshot(self, snapshot: Body, log: list[Entry]) -> None:
        self.snapshot, self.log = snapshot, log
        records: list[Body] = [{"snapshot": snapshot}]
        if MISTAKE != "snapshot-drops-term":
            records.append(self.term_and_vote())
        if MISTAKE not in ("log-not-stored", "snapshot-drops-log"):
            records.append({"first": self.base + 1, "entries": log})
        helper.replace(records)

    def start(self, records: list[Any]) -> None:
        for record in records:
            if "snapshot" in record:
                self.snapshot = record["snapshot"]
                self.load_snapshot()
            elif "vote" in record:
                self.term, self.voted_for = record["term"], record["vote"]
            elif MISTAKE == "removed-entries-return":
                self.log += record["entries"]
            else:
                self.log[record["first"] - self.base - 1:] = record["entries"]
        self.peers = [node for node in helper.nodes if node != helper.me]
        self.wait_for_leader()
        self.watch_deadline()

    # ---- elections

    def wait_for_leader(self) -> None:
        self.deadline = helper.now + random.randint(ELECTION_MS, 2 * ELECTION_MS)

    def watch_deadline(self) -> None:
        if helper.now >= self.deadline:
            self.wait_for_leader()
            if self.role != "leader":
                self.campaign()
        helper.after(min(self.deadline - helper.now, ELECTION_MS), self.watch_deadline)

    def enter_term(self, term: int, vote: Optional[str]) -> None:
        if self.role == "leader":
            self.wait_for_leader()
        self.term, self.voted_for, self.role = term, vote, "follower"
        if MISTAKE != "names-old-leader":
            self.leader = None
        helper.store(self.term_and_vote())
        if MISTAKE != "answers-by-index":
            for src, request in self.waiting.values():
                self.answer(src, request, error(11 if MISTAKE == "deposed-says-no" else 13))
            self.waiting.clear()

    def campaign(self) -> None:
        self.enter_term(self.term + 1, None if MISTAKE == "forgets-own-vote" else helper.me)
        self.role, self.votes = "candidate", set()
        for peer in self.peers:
            self.send(peer, "request_vote", last_index=self.last, last_term=self.term_at(self.last))
        self.count_vote(helper.me)

    def is_up_to_date(self, index: int, term: int) -> bool:
        if MISTAKE == "longer-log-wins":
            return index >= self.last
        if MISTAKE == "last-term-decides":
            return term >= self.term_at(self.last)
        return (term, index) >= (self.term_at(self.last), self.last) or MISTAKE == "any-log-wins"

    def on_request_vote(self, src: str, body: Body) -> None:
        is_free = self.voted_for in (None, src) or MISTAKE == "votes-twice"
        granted = body["term"] == self.term and is_free and self.is_up_to_date(body["last_index"], body["last_term"])
        if granted:
            self.voted_for = src
            helper.store(self.term_and_vote())
            self.wait_for_leader()
        self.send(src, "vote", granted=granted)

    def on_vote(self, src: str, body: Body) -> None:
        is_current = body["term"] == self.term or MISTAKE == "counts-old-votes"
        if self.role == "candidate" and is_current and (body["granted"] or MISTAKE == "counts-refusals"):
            self.count_vote(src)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if not self.is_majority(len(self.votes)):
            return
        self.role, self.leader = "leader", helper.me
        self.next_index = dict.fromkeys(self.peers, self.last + 1)
        if MISTAKE != "keeps-match-index" or not self.match_index:
            self.match_index = dict.fromkeys(self.peers, 0)
        self.heartbeat(self.term)

    # ---- the leader

    def heartbeat(self, term: int) -> None:
        if self.role == "leader" and self.term == term:
            for peer in self.peers:
                self.replicate(peer)
            helper.after(HEARTBEAT_MS, lambda: self.heartbeat(term))

    def replicate(self, peer: str) -> None:
        prev = self.next_index[peer] - 1
        if prev < self.base and MISTAKE != "never-sends-snapshot":
            self.send(peer, "install_snapshot", snapshot=self.snapshot)
            return
        prev = max(prev, self.base)
        self.send(peer, "append_entries", prev_index=prev, prev_term=self.term_at(prev),
                  entries=self.log[prev - self.base:], commit=self.applied)

    def hears_replies(self, body: Body) -> bool:
        return self.role == "leader" and (body["term"] == self.term or MISTAKE == "believes-old-replies")

    def on_appended(self, src: str, body: Body) -> None:
        if not self.hears_replies(body):
            return
        match = self.last if MISTAKE == "match-from-own-log" else body["match"]
        self.match_index[src] = max(self.match_index[src], match)
        self.next_index[src] = max(self.next_index[src], match + 1)
        self.commit_by_majority()

    def on_refused(self, src: str, body: Body) -> None:
        if self.hears_replies(body) and body["prev_index"] == self.next_index[src] - 1:
            self.next_index[src] = max(1, min(body["prev_index"], body["last_index"] + 1))
            self.replicate(src)

    def commit_by_majority(self) -> None:
        for index in range(self.last, self.applied, -1):
            copies = 1 + sum(match >= index for match in self.match_index.values())
            if self.is_majority(copies) and (self.term_at(index) == self.term or MISTAKE == "commits-old-term"):
                self.commit(index)
                return

    # ---- the follower

    def follow(self, src: str, body: Body) -> bool:
        """Returns whether the sender is the leader of the current term."""
        if body["term"] < self.term and MISTAKE != "follows-old-leader":
            return False
        self.role, self.leader = "follower", src
        if MISTAKE == "following-clears-vote":
            self.voted_for = None
        self.wait_for_leader()
        return True

    def fits(self, body: Body) -> bool:
        prev = body["prev_index"]
        if MISTAKE == "no-prev-term-check" or (MISTAKE == "heartbeats-unchecked" and not body["entries"]):
            return bool(prev <= self.last)
        return prev < self.base or self.has(prev, body["prev_term"])  # a snapshot has only committed entries

    def is_news(self, index: int, entry: Entry) -> bool:
        if MISTAKE == "keeps-conflicts":
            return index > self.last
        return index > self.base and (not self.has(index, entry["term"]) or MISTAKE == "always-truncates")

    def on_append_entries(self, src: str, body: Body) -> None:
        prev, entries = body["prev_index"], body["entries"]
        if not self.follow(src, body) or not self.fits(body):
            self.send(src, "refused", prev_index=prev, last_index=self.last)
            return
        match = prev + len(entries)
        for index, entry in enumerate(entries, prev + 1):
            if self.is_news(index, entry):
                self.write_log(index, entries[index - prev - 1:])
                break
        self.commit(min(body["commit"], match))
        self.send(src, "appended", match=self.last if MISTAKE == "confirms-whole-log" else match)

    # ---- snapshots

    def take_snapshot(self) -> None:
        snapshot = {"index": self.applied, "term": self.term_at(self.applied), "values": dict(self.values)}
        self.write_snapshot(snapshot, self.log[self.applied - self.base:])

    def load_snapshot(self) -> None:
        self.applied, self.values = self.base, dict(self.snapshot["values"])

    def on_install_snapshot(self, src: str, body: Body) -> None:
        snapshot, index = body["snapshot"], body["snapshot"]["index"]
        if not self.follow(src, body):
            self.send(src, "refused", prev_index=index, last_index=self.last)
            return
        if index > self.applied or MISTAKE == "installs-old-snapshot":
            log = self.log[index - self.base:] if self.has(index, snapshot["term"]) else []
            if MISTAKE == "installed-not-stored":
                self.snapshot, self.log = snapshot, log
            else:
                self.write_snapshot(snapshot, log)
            self.load_snapshot()
        self.send(src, "appended", match=index)

    # ---- the store

    def commit(self, index: int) -> None:
        while self.applied < index:
            self.applied += 1
            reply = self.execute(self.log[self.applied - self.base - 1]["request"])
            if self.applied in self.waiting:
                self.answer(*self.waiting.pop(self.applied), reply)
        if self.applied - self.base >= SNAPSHOT_EVERY and MISTAKE != "no-snapshots":
            self.take_snapshot()

    def execute(self, request: Body) -> Body:
        key = str(request["key"])
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return error(20)
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return error(22)
        self.values[key] = request["to"]
        return {"type": "cas_ok"}

    # ---- clients

    def on_leader(self, src: str, body: Body) -> None:
        known = {"type": "leader_ok", "node": self.leader, "term": self.term}
        helper.reply(src, body, error(11) if self.leader is None else known)

    def on_operation(self, src: str, body: Body) -> None:
        if self.role == "leader" and MISTAKE == "reads-locally" and body["type"] == "read":
            self.answer(src, body, self.execute(body))
        elif self.role == "leader":
            self.propose(src, body)
        elif self.leader is None or src in self.peers:
            self.answer(src, body, error(11))
        else:
            self.last_number += 1
            self.forwarded[self.last_number] = (src, body)
            self.forward(self.last_number)

    def propose(self, src: str, request: Body) -> None:
        self.write_log(self.last + 1, [{"term": self.term, "request": request}])
        if MISTAKE == "answers-before-commit" and request["type"] == "write":
            self.answer(src, request, {"type": "write_ok"})
        else:
            self.waiting[self.last] = (src, request)
        for peer in self.peers:
            if self.next_index[peer] > self.base:  # a snapshot waits for the next heartbeat
                self.replicate(peer)
        self.commit_by_majority()

    def forward(self, number: int) -> None:
        if number in self.forwarded and self.leader in self.peers:
            helper.send(str(self.leader), {**self.forwarded[number][1], "msg_id": number})
            if MISTAKE == "forwards-again":
                helper.after(FORWARD_MS, lambda: self.forward(number))

    def answer(self, src: str, request: Body, reply: Body) -> None:
        if src in self.peers:
            helper.send(src, {"type": "answer", "number": request["msg_id"], "reply": reply})
        else:
            helper.reply(src, request, reply)

    def on_answer(self, src: str, body: Body) -> None:
        if body["number"] in self.forwarded:
            helper.reply(*self.forwarded.pop(body["number"]), body["reply"])

    def on_raft_message(self, src: str, body: Body) -> None:
        if body["term"] > self.term and (self.role != "leader" or MISTAKE != "leader-stays"):
            self.enter_term(body["term"], None)
        getattr(self, "on_" + body["type"])(src, body)


raft = Raft()
helper.show(lambda: {"role": raft.role, "current_term": raft.term, "voted_for": raft.voted_for or "nobody",
                     "last_log_index": raft.last, "last_log_term": raft.term_at(raft.last),
                     "commit_index": raft.applied})
RAFT_TYPES = ("request_vote", "vote", "append_entries", "install_snapshot", "appended", "refused")
helper.run({"leader": raft.on_leader, "answer": raft.on_answer, **dict.fromkeys(RAFT_TYPES, raft.on_raft_message),
            **dict.fromkeys(("read", "write", "cas"), raft.on_operation)}, raft.start)
