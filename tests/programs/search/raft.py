#!/usr/bin/env python3
"""A key-value store on Raft, after Figures 2 and 13 of the paper, for `eddy sim -w lin-kv --cooperative`.

Reads go through the log. A follower forwards requests to the leader, and passes the answers on. With `--claims` the
node says on stderr what all nodes must agree on. In a stored run it also says what its state is, for the run's page.
Without `--cooperative` it keeps its records in the folder that `--data-dir` names.
This program is right; each patch in raft/ plants one bug in it.
"""
import json
import os
import random
import sys
from typing import Any

import turns

Json = dict[str, Any]

ELECTION_MS = 300  # up to twice as much
HEARTBEAT_MS = 100
ANSWER_MS = 900  # a client waits at least 1 s
BATCH = 32  # entries in one AppendEntries
SNAPSHOT_EVERY = 40  # applied entries
CLAIMS = "--claims" in sys.argv[1:]
DATA_DIR = sys.argv[sys.argv.index("--data-dir") + 1] if "--data-dir" in sys.argv else ""
record_file = ""  # known after init


def claim(key: str, value: object) -> None:
    if CLAIMS:
        print(f"@claim {key} = {value}", file=sys.stderr, flush=True)


def reached(place: str) -> None:
    if CLAIMS:
        print(f"@reached {place}", file=sys.stderr, flush=True)


def disk(command: str, argument: object) -> None:
    """Runs `store` or `replace`. Messages that are sent afterwards wait until the disk has synced."""
    if turns.simulated:
        print(command, json.dumps(argument))
    elif record_file:
        path = record_file + ("" if command == "store" else ".new")
        with open(path, "a" if command == "store" else "w") as file:
            file.write(json.dumps([argument] if command == "store" else argument) + "\n")
            file.flush()
            os.fsync(file.fileno())
        if path != record_file:
            os.rename(path, record_file)


def load(node: str) -> list[Json]:
    """Returns the records in the node's file. It survives kills, but not a power failure that tears a line."""
    global record_file
    if turns.simulated or not DATA_DIR:
        return []
    os.makedirs(DATA_DIR, exist_ok=True)
    record_file = os.path.join(DATA_DIR, node)
    with open(record_file, "a+") as file:
        file.seek(0)
        return [record for line in file for record in json.loads(line)]


def error(code: int, text: str) -> Json:
    return {"type": "error", "code": code, "text": text}


def summary(entry: Json) -> str:
    """Returns an entry of the log in a few words, such as "term 2: c5 write 0 3"."""
    request = entry["command"]["request"]
    words = [str(request[name]) for name in ("type", "key", "from", "to", "value") if name in request]
    return f"term {entry['term']}: {entry['command']['client']} {' '.join(words)}"


class Raft:
    def __init__(self) -> None:
        self.id = ""
        self.peers: list[str] = []
        self.watched = False  # the run is stored

        # Persistent state. The log holds the entries behind the snapshot.
        self.current_term = 0
        self.voted_for: str | None = None
        self.log: list[Json] = []
        self.snapshot: Json = {"index": 0, "term": 0, "values": {}, "sessions": {}}

        # Volatile state.
        self.role = "follower"
        self.leader: str | None = None
        self.commit_index = 0
        self.last_applied = 0
        self.election_deadline = 0.0
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.waiting: dict[str, tuple[int, float]] = {}  # by client: its msg_id, and until when to answer

        # The state machine.
        self.values: Json = {}
        self.sessions: dict[str, int] = {}  # by client: the last msg_id that was applied

    # ---- messages

    def send(self, dest: str, kind: str, **fields: object) -> None:
        turns.send(self.id, dest, {"type": kind, "term": self.current_term, **fields})

    def handle(self, message: Json) -> None:
        src, body = message["src"], message["body"]
        self.watched |= "watched" in message
        self.recover(message.get("stored", []))
        if body["type"] == "init":
            self.on_init(src, body)
        elif not self.id:
            return
        elif body["type"] in ("read", "write", "cas"):
            self.on_client_request(src, body)
        else:
            if body["term"] > self.current_term:
                self.enter_term(body["term"])
            getattr(self, "on_" + body["type"])(src, body)
        self.show_state()

    def show_state(self) -> None:
        if self.watched:
            log = {index: summary(entry) for index, entry in enumerate(self.log, self.base() + 1)}
            state = {"role": self.role, "term": self.current_term, "commit": self.commit_index, "values": self.values}
            print("@state", json.dumps({**state, "log": log}), file=sys.stderr, flush=True)

    def on_init(self, src: str, body: Json) -> None:
        self.id = body["node_id"]
        self.recover(load(self.id))
        self.peers = [node for node in body["node_ids"] if node != self.id]
        turns.send(self.id, src, {"type": "init_ok", "in_reply_to": body["msg_id"]})
        self.reset_election_timer()
        self.watch_election_timer()

    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.peers) + 1

    # ---- the log and the disk

    def base(self) -> int:
        """Returns the last index that the snapshot covers."""
        return int(self.snapshot["index"])

    def last_index(self) -> int:
        return self.base() + len(self.log)

    def entry_at(self, index: int) -> Json:
        return self.log[index - self.base() - 1]

    def term_at(self, index: int) -> int:
        return int((self.snapshot if index == self.base() else self.entry_at(index))["term"])

    def has_entry(self, index: int, term: int) -> bool:
        return self.base() <= index <= self.last_index() and self.term_at(index) == term

    def write_log(self, first: int, entries: list[Json]) -> None:
        """Replaces all entries from the index `first` on."""
        self.log[first - self.base() - 1:] = entries
        disk("store", {"first": first, "entries": entries})

    def term_and_vote(self) -> Json:
        return {"term": self.current_term, "vote": self.voted_for}

    def save_snapshot(self, snapshot: Json, log: list[Json]) -> None:
        self.snapshot, self.log = snapshot, log
        disk("replace", [self.term_and_vote(), {"snapshot": snapshot}, {"first": self.base() + 1, "entries": log}])

    def recover(self, records: list[Json]) -> None:
        for record in records:
            if "snapshot" in record:
                self.snapshot = record["snapshot"]
                self.load_snapshot()
            elif "entries" in record:
                self.log[record["first"] - self.base() - 1:] = record["entries"]
            else:
                self.current_term, self.voted_for = record["term"], record["vote"]

    # ---- elections (sections 5.2 and 5.4.1)

    def reset_election_timer(self) -> None:
        self.election_deadline = turns.now + random.randint(ELECTION_MS, 2 * ELECTION_MS)

    def watch_election_timer(self) -> None:
        if turns.now >= self.election_deadline:
            self.reset_election_timer()
            if self.role != "leader":
                self.start_election()
                self.show_state()
        turns.after(self.election_deadline - turns.now, self.watch_election_timer)

    def enter_term(self, term: int) -> None:
        if self.role == "leader":
            self.reset_election_timer()
        self.current_term, self.voted_for = term, None
        self.role, self.leader = "follower", None
        disk("store", self.term_and_vote())

    def vote_for(self, candidate: str) -> None:
        self.voted_for = candidate
        disk("store", self.term_and_vote())
        claim(f"vote of {self.id} in term {self.current_term}", candidate)

    def start_election(self) -> None:
        self.current_term += 1
        self.role, self.leader = "candidate", None
        self.vote_for(self.id)
        self.votes = set()
        for peer in self.peers:
            self.send(peer, "request_vote", last_index=self.last_index(), last_term=self.term_at(self.last_index()))
        self.count_vote(self.id)

    def on_request_vote(self, src: str, body: Json) -> None:
        up_to_date = (body["last_term"], body["last_index"]) >= (self.term_at(self.last_index()), self.last_index())
        granted = body["term"] == self.current_term and self.voted_for in (None, src) and up_to_date
        if granted:
            self.vote_for(src)
            self.reset_election_timer()
        self.send(src, "vote", granted=granted)

    def on_vote(self, src: str, body: Json) -> None:
        if self.role == "candidate" and body["term"] == self.current_term and body["granted"]:
            self.count_vote(src)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if self.is_majority(len(self.votes)):
            self.become_leader()

    def become_leader(self) -> None:
        claim(f"leader of term {self.current_term}", self.id)
        self.role, self.leader = "leader", self.id
        self.next_index = {peer: self.last_index() + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.heartbeat(self.current_term)

    # ---- replication: the leader (sections 5.3 and 5.4.2)

    def heartbeat(self, term: int) -> None:
        if self.role == "leader" and self.current_term == term:
            for peer in self.peers:
                self.replicate(peer)
            turns.after(HEARTBEAT_MS, lambda: self.heartbeat(term))

    def replicate(self, peer: str) -> None:
        prev = self.next_index[peer] - 1
        if prev < self.base():
            self.send(peer, "install_snapshot", snapshot=self.snapshot)
        else:
            start = prev - self.base()
            self.send(peer, "append_entries", prev_index=prev, prev_term=self.term_at(prev),
                      entries=self.log[start:start + BATCH], leader_commit=self.commit_index)

    def on_append_reply(self, src: str, body: Json) -> None:
        """Handles the reply to AppendEntries or to InstallSnapshot."""
        if self.role != "leader" or body["term"] != self.current_term:
            return
        if body["success"]:
            self.match_index[src] = max(self.match_index[src], body["match_index"])
            self.next_index[src] = max(self.next_index[src], body["match_index"] + 1)
            self.advance_commit_index()
        elif body["prev_index"] == self.next_index[src] - 1:  # otherwise it refuses an earlier attempt
            self.next_index[src] = body["retry_from"]
            self.replicate(src)

    def advance_commit_index(self) -> None:
        for index in range(self.last_index(), self.commit_index, -1):
            copies = 1 + sum(match >= index for match in self.match_index.values())
            if self.is_majority(copies) and self.term_at(index) == self.current_term:
                self.commit(index)
                return

    # ---- replication: the follower (section 5.3)

    def follow(self, leader: str) -> None:
        self.role, self.leader = "follower", leader
        self.reset_election_timer()

    def refuse(self, leader: str, prev: int) -> None:
        """Tells the leader where to try again: behind this log, or where the term of the conflicting entry begins."""
        retry = min(prev, self.last_index() + 1)
        while self.base() + 1 < retry <= self.last_index() and self.term_at(retry - 1) == self.term_at(retry):
            retry -= 1
        self.send(leader, "append_reply", success=False, prev_index=prev, retry_from=max(retry, 1))

    def on_append_entries(self, src: str, body: Json) -> None:
        prev, entries = body["prev_index"], body["entries"]
        if body["term"] < self.current_term:
            return self.refuse(src, prev)
        self.follow(src)
        if prev > self.last_index():
            return self.refuse(src, prev)
        if prev > self.base() and self.term_at(prev) != body["prev_term"]:  # a snapshot is committed, so it matches
            return self.refuse(src, prev)
        for index, entry in enumerate(entries, prev + 1):
            if index > self.base() and not self.has_entry(index, entry["term"]):
                if index <= self.last_index():
                    reached("a follower drops conflicting entries")
                self.write_log(index, entries[index - prev - 1:])
                break
        last_new = prev + len(entries)
        self.commit(min(body["leader_commit"], last_new))
        self.send(src, "append_reply", success=True, match_index=last_new)

    # ---- snapshots (section 7)

    def take_snapshot(self) -> None:
        index = self.last_applied
        state = {"values": dict(self.values), "sessions": dict(self.sessions)}
        self.save_snapshot({"index": index, "term": self.term_at(index), **state}, self.log[index - self.base():])

    def load_snapshot(self) -> None:
        self.values, self.sessions = dict(self.snapshot["values"]), dict(self.snapshot["sessions"])
        self.commit_index = self.last_applied = self.base()

    def on_install_snapshot(self, src: str, body: Json) -> None:
        snapshot, index = body["snapshot"], body["snapshot"]["index"]
        if body["term"] < self.current_term:
            return self.refuse(src, index)
        self.follow(src)
        if index > self.commit_index:
            reached("a follower installs a snapshot")
            log = self.log[index - self.base():] if self.has_entry(index, snapshot["term"]) else []
            self.save_snapshot(snapshot, log)
            self.load_snapshot()
        self.send(src, "append_reply", success=True, match_index=index)

    # ---- the state machine

    def commit(self, index: int) -> None:
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            entry = self.entry_at(self.last_applied)
            if CLAIMS:
                claim(f"slot {self.last_applied}", json.dumps(entry))
            self.apply(entry["command"])
        if self.last_applied - self.base() >= SNAPSHOT_EVERY:
            self.take_snapshot()

    def apply(self, command: Json) -> None:
        """Executes a command, unless it or a later one of its client has been executed (section 8)."""
        client, request = command["client"], command["request"]
        if request["msg_id"] <= self.sessions.get(client, -1):
            return reached("a command is in the log twice, or too late")
        self.sessions[client] = request["msg_id"]
        reply = self.execute(request)
        if self.role == "leader":
            self.answer(command, reply)

    def execute(self, request: Json) -> Json:
        key = json.dumps(request["key"])
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return error(20, "no such key")
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return error(22, "the key has another value")
        self.values[key] = request["to"]
        return {"type": "cas_ok"}

    # ---- clients (section 8)

    def on_client_request(self, client: str, request: Json) -> None:
        self.waiting[client] = (request["msg_id"], turns.now + ANSWER_MS)
        command = {"via": self.id, "client": client, "request": request}
        if self.role == "leader":
            self.propose(command)
        elif self.leader is not None:
            self.send(self.leader, "forward", command=command)
        else:
            self.answer(command, error(11, "no leader is known"))

    def on_forward(self, src: str, body: Json) -> None:
        if self.role == "leader":  # others must not send an error: a copy of this message may have been accepted
            self.propose(body["command"])

    def propose(self, command: Json) -> None:
        self.write_log(self.last_index() + 1, [{"term": self.current_term, "command": command}])
        for peer in self.peers:
            if self.next_index[peer] > self.base():  # a snapshot waits for the next heartbeat
                self.replicate(peer)
        self.advance_commit_index()

    def answer(self, command: Json, reply: Json) -> None:
        """Replies through the node that the client has asked, once, and only while the client waits."""
        if command["via"] != self.id:
            return self.send(command["via"], "answer", command=command, reply=reply)
        client = command["client"]
        msg_id, deadline = self.waiting.get(client, (None, 0.0))
        if msg_id == command["request"]["msg_id"] and turns.now < deadline:
            del self.waiting[client]
            turns.send(self.id, client, {**reply, "in_reply_to": msg_id})

    def on_answer(self, src: str, body: Json) -> None:
        self.answer(body["command"], body["reply"])


turns.run(Raft().handle)
