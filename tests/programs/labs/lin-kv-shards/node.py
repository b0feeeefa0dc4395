"""A solution of the lab lin-kv-shards. MISTAKE names a mistake to plant, or a variant.

The controller drives each move: freeze, install, drop. A group is a state machine, Shards, behind one of two logs:
Alone for a group of one, and Raft for a group of three. Unlike the reference node.c, a node stores its epoch, and a
follower sends the caller on to its leader.
"""
import copy
import random
from typing import Any, Callable, Optional

import helper
from helper import Body

MISTAKE = ""

SHARDS = 12
POLL_MS = 200
CALL_MS = 300
AGAIN_MS = 50
PATIENCE_MS = 900
HEARTBEAT_MS = 100
ELECTION_MS = 400  # to twice as much
SNAPSHOT_EVERY = 10  # commands

# Mistakes that concern one type of command.
OBEYED_WHEN_OLD = {"obeys-old-freeze": "freeze", "obeys-old-install": "install", "obeys-old-drop": "drop"}
NOT_STORED = {"requests-not-stored": "operate", "install-not-stored": "install"}
OUTSIDE_LOG = {"reads-outside-log": "read", "install-outside-log": "install"}

Done = Callable[[Body], object]
OK = {"type": "ok"}


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def is_result(reply: Body) -> bool:
    return reply["type"] != "error" or reply["code"] in (20, 22)


def all_groups() -> list[list[str]]:
    size = 3 if len(helper.nodes) >= 7 and MISTAKE != "groups-of-one" else 1
    return [helper.nodes[first:first + size] for first in range(1, len(helper.nodes), size)]


def group_of(node: str) -> Optional[int]:
    return next((number for number, nodes in enumerate(all_groups()) if node in nodes), None)


def replicas(group: int) -> list[str]:
    return all_groups()[group][:1 if MISTAKE == "first-node-has-all" else None]


def first_owners() -> list[int]:
    return [0 if MISTAKE == "one-group-has-all" else shard % len(all_groups()) for shard in range(SHARDS)]


contacts: dict[int, str] = {}  # the node of each group that is asked next


def call_group(group: int, body: Body, done: Done) -> None:
    """One attempt. After a failure the next one goes to the leader, if it was named, or else to the next node."""
    nodes = replicas(group)
    contact = contacts.setdefault(group, nodes[0])

    def on_reply(reply: Body) -> None:
        if not is_result(reply) and contacts[group] == contact and MISTAKE != "always-asks-first-node":
            contacts[group] = reply.get("leader") or nodes[(nodes.index(contact) + 1) % len(nodes)]
        done(reply)

    helper.rpc(contact, body, on_reply, CALL_MS)


class Shards:
    """The state machine of a group. `numbers` has the last change that concerned each shard, also an absent one."""

    def __init__(self, owned: list[int]) -> None:
        self.numbers = [0] * SHARDS
        self.held: dict[str, Body] = {str(shard): {"values": {}, "sessions": {}} for shard in owned}

    def snapshot(self) -> Body:
        held = copy.deepcopy(self.held)
        for shard in held.values():
            if MISTAKE == "snapshot-lacks-frozen":
                shard.pop("frozen", None)
            if MISTAKE == "snapshot-lacks-sessions":
                shard["sessions"] = {}
        return {"numbers": list(self.numbers), "held": held}

    def restore(self, snapshot: Body) -> None:
        self.numbers, self.held = list(snapshot["numbers"]), copy.deepcopy(snapshot["held"])

    def apply(self, command: Body) -> Body:
        if command["type"] == "operate":
            return self.operate(command["client"], command["request"])
        shard, number = command["shard"], command["number"]
        if number < self.numbers[shard] and OBEYED_WHEN_OLD.get(MISTAKE) != command["type"]:
            return error(11)
        reply: Body = getattr(self, command["type"])(str(shard), command, number != self.numbers[shard])
        self.numbers[shard] = number
        return reply

    def freeze(self, shard: str, command: Body, is_new: bool) -> Body:
        if shard not in self.held:
            return error(11)
        self.held[shard]["frozen"] = MISTAKE != "copies-without-freezing"
        data = {"values": dict(self.held[shard]["values"]), "sessions": dict(self.held[shard]["sessions"])}
        if MISTAKE == "deletes-when-sent":
            del self.held[shard]
        return {"type": "frozen", "data": data}

    def install(self, shard: str, command: Body, is_new: bool) -> Body:
        if is_new or MISTAKE == "installs-twice":
            self.held[shard] = copy.deepcopy(command["data"])
            if MISTAKE == "sessions-stay-behind":
                self.held[shard]["sessions"] = {}
        return OK

    def drop(self, shard: str, command: Body, is_new: bool) -> Body:
        if MISTAKE != "keeps-moved-shards":
            self.held.pop(shard, None)
        return OK

    def serves(self, shard: Body, request: Body) -> bool:
        if MISTAKE == "group-stops-for-a-move":
            return not any(other.get("frozen") for other in self.held.values())
        return not shard.get("frozen") or (MISTAKE == "reads-frozen-shard" and request["type"] == "read")

    def operate(self, client: str, request: Body) -> Body:
        name = str(request["key"] % SHARDS)
        if MISTAKE == "absent-means-empty":
            self.held.setdefault(name, {"values": {}, "sessions": {}})
        shard = self.held.get(name)
        if shard is None or not self.serves(shard, request):
            return error(11)
        last, reply = shard["sessions"].get(client, (-1, None))
        if request["msg_id"] == last:
            return dict(reply)
        if request["msg_id"] < last and MISTAKE != "performs-stale-request":
            return error(13)
        reply = self.perform(shard["values"], request)
        if MISTAKE != "errors-not-remembered" or reply["type"] != "error":
            shard["sessions"][client] = [request["msg_id"], reply]
        return reply

    @staticmethod
    def perform(values: Body, request: Body) -> Body:
        key = str(request["key"])
        if request["type"] == "write":
            values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in values:
            return error(20)
        if request["type"] == "read":
            return {"type": "read_ok", "value": values[key]}
        if values[key] != request["from"]:
            return error(22)
        values[key] = request["to"]
        return {"type": "cas_ok"}


class Alone:
    """The log of a group of one: a snapshot, and the commands since."""

    def __init__(self, machine: Shards, epoch: int, records: list[Any]) -> None:
        self.machine, self.epoch, self.count = machine, epoch, len(records)
        if not records:
            self.compact()
            return
        machine.restore(records[0]["snapshot"])
        for command in records[1:]:
            machine.apply(command)

    def compact(self) -> None:
        helper.replace([{"epoch": self.epoch, "snapshot": self.machine.snapshot()}])
        self.count = 0

    def propose(self, command: Body, done: Done) -> None:
        reply = self.machine.apply(command)
        self.count += 1
        if NOT_STORED.get(MISTAKE) == command["type"]:
            pass
        elif (self.count >= SNAPSHOT_EVERY or command["type"] != "operate") and MISTAKE != "never-compacts":
            self.compact()
        else:
            helper.store(command)
        done(reply)

    def receive(self, src: str, body: Body) -> None:
        pass

    def end(self) -> None:
        pass


class Raft:
    """The log of a group of three. It writes all its state anew with each change."""

    def __init__(self, machine: Shards, epoch: int, records: list[Any], nodes: list[str]) -> None:
        self.machine, self.epoch, self.peers = machine, epoch, [node for node in nodes if node != helper.me]
        saved = records[0] if records else {"term": 0, "vote": None, "base": 0, "log": [[0, None]],
                                            "snapshot": machine.snapshot()}
        self.term, self.vote, self.base, self.log = saved["term"], saved["vote"], saved["base"], saved["log"]
        self.snapshot, self.applied = saved["snapshot"], self.base  # log[0] is the last entry of the snapshot
        machine.restore(self.snapshot)
        self.role, self.deadline = "follower", 0
        self.leader: Optional[str] = None
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.waiting: dict[int, Done] = {}
        self.save()
        self.wait_for_leader()
        self.tick()

    @property
    def last(self) -> int:
        return int(self.base + len(self.log) - 1)

    def term_at(self, index: int) -> int:
        return int(self.log[index - self.base][0])

    def save(self) -> None:
        helper.replace([{"epoch": self.epoch, "term": self.term, "vote": self.vote, "base": self.base, "log": self.log,
                         "snapshot": self.snapshot}])

    def send(self, dest: str, kind: str, **members: object) -> None:
        helper.send(dest, {"type": kind, "epoch": self.epoch, "term": self.term, **members})

    def end(self) -> None:
        self.role = "ended"

    def wait_for_leader(self) -> None:
        self.deadline = helper.now + random.randint(ELECTION_MS, 2 * ELECTION_MS)

    def tick(self) -> None:
        if self.role == "ended":
            return
        if self.role == "leader":
            self.replicate()
        elif helper.now >= self.deadline:
            self.enter_term(self.term + 1, helper.me)
            self.role = "candidate"
            self.wait_for_leader()
            for peer in self.peers:
                self.send(peer, "request_vote", last=[self.term_at(self.last), self.last])
        until_deadline = HEARTBEAT_MS if self.role == "leader" else self.deadline - helper.now
        helper.after(min(until_deadline, HEARTBEAT_MS), self.tick)

    def enter_term(self, term: int, vote: Optional[str]) -> None:
        if self.role == "leader":
            self.wait_for_leader()
        self.term, self.vote, self.role, self.leader = term, vote, "follower", None
        self.waiting.clear()
        self.save()

    def receive(self, src: str, body: Body) -> None:
        if body["term"] > self.term:
            self.enter_term(body["term"], None)
        if body["term"] == self.term:
            getattr(self, "on_" + body["type"])(src, body)
        elif body["type"] == "append":
            self.send(src, "appended", match=0, ok=False)

    def on_request_vote(self, src: str, body: Body) -> None:
        if self.vote in (None, src) and body["last"] >= [self.term_at(self.last), self.last]:
            self.vote = src
            self.save()
            self.wait_for_leader()
            self.send(src, "vote")

    def on_vote(self, src: str, body: Body) -> None:
        if self.role == "candidate":  # two of three
            self.role, self.leader = "leader", helper.me
            self.next_index = dict.fromkeys(self.peers, self.last + 1)
            self.match_index = dict.fromkeys(self.peers, 0)
            self.append(None)

    def propose(self, command: Body, done: Done) -> None:
        if self.role != "leader":
            done({**error(11), "leader": self.leader})
        elif OUTSIDE_LOG.get(MISTAKE) == command.get("request", command)["type"]:
            done(self.machine.apply(command))
        else:
            self.waiting[self.last + 1] = done
            self.append(command)

    def append(self, command: Optional[Body]) -> None:
        self.log.append([self.term, command])
        self.save()
        self.replicate()

    def replicate(self) -> None:
        for peer in self.peers:
            is_behind = self.next_index[peer] <= self.base
            previous = max(self.next_index[peer] - 1, self.base)
            self.send(peer, "append", previous=previous, entries=self.log[previous - self.base:], commit=self.applied,
                      snapshot=self.snapshot if is_behind else None)

    def on_append(self, src: str, body: Body) -> None:
        """The first of the entries is the one at `previous`, which is only compared."""
        self.role, self.leader = "follower", src
        self.wait_for_leader()
        previous, entries = body["previous"], body["entries"]
        changed = previous > self.applied and (previous > self.last or self.term_at(previous) != entries[0][0])
        if changed and body["snapshot"] is None:
            self.send(src, "appended", match=self.applied, ok=False)
            return
        if changed:
            self.snapshot, self.base, self.applied, self.log = body["snapshot"], previous, previous, entries[:1]
            self.machine.restore(self.snapshot)
        for index, entry in enumerate(entries, previous):
            if index > self.applied and (index > self.last or self.term_at(index) != entry[0]):
                self.log[index - self.base:] = [entry]
                changed = True
        if changed:
            self.save()
        self.commit(min(body["commit"], previous + len(entries) - 1))
        self.send(src, "appended", match=previous + len(entries) - 1, ok=True)

    def on_appended(self, src: str, body: Body) -> None:
        if self.role != "leader":
            return
        match = self.match_index[src] = max(self.match_index[src], body["match"])
        self.next_index[src] = match + 1
        if body["ok"] and match > self.applied and self.term_at(match) == self.term:
            self.commit(match)

    def commit(self, index: int) -> None:
        while self.applied < index:
            self.applied += 1
            if (command := self.log[self.applied - self.base][1]) is not None:
                self.waiting.pop(self.applied, lambda reply: None)(self.machine.apply(command))
        if self.applied - self.base >= SNAPSHOT_EVERY:
            self.snapshot, self.log = self.machine.snapshot(), self.log[self.applied - self.base:]
            self.base = self.applied
            self.save()


class Controller:
    """Everything in `state` is on the disk. A shard is in `moves` until its old owner has dropped it."""

    def __init__(self, records: list[Any]) -> None:
        count = len(all_groups())
        self.state: Body = records[0] if records else {
            "number": 0, "members": list(range(count)), "owners": first_owners(), "epochs": [0] * count, "moves": {},
            "leaving": None, "sessions": {}}
        if MISTAKE == "restart-abandons-moves":
            self.state["moves"] = {}
        self.begin_moves()

    def save(self) -> None:
        if MISTAKE != "controller-stores-nothing":
            helper.replace([self.state])

    def change(self, client: str, request: Body) -> Body:
        state, group, leaves = self.state, group_of(request["node_id"]), request["type"] == "remove_member"
        if request["msg_id"] < state["sessions"].get(client, -1):
            return error(13)
        if group is None:
            return error(22) if leaves else {"type": "add_member_ok"}
        if leaves and (state["members"] == [group] or (MISTAKE == "only-last-group-leaves" and
                                                       group != len(all_groups()) - 1)):
            return error(22)
        if not state["moves"] and (group in state["members"]) == leaves:
            state["members"] = sorted(set(state["members"]) ^ {group})
            state["number"] += 1
            state["leaving"] = group if leaves else None
            if not leaves:
                state["epochs"][group] += 1
            self.plan()
            self.end_removal()
            self.begin_moves()
        state["sessions"][client] = request["msg_id"]
        self.save()
        if state["moves"] and (MISTAKE != "acknowledges-at-once" or (group in state["members"]) == leaves):
            return error(11)
        return {"type": request["type"] + "_ok", "node_ids": all_groups()[group]}

    def plan(self) -> None:
        """Moves as few shards as an even spread allows."""
        members, owners = self.state["members"], self.state["owners"]
        load = dict.fromkeys(members, 0)
        homeless = []
        for shard, owner in enumerate(owners):
            share = {"deals-anew": 0, "joiners-get-nothing": SHARDS}.get(MISTAKE, SHARDS // len(members))
            if owner in load and load[owner] < share:
                load[owner] += 1
            else:
                homeless.append(shard)
        for shard in homeless:
            to = min(members, key=lambda group: (load[group], group != owners[shard] and MISTAKE != "deals-anew"))
            load[to] += 1
            if to != owners[shard]:
                self.state["moves"][str(shard)] = [owners[shard], to]

    def end_removal(self) -> None:
        if not self.state["moves"] and self.state["leaving"] is not None:
            self.state["epochs"][self.state["leaving"]] += 1

    def begin_moves(self) -> None:
        for shard in list(self.state["moves"]):
            self.move(int(shard))

    def command(self, group: int, kind: str, shard: int, done: Done, **members: object) -> None:
        """Repeats a command until the group has performed it."""
        body = {"type": kind, "shard": shard, "number": self.state["number"], "epoch": self.state["epochs"][group],
                **members}

        def on_reply(reply: Body) -> None:
            if is_result(reply):
                done(reply)
            elif MISTAKE != "time-out-ends-move" or reply["code"] != 0:
                helper.after(AGAIN_MS, lambda: call_group(group, body, on_reply))

        call_group(group, body, on_reply)

    def move(self, shard: int) -> None:
        state = self.state
        old, new = state["moves"][str(shard)]

        def install(reply: Body) -> None:
            if MISTAKE == "install-not-awaited":
                call_group(new, {"type": "install", "shard": shard, "number": state["number"],
                                 "epoch": state["epochs"][new], "data": reply["data"]},
                           lambda reply: None)
                drop(OK)
            else:
                self.command(new, "install", shard, drop, data=reply["data"])

        def drop(reply: Body) -> None:
            state["owners"][shard] = new
            if MISTAKE != "new-owner-not-stored":
                self.save()
            self.command(old, "drop", shard, finish)

        def finish(reply: Body) -> None:
            del state["moves"][str(shard)]
            self.end_removal()
            if MISTAKE != "new-owner-not-stored" or not state["moves"]:
                self.save()

        if state["owners"][shard] == new:
            drop(OK)
        else:
            self.command(old, "freeze", shard, install)


class Node:
    def __init__(self) -> None:
        self.controller: Optional[Controller] = None
        self.group: Optional[int] = None
        self.epoch = -1  # not known yet
        self.log: Any = None
        self.owners: list[int] = []
        self.is_moving = False

    def start(self, records: list[Any]) -> None:
        self.owners, self.group = first_owners(), group_of(helper.me)
        if self.group is None:
            self.controller = Controller(records)
            self.owners = self.controller.state["owners"]
            return
        if records:
            self.begin_epoch(records[0]["epoch"], records)
        elif helper.initial_members is None:
            self.begin_epoch(0, [])
        self.poll()

    def begin_epoch(self, epoch: int, records: list[Any]) -> None:
        assert self.group is not None
        is_first = epoch == 0 or (MISTAKE == "wiped-node-takes-first-shards" and helper.initial_members is not None)
        machine = Shards([shard for shard, owner in enumerate(first_owners()) if owner == self.group and is_first])
        if self.log is not None:
            self.log.end()
        nodes = replicas(self.group)
        self.epoch = epoch
        if epoch % 2 == 1 and not is_first:  # the group is not a member
            self.log = None
            helper.replace([{"epoch": epoch}])
        else:
            self.log = Alone(machine, epoch, records) if len(nodes) == 1 else Raft(machine, epoch, records, nodes)

    def poll(self) -> None:
        helper.rpc(helper.nodes[0], {"type": "query"}, self.on_configuration)
        helper.after(1000 if MISTAKE == "slow-polls" else POLL_MS, self.poll)

    def on_configuration(self, reply: Body) -> None:
        if reply["type"] == "error":
            return
        self.owners, self.is_moving = reply["owners"], reply["is_moving"]
        if reply["epochs"][self.group] > self.epoch:
            self.begin_epoch(reply["epochs"][self.group], [])

    # ---- requests from other nodes

    def on_query(self, src: str, body: Body) -> None:
        assert self.controller is not None
        state = self.controller.state
        helper.reply(src, body, {"type": "configuration", "owners": state["owners"], "epochs": state["epochs"],
                                 "is_moving": bool(state["moves"])})

    def on_change(self, src: str, body: Body) -> None:
        assert self.controller is not None
        helper.reply(src, body, self.controller.change(body["client"], body["request"]))

    def on_command(self, src: str, body: Body) -> None:
        if self.log is None or body.get("epoch", self.epoch) != self.epoch:
            helper.reply(src, body, error(11))
            return
        command = {name: value for name, value in body.items() if name not in ("msg_id", "epoch")}
        if MISTAKE == "session-of-forwarder" and body["type"] == "operate":
            command.update(client=f"{src} {body['msg_id'] % 8}", request={**body["request"], "msg_id": body["msg_id"]})
        self.log.propose(command, lambda reply: helper.reply(src, body, reply))

    def on_raft_message(self, src: str, body: Body) -> None:
        if body["epoch"] == self.epoch and self.log is not None:
            self.log.receive(src, body)

    # ---- requests from clients

    def on_request(self, src: str, body: Body) -> None:
        """Passes a request on until it has a result. Any copy may still be performed, so it never answers error 11."""
        deadline = helper.now + PATIENCE_MS
        passed = {"client": src, "request": body}

        def operate() -> None:
            call_group(self.owners[body["key"] % SHARDS], {"type": "operate", **passed}, on_reply)

        def attempt() -> None:
            if "key" not in body:
                helper.rpc(helper.nodes[0], {"type": "change", **passed}, on_reply, CALL_MS)
            elif MISTAKE == "asks-controller-each-time":
                helper.rpc(helper.nodes[0], {"type": "query"}, lambda reply: operate(), CALL_MS)
            elif MISTAKE == "store-stops-for-a-move" and self.is_moving:
                on_reply(error(11))
            else:
                operate()

        def on_reply(reply: Body) -> None:
            if is_result(reply):
                helper.reply(src, body, reply)
            elif helper.now + AGAIN_MS < deadline:
                helper.after(AGAIN_MS, attempt)
            else:
                helper.reply(src, body, error(11 if MISTAKE == "gives-up-with-11" else 13))

        attempt()

    def describe(self) -> object:
        if self.controller is not None:
            return self.controller.state
        held = self.log.machine.held if self.log is not None else {}
        return {"epoch": self.epoch, "serving": [int(shard) for shard in held if not held[shard].get("frozen")],
                "frozen": [int(shard) for shard in held if held[shard].get("frozen")]}


node = Node()
helper.show(node.describe)
helper.run({"query": node.on_query, "change": node.on_change,
            **dict.fromkeys(("operate", "freeze", "install", "drop"), node.on_command),
            **dict.fromkeys(("request_vote", "vote", "append", "appended"), node.on_raft_message),
            **dict.fromkeys(("read", "write", "cas", "add_member", "remove_member"), node.on_request)}, node.start)
