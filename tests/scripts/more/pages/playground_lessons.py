#!/usr/bin/env python3
"""Tests what the playground teaches: its first screen, the source, lessons, the tutorial and the path of puzzles."""

from __future__ import annotations

import json
import re
import shlex
import subprocess
import sys
from urllib.parse import unquote

from play_page import PLAYGROUND, Page, run_in_chromium
from playground import choose, fits_the_width, is_solved
from playing import EDDY, ROOT, contains, equal, found, hash_in, written


def test_the_first_screen_says_what_is_checked(page: Page) -> None:
    page.browser.resize(1366, 768)
    page.load(PLAYGROUND)
    equal(page.browser.sees("h1"), ["eddy"])
    contains(page.browser.sees("#promise")[0], "promise: no acknowledged value is lost")
    contains(page.browser.sees("#advice")[0], "Try it")
    equal(page.browser.sees("#code-file"), ["nodes/broadcast-plain.c"])
    equal(page.text("#node-menu [value=lin-kv]"), "Raft")
    choose(page, "node", "broadcast-flood")  # its promise refers to one that refers to a third
    contains(page.text("#promise"), "promise: no acknowledged value is lost")
    choose(page, "node", "txn-rw-register-plain")
    contains(page.text("#promise"), "Checked as: read-")


# ---- the source


def handler(page: Page) -> str:
    """Returns the name of the marked function. It must be in view, with the lines of its file."""
    lines = (ROOT / page.text("#code-file")).read_text().split("\n")
    equal(page.each(".present > div"), [lines[int(n) - 1] for n in page.each(".present > div", "dataset.line")])
    return page.browser.sees(".present .defined")[0]


def step_to(page: Page, turn: str) -> None:
    page.step_until(lambda: turn in page.text("#turns :checked"))


def test_the_source_follows_the_steps(page: Page) -> None:
    page.load(PLAYGROUND)
    page.seek(0)
    for turn, function in (
        ("n1: broadcast from c", "handle_broadcast"),
        ("n0: gossip from n1", "handle_gossip"),
        ("n1: gossip_ok from n0", "on_acknowledged"),
    ):
        step_to(page, turn)
        equal(handler(page), function)
    equal(page.each("#entered option"), ["ran on_acknowledged()"])  # although the timer of the batches is due, too
    page.click("#fold")
    equal(page.browser.sees(".present .defined"), [])


def test_the_handler_of_raft_is_in_its_library(page: Page) -> None:
    page.load(f"{PLAYGROUND}#node=lin-kv")
    page.seek(0.3)
    step_to(page, "raft_append from")
    equal((page.text("#code-file"), handler(page)), ("nodes/consensus/raft/follower.c", "follower_append"))
    page.browser.click_on("#entered option")
    equal((page.text("#code-file"), handler(page)), ("nodes/consensus/lin-kv.c", "handle_raft"))


# ---- lessons and the tutorial


def test_a_lesson_opens_its_runs(page: Page) -> None:
    page.browser.resize(390, 844)
    page.load(f"{PLAYGROUND}#node=limit-window")
    page.seek(0)
    page.click("#read-lesson")
    contains(page.text("#lesson"), "The lesson: the limit is 20 tokens")
    fits_the_width(page)
    page.browser.click_on("#lesson pre a")
    page.await_text("#advice", "edge -- --fixed")
    page.click("#to-end")
    contains(page.verdict(), "<<limit-exceeded tokens=40>>")
    equal(page.each("#lesson", "open"), [False])
    choose(page, "node", "g-counter-plain")
    page.seek(0)
    page.browser.click_on("#advice a")
    page.await_text("#advice", "assumes that no node is killed. This run breaks")
    contains(page.verdict(), "✗ The run fails")
    equal(page.browser.sees("#story, #to-end"), [])


def test_each_bug_of_kafka_opens_at_its_start_with_its_story(page: Page) -> None:
    page.browser.resize(1366, 768)
    page.load(PLAYGROUND)
    for node, number, story, title in (
        ("kafka-isr", 4, "truncates its log to its high watermark", "Kafka's in-sync replicas"),
        ("kafka-isr", 5, "n1 keeps message 2 at offset 0", "Kafka's in-sync replicas"),
        ("kafka-isr", 6, "shrinks the ISR to itself", "Kafka's in-sync replicas"),
        ("kafka-isr", 7, "A poll through n3 shows it", "Kafka's in-sync replicas"),
        ("consumer-group", 4, "n0 wakes up with the record", "Kafka's consumer group"),
    ):
        page.browser.run(f"location.hash = 'node={node}&lesson={number}'")
        page.await_text("#story", story)
        contains(page.verdict(), "✗ The later events fail")
        contains(page.verdict(), "Nothing has failed yet")
        equal(page.now(), 0)
        contains(page.text("#program"), "broken:")
        contains(" ".join(page.browser.sees("#story")), story)
        contains(page.browser.sees("#advice")[0], "Press Play")
        page.click("#to-end")
        contains(page.verdict(), "✗ The run fails")
        page.click("#read-lesson")
        contains(page.text("#lesson[open] h2"), title)
        page.browser.click_on("#lesson button")
    page.click("#way-back a", "Back to Kafka's consumer group")
    page.await_text("#advice", "Try it")
    equal((page.text("#program"), page.browser.sees("#story, #to-end, #way-back")), ("consumer-group", []))


def card_has(page: Page, node: int, selector: str) -> list[str]:
    return page.each(f"#cards .card:nth-child({node + 1}) {selector}")


def test_the_high_watermark_is_named(page: Page) -> None:
    page.load(f"{PLAYGROUND}#node=kafka-isr&lesson=7")
    page.seek(3.6)
    equal(card_has(page, 0, ".log-key > *"), ["offset", "epoch", "key, msg"])
    equal(card_has(page, 0, ".log :is(.boundary, .open .index)"), ["high watermark", "0", "1"])
    equal(card_has(page, 0, ".box small")[1], "offsets")
    equal(["isr" in card_has(page, node, "th") for node in range(3)], [True, False, False])
    page.seek(7)  # the next leader has committed two entries
    equal(card_has(page, 1, ".log :is(.boundary, .entry:not(.open) .index)"), ["0", "1", "high watermark"])


def test_no_link_runs_through_a_service(page: Page) -> None:
    page.load(f"{PLAYGROUND}#node=kafka-isr&lesson=7")
    page.seek(3.6)
    crossings = """[...document.querySelectorAll("#links .wire")].filter((wire) => {
      const box = document.querySelector(".service rect").getBoundingClientRect();
      return Array.from({ length: wire.getTotalLength() }, (_, i) => wire.getPointAtLength(i))
        .map((point) => point.matrixTransform(wire.getScreenCTM()))
        .some(({ x, y }) => box.left < x && x < box.right && box.top < y && y < box.bottom);
    }).length"""
    equal((len(page.each("#links .wire")), page.browser.run(crossings)), (6, 0))


def test_a_group_names_its_leader_and_its_assignment(page: Page) -> None:
    page.load(f"{PLAYGROUND}#node=consumer-group&lesson=4")
    for moment, roles, owners in (
        (0.29, ["leader", "member"], "n0 n1 n0 n1"),
        (3, ["paused", "leader"], "n1 n1 n1 n1"),
    ):
        page.seek(moment)
        equal([page.role("n0"), page.role("n1")], roles)
        assignment = "".join(f"partition {i}{owner}" for i, owner in enumerate(owners.split()))
        assert f"assignment{assignment}" in card_has(page, 1, ".member"), card_has(page, 1, ".member")


def test_each_run_of_a_lesson_is_that_of_its_command(page: Page) -> None:
    page.load(f"{PLAYGROUND}#puzzle=drop-a-message")
    commands = page.browser.run("catalogue.flatMap((facts) => new Lesson(facts).commands)")
    assert len(commands) > len([*ROOT.glob("nodes/*.c"), *ROOT.glob("nodes/*/*.c")])
    wrong = []
    for command in commands:
        opened = f"page.background.open(scenarioOfCommand({json.dumps(command)}))"
        verdict = page.browser.run(f"{opened}.then(({{ scenario }}) => page.background.judge(scenario))")
        flags = shlex.split(re.split(r"2>&1|\|", command.split("eddy sim ")[1])[0])
        native = subprocess.run([EDDY, "sim", "--minimise-budget", "0", *flags], cwd=ROOT, capture_output=True,
                                text=True, check=False)
        expected = (hash_in(native.stdout + native.stderr), native.returncode, native.returncode in (1, 255))
        if (verdict.get("hash"), verdict.get("status"), verdict["fails"]) != expected:
            wrong.append(command)
    equal(wrong, [])


def shows_section(page: Page, heading: str) -> None:
    """Waits until the chapter is scrolled to this heading."""
    page.wait(f"""[...byId("chapter").querySelectorAll("h2, h3")].some((h) => h.offsetHeight > 0 &&
        h.firstChild.data === {json.dumps(heading)} && Math.abs(h.offsetTop - byId("chapter").scrollTop) < 2)""")


def test_each_failure_of_the_tutorial_opens(page: Page) -> None:
    scenarios = ROOT.glob("harness/playground/tutorial/*.scenario")
    files = sorted(scenarios, key=lambda file: [int(number) for number in file.stem.split("-")])
    page.load(PLAYGROUND)
    equal(page.each("#tutorial-menu :enabled", "value"), [file.stem for file in files])
    for file in files:
        choose(page, "tutorial", file.stem)
        contains(page.verdict(), "✗ The run fails")
        text = file.read_text()
        equal(page.browser.run("playground.path.failure"), found(r"\A# (.*)", text) if text[0] == "#" else "crash")
        contains(page.text("#code-file"), found(r"--node (\S+)", text))
        shows_section(page, found(r"# section (.*)", text))
        if "echo.c" not in text:  # it has no state
            assert page.each("#cards .member"), f"{file.stem} shows no state"
        equal(len(page.each("#chapter img")), (ROOT / found(r"# chapter (.*)", text)).read_text().count("\n!["))
        assert all(page.each("#chapter img", "naturalWidth")), f"a picture of {file.stem} is broken"
        equal(re.findall(r"`|\]\(|<!--|</?details|\|---|\*\*Try|## ", " ".join(page.each("#chapter p"))), [])


def test_the_tutorial_stands_beside_its_run(page: Page) -> None:
    page.browser.resize(1366, 768)
    page.load(PLAYGROUND)
    choose(page, "tutorial", "3-2")
    shows_section(page, "A partition")
    contains(" ".join(page.text("#chapter").split()), "its sender never finds out")
    equal(["".join(state.split()) for state in page.browser.sees("#cards .member")], ["valuesnone", "values1"])
    assert page.browser.sees("#code-file"), "the code is out of sight"
    assert not any(page.each("#chapter details", "open")), "an answer is given away"
    program = unquote(page.each("#chapter a[download]", "href")[0].partition(",")[2])
    equal(program, (ROOT / "docs/tutorial/steps/3.1/broadcast-plain.c").read_text())
    page.click("#chapter a", "a counter")
    shows_section(page, "4. A counter")
    page.click("#chapter [data-anchor=a-lost-reply] a")
    page.await_text("#code-file", "steps/4.2/")
    shows_section(page, "A lost reply")
    page.click("#switch")
    page.click("#switch")
    shows_section(page, "A lost reply")
    page.click("#switch")
    choose(page, "tutorial", "2-2")
    shows_section(page, "A restart")
    choose(page, "node", "echo")
    equal(page.each("#chapter", "hidden"), [True])


def test_the_tutorial_fits_a_phone(page: Page) -> None:
    page.browser.resize(390, 800)
    page.load(PLAYGROUND)
    choose(page, "tutorial", "7-2")
    shows_section(page, "A stale read")
    contains(page.text("#cards"), "seq-kv")
    fits_the_width(page)
    page.load(f"{PLAYGROUND}#tutorial=7-1")
    page.verdict()
    equal(len(page.browser.sees("#headline, #finding")), 2)
    for height in page.each("#headline, #finding", "scrollHeight - e.clientHeight"):
        equal(height, 0)
    bottom = max(page.each("#nodes > g", "getBoundingClientRect().bottom"))
    assert bottom < page.each("footer", "getBoundingClientRect().top")[0], "the cluster is out of sight"
    page.browser.run("scrollTo(0, 1000)")
    assert page.browser.sees("#headline"), "the verdict has scrolled away"


def test_a_lost_update_is_shown_whole(page: Page) -> None:
    page.browser.resize(1366, 768)
    page.load(f"{PLAYGROUND}#tutorial=7-1")
    page.verdict()
    page.wait("document.querySelectorAll('#clients .wrong').length === 2")
    equal((page.each("#clients .wrong text"), page.each(".service text")), (["✗ read 4"] * 2, ["seq-kv"]))
    equal(set(page.each("#chapter pre", "scrollWidth - e.clientWidth")), {0})
    end = page.now()
    assert end > 10, end
    for moment in (0, 0.039, 5):
        page.seek(moment)
        page.verdict()
        equal(float(page.each("#time", "max")[0]) / 1e9, end)


def test_the_slider_includes_the_recovery_from_the_start(page: Page) -> None:
    page.load(f"{PLAYGROUND}#puzzle=lose-a-broadcast")
    span = float(page.each("#time", "max")[0]) / 1e9
    equal(span, page.browser.run("page.session.player.scenario.end") / 1e9 + 10)


def test_other_wrong_answers_are_red_too(page: Page) -> None:
    """The finding cites only one of these answers, or two of the ids."""
    for program, flags, operations, count in (
        ("docs/tutorial/steps/2.1/unique-ids.c", "-w unique-ids", [f"{i} generate nil" for i in range(3)], 3),
        ("docs/tutorial/steps/3.1/broadcast-plain.c", "-w broadcast", ["0 broadcast 7"], 2),
    ):
        lines = "".join(f"op 0.{i + 1} {operation}\n" for i, operation in enumerate(operations))
        text = f"format 2\nrun {flags} --node {program} --seed 1 --node-count 3\n{lines}conclude\n"
        page.load(PLAYGROUND)
        page.chromium.drop(written("three.scenario", text))
        page.await_text("#program", program)
        page.seek(100)
        contains(page.verdict(), "✗ The run fails")
        equal(len(page.each("#history .wrong")), count)


# ---- the path


def test_the_first_puzzle_teaches_the_controls(page: Page) -> None:
    page.load(PLAYGROUND)
    page.seek(0)
    page.click("#begin a", "Begin with puzzle 1")
    for words, control in (
        ("Click on one", "#nodes g"),
        ('Press "broadcast"', ".request button"),
        ("Press Step", "#step"),
        ("Press Back", "#back"),
        ("click on the message", "#flights g"),
        ("Press Drop", "#actions button"),
    ):
        page.await_text("#tour", words)
        assert not is_solved(page)
        page.click(control)
    assert is_solved(page)
    page.click("#next a")
    page.await_text("#title", "Puzzle 2 of")
    page.load(PLAYGROUND)
    equal([title for title in page.each("#puzzle-menu option") if "★" in title], ["1. Drop a message ★"])
    contains(page.text("#begin"), "Go on with puzzle 2")


if __name__ == "__main__":
    sys.exit(run_in_chromium("lessons", globals()))
