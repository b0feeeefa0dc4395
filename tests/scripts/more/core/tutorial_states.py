"""Draws the nodes' roles, terms, votes, logs and stores at some moments of a stored run, as SVG.

Each moment is a row, with a card for each node. The states are those of the nodes' describe(), and the kills and cut
links are from the history.
"""
import html
import json
import math
import re
import string
from pathlib import Path

MARGIN, GUTTER, GAP, PADDING, LINE = 10, 98, 8, 8, 18
ENTRY_WIDTH, ENTRY_HEIGHT, ENTRIES_LEAST = 62, 34, 3
TERM_COLOURS = 4
STYLE = """
svg{font:12px system-ui,sans-serif;--ink:#222;--paper:#fff;--fault:#a85400;
--t0:#8048b0;--t1:#2468a0;--t2:#b03868;--t3:#207848}
@media(prefers-color-scheme:dark){svg{--ink:#ddd;--paper:#181a1c;--fault:#f0a850;
--t0:#c098f0;--t1:#6ab0e8;--t2:#f088b0;--t3:#68c890}}
text{fill:var(--ink)}.paper{fill:var(--paper)}.bold{font-weight:600}.small{font-size:11px}.dim{opacity:.65}
.fault{fill:var(--fault)}.dead{opacity:.4}.middle{text-anchor:middle}.right{text-anchor:end}
.card{fill:none;stroke:var(--ink);stroke-opacity:.35}.card.leader{stroke-opacity:1;stroke-width:2}
.t0{--term:var(--t0)}.t1{--term:var(--t1)}.t2{--term:var(--t2)}.t3{--term:var(--t3)}.term{fill:var(--term)}
.entry{stroke:var(--term);fill:var(--term);fill-opacity:.16}.entry.open{fill:none;stroke-dasharray:4 3}
"""
KEY = "A log begins at index 1. Filled entries are committed, as far as the node knows, and dashed ones are not."
FAULT = re.compile(r":time (\d+), :type :info, :process :nemesis, :f :([\w-]+), :value (.*)")


class Moment:
    """What is true of a run at a time."""

    def __init__(self, run: Path, seconds: float):
        self.seconds = seconds
        self.states: dict[str, dict] = {}
        self.killed: set[str] = set()
        self.cuts: set[str] = set()
        for event in map(json.loads, (run / "states.jsonl").read_text().splitlines()):
            if event["type"] == "state" and event.get("time", 0) <= seconds * 1e9:
                self.states[event["node"]] = event["state"]
        for time, kind, value in FAULT.findall((run / "history.edn").read_text()):
            nodes = sorted(set(re.findall(r'"(\w+)"', value)))
            if nodes and int(time) <= seconds * 1e9:
                self.take_fault(kind, nodes)

    def take_fault(self, kind: str, nodes: list[str]) -> None:
        if kind == "kill":
            self.killed.update(nodes)
        elif kind == "restart-one":
            self.killed.difference_update(nodes)
        elif kind == "start-partition" and len(nodes) == 2:
            self.cuts.add("–".join(nodes))
        elif kind == "heal-link":
            self.cuts.remove("–".join(nodes))
        elif kind != "fire-timer":
            raise ValueError(f"A picture of states cannot show the fault {kind} at {nodes}")


def text(x: float, y: float, words: str, classes: str = "") -> str:
    return f'<text x="{x:g}" y="{y:g}" class="{classes}">{html.escape(words)}</text>'


def box(x: float, y: float, width: float, height: float, classes: str) -> str:
    return f'<rect x="{x:g}" y="{y:g}" width="{width:g}" height="{height:g}" rx="4" class="{classes}"/>'


def colour(term: int) -> str:
    return f"t{term % TERM_COLOURS}"


def draw_log(x: float, y: float, log: dict) -> list[str]:
    if log["first"] != 1:
        raise ValueError("A picture of states needs whole logs")
    shapes = [] if log["entries"] else [text(x, y + ENTRY_HEIGHT / 2 + 4, "empty log", "dim")]
    for i, entry in enumerate(log["entries"]):
        left, width, term = x + i * ENTRY_WIDTH, ENTRY_WIDTH - 3, entry["term"]
        shapes += [
            box(left, y, width, ENTRY_HEIGHT, f"entry {colour(term)}" + ("" if i < log["committed"] else " open")),
            text(left + width / 2, y + 14, f"term {term}", f"small bold middle term {colour(term)}"),
            text(left + width / 2, y + 28, entry["op"], "small middle"),
        ]
    return shapes


def card_height(state: dict) -> int:
    return PADDING + LINE * (2 + ("voted_for" in state)) + (ENTRY_HEIGHT + GAP) * ("log" in state)


def draw_card(x: float, y: float, width: float, node: str, state: dict, is_killed: bool) -> list[str]:
    """A killed node has its last state, in pale."""
    role = "killed" if is_killed else state["role"]
    frame = box(x, y, width, card_height(state), f"card {role}")
    left, y = x + PADDING, y + LINE
    name = text(left, y, f"{node} {role}", "bold fault" if is_killed else "bold")
    shapes = []
    if "current_term" in state:
        term = state["current_term"]
        shapes.append(text(x + width - PADDING, y, f"term {term}", f"bold right term {colour(term)}"))
    if "voted_for" in state:
        y += LINE
        shapes.append(text(left, y, f"voted for {state['voted_for']}", "dim"))
    if "log" in state:
        shapes += draw_log(left, y + GAP, state["log"])
        y += ENTRY_HEIGHT + GAP
    pairs = ", ".join(f"{key}: {value}" for key, value in sorted(state["store"].items()))
    shapes.append(text(left, y + LINE, f"store {{{pairs}}}"))
    return [frame, name, '<g class="dead">' if is_killed else "<g>", *shapes, "</g>"]


def draw_label(y: float, letter: str, moment: Moment) -> list[str]:
    when = "at the end" if math.isinf(moment.seconds) else f"{moment.seconds:g} s"
    cuts = [text(MARGIN, y + LINE * (2 + i), f"cut {link}", "fault") for i, link in enumerate(sorted(moment.cuts))]
    return [text(MARGIN, y + LINE, f"({letter}) {when}", "bold"), *cuts]


def draw_states(run: Path, times: list[str], title: str) -> str:
    """A time is a number of seconds, or "end"."""
    moments = [Moment(run, math.inf if time == "end" else float(time)) for time in times]
    logs = [state["log"]["entries"] for moment in moments for state in moment.states.values() if "log" in state]
    card_width = 2 * PADDING + ENTRY_WIDTH * max([ENTRIES_LEAST, *map(len, logs)])
    left, y, shapes = MARGIN + GUTTER + GAP, MARGIN, []
    for letter, moment in zip(string.ascii_lowercase, moments):
        shapes += draw_label(y, letter, moment)
        for i, (node, state) in enumerate(sorted(moment.states.items())):
            shapes += draw_card(left + i * (card_width + GAP), y, card_width, node, state, node in moment.killed)
        y += max(*map(card_height, moment.states.values()), PADDING + LINE * (1 + len(moment.cuts))) + GAP + 4
    if any(logs):
        shapes.append(text(left, y + GAP, KEY, "small dim"))
        y += LINE
    width = left + len(moments[0].states) * (card_width + GAP) - GAP + MARGIN
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{y}" viewBox="0 0 {width} {y}">',
        f"<title>{html.escape(title)}</title>",
        f"<style>{STYLE}</style>",
        f'<rect width="{width}" height="{y}" class="paper"/>',
        *shapes,
        "</svg>\n",
    ])
