#!/usr/bin/env python3
"""Writes what each durable node keeps with --data-dir, for tests/unit/test_data_formats.c.

usage: write.py BIN OUT [STORE ...]

BIN has the programs of a build. OUT gets a directory for each store: the files of its nodes as kills left them, the
last record of one torn, and expected.json, which says what a client must be able to read. README.md says when to run
this.
"""

import json
import os
import random
import selectors
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Body = dict[str, Any]

NODES = ["n0", "n1", "n2"]
SIX_NODES = [*NODES, "n3", "n4", "n5"]
PATIENCE_S = 20.0
FILLER = "x" * 4000

# What a format could get wrong.
VALUES: list[Any] = [
    0,
    -1,
    2**53 + 1,
    2**63 - 1,
    -(2**63),
    0.1,
    -2.5e300,
    5e-324,
    "",
    "Grüße, 世界 \U0001f30a",
    "a NUL \0, a line\nand a \"quote\" \\ / \x7f \x1f \u2028",
    True,
    False,
    [],
    {},
    {"": [None, {"ключ": [[[]], {"type": "error"}]}], "life": 7, "term": "x"},
]


@dataclass
class Read:
    """A request, and what each of these nodes must answer."""

    ask: Body
    answer: Body
    nodes: list[str] = field(default_factory=lambda: list(NODES))


def same(a: Any, b: Any, unordered: str | None = None, grows: str | None = None) -> bool:
    """Equal as JSON, where 1 is neither true nor 1.0. See Store for `unordered` and `grows`."""
    if grows is not None:
        return a.get(grows, 0) >= b[grows]
    if unordered is not None and unordered in a and unordered in b:
        a = a | {unordered: sorted(json.dumps(x, sort_keys=True) for x in a[unordered])}
        b = b | {unordered: sorted(json.dumps(x, sort_keys=True) for x in b[unordered])}
    return json.dumps(a, sort_keys=True) == json.dumps(b, sort_keys=True)


class Cluster:
    """Real processes, with a network that delivers everything, and one client."""

    def __init__(self, program: Path, directory: Path) -> None:
        self.program = program
        self.nodes = NODES
        self.arguments: list[str] = []  # for nodes that are started from now on
        self.ignored: str | None = None  # as in Store
        self.joining: dict[str, list[str]] = {}  # the initial members of each node that was wiped
        self.directory = directory
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.rest: dict[str, bytes] = {}
        self.replies: dict[int, Body] = {}
        self.service: Body = {}  # what the service lin-kv has
        self.last_id = 0
        self.session: int | None = None  # of the client's requests
        self.selector = selectors.DefaultSelector()

    def send(self, src: str, dest: str, body: Body, session: int | None = None) -> None:
        process = self.processes.get(dest)
        if process is None or process.stdin is None:
            return
        envelope = {} if session is None else {"session": session}
        process.stdin.write(json.dumps({"src": src, "dest": dest, "body": body} | envelope).encode() + b"\n")
        process.stdin.flush()

    def serve(self, body: Body) -> Body:
        """The service lin-kv, as far as durable nodes use it: reads and compare-and-sets of keys that are text."""
        key = body["key"]
        if key not in self.service and not body.get("create_if_not_exists"):
            return {"type": "error", "code": 20}
        if body["type"] == "read":
            return {"type": "read_ok", "value": self.service[key]}
        if self.service.get(key, body["from"]) != body["from"]:
            return {"type": "error", "code": 22}
        self.service[key] = body["to"]
        return {"type": "cas_ok"}

    def pump(self) -> None:
        """Takes what the nodes have said to where it belongs."""
        for key, _ in self.selector.select(0.02):
            node: str = key.data
            read = os.read(key.fd, 1 << 20)
            if not read:
                raise RuntimeError(f"{node} of {self.program.name} has ended")
            *lines, self.rest[node] = (self.rest[node] + read).split(b"\n")
            for line in lines:
                message = json.loads(line)
                if message["dest"].startswith("c"):
                    self.replies[message["body"]["in_reply_to"]] = message["body"]
                elif message["dest"] == "lin-kv":
                    self.send("lin-kv", node, self.serve(message["body"]) | {"in_reply_to": message["body"]["msg_id"]})
                else:
                    self.send(node, message["dest"], message["body"])

    def idle(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self.pump()

    def ask(self, node: str, body: Body) -> Body:
        self.last_id += 1
        self.send("c1", node, body | {"msg_id": self.last_id}, self.session)
        deadline = time.monotonic() + PATIENCE_S
        while self.last_id not in self.replies:
            if time.monotonic() > deadline:
                raise RuntimeError(f"{node} of {self.program.name} does not answer {body}")
            self.pump()
        reply = self.replies.pop(self.last_id)
        del reply["in_reply_to"]
        if self.ignored is not None:
            reply.pop(self.ignored, None)
        return reply

    def until(self, node: str, body: Body, answer: Body, *loosely: str | None) -> None:
        """Asks again until that is the answer."""
        deadline = time.monotonic() + PATIENCE_S
        while not same(reply := self.ask(node, body), answer, *loosely):
            if time.monotonic() > deadline:
                raise RuntimeError(f"{node} of {self.program.name}: {body}: {reply}, not {answer}")

    def start(self, *nodes: str) -> None:
        for node in nodes:
            process = subprocess.Popen(
                [self.program, "--data-dir", self.directory, *self.arguments],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL,
            )
            assert process.stdout is not None
            self.processes[node] = process
            self.rest[node] = b""
            self.selector.register(process.stdout, selectors.EVENT_READ, node)
        for node in nodes:
            more = {"initial_member_ids": self.joining[node]} if node in self.joining else {}
            self.until(node, {"type": "init", "node_id": node, "node_ids": self.nodes} | more, {"type": "init_ok"})

    def kill(self, *nodes: str) -> None:
        for node in nodes:
            process = self.processes.pop(node)
            assert process.stdout is not None and process.stdin is not None
            self.selector.unregister(process.stdout)
            process.kill()
            process.wait()
            process.stdout.close()
            process.stdin.close()

    def restart(self) -> None:
        self.kill(*self.nodes)
        self.start(*self.nodes)

    def until_rewritten(self, body: Body) -> None:
        """Repeats a request until every node has stored its state anew, in place of all earlier records."""
        files = [self.directory / f"{node}.records" for node in self.nodes]
        sizes = [0 for _ in files]
        rewritten = [False for _ in files]
        while not all(rewritten):
            for node in NODES:
                self.ask(node, body)
            if any(rewritten):
                self.idle(0.5)  # a follower that is behind catches up
            for i, file in enumerate(files):
                size = file.stat().st_size
                rewritten[i] = rewritten[i] or size < sizes[i]
                sizes[i] = size


def check(cluster: Cluster, reads: list[Read], *loosely: str | None) -> None:
    for read in reads:
        for node in read.nodes:
            cluster.until(node, read.ask, read.answer, *loosely)


# ---- what is stored ------------------------------------------------------------


def registers(cluster: Cluster, filler: Body | None) -> list[Read]:
    """lin-kv: writes, compare-and-sets of every outcome, one node away for a while, several incarnations."""
    ok: Body = {"type": "write_ok"}
    stored: list[tuple[Any, Any]] = list(zip([*VALUES, "0", {"b": 1, "a": [2]}], [*reversed(VALUES), "zero", 1]))
    for i, (key, value) in enumerate(stored):
        if i == 5:
            cluster.kill("n1")
        elif i == 10:
            cluster.start("n1")
        cluster.until("n0" if i % 2 == 0 else "n2", {"type": "write", "key": key, "value": value}, ok)
    if filler is not None:
        cluster.until_rewritten(filler)
    cluster.restart()
    cas: Body = {"type": "cas", "key": "cas", "from": None, "to": ["made"], "create_if_not_exists": True}
    cluster.until("n1", cas, {"type": "cas_ok"})
    cluster.until("n2", {"type": "cas", "key": "cas", "from": ["made"], "to": 2**62}, {"type": "cas_ok"})
    assert cluster.ask("n0", {"type": "cas", "key": "cas", "from": 1, "to": 2})["code"] == 22
    assert cluster.ask("n0", {"type": "cas", "key": "never", "from": 1, "to": 2})["code"] == 20
    for value in ("before", "after"):
        cluster.until("n0", {"type": "write", "key": "twice", "value": value}, ok)
    stored += [("cas", 2**62), ("twice", "after")]
    return [Read({"type": "read", "key": key}, {"type": "read_ok", "value": value}) for key, value in stored]


def lin_kv(cluster: Cluster) -> list[Read]:
    # A compare-and-set that fails is in the log, and changes nothing: the snapshot stays small.
    return registers(cluster, {"type": "cas", "key": "cas", "from": FILLER, "to": 0})


def lin_kv_voters(cluster: Cluster) -> list[Read]:
    """The voters move until each node has a snapshot with a configuration, and some more. Then they stay."""
    stored = list(zip(VALUES, reversed(VALUES)))
    cluster.arguments = ["--reconfigure-every", "300"]
    cluster.restart()
    cluster.idle(4)
    cluster.until_rewritten({"type": "cas", "key": "never", "from": FILLER, "to": 0})
    for i, (key, value) in enumerate(stored):
        cluster.until(NODES[i % 3], {"type": "write", "key": key, "value": value}, {"type": "write_ok"})
        cluster.idle(0.1)
    cluster.arguments = []
    cluster.restart()
    return [Read({"type": "read", "key": key}, {"type": "read_ok", "value": value}) for key, value in stored]


def change(cluster: Cluster, kind: str, node: str, **more: Any) -> None:
    cluster.until("n0", {"type": kind, "node_id": node}, {"type": f"{kind}_ok"} | more)


def lin_kv_wiped(cluster: Cluster) -> list[Read]:
    """n2 is removed, wiped and added again, so that it votes under a new identity."""
    change(cluster, "remove_member", "n2")
    cluster.kill("n2")
    (cluster.directory / "n2.records").unlink()
    cluster.joining["n2"] = ["n0", "n1"]
    cluster.start("n2")
    change(cluster, "add_member", "n2")
    return lin_kv(cluster)


def lin_kv_eras(cluster: Cluster) -> list[Read]:
    """The second group leaves and comes back, and takes over shards that have values and sessions."""
    change(cluster, "remove_member", "n4", node_ids=SIX_NODES[3:])
    reads = registers(cluster, None)
    change(cluster, "add_member", "n4", node_ids=SIX_NODES[3:])
    cluster.idle(1)
    return reads


def lin_kv_sessions(cluster: Cluster) -> list[Read]:
    """The administrator and the client have a session. Later writes have none, so the nodes relay them in their own."""
    cluster.session = 1
    change(cluster, "add_member", "n1", **({"node_ids": NODES} if cluster.nodes == SIX_NODES else {}))
    reads = registers(cluster, None)
    cluster.session = None
    for i, node in enumerate(cluster.nodes):
        cluster.until(node, {"type": "write", "key": node, "value": i}, {"type": "write_ok"})
        reads.append(Read({"type": "read", "key": node}, {"type": "read_ok", "value": i}))
    cluster.until_rewritten({"type": "cas", "key": "cas", "from": FILLER, "to": 0})
    return reads


def lin_kv_repeats(cluster: Cluster) -> list[Read]:
    """Clients use their names and msg_ids again. The keys show which of these writes the nodes have performed."""
    draw = random.Random(1)
    names = [f"c{number + 4096 * bucket}" for number in (2, 3, 4) for bucket in range(3)]
    cluster.until("n0", {"type": "write", "key": 0, "value": 0}, {"type": "write_ok"})
    for key in range(1, 60):
        msg_id = 10**6 + draw.randrange(key // 3 + 1, key // 3 + 8)
        cluster.send(draw.choice(names), "n0", {"type": "write", "key": key, "value": key, "msg_id": msg_id})
        cluster.idle(0.05)
        if key == 20:
            cluster.until_rewritten({"type": "cas", "key": "never", "from": FILLER, "to": 0})
    asks = [{"type": "read", "key": key} for key in range(60)]
    return [Read(ask, cluster.ask("n0", ask)) for ask in asks]


def lin_kv_slots(cluster: Cluster) -> list[Read]:
    """With records that were rewritten, and a leader that was replaced."""
    reads = registers(cluster, {"type": "cas", "key": "cas", "from": FILLER[:200], "to": 0})
    cluster.kill("n0")
    cluster.until("n1", reads[0].ask, reads[0].answer)
    cluster.start("n0")
    return reads


def lin_kv_quorums(cluster: Cluster) -> list[Read]:
    """With records that were rewritten. A leader chooses alone, and the next one needs all nodes."""
    return registers(cluster, {"type": "cas", "key": "cas", "from": FILLER[:200], "to": 0})


def lin_kv_caspaxos(cluster: Cluster) -> list[Read]:
    return registers(cluster, None)


def transact(cluster: Cluster, node: str, txn: list[Any]) -> None:
    """Of a transaction that reads nothing."""
    cluster.until(node, {"type": "txn", "txn": txn}, {"type": "txn_ok", "txn": txn})


def reads_of(state: list[tuple[Any, Any]]) -> list[Read]:
    """One transaction that reads it all: what was written at once is seen at once."""
    return [
        Read(
            {"type": "txn", "txn": [["r", key, None] for key, _ in state]},
            {"type": "txn_ok", "txn": [["r", key, value] for key, value in state]},
        )
    ]


def txn_list_append(cluster: Cluster) -> list[Read]:
    lists: list[tuple[Any, list[Any]]] = [(key, []) for key in [*VALUES, "0"]]
    for i, value in enumerate(VALUES):
        if i == 5:
            cluster.kill("n2")
        elif i == 10:
            cluster.start("n2")
        txn = []
        for key, values in lists[: i + 2]:
            values.append(value)
            txn.append(["append", key, value])
        transact(cluster, "n0" if i % 2 == 0 else "n1", txn)
    # The long name of a key that is only read is in the log, but not in the state.
    cluster.until_rewritten({"type": "txn", "txn": [["r", FILLER, None], ["append", "0", 1]]})
    read = cluster.ask("n0", {"type": "txn", "txn": [["r", "0", None]]})["txn"][0][2]
    assert read[: len(lists[-1][1])] == lists[-1][1] and set(map(str, read[len(lists[-1][1]) :])) == {"1"}
    lists[-1] = ("0", read)
    cluster.restart()
    transact(cluster, "n2", [["append", "late", 1], ["append", "late", 2]])
    return reads_of([*lists, ("late", [1, 2]), ("never", None)])


def set_everywhere(cluster: Cluster, node: str, state: list[tuple[Any, Any]]) -> None:
    """One transaction at one node; done when all nodes show it, so that what comes next is later for all of them."""
    transact(cluster, node, [["w", key, value] for key, value in state])
    check(cluster, reads_of(state))


def txn_rw_register(cluster: Cluster) -> list[Read]:
    state: list[tuple[Any, Any]] = list(zip([*VALUES, "0"], [*reversed(VALUES), "zero"]))
    for i in range(0, len(state), 3):
        set_everywhere(cluster, NODES[i // 3 % 3], [(key, "overwritten") for key, _ in state[i : i + 3]])
        set_everywhere(cluster, NODES[i // 3 % 2], state[i : i + 3])
    cluster.until_rewritten({"type": "txn", "txn": [["w", "filler", FILLER]]})
    set_everywhere(cluster, "n1", [("filler", "")])
    cluster.restart()
    transact(cluster, "n2", [["w", "late", 1], ["w", "late", 2]])
    return reads_of([*state, ("filler", ""), ("late", 2), ("never", None)])


def elements(add: str, member: str, read: str) -> Callable[[Cluster], list[Read]]:
    """Sets: what is added at one node is at all of them before the next incarnation begins."""

    def write(cluster: Cluster) -> list[Read]:
        added: list[Any] = []
        for round_ in range(3):
            for i, value in enumerate([*VALUES, "0"][round_::3]):
                cluster.until(NODES[i % 3], {"type": add, member: value}, {"type": f"{add}_ok"})
                added.append(value)
            for node in NODES:
                cluster.until(node, {"type": "read"}, {"type": "read_ok", read: added}, read)
            if round_ < 2:
                cluster.restart()
        return [Read({"type": "read"}, {"type": "read_ok", read: added})]

    return write


def broadcast_hub(cluster: Cluster) -> list[Read]:
    """The nodes are idle until the spokes have stored how much of the hub's log they have."""
    reads = elements("broadcast", "message", "messages")(cluster)
    cluster.idle(10)
    return reads


def or_set(cluster: Cluster) -> list[Read]:
    """Removed elements stay away, also through a restart, unless they are added again."""
    left: list[Any] = elements("add", "element", "value")(cluster)[0].answer["value"]
    removed = left[::2]
    for i, value in enumerate(removed):
        cluster.until(NODES[i % 3], {"type": "remove", "element": value}, {"type": "remove_ok"})
    left = [*left[1::2], removed[0]]
    cluster.restart()
    cluster.until("n1", {"type": "add", "element": removed[0]}, {"type": "add_ok"})
    read = Read({"type": "read"}, {"type": "read_ok", "value": left})
    for node in NODES:
        cluster.until(node, read.ask, read.answer, "value")
    return [read]


def plain_registers(cluster: Cluster) -> list[Read]:
    """Every key is written twice by one client, with a restart in between. Then a node is away, so hints are left."""
    stored = list(zip(VALUES, reversed(VALUES)))[1::2]
    for i, (key, _) in enumerate(stored):
        cluster.until(NODES[i % 2], {"type": "write", "key": key, "value": "before"}, {"type": "write_ok"})
    cluster.restart()
    cluster.kill("n2")
    for i, (key, value) in enumerate(stored):
        cluster.until(NODES[i % 2], {"type": "write", "key": key, "value": value}, {"type": "write_ok"})
    cluster.start("n2")
    return [Read({"type": "read", "key": key}, {"type": "read_ok", "value": value}) for key, value in stored]


def chord(cluster: Cluster) -> list[Read]:
    """Every key is written twice, with a restart in between. Each time the ring gets a while to make its copies."""
    stored = list(zip(VALUES, reversed(VALUES)))[1::2]
    for i, (key, _) in enumerate(stored):
        cluster.until(NODES[i % 2], {"type": "write", "key": key, "value": "before"}, {"type": "write_ok"})
    cluster.idle(3)
    cluster.restart()
    cluster.idle(8)
    for i, (key, value) in enumerate(stored):
        cluster.until(NODES[i % 2], {"type": "write", "key": key, "value": value}, {"type": "write_ok"})
    cluster.idle(3)
    return [Read({"type": "read", "key": key}, {"type": "read_ok", "value": value}) for key, value in stored]


def bank(cluster: Cluster) -> list[Read]:
    """Transfers between all nodes, one that is refused, and a restart."""
    for i, node in enumerate(NODES):
        cluster.until(node, {"type": "transfer", "from": i + 1, "to": i + 5, "amount": i + 1}, {"type": "transfer_ok"})
    cluster.restart()
    assert cluster.ask("n0", {"type": "transfer", "from": 1, "to": 0, "amount": 10})["code"] == 22
    balances = {str(account): balance for account, balance in enumerate([10, 9, 8, 7, 10, 11, 12, 13, 10, 10])}
    return [
        Read({"type": "read"}, {"type": "read_ok", "value": balances}, ["n0"]),
        Read({"type": "snapshot"}, {"type": "snapshot_ok", "value": balances, "under_way": {}}, ["n1"]),
    ]


def posts(cluster: Cluster) -> list[Read]:
    """Each node has an order of its own, and keeps it."""
    elements("post", "post", "posts")(cluster)
    return [Read({"type": "read"}, cluster.ask(node, {"type": "read"}), [node]) for node in NODES]


def checkpointed_bank(cluster: Cluster) -> list[Read]:
    """Transfers between all nodes, each after a restart and its rollback."""
    for i, node in enumerate(NODES):
        cluster.restart()
        cluster.idle(4)
        cluster.until(node, {"type": "transfer", "from": i + 1, "to": i + 5, "amount": i + 1}, {"type": "transfer_ok"})
    cluster.idle(1)
    balances = {str(account): balance for account, balance in enumerate([10, 9, 8, 7, 10, 11, 12, 13, 10, 10])}
    return [Read({"type": "snapshot"}, {"type": "snapshot_ok", "value": balances, "under_way": {}}, ["n1"])]


def striped_registers(cluster: Cluster) -> list[Read]:
    """Two disks, which mirror each other. Every key is written twice, with a restart in between."""
    for key in range(6):
        cluster.until(NODES[key % 2], {"type": "write", "key": key, "value": 1}, {"type": "write_ok"})
    cluster.restart()
    for key in range(6):
        cluster.until(NODES[key % 2], {"type": "write", "key": key, "value": 2**62 + key}, {"type": "write_ok"})
    return [Read({"type": "read", "key": key}, {"type": "read_ok", "value": 2**62 + key}) for key in range(6)]


def consensus_paxos(cluster: Cluster) -> list[Read]:
    """Acceptors that had lost their files would let the other value win."""
    reads = []
    for instance, value in [(0, 1), (1, 0), (999999, 1)]:
        propose: Body = {"type": "propose", "instance": instance}
        decided: Body = {"type": "propose_ok", "value": value}
        cluster.until("n0", propose | {"value": value}, decided)
        reads.append(Read(propose | {"value": 1 - value}, decided))
    return reads


def election_raft(cluster: Cluster) -> list[Read]:
    """Each incarnation elects a leader in a later term. One that had lost its file would begin with the first."""
    leader: Body = {"type": "leader"}
    term = 0
    for _ in range(4):
        cluster.restart()
        while cluster.ask("n0", leader).get("term", 0) <= term:
            cluster.idle(0.1)
        term = cluster.ask("n0", leader).get("term", term)
    return [Read(leader, {"type": "leader_ok", "term": term})]


def broadcast_flood(cluster: Cluster) -> list[Read]:
    """A topology that outlives a kill: n2 has no neighbours, and its values stay its own."""
    topology = {"n0": ["n1"], "n1": ["n0"], "n2": []}
    for node in NODES:
        cluster.until(node, {"type": "topology", "topology": topology}, {"type": "topology_ok"})
    reads = [
        Read({"type": "read"}, {"type": "read_ok", "messages": VALUES}, ["n0", "n1"]),
        Read({"type": "read"}, {"type": "read_ok", "messages": ["alone", *VALUES[:4]]}, ["n2"]),
    ]
    for i, value in enumerate(VALUES):
        cluster.until(NODES[i % 2], {"type": "broadcast", "message": value}, {"type": "broadcast_ok"})
        if i == 7:
            cluster.kill("n0")
            cluster.start("n0")
    for value in reads[1].answer["messages"]:
        cluster.until("n2", {"type": "broadcast", "message": value}, {"type": "broadcast_ok"})
    return reads


def counter(deltas: list[int], total: int) -> Callable[[Cluster], list[Read]]:
    def write(cluster: Cluster) -> list[Read]:
        for i, delta in enumerate(deltas):
            cluster.until(NODES[i % 3], {"type": "add", "delta": delta}, {"type": "add_ok"})
            if i % 4 == 3:
                cluster.restart()
        return [Read({"type": "read"}, {"type": "read_ok", "value": total})]

    return write


def kafka(cluster: Cluster) -> list[Read]:
    logs: dict[str, list[list[Any]]] = {key: [] for key in ("1", "2", "3", "", "ключ \U0001f511")}
    for i, value in enumerate(VALUES * 2):
        key = list(logs)[i % 5]
        cluster.until(
            NODES[i % 3], {"type": "send", "key": key, "msg": value}, {"type": "send_ok", "offset": len(logs[key])}
        )
        logs[key].append([len(logs[key]), value])
        if i % 10 == 9:
            cluster.restart()
    for offsets in ({"1": 2, "": 4}, {"1": 3, "2": 0}):
        cluster.until("n1", {"type": "commit_offsets", "offsets": offsets}, {"type": "commit_offsets_ok"})
    return [
        Read({"type": "poll", "offsets": {key: 0 for key in logs}}, {"type": "poll_ok", "msgs": logs}),
        Read({"type": "poll", "offsets": {"1": 4}}, {"type": "poll_ok", "msgs": {"1": logs["1"][4:]}}),
        Read(
            {"type": "list_committed_offsets", "keys": [*logs]},
            {"type": "list_committed_offsets_ok", "offsets": {"1": 3, "": 4, "2": 0}},
        ),
    ]


def kafka_isr(cluster: Cluster) -> list[Read]:
    """The same logs. Then all three nodes get time to be in sync, so that any two of them can go on."""
    reads = kafka(cluster)
    cluster.idle(5)
    return reads


def gfs(cluster: Cluster) -> list[Read]:
    """A full chunk, and one whose replica at n2 became stale and was replaced."""
    records = [f"<{letter * 58}>" for letter in "abcdef"]
    for i, record in enumerate(records):
        if i == 5:
            cluster.kill("n2")
            cluster.idle(5)
        answer = {"type": "append_ok", "chunk": i // 4, "offset": i % 4 * 60}
        cluster.until(NODES[i % 2], {"type": "append", "file": "Grüße", "record": record}, answer)
    cluster.start("n2")
    cluster.idle(5)
    chunks = ["".join(records[:4]).ljust(256, "."), "".join(records[4:])]
    return [
        Read({"type": "read", "file": "Grüße", "chunk": i, "replica": replica}, {"type": "read_ok", "data": data})
        for i, data in enumerate(chunks)
        for replica in range(3)
    ]


def text(cluster: Cluster) -> list[Read]:
    """Children on both sides, a tombstone, and a restart."""
    edits: list[tuple[Body, Body]] = [
        ({"type": "insert", "index": 0, "text": "Grße"}, {"result": "Grße"}),
        ({"type": "insert", "index": 2, "text": "üx"}, {"result": "Grüxße"}),
        ({"type": "delete", "index": 3}, {"deleted": "x", "result": "Grüße"}),
        ({"type": "insert", "index": 0, "text": "\U0001f30a\n"}, {"result": "\U0001f30a\nGrüße"}),
    ]
    for i, (edit, answer) in enumerate(edits):
        assert cluster.ask(NODES[i % 3], edit | {"doc": "d"}) == answer | {"type": edit["type"] + "_ok"}
        reads = [Read({"type": "read", "doc": "d"}, {"type": "read_ok", "result": answer["result"]})]
        check(cluster, reads)
        if i == 1:
            cluster.restart()
    return reads


def zookeeper(cluster: Cluster) -> list[Read]:
    """A session for each node, znodes of every kind, records that were rewritten, and a second epoch."""
    connects: dict[str, Body] = {node: {"type": "connect", "timeout": 600000} for node in NODES}
    for node, connect in connects.items():
        connect["session"] = cluster.ask(node, connect)["session"]

    def write(node: str, body: Body) -> None:
        assert cluster.ask(node, body | {"session": connects[node]["session"]})["type"] == body["type"] + "_ok"

    write("n0", {"type": "create", "path": "/q", "data": 0})
    write("n1", {"type": "create", "path": "/q/a-", "data": VALUES, "ephemeral": True, "sequential": True})
    for _ in range(12):
        write("n2", {"type": "set", "path": "/q", "data": FILLER})
    cluster.restart()
    reads = [Read(c, {"type": "connect_ok", "session": c["session"], "events": []}, [node]) for node, c in connects.items()]
    check(cluster, reads)
    write("n2", {"type": "set", "path": "/q", "data": "last", "version": 12})
    for node, connect in connects.items():
        for path, data, version in ("/q", "last", 13), ("/q/a-0000000000", VALUES, 0):
            answer = {"type": "get_ok", "data": data, "version": version, "events": []}
            reads.append(Read({"type": "get", "session": connect["session"], "path": path}, answer, [node]))
    return reads


@dataclass
class Store:
    write: Callable[[Cluster], list[Read]]
    alone: bool = False  # a node answers by itself, from its own file
    unordered: str | None = None  # the member of the answers whose order does not matter
    grows: str | None = None  # a number in the answers that may be greater later; then all else may differ, too
    ignored: str | None = None  # a member of the answers that may be anything
    together: bool = False  # an answer takes all nodes
    program: str | None = None  # if the store has another name than its program
    option: str | None = None  # a word that the nodes need on their command line, always
    nodes: list[str] = field(default_factory=lambda: NODES)


STORES = {
    "bank-2pc": Store(bank, together=True),
    "bank-3pc": Store(bank, together=True),
    "bank-checkpoint": Store(checkpointed_bank, together=True),
    "bank-saga": Store(bank, together=True),
    "broadcast": Store(elements("broadcast", "message", "messages"), True, "messages"),
    "broadcast-flood": Store(broadcast_flood, True, "messages"),
    "broadcast-hub": Store(broadcast_hub, True, "messages", program="broadcast"),
    "broadcast-plumtree": Store(broadcast_flood, True, "messages"),
    "causal-total": Store(posts, True),
    "causal-vector": Store(posts, True),
    "consensus-paxos": Store(consensus_paxos),
    "election-raft": Store(election_raft, grows="term"),
    "g-counter": Store(counter([1, 2**62, 0, 40, 2**61, 1], 2**62 + 2**61 + 42), True),
    "g-set": Store(elements("add", "element", "value"), True, "value"),
    "gfs": Store(gfs, ignored="server", together=True),
    "kafka": Store(kafka, True),
    "kafka-isr": Store(kafka_isr),
    "lin-kv": Store(lin_kv),
    "lin-kv-voters": Store(lin_kv_voters, together=True, program="lin-kv"),
    "lin-kv-wiped": Store(lin_kv_wiped, program="lin-kv"),
    "lin-kv-sessions": Store(lin_kv_sessions, program="lin-kv"),
    "lin-kv-repeats": Store(lin_kv_repeats, program="lin-kv", option="--small-limits=455"),
    "lin-kv-chain": Store(lambda cluster: registers(cluster, None)),
    "lin-kv-sharded": Store(lin_kv),
    "lin-kv-sharded-six": Store(lin_kv, program="lin-kv-sharded", nodes=SIX_NODES),
    "lin-kv-sharded-eras": Store(lin_kv_eras, program="lin-kv-sharded", nodes=SIX_NODES),
    "lin-kv-sharded-sessions": Store(lin_kv_sessions, program="lin-kv-sharded", nodes=SIX_NODES),
    "lin-kv-caspaxos": Store(lin_kv_caspaxos),
    "lin-kv-epaxos": Store(lin_kv_slots),
    "lin-kv-paxos": Store(lin_kv_slots),
    "lin-kv-quorums": Store(lin_kv_quorums, together=True, program="lin-kv-paxos", option="--quorums=3,1"),
    "lin-kv-pbft": Store(lin_kv_slots),
    "lin-kv-hotstuff": Store(lin_kv_slots),
    "lin-kv-tendermint": Store(lin_kv_slots),
    "or-set": Store(or_set, True, "value"),
    # Its sums of what was added, and of what was taken away, are larger than the counter may be.
    "pn-counter": Store(counter([2**63 - 1, -(2**63), 1] * 3 + [-42], -42), True),
    "register-abd": Store(plain_registers),
    "register-chord": Store(chord),
    "register-dynamo": Store(plain_registers),
    "register-kademlia": Store(chord),
    "register-parity": Store(striped_registers, together=True),
    "text-fugue": Store(text, True),
    "txn-list-append": Store(txn_list_append),
    "txn-list-append-spanner": Store(txn_list_append),
    "txn-list-append-calvin": Store(txn_list_append),
    "txn-rw-register": Store(txn_rw_register),
    "txn-rw-register-hat": Store(txn_rw_register, True),
    "zookeeper": Store(zookeeper, ignored="zxid"),
}


# ---- writing them --------------------------------------------------------------


def tear(file: Path) -> None:
    """A crash in the midst of a write leaves the beginning of a record."""
    last = file.read_bytes().splitlines()[-1]
    with file.open("ab") as records:
        records.write(last[: len(last) // 2 + 1])


def expected(store: Store, reads: list[Read], service: Body) -> str:
    head = json.dumps(
        {"node_ids": store.nodes, "alone": store.alone, "unordered": store.unordered, "grows": store.grows}
        | ({"lin-kv": service} if service else {})
        | ({"ignored": store.ignored} if store.ignored else {})
        | ({"together": True} if store.together else {})
        | ({"option": store.option} if store.option else {})
    )
    lines = [json.dumps({"nodes": r.nodes, "ask": r.ask, "answer": r.answer}, ensure_ascii=False) for r in reads]
    return head[:-1] + ', "reads": [\n' + ",\n".join(lines) + "\n]}\n"


def write_store(name: str, program: Path, out: Path) -> None:
    store = STORES[name]
    with tempfile.TemporaryDirectory() as scratch:
        cluster = Cluster(program, Path(scratch))
        cluster.arguments = [store.option] if store.option else []
        cluster.ignored = store.ignored
        cluster.nodes = store.nodes
        cluster.start(*store.nodes)
        reads = store.write(cluster)
        check(cluster, reads, store.unordered, store.grows)
        cluster.kill(*store.nodes)
        tear(Path(scratch) / "n0.records")
        shutil.copytree(scratch, out)
        (out / "expected.json").write_text(expected(store, reads, cluster.service))
        cluster.start(*store.nodes)
        check(cluster, reads, store.unordered, store.grows)
        cluster.kill(*store.nodes)
    print(f"{name}: {sum(file.stat().st_size for file in out.iterdir())} bytes")


def main(arguments: list[str]) -> None:
    if len(arguments) < 2 or any(name not in STORES for name in arguments[2:]):
        sys.exit(__doc__)
    for name in arguments[2:] or [name for name, store in STORES.items() if store.program is None]:
        program = STORES[name].program or name
        write_store(name, Path(arguments[0]).resolve() / program, Path(arguments[1]) / program)


if __name__ == "__main__":
    main(sys.argv[1:])
