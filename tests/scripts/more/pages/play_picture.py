#!/usr/bin/env python3
"""Looks at the picture of the cluster through `eddy play`, in Chromium. play-picture.sh runs it."""

from __future__ import annotations

import math
import re
import sys
from pathlib import Path
from unittest import SkipTest

from play_clicks import ELECTION, ONCE, QUIET, card, values
from play_page import Page, labelled, run_in_chromium
from playing import contains, eddy, equal, hash_in, written

SLEEPER = """#!/usr/bin/env python3
import json, time
init = json.loads(input())
body = {"type": "init_ok", "in_reply_to": init["body"]["msg_id"]}
print(json.dumps({"src": init["dest"], "dest": init["src"], "body": body}), flush=True)
while True:
    time.sleep(30)
"""

# Lays out graphs of many forms and all sizes. Returns those in which nodes overlap or stick out.
CROWDED = """Object.entries({
  mesh: () => true,
  pieces: (a, b) => a % 2 === b % 2,
  star: (a) => a === 0,
  line: (a, b) => b === a + 1,
  ring: (a, b, count) => b === (a + 1) % count,
  tree: (a, b) => a === (b - 1) >> 1,
  grid: (a, b) => b === a + 4 || (b === a + 1 && b % 4 > 0),
}).flatMap(([form, joins]) => [...Array(25).keys()].flatMap((last) => {
  const nodes = [...Array(last + 1).keys()].map((i) => `n${i}`);
  const states = nodes.map((_, a) => JSON.stringify({ neighbours: nodes.filter((_, b) => joins(a, b, last + 1)) }));
  const places = new Places(new Graph(nodes, states)), points = [...places.nodes.values()];
  const fit = points.every(({ x, y }) => Math.abs(x) < places.corner.x && Math.abs(y) < places.corner.y);
  return fit && narrowestGap(points) > 2 * NODE_RADIUS ? [] : [`${form} of ${last + 1}`];
}))"""


def links(page: Page, selector: str) -> list[str]:
    return [title.removeprefix("link ") for title in page.each(f"#links > {selector} title")]


def place(page: Page, node: str) -> list[float]:
    (transform,) = page.each(labelled(f"node {node}"), "getAttribute('transform')")
    return [float(number) for number in re.findall(r"[-\d.]+", transform)]


def clients(page: Page, node: str) -> str:
    return page.text(f"{labelled(f'clients of {node}')} text")


def timer(page: Page, node: str) -> float:
    """In seconds, rounded up to a tenth. 0: none is shown."""
    return float(page.text(f"{labelled(f'node {node}')} .left").removesuffix(" s") or 0)


# ---- clients and timers


def test_clients_show_requests_and_answers(page: Page) -> None:
    with page.playing("lin-kv"):
        page.seek(0.1)
        equal((clients(page, "n0"), clients(page, "n1")), ("… write key 0 = 3", ""))
        page.seek(1.3)
        equal((clients(page, "n0"), clients(page, "n1")), ("✓ write key 0 = 3", "✓ read key 0 = 3"))
        page.click(f"{labelled('clients of n3')} > g")
        contains(page.text("#actions"), "Ask n3")
        assert "Lie" not in page.text("#actions")


def test_the_shortest_election_timer_wins(page: Page) -> None:
    with page.playing(*ELECTION):
        left, first = min((timer(page, node), node) for node in ("n0", "n1", "n2"))
        page.seek(left - 1)
        equal((timer(page, first), page.role(first)), (1, "follower"))
        page.on_node(first, "Pause")
        equal(timer(page, first), 0)
        page.click("#undo")
        page.seek(left + 0.5)
        equal((timer(page, first), page.role(first)), (0, "leader"))


def test_the_timer_of_a_process(page: Page) -> None:
    if sys.platform != "linux":
        raise SkipTest("only Linux traces programs")
    written("node.py", SLEEPER).chmod(0o755)
    with page.playing(*QUIET, "-w", "echo", "--bin", "./node.py", "--node-count", "1", "--turn-limit", "600"):
        page.seek(10.05)
        equal(timer(page, "n0"), 20)


# ---- links


def test_a_star(page: Page) -> None:
    with page.playing("broadcast-plain"):
        equal(links(page, ":not(.unseen)"), ["n0 n1", "n0 n2", "n0 n3", "n0 n4"])
        assert math.hypot(*place(page, "n0")) < 5
        page.on_node("n1", "Cut n2")
        page.click(labelled("link n1 n2"))
        page.act("Heal")
        equal(page.events()[:2], ["fault cut n1 n2", "fault heal n1 n2"])
        equal(page.browser.run(CROWDED), [])


def test_a_tree_with_weights(page: Page) -> None:
    with page.playing("broadcast-mst"):
        page.seek(10)
        tree = dict(zip(links(page, ".chosen"), page.each("#links .chosen text")))
        equal(tree, {"n0 n3": "303", "n1 n2": "312", "n1 n4": "214", "n2 n5": "125", "n3 n4": "134"})
        equal((page.each("#links .plain text"), page.each("#links .arrow")), (["401", "745"], []))


def test_a_ring_closes_round_a_killed_node(page: Page) -> None:
    with page.playing("register-chord"):
        page.seek(5)
        ring = sorted((f"n{i}" for i in range(5)), key=lambda node: -math.atan2(*place(page, node)))
        successors = [page.each(f"{card(int(node[1]))} .key .words")[0] for node in ring]
        equal(successors, ring[1:] + ring[:1])
        equal(links(page, ".chosen:has(.arrow)"), sorted(" ".join(sorted(ends)) for ends in zip(ring, successors)))
        page.on_node(ring[1], "Kill")
        page.seek(20)
        assert " ".join(sorted([ring[0], ring[2]])) in links(page, ".chosen")


def test_a_cut_that_spares_a_message_says_so(page: Page) -> None:
    with page.playing(*ONCE):
        page.complete("n0", "broadcast", "7")
        page.on_node("n2", "Cut n0", "Cut n1")
        equal(page.each("#flights .note"), ["", "past the cut"])
        contains(page.text("#actions"), "a cut spares the next message")
        page.act("Drop n0→n2")
        equal((page.flights(), page.each(".spared")), (["n0 to n1"], []))
        page.seek(1)
        equal((values(page, 1), values(page, 2)), (["7"], []))


# ---- lies


def test_a_node_lies(page: Page) -> None:
    with page.playing("lin-kv-pbft"):
        page.seek(2.09)
        page.on_node("n0", "Garble")
        contains(page.text("#message"), "n0 lies from now on")
        contains(page.text("#actions"), "Clients do not ask")
        equal((page.each("#nodes .lying .name"), page.each(f"{labelled('clients of n0')} rect")), (["n0"], []))
        page.step_until(lambda: page.flights(".lie"))
        equal({way[:2] for way in page.flights(".lie")}, {"n0"})
        for seconds, lie in ((10, "Equivocate"), (20, "Replay")):
            page.seek(seconds)
            page.act("Stop all lies")
            equal(page.each("#nodes .lying"), [])
            page.act(lie)
        page.seek(30)
        contains(page.verdict(), "✓ No violation")
        saved = page.save()
        equal(hash_in(eddy("sim", "--replay", saved)), hash_in(saved.read_text()))


# ---- retries and members


def test_clients_retry_and_a_node_leaves(page: Page) -> None:
    with page.playing("lin-kv"):
        page.seek(3)
        page.on_node("n0", "Lose replies")
        page.ask("n0", "write")
        page.seek(6)
        page.act("Stop all retries")
        page.act("Remove and wipe")
        page.seek(10)
        page.act("Add all back")
        page.seek(15)
        contains(page.verdict(), "✓ No violation")
        saved = page.save()
        equal(hash_in(eddy("sim", "--replay", saved, "--store", "store")), hash_in(saved.read_text()))
        messages = Path("store/latest/messages.jsonl").read_text()
        for part in ('"why":"retry"', "initial_member_ids", "add_member_ok"):
            contains(messages, part)


if __name__ == "__main__":
    sys.exit(run_in_chromium("picture", globals()))
