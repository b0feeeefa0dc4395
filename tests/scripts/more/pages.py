#!/usr/bin/env python3
"""Opens the pages of stored runs in a headless Chromium, as people do.

usage: tests/scripts/more/pages.py BUILD [PATTERN]

Each test is a line; the last line counts: N passed, N failed. With a regular expression, only the tests run whose names
match it.
"""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent / "pages"))
from browsers import ARROW_LEFT, ARROW_RIGHT, END, ENTER, HOME, Chromium
from named_tests import run_named

ROOT = Path(__file__).resolve().parents[3]
HOSTILE = "</script><b id=evil>&amp;<!--"

# Answers each echo with an error that holds markup, and has markup in its log and its state.
NODE = f"""#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {{"type": "init_ok"}} if body["type"] == "init" else {{"type": "error", "code": 11, "text": {HOSTILE!r}}}
    reply["in_reply_to"] = body["msg_id"]
    print({HOSTILE!r}, "\\n@state", json.dumps({{{HOSTILE!r}: [{HOSTILE!r}]}}), file=sys.stderr, flush=True)
    print(json.dumps({{"src": message["dest"], "dest": message["src"], "body": reply}}), flush=True)
"""

# A set that stays empty, with a timer. Its source and one of its values are hostile.
FORGETFUL = f"""#!/usr/bin/env python3
# coding: latin-1
import json, sys, threading, time
def send(src, dest, **body):
    print(json.dumps(dict(src=src, dest=dest, body=body)), flush=True)
def tick(me, peers):
    time.sleep(0.5)
    for peer in peers:
        send(me, peer, type="tick")
def handle(me, src, body):
    if body["type"] == "tick":
        return
    if body["type"] == "read":
        text = {HOSTILE!r}  # \x1b\xff
        # {"long " * 2000}
        return send(me, src, type="read_ok", in_reply_to=body["msg_id"], value=[])
    if body["type"] == "init":
        threading.Thread(target=tick, args=(me, body["node_ids"]), daemon=True).start()
    send(me, src, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
for line in sys.stdin:
    message = json.loads(line)
    handle(message["dest"], message["src"], message["body"])
"""

FORGETFUL_JS = """#!/usr/bin/env node
require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: body.type + "_ok", in_reply_to: body.msg_id, value: body.type === "read" ? [] : undefined };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
"""

STAGES = """week 1 Patience
flags -w lin-kv --node-count 3 --concurrency 2n --rate 20 --time-limit 10 --nemesis kill --liveness 20
build 100 no client waits
\trun stall-ms<=500 -- --data-dir data
\thint One.
\thint Two.
\thint Three.
"""

LOST = """format 2
run -w broadcast --node broken:broadcast-once --node-count 3 --topology total --latency 10 --nemesis partition
op 1 0 broadcast 5
final 3 2 read nil
fault 0.5 start partition - {"n2" #{"n0"}}
fault 2 stop partition
"""

RUNS = {
    "echo": "echo",
    "unique-ids": "unique-ids",
    "broadcast": "broken:broadcast-once",
    "g-set": "g-set",
    "g-counter": "broken:counter-island",
    "pn-counter": "pn-counter",
    "lin-kv": "broken:lin-kv-stale",
    "register": "broken:register-island",
    "bank": "bank-2pc",
    "kafka": "broken:kafka-loses",
    "txn-list-append": "broken:txn-stale",
    "txn-rw-register": "txn-rw-register",
    "or-set": "broken:or-set-revives",
    "causal": "causal-vector",
    "lock": "broken:lock-island",
    "limit": "limit-bucket",
    "clock": "clock-sync",
    "consensus": "consensus-paxos",
    "cache": "broken:cache-island",
    "election": "election-raft",
    "members": "members-heartbeat",
    "consumer-group": "consumer-group",
    "gfs": "gfs",
    "index": "index-by-document",
    "mapreduce": "mapreduce",
    "text": "text-fugue",
    "zookeeper": "zookeeper",
}


# The flags of failures that shrink to a few rows, and patterns for further captions that must be bold.
CAUSES = {
    "a restart": ["unique-ids docs/tutorial/steps/2.2/unique-ids.c --nemesis kill"],
    "a partition": ["broadcast broken:broadcast-once --node-count 3 --latency 10 --nemesis partition"],
    "single lost messages": ["g-counter docs/tutorial/steps/4.2/g-counter-plain.c --node-count 2 --nemesis loss"],
    "a write that replaces another": [
        "g-counter docs/tutorial/steps/7.1/g-counter-kv.c "
        "--node-count 2 --latency 10 --rate 50 --time-limit 5 --fresh-reads",
        r'write key "sum", value 1',
        r'write key "sum", value 4',
        r"write_ok \(replaces 1\)",
    ],
}

# Lists the texts of a messages.svg that an arrow, another text or the edge cuts, as the browser has drawn them.
CUT_TEXTS = """(() => {
  const texts = [...document.querySelectorAll("text")].map((text) => [text.textContent, text.getBBox()]);
  const spots = [...document.querySelectorAll("path.sent, path.lost, path.cross")].flatMap((path) =>
    Array.from({ length: path.getTotalLength() / 2 }, (_, i) => path.getPointAtLength(2 * i)));
  const meets = (a, b) => a.x < b.x + (b.width ?? 0) && b.x < a.x + a.width &&
    a.y + 2 < b.y + (b.height ?? 0) && b.y < a.y + a.height - 2;
  const isCut = (box) => box.x < 0 || box.x + box.width > document.documentElement.width.baseVal.value ||
    spots.some((spot) => meets(box, spot)) || texts.some(([, other]) => other !== box && meets(box, other));
  return texts.filter(([, box]) => isCut(box)).map(([text]) => text);
})()"""


class Tests:
    """Stores runs, and opens their pages."""

    def __init__(self, build: Path, store: Path, browser: Chromium) -> None:
        self.eddy = build / "bin" / "eddy"
        self.store = store
        self.browser = browser
        self.named = []
        self.printed = ""
        browser.open("about:blank")
        self.blank = len(browser.screenshot())

    def check(self, name: str, test: Callable[[], None]) -> None:
        def without_complaints() -> None:
            test()
            assert not (complaints := self.browser.complaints()), complaints

        self.named.append((name, without_complaints))

    def store_run(self, command: str, *arguments: str | Path) -> Path:
        """Returns the folder of the run, and keeps what eddy has printed."""
        flags = ["--minimise-budget", "0", "--turn-limit", "600"] if command == "sim" else []
        words = [str(word) for word in (self.eddy, command, "--store", self.store, *flags, *arguments)]
        done = subprocess.run(words, capture_output=True, errors="replace", check=False, timeout=600)
        assert done.returncode in (0, 1, 2), done.stdout + done.stderr
        self.printed = done.stdout
        return (self.store / "latest").resolve()

    def open_report(self, run: Path) -> None:
        self.browser.open((run / "report.html").as_uri())
        assert not (complaints := self.browser.complaints()), complaints
        assert self.browser.run("!document.getElementById('view').hidden"), "the picture is hidden"
        assert self.browser.run("document.querySelectorAll('#diagram .message').length") > 0, "no messages"
        assert self.browser.run("document.querySelectorAll('#charts svg.chart').length") == 3, "charts are missing"

    def report(self, workload: str, node: str) -> None:
        run = self.store_run(
            "sim", "-w", workload, "--node", node, "--node-count", "3", "--concurrency", "4n", "--rate", "60",
            "--time-limit", "5", "--latency", "10", "--nemesis", "partition", "--nemesis-interval", "1",
        )  # fmt: skip
        self.open_report(run)
        broken = node.startswith("broken:")
        assert self.browser.run("document.querySelector('.explanation') !== null") == broken, "an explanation"
        assert len(self.browser.screenshot()) > 3 * self.blank, "the picture is blank"
        for name in ("timeline.html", "messages.svg", "latency-raw.svg", "latency-quantiles.svg", "rate.svg"):
            self.browser.open((run / name).as_uri())
            assert self.browser.run("document.querySelectorAll('svg *, svg').length") > 5, name
            assert not self.browser.run("document.querySelector('parsererror') !== null"), name
        self.open_figure(run / "messages.svg")

    def open_figure(self, figure: Path) -> None:
        self.browser.open(figure.as_uri())
        assert not (cut := self.browser.run(CUT_TEXTS)), (figure, cut)

    def figures_of_manual(self) -> None:
        files = [file for folder in ("docs", "workloads") for file in sorted((ROOT / folder).rglob("*.svg"))]
        figures = [file for file in files if "Time goes down" in file.read_text()]
        assert len(figures) > 30, figures
        for figure in figures:
            self.open_figure(figure)

    def figure_of_cause(self, flags: str, *bold: str) -> None:
        """The figure of a small run has all rows after the set-up. Those that the sentences name are bold."""
        words = [ROOT / word if "/" in word else word for word in flags.split()]
        self.store_run("sim", *words, "--minimise-budget", "3600")
        run = self.store / "minimised/latest"
        explanation = json.loads((run / "explanation.json").read_text())
        self.open_figure(run / "messages.svg")
        rows = [row for row in explanation["rows"] if row["time"] >= 0]
        numbers = "[...document.querySelectorAll('text.row')].map((e) => [+e.textContent, e.getAttribute('y') - 3])"
        heights = dict(self.browser.run(numbers))
        assert list(heights) == sorted(heights) and {row["row"] for row in rows} <= set(heights), heights
        cause = explanation["cause"]
        named = {*cause["operations"]["needed"], cause.get("parting", {}).get("row")}
        tails = "[...document.querySelectorAll('path.told')].map((path) => path.getPointAtLength(0).y)"
        for row in rows:
            assert heights[row["row"]] in self.browser.run(tails) or not (row["witness"] or row["row"] in named), row
        for pattern in bold:
            assert any(re.fullmatch(pattern, text) for text in self.texts("text.told")), pattern

    def large(self) -> None:
        run = self.store_run(
            "sim", "-w", "broadcast", "--node", "broadcast-flood", "--node-count", "25", "--rate", "200",
            "--time-limit", "20", "--latency", "100",
        )  # fmt: skip
        self.open_report(run)
        assert (run / "report.html").stat().st_size < 10 << 20, "the page is too large"
        assert self.browser.run(r"/shows \d+ of \d{6} messages/.test(document.body.textContent)"), "what is left out"

    def late_failure(self) -> None:
        """A page that cannot hold the whole run opens at the lost message, and has the failure long after it, too."""
        self.open_report(self.store_run(
            "sim", "-w", "broadcast", "--node", "broken:broadcast-once", "--node-count", "25", "--rate", "100",
            "--time-limit", "20", "--latency", "100", "--nemesis", "partition",
        ))  # fmt: skip
        lost, (row,) = self.step(), self.texts("#transcript .chosen")
        assert re.match(r"0\.\d+ s: pass from n\d+ to n\d+ is lost", lost), lost
        assert self.browser.sees(".node.acts"), "the states at that time are missing"
        self.browser.click("Failure")
        assert re.match(r"30\.\d+ s: c\d+ gets read_ok", self.step()), self.step()
        assert "the states are not shown" in self.browser.sees("#states")[0]
        self.browser.click(row[:20])
        assert self.step() == lost

    def step(self) -> str:
        """Returns the headline of the chosen step."""
        return self.browser.sees("#details b")[0]

    def open_figure_8(self, *arguments: str, mute: bool = False) -> list[str]:
        """Returns the events below the explanation. The diagram stays in view beside them."""
        search, raft = ROOT / "tests/programs/search", self.store / "tests/programs/search/raft.py"
        plant = ROOT / "tests/tools/gallery/plant.py"
        subprocess.run([plant, ROOT / "tests/broken/raft/commits-old-term.patch", self.store], check=True)
        shutil.copy(search / "turns.py", raft.parent)
        if mute:
            raft.write_text(raft.read_text().replace("if self.watched:", "if False:"))
        scenario = ROOT / "tests/broken/raft/commits-old-term.scenario"
        self.open_report(self.store_run("sim", "--replay", scenario, "--bin", raft, *arguments))
        self.browser.run("document.querySelector('main').scrollIntoView({ block: 'end' })")
        events = [line for line in self.browser.sees("#chronicle li") if "partition" not in line]
        assert self.browser.sees("#scroller") and self.browser.sees("#details")
        self.browser.run("scrollTo(0, 0)")
        return events

    def figure_8(self) -> None:
        browser = self.browser
        events = self.open_figure_8("--minimise-budget", "600")
        assert "\n".join(events) in (ROOT / "docs/reference/play.md").read_text(), f"the manual lacks {events}"
        assert events == [
            "0.389 s n2 is leader, term 1",
            "0.729 s row 6, c6 -> n2: write {key: 0, value: 1} → write_ok",
            "1.363 s n1 is leader, term 2",
            "1.827 s n2 is leader, term 4",
            "1.867 s row 12, c6 -> n2: write {key: 0, value: 2} → write_ok",
            "2.505 s n1 is leader, term 6",
            "2.535 s n0 replaces log[2] was: term 1: c6 write 0 2 now: term 2: c7 write 1 7",
            "3.220 s row 75, c8 -> n1: read {key: 0} → read_ok {value: 1}",
        ], events
        assert {f"leader, term {term}" for term in (1, 2, 4, 6)} <= set(browser.sees("#overview text"))
        assert "Cause" in browser.sees(".explanation dt") and browser.sees(".verdict.invalid")
        parting = self.step()  # the message that would have told n0 of the commit
        assert re.match(r"1\.9\d+ s: append_entries from n2 to n0 is lost", parting), parting
        browser.press("#scroller", "f")
        assert self.step() == "3.220000 s: c8 gets read_ok from n1"
        assert "to c8: read_ok 1" in browser.sees("#diagram text.told")
        n0, n1, n2 = browser.sees(".node")
        assert "2: term 2: c7 write 1 7" in n0 and "2: term 2: c7 write 1 7" in n1 and "2: term 1: c6 write 0 2" in n2

        browser.click("n0 replaces log[2]")
        assert "n0 gets append_entries from n1" in self.step(), self.step()
        assert browser.sees(".node del") == ["term 1: c6 write 0 2"]
        assert browser.sees(".node mark") == ["term 2: c7 write 1 7"]

        # The mistake itself: one step before the client's answer, the leader of term 4 commits an entry of term 1.
        browser.click("value: 2} → write_ok")
        browser.press("#scroller", ARROW_LEFT)
        assert self.step().startswith("1.86") and "n2 gets append_reply from n0" in self.step(), self.step()
        state = browser.sees(".node.acts .member")
        assert state[:3] == ["role leader", "term 4", "commit 1 2"], state
        assert state[-1].endswith("term 1: c6 write 0 2"), state
        browser.press("#scroller", HOME)
        assert self.step() == parting
        browser.run("document.querySelector('#transcript .witness').click()")
        assert self.step().startswith("0.70"), self.step()

    def figure_8_from_messages(self) -> None:
        events = self.open_figure_8(mute=True)
        leaders = [re.findall(r"(n\d) begins to send append_entries, term (\d)", event) for event in events]
        assert sum(leaders, []) == [("n2", "1"), ("n1", "2"), ("n2", "4"), ("n1", "6")], events
        # An earlier attempt of n1, which n0 refuses for its old term, must not count.
        replaced = r"2.535 s n0 gets a different entries.* was: .*c6.*value 2.* now: .*c7.*value 7"
        assert re.match(replaced, events[-2]), events
        assert events[-1] == "3.220 s row 75, c8 -> n1: read {key: 0} → read_ok {value: 1}"
        self.browser.press("#scroller", "f")
        assert any(re.match(r"append_reply term: 6", member) for member in self.browser.sees(".node .member"))

    def events_of(self, workload: str, node: str, kind: str) -> list[str]:
        self.open_report(self.store_run(
            "sim", "-w", workload, "--node", node, "--node-count", "5", "--concurrency", "2n", "--rate", "15",
            "--time-limit", "20", "--latency", "20", "--nemesis", "partition", "--nemesis-interval", "3", "--seed", "2",
        ))  # fmt: skip
        return list(self.browser.run(f"chronicle.filter((one) => one.kind === '{kind}').map((one) => one.text)"))

    def shapes(self) -> None:
        """Windows that move, slots that are applied and roles that come with each request are no events."""
        (raft,) = self.events_of("lin-kv", "lin-kv", "replaced")
        assert re.match(r"n2 replaces log\[68\].*\nwas: term 1.*\nnow: term 2", raft), raft
        paxos = self.events_of("lin-kv", "lin-kv-paxos", "replaced")
        assert 0 < len(paxos) < 10 and all("replaces log" in event for event in paxos), paxos
        assert not self.events_of("bank", "bank-2pc", "phase")
        assert not self.events_of("kafka", "kafka", "replaced")
        self.browser.run("visit(steps.length - 1)")
        assert self.texts(".keyed-log .entry") and "not reported" in self.texts(".node")[0]
        assert "logs_omitted" not in self.texts(".node")[0]

    def broken_claim(self) -> None:
        claims = [event[:27] for event in self.open_figure_8("--", "--claims") if "@claim" in event]
        assert claims == ["1.867 s n2: @claim slot 2 =", "2.545 s n1: @claim slot 2 ="], claims
        assert self.step().startswith("2.54") and self.browser.sees("#diagram .claim.told")
        assert any(mark.startswith("@claim slot 2") for mark in self.browser.sees(".node.acts mark"))

    def assert_interval(self, verdict: str) -> None:
        """The page opens where the interval begins that its explanation names, and marks it."""
        browser = self.browser
        assert browser.sees(".verdict.invalid")[0].startswith(verdict), browser.sees(".verdict")
        (line,) = [line for line in browser.sees("#chronicle li") if "failure begins" in line]
        begins, ends = re.findall(r"\d+\.\d+ s", line)
        assert ends in browser.sees(".explanation")[0], (ends, browser.sees(".explanation"))
        assert abs(float(self.step().split()[0]) - float(begins[:-2])) < 0.001, (begins, self.step())
        assert browser.sees("#overview .interval") and browser.sees("#diagram .interval"), "the interval is not marked"

    def no_recovery(self) -> None:
        self.open_report(self.store_run(
            "sim", "-w", "lin-kv", "--node", "broken:lin-kv-frozen", "--node-count", "3", "--concurrency", "2n",
            "--time-limit", "10", "--nemesis", "partition", "--nemesis-interval", "2", "--liveness", "5",
        ))  # fmt: skip
        self.assert_interval("Invalid")

    def missed_budget(self) -> None:
        lab = self.store / "lab"
        lab.mkdir()
        (lab / "stages").write_text(STAGES)
        words = ["lab", "--lab", lab, "--node", "lin-kv", "--out", lab / "out"]
        done = subprocess.run([self.eddy, *words], capture_output=True, text=True, check=False, timeout=600, cwd=lab)
        assert done.returncode == 1, done.stdout + done.stderr
        self.open_report(lab / "out" / "runs" / "latest")
        self.assert_interval("Invalid: a budget was missed")

    def open_talker(self, command: str, *arguments: str) -> Path:
        run = self.store_run(
            command, "-w", "echo", "--bin", ROOT / "tests/scripts/more/talker.py", "--node-count", "3", "--rate", "3",
            "--time-limit", "3", *arguments,
        )  # fmt: skip
        self.open_report(run)
        return run

    def search(self, text: str) -> float:
        """Goes to the next line that has the text, which must stand in the diagram. Returns its time."""
        self.browser.press("#text", text + ENTER)
        assert any(text in line for line in self.browser.sees("#diagram .print.found")), "the line is not shown"
        return float(self.step().split()[0])

    def output(self, command: str, *arguments: str) -> None:
        run = self.open_talker(command, *arguments)
        time = self.search("serving request 2")
        lines = map(json.loads, (run / "messages.jsonl").read_text().splitlines())
        replies = [line["time"] / 1e9 for line in lines if line["message"]["body"]["type"] == "echo_ok"]
        assert command == "test" or min(abs(time - reply) for reply in replies) < 0.001, (time, replies)
        assert command == "test" or self.browser.sees(".node.acts mark")[0] == "2", "its state has not changed"
        assert command == "test" or re.search(r"^ +\d\.\d{6}  print   n\d  serving request 2$", self.printed, re.M)

    def linked_output(self) -> None:
        self.open_report(self.store_run(
            "sim", "-w", "lin-kv", "--node", "lin-kv", "--node-count", "3", "--concurrency", "2n", "--time-limit", "2",
            "--trace", "--", "--log-level", "debug",
        ))  # fmt: skip
        traced = re.search(r"^ +(\d\.\d+)  print   n\d  .*leads in term 1$", self.printed, re.M)
        began = re.search(r"^ +(\d\.\d+)  op ", self.printed, re.M)
        assert traced and began, "--trace has no line of the leader"
        assert abs(self.search("leads in term 1") - (float(traced[1]) - float(began[1]))) < 1e-5

    def repetitions(self) -> None:
        """The talker's beats have a counter and a name of their own, and each comes with a line on stderr."""
        self.open_talker("sim", "--cooperative")

        def counts() -> list[int]:
            return [int(number) for number in re.findall(r"\d+", self.browser.sees("#note")[0])]

        shown, folded = counts()
        assert folded > 3 * shown, (shown, folded)
        self.browser.press("#scroller", END)
        shown, folded = counts()
        lines = self.browser.sees("#diagram .print")
        assert sum("drum" in line for line in lines) <= 1 < len(lines), f"a habit is not folded: {lines}"
        self.browser.click("repeated messages: ")
        assert counts()[0] > shown and sum(counts()) == shown + folded, "a fold does not open"
        self.browser.run("document.getElementById('fold').click()")
        assert counts() == [shown + folded]

    def echoes(self, command: str) -> None:
        """Lines that only repeat a message are hidden, whatever their form. The others stand beside the arrows."""
        browser = self.browser
        run = self.store_run(
            command, "-w", "echo", "--bin", ROOT / "tests/scripts/more/logger.py", "--node-count", "1", "--rate", "3",
            "--time-limit", "1",
        )  # fmt: skip
        self.open_report(run)
        lines = browser.run("steps.flatMap((step) => step.lines)")
        wrong = [line["text"][:200] for line in lines if line.get("echo", False) == ("NEWS" in line["text"])]
        assert lines and not wrong, wrong

        def shown() -> set[bool]:
            boxes = "[...document.querySelectorAll('%s')].map((element) => element.getBoundingClientRect().%s)"
            arrows, texts = boxes % ("#diagram .message", "right"), boxes % ("#diagram .print", "left")
            assert browser.run(f"Math.max(...{arrows}) < Math.min(...{texts})"), "a line covers an arrow"
            texts = "[...document.querySelectorAll('#diagram .print')].map((element) => element.textContent)"
            return {"NEWS" in text for text in browser.run(texts) if not text.endswith(" more")}

        assert shown() == {True} and "empfangen" not in browser.sees("#inspector")[0]
        browser.run("document.getElementById('echoes').click()")
        assert False in shown(), "the box shows no echo"
        browser.run("document.getElementById('echoes').click()")
        browser.press("#text", "gesendet" + ENTER)
        assert False in shown(), "a search shows no echo"

    def lost_message(self) -> None:
        """A message from n0 to n2 is crossed out between n1 and n2, on the page and in the figure."""
        scenario = self.store / "lost.scenario"
        scenario.write_text(LOST)
        run = self.store_run("sim", "--replay", scenario)
        self.open_report(run)
        for name in ("report.html", "messages.svg"):
            if name == "messages.svg":
                self.browser.open((run / name).as_uri())
            middle = "(e) => e.getBoundingClientRect().x + e.getBoundingClientRect().width / 2"
            names = "[...document.querySelectorAll('text.name')].filter((e) => !e.closest('#overview'))"
            _, _, n1, n2 = self.browser.run(f"{names}.map({middle})")
            (cross,) = self.browser.run(f"[...document.querySelectorAll('.cross')].map({middle})")
            assert (n1 + n2) / 2 < cross < n2, (name, n1, cross, n2)
            assert "pass 5" in self.browser.sees("text"), name

    def decisive_message(self) -> None:
        """The page opens at the last attempt to send the value, with the whole explanation in view."""
        scenario = self.store / "cut-off.scenario"
        scenario.write_text(LOST.replace('#{"n0"}', '#{"n0" "n1"}'))
        self.open_report(self.store_run("sim", "--replay", scenario))
        assert self.step().endswith("pass from n1 to n2 is lost: partition"), self.step()
        told = {text.split(": ")[-1] for text in self.browser.sees("#diagram .caption.told")}
        assert told == {"broadcast 5", "pass 5", "broadcast_ok", "read", "read_ok []"}, told
        assert self.browser.sees("#home") == ["Lost message"]

    def no_answer(self) -> None:
        """The failure is when the client gives up, long after the last message."""
        node = self.store / "deaf.py"
        node.write_text(NODE.replace("    print(json.dumps(", "    if body['type'] == 'init': print(json.dumps("))
        node.chmod(0o755)
        run = self.store_run("sim", "-w", "echo", "--bin", node, "--node-count", "1", "--time-limit", "1")
        self.open_report(run)
        self.browser.run("visit(steps.findIndex((step) => step.timeout))")
        assert re.fullmatch(r"5\.0+ s: c\d+ gives up", self.step()), self.step()
        assert "gives up</text>" in (run / "messages.svg").read_text()

    def keyboard(self) -> None:
        run = self.store_run("sim", "-w", "g-set", "--node", "g-set", "--node-count", "3", "--time-limit", "5")
        self.open_report(run)
        first = self.step()
        self.browser.press("#scroller", ARROW_RIGHT * 3)
        third = self.step()
        assert third != first, "the arrow key shows no other step"
        self.browser.reload()
        assert self.step() == third, "the address does not keep the step"
        before = self.browser.sees("#overview .time")
        self.browser.press("#scroller", "+")
        assert self.browser.sees("#overview .time") != before, "+ does not zoom in"
        self.browser.press("#type", "add_ok")
        assert {text.split()[-1] for text in self.browser.sees("#diagram .caption")} == {"add_ok"}, "the filter"
        self.browser.press("#text", "no message has this")
        assert self.browser.sees("#events-title") == ["0 found"]

    def links_of_trace(self) -> None:
        """Each line of `eddy tla export` opens its step, also on a page that is open already."""
        run = self.store_run(
            "sim", "-w", "lin-kv", "--node", "lin-kv-plain", "--node-count", "3", "--concurrency", "2n",
            "--time-limit", "4", "--latency", "10", "--seed", "1",
        )  # fmt: skip
        trace = subprocess.run([self.eddy, "tla", "export", run], capture_output=True, text=True, check=True).stdout
        steps = [step for step in map(json.loads, trace.splitlines()) if step["ms"] > 0]
        assert len(steps) > 100, len(steps)
        for step in steps[::10]:
            self.browser.open(f"{run.as_uri()}/{step['link']}")
            self.browser.run("new Promise((done) => setTimeout(done))")
            when, what = self.step().split(" s: ")
            assert abs(float(when) * 1000 - step["ms"]) <= 1 and what.startswith(step["node"]), (step, when, what)
            assert "received" not in step or step["received"]["body"]["type"] in what, (step, what)

    def hostile_text(self) -> None:
        node = self.store / "node.py"
        node.write_text(NODE)
        node.chmod(0o755)
        run = self.store_run("test", "-w", "echo", "--bin", str(node), "--node-count", "1", "--time-limit", "1")
        self.open_report(run)
        assert self.browser.run("document.getElementById('evil') === null"), "text became an element"
        assert HOSTILE in self.browser.run("document.body.textContent"), "the text is not shown as it was typed"

    def open_source(self, name: str, text: str, adds: int = 1) -> Path:
        """Opens the page of a set that loses its elements."""
        node, scenario = self.store / name, self.store / "source.scenario"
        node.write_text(text, encoding="latin-1")
        node.chmod(0o755)
        operations = "".join(f"op {1 + i} 0 add {i}\n" for i in range(adds))
        flags = f"-w g-set --bin {node} --node-count 1 --time-limit {adds + 1}"
        scenario.write_text(f"format 2\nrun {flags}\n{operations}final {adds + 2} 0 read nil\n")
        run = self.store_run("sim", "--replay", scenario, "--minimise-budget", "600")  # 0 turns the source off
        self.open_report(run)
        return run

    def texts(self, selector: str) -> list[str]:
        return list(self.browser.run(f"[...document.querySelectorAll('{selector}')].map((e) => e.textContent)"))

    def source(self) -> None:
        browser = self.browser
        self.open_source("set.py", FORGETFUL)
        assert self.texts("#transcript .witness .place") == [":19", ":16"], self.texts(".place")
        assert re.search(r"^ +\d+ \* \| ", self.texts("#deciding")[0], re.M), self.texts("#deciding")
        assert "eddy debug " in self.texts("#debug code")[0]
        browser.click(":16")
        assert self.texts("#source h3") == ["n0 ran the lines with * after read arrived"]
        assert browser.sees("#source mark")[0].startswith("↑ sends read_ok to c")
        assert self.texts("#source .line:has(mark) .number") == ["16 *"]
        assert {"11 *", "12  ", "13 *", "17  "} <= set(self.texts("#source .number"))
        browser.press("#scroller", ARROW_RIGHT)
        assert self.texts("#source h3") == ["The sender n0 ran the lines with * after read arrived"]
        browser.run("document.getElementById('follow').click()")
        assert browser.sees(".node.acts"), "the state is out of view"
        browser.click("set.py:9")
        browser.click_on("#details button")  # from the arrival to the sender
        assert "as on a timer" in self.step(), self.step()
        assert self.texts("#source .line:has(mark) .number")[0] == "9 *"
        assert "12 *" in self.texts("#source .listing:last-child .number"), "the receiver is missing"

    def changes(self) -> None:
        keeps = f'kept = []\ndef handle(me, src, body):\n    if "element" in body: kept.append({HOSTILE!r})\n'
        self.open_source("set.py", FORGETFUL.replace("def handle(me, src, body):\n", keeps))
        change = f"n0: kept[0] = {HOSTILE!r}"
        under_rows = [text.strip() for text in self.texts("#transcript .change")]
        assert under_rows == [change + "handle, set.py:12"], under_rows
        self.browser.click(":21")
        self.browser.press("#scroller", ARROW_LEFT)
        assert not self.texts("#details .change"), "the client's step has changed nothing"
        self.browser.press("#scroller", ARROW_RIGHT)
        assert "n0 gets add" in self.step(), self.step()
        assert self.texts("#details .change") == [change + "set.py:12"], self.texts("#details .change")
        assert not self.texts("#evil")

    def hostile_source(self) -> None:
        self.open_source("set.py", FORGETFUL)
        self.browser.click(":16")
        lines = self.texts("#source .line")
        assert any(line.endswith(f"{HOSTILE!r}  # \ufffd\ufffd ⇒ text = {HOSTILE!r}") for line in lines), lines
        assert max(map(len, lines)) < 300 and not self.texts("#evil")

    def source_of_large_run(self) -> None:
        self.open_source("set.py", FORGETFUL, adds=400)
        self.browser.click(":16")
        assert self.browser.sees("#source mark")
        self.browser.run("visit(stepAt(200e6))")
        assert "only steps near the rows" in self.browser.sees("#source p")[0]

    def too_much_source(self) -> None:
        padding = "".join(f"    {'v' * 150} = {i}\n" for i in range(150))
        run = self.open_source("set.py", FORGETFUL.replace("src, body):\n", "src, body):\n" + padding), adds=200)
        assert (run / "report.html").stat().st_size < 3 << 20 < (run / "source.json").stat().st_size
        self.browser.click(":166")
        assert self.texts("#source .line:has(mark) .number") == ["166 *"], "the failure's step is left out"

    def senders_only(self) -> None:
        self.open_source("set.js", FORGETFUL_JS)
        self.browser.click("set.js:5")
        assert self.texts("#source .line:has(mark) .number") == ["5  "] and not self.texts("#source .ran")

    def no_source(self) -> None:
        self.open_talker("sim", "--cooperative")
        assert not self.browser.sees("#follow") and not self.texts("#source *, #deciding, #debug, .place")

    def shrunk_run_is_listed(self) -> None:
        store = self.store / "readme"
        flags = "--node-count 3 --rate 1 --time-limit 2 --latency 10 --nemesis partition --nemesis-interval 1 --seed 12"
        command = [self.eddy, "sim", "broadcast", "broken:broadcast-once", *flags.split(), "--store", store]
        subprocess.run([*command, "--minimise-budget", "3600"], stdout=subprocess.DEVNULL, check=False)
        self.browser.open((store / "index.html").as_uri())
        assert [text.endswith("(shrunk)") for text in self.texts("td:first-child")] == [False, True]
        link = self.browser.run("document.querySelector('.shrunk a').href")
        assert link == (store / "minimised/latest/report.html").resolve().as_uri(), link

    def served(self) -> None:
        server = subprocess.Popen(
            [self.eddy, "serve", "--store", self.store, "--port", "0"], stdout=subprocess.PIPE, text=True
        )
        try:
            assert server.stdout is not None
            url = next(word for word in server.stdout.readline().split() if word.startswith("http://"))
            self.browser.open(url)
            assert self.browser.run("document.querySelectorAll('tr').length") > len(RUNS), "runs are missing"
            self.browser.run("document.querySelector('td a').click()")
            deadline = time.monotonic() + 60
            while not self.browser.run("document.querySelector('#diagram .message') !== null"):
                assert time.monotonic() < deadline, "the link does not lead to a page"
                time.sleep(0.1)
            assert not (complaints := self.browser.complaints()), complaints
        finally:
            server.kill()
            server.wait()


def main() -> int:
    build = Path(sys.argv[1] if len(sys.argv) > 1 else "build").resolve()
    browser = Chromium()
    try:
        with tempfile.TemporaryDirectory() as store:
            tests = Tests(build, Path(store), browser)
            for workload, node in RUNS.items():
                tests.check(f"page of {workload}, {node}", lambda w=workload, n=node: tests.report(w, n))
            tests.check("figure: all in the manual are legible", tests.figures_of_manual)
            for name, case in CAUSES.items():
                tests.check(f"figure: {name}", lambda case=case: tests.figure_of_cause(*case))
            tests.check("a page by keyboard", tests.keyboard)
            tests.check("the links of a trace for TLC", tests.links_of_trace)
            tests.check("Figure 8 from the first screen", tests.figure_8)
            tests.check("Figure 8 from messages alone", tests.figure_8_from_messages)
            tests.check("states with shapes", tests.shapes)
            tests.check("a broken claim", tests.broken_claim)
            tests.check("a node that does not recover", tests.no_recovery)
            tests.check("a missed budget", tests.missed_budget)
            tests.check("a lost message", tests.lost_message)
            tests.check("the decisive message", tests.decisive_message)
            tests.check("repetitions fold away", tests.repetitions)
            tests.check("output of a linked node", tests.linked_output)
            tests.check("output of a cooperative node", lambda: tests.output("sim", "--cooperative", "--trace"))
            if sys.platform == "linux":
                tests.check("a request without an answer", tests.no_answer)
                tests.check("lines that repeat messages", lambda: tests.echoes("sim"))
                tests.check("output of a traced node", lambda: tests.output("sim", "--trace"))
                tests.check("source of steps", tests.source)
                tests.check("changes of a step", tests.changes)
                tests.check("source stays text", tests.hostile_source)
                tests.check("source of a large run", tests.source_of_large_run)
                tests.check("more source than a page holds", tests.too_much_source)
                if shutil.which("node"):
                    tests.check("source of JavaScript", tests.senders_only)
            tests.check("a page without source", tests.no_source)
            tests.check("output in real time", lambda: tests.output("test"))
            tests.check("lines that repeat messages in real time", lambda: tests.echoes("test"))
            tests.check("a late failure in a long run", tests.late_failure)
            tests.check("a page of 100,000 messages", tests.large)
            tests.check("text of nodes stays text", tests.hostile_text)
            tests.check("the list has the shrunk run", tests.shrunk_run_is_listed)
            tests.check("eddy serve", tests.served)
            return run_named(tests.named, "".join(sys.argv[2:]))
    finally:
        browser.close()


if __name__ == "__main__":
    sys.exit(main())
