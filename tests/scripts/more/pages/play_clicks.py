#!/usr/bin/env python3
"""Uses each control of the page through `eddy play`, in Chromium. play.sh runs it."""

from __future__ import annotations

import re
import shutil
import sys
from contextlib import AbstractContextManager, suppress
from pathlib import Path
from unittest import SkipTest

from browsers import END, HOME
from play_node import LARGE, MARKUP
from play_page import Page, labelled, poll, run_in_chromium
from playing import ROOT, attempt, contains, eddy, equal, found, hash_in, replays, written

QUIET = "--node-count 3 --latency 100 --rate 0 --time-limit 60 --seed 1 --strict".split()
BROADCAST = [*QUIET, "-w", "broadcast", "--topology", "total"]
FLOOD = [*BROADCAST, "--node", "broadcast-flood"]
ONCE = [*BROADCAST, "--node", "broken:broadcast-once"]
ELECTION = [*QUIET, "-w", "election", "--node", "election-raft"]
SIZE_FRAMES_LATE = """(() => {
  const style = document.head.appendChild(document.createElement("style"));
  style.textContent = "iframe { max-width: 0; max-height: 0 }";
  document.addEventListener("load", () => style.remove(), true);
})()"""


def card(node: int) -> str:
    return f".card:nth-child({node + 1})"


def values(page: Page, node: int) -> list[str]:
    """The numbers in the sets of a node's state."""
    return [item for item in page.each(f"{card(node)} .member > .set .chip") if item.isdigit()]


def last_event(page: Page, line: str) -> None:
    equal(page.events()[-1], line)


def saved_events(saved: Path) -> list[str]:
    return [line for line in saved.read_text().splitlines() if line.startswith(("op ", "fault "))]


# ---- nodes and links


def test_kill_and_restart(page: Page) -> None:
    with page.playing(*FLOOD, "--", "--data-dir", "disk"):
        page.ask("n0", "broadcast", "7")
        page.seek(1)
        page.on_node("n0", "Kill")
        equal(page.role("n0"), "killed")
        contains(page.text(card(0)), "It keeps only what it has stored")
        page.act("Restart")
        equal(page.role("n0"), "")
        page.seek(2)
        equal(values(page, 0), ["7"])
        lines = ["op 0.000000001 0 broadcast 7", "fault 1.000000001 kill n0", "fault 1.000000002 restart n0"]
        equal(saved_events(page.save()), lines)


def test_a_kill_without_a_disk_is_announced(page: Page) -> None:
    """The plain node refuses --data-dir, so its page must not suggest that."""
    for node, takes_disk in (("g-counter", True), ("g-counter-plain", False)):
        with page.playing(*QUIET, "-w", "g-counter", "--node", node, "--node-count", "1"):
            page.complete("n0", "add", "3")
            page.act("Kill (loses its state)")
            contains(page.text(card(0)), "lost all of this")
            contains(page.verdict(), "fails")
            equal("It has no --data-dir" in page.text(card(0)), takes_disk)
            equal("A node was killed without --data-dir" in page.verdict(), takes_disk)


def test_pause_and_resume(page: Page) -> None:
    with page.playing(*FLOOD):
        page.on_node("n1", "Pause")
        last_event(page, "fault pause n1")
        equal(page.role("n1"), "paused")
        page.ask("n0", "broadcast", "7")
        page.seek(0.5)
        equal((values(page, 1), values(page, 2)), ([], ["7"]))
        page.on_node("n1", "Resume")
        last_event(page, "fault resume n1")
        equal((page.role("n1"), values(page, 1)), ("", ["7"]))


def test_a_timer_fires(page: Page) -> None:
    with page.playing(*ELECTION):
        equal((page.role("n2"), page.flights()), ("follower", []))
        page.on_node("n2", "Fire timer")
        last_event(page, "fault timer n2")
        equal((page.role("n2"), page.flights()), ("candidate", ["n2 to n0", "n2 to n1"]))


def test_cut_and_heal(page: Page) -> None:
    with page.playing(*FLOOD):
        page.on_node("n1", "Cut n2")
        page.click(labelled("link n0 n1"))
        page.act("Cut")
        equal(page.events(), ["fault cut n1 n2", "fault cut n0 n1"])
        equal(page.each("#links text"), ["cut", "", "cut"])
        page.ask("n0", "broadcast", "7")
        page.seek(0.5)
        equal((values(page, 1), values(page, 2)), ([], ["7"]))
        page.click(labelled("link n0 n1"))
        page.act("Heal")
        last_event(page, "fault heal n0 n1")
        equal(page.each("#links text"), ["", "", "cut"])
        page.step_until(lambda: values(page, 1) == ["7"])


# ---- messages


def test_drop_the_second_of_two_messages(page: Page) -> None:
    with page.playing(*ONCE):
        page.ask("n0", "broadcast", "7")
        page.seek(0.05)
        page.complete("n0", "broadcast", "8")
        page.on_flight("n0 to n1", "Drop", place=1)
        last_event(page, "fault drop n0 n1 1")
        equal(page.flights(), ["n0 to n1", "n0 to n2", "n0 to n2"])
        contains(page.text("#traces .lost"), "✗")
        page.seek(0.19)
        equal((values(page, 1), values(page, 2)), (["7"], ["7", "8"]))


def test_hold_and_release(page: Page) -> None:
    with page.playing(*ONCE):
        page.complete("n0", "broadcast", "7")
        page.on_flight("n0 to n1", "Hold")
        last_event(page, "fault hold n0 n1 0")
        page.on_flight("n0 to n2", "Drop")  # or n2 would pass the value on
        page.seek(5)
        equal((page.flights(".held"), values(page, 1)), (["n0 to n1"], []))
        page.on_flight("n0 to n1", "Release")
        last_event(page, "fault release n0 n1 0")
        equal((page.flights(".held"), values(page, 1)), ([], ["7"]))


def test_duplicate(page: Page) -> None:
    with page.playing(*ONCE):
        page.complete("n0", "broadcast", "7")
        page.on_flight("n0 to n1", "Duplicate")
        last_event(page, "fault copy n0 n1 0")
        equal(page.flights(), ["n0 to n1", "n0 to n1", "n0 to n2"])
        page.seek(5)
        equal((page.flights(), page.flights(".held"), values(page, 1)), (["n0 to n1"], ["n0 to n1"], ["7"]))
        page.on_flight("n0 to n1", "Release")
        last_event(page, "fault release n0 n1 0")
        equal((page.flights(), page.each("#traces .lost")), ([], []))


# ---- time and the scenario


def test_undo_and_going_back(page: Page) -> None:
    with page.playing(*FLOOD):
        page.seek(1)
        page.ask("n0", "broadcast", "7")
        page.step_until(lambda: values(page, 1) == ["7"])
        page.click("#back")
        equal(values(page, 1), [])
        page.seek(20)
        page.on_node("n1", "Kill")
        page.browser.press("#time", HOME)
        page.wait()
        equal((page.role("n1"), values(page, 0)), ("", []))
        equal(page.events(), ["op 0 broadcast 7", "fault kill n1"])
        page.click("#undo")
        equal((page.now(), page.events(), values(page, 1)), (20, ["op 0 broadcast 7"], ["7"]))
        page.keys("u")
        equal((page.now(), page.events(), page.each("#undo", "disabled")), (1, [], [True]))


def test_playing_advances(page: Page) -> None:
    with page.playing(*FLOOD, "--time-limit", "10000"):
        page.ask("n0", "broadcast", "7")
        page.click("#play")
        page.wait("document.getElementById('time').value > 2.5e9")  # beyond the period that the page had
        page.click("#play")
        paused_at = page.now()
        contains(page.verdict(), "No violation so far")
        equal((page.now(), page.text("#play"), values(page, 2)), (paused_at, "Play", ["7"]))


def test_a_malformed_value_changes_nothing(page: Page) -> None:
    with page.playing(*QUIET, "-w", "lin-kv", "--node", "lin-kv-proxy", "--concurrency", "2n"):
        for value, explanation in (
            ('"one', "unfinished string"),
            ("[0 1", "needs one value"),
            ("7 8", "needs one value"),
            ("hello", "need double quotes), not hello"),
        ):
            page.ask("n0", "write", value)
            equal((page.now(), page.events(), page.each("#undo", "disabled")), (0, [], [True]))
            page.await_text("#message", explanation)
        page.ask("n0", "write", "1", key="0")
        equal((page.events(), page.text("#message")), (["op 0 write key 0 = 1"], ""))
        page.seek(10)
        equal(page.each(f"{card(3)} :is(h2, td)"), ["lin-kv", "0", "1"])


def test_a_typed_value_is_not_written_again_later(page: Page) -> None:
    send = '[[:send "1" 7]]'
    with page.playing(written("file", f"format 2\nrun -w kafka --node kafka\nop 5 0 send {send}\nend 9\n")):
        page.ask("n1", "send", key='"1"', message="7")
        page.seek(9)
        equal(page.events(), ['op 0 send message 7 to key "1"'])
        contains(page.verdict(), "No violation")


def test_the_space_bar_does_not_repeat_a_click(page: Page) -> None:
    with page.playing(*FLOOD, "--time-limit", "10000"):
        page.on_node("n0", "Kill")
        page.keys(" ")
        equal((page.events(), page.text("#play")), (["fault kill n0"], "Pause"))


def test_a_short_run_has_no_violation_so_far(page: Page) -> None:
    with page.playing(*QUIET, "-w", "lin-kv", "--node", "lin-kv", "--concurrency", "2n"):
        contains(page.verdict(), "✓ No violation so far")
        page.ask("n0", "cas", old="1", new="2")  # it fails, so no operation succeeds
        contains(page.verdict(), "✓ No violation so far")
        with page.diagram():
            contains(page.text("body > :not(script)"), "No violation so far")


def test_the_diagram_opens_at_the_present_whenever_its_frame_gets_a_size(page: Page) -> None:
    def opening() -> tuple[int, str]:
        with page.diagram():
            return page.each("#scroller", "scrollTop")[0], page.text("#drawing")

    with page.playing(*FLOOD, "--rate", "10"):
        page.seek(3)
        first = opening()
        assert first[0] > 0, "the diagram is at its beginning"
        for _ in range(10):  # the frame's script and its first layout come in either order
            equal(opening(), first)
        page.browser.run(SIZE_FRAMES_LATE)
        equal(opening(), first)


def test_end_here_and_go_on(page: Page) -> None:
    with page.playing(*FLOOD):
        page.ask("n0", "broadcast", "7")
        page.seek(1)
        page.click("#end")
        page.await_text("#actions", "Requests and faults have ended at 1.000 s")
        page.seek(1)
        page.step_until(lambda: "✓ read [7]" in page.text("#history"))
        equal(page.verdict().strip(), "✓ No violation")
        page.act("Go on")
        page.ask("n1", "broadcast", "8")
        equal((page.text("#clock"), page.events()), ("1.000 s", ["op 0 broadcast 7", "op 1 broadcast 8"]))
        contains(page.verdict(), "No violation so far")


def test_find_a_failure(page: Page) -> None:
    with page.playing(*ONCE):
        page.ask("n0", "broadcast", "7")
        page.seek(1)
        before = page.save()
        page.click("#search")
        page.await_text("#message", "Found a failure")
        contains(page.verdict(), "✗ The later events fail: <<missing-value>>")
        equal(page.each("#verdict", "className"), ["invalid"])
        equal(page.save().read_text(), before.read_text())
        page.browser.press("#time", END)
        contains(page.verdict(), "✗ The run fails")
        replays(page.save(), "workload:lost-at-some")


def test_a_saved_file_has_the_name_that_its_command_needs(page: Page) -> None:
    """Both files go into one folder, where a browser would rename the second if it had the name of the first."""
    shutil.copy(ROOT / "docs/tutorial/steps/3.2/broadcast-plain.c", "mine.c")
    page.chromium.download_to(Path.cwd())
    with page.playing(*BROADCAST, "--node", "./mine.c"):
        for value in ("7", "8"):
            page.complete("n0", "broadcast", value)
            page.click("#save")
            page.await_text("#message", ": eddy sim ")
            message = page.text("#message")
            page.click("#dismiss")
            name = found(r": eddy sim (.*)", message)
            poll(lambda: Path(name).exists() and Path(name).stat().st_size, lambda: f"no {name}")
            equal(hash_in(attempt("sim", name).stdout), hash_in(message))


def test_a_failure_ahead_is_never_green(page: Page) -> None:
    with page.playing(*ONCE):
        page.on_node("n2", "Cut n0", "Cut n1")
        page.ask("n0", "broadcast", "7")
        contains(page.verdict(), "✗ If you do nothing more, the run fails: <<missing-value value=7 node=n2>>")
        with page.diagram():
            contains(page.text(".explanation h2"), "<<missing-value value=7 node=n2>>")
        replays(page.save(), "workload:lost-at-some")
        page.on_node("n2", "Heal n0")
        contains(page.verdict(), "✓ No violation so far")


def test_an_edit_shows_whether_the_later_events_still_fail(page: Page) -> None:
    source = Path(shutil.copy(ROOT / "docs/tutorial/steps/3.2/broadcast-plain.c", "mine.c"))
    events = "fault 1 cut n0 n1\nop 2 0 broadcast 7\nfault 3 heal n0 n1\nend 5\n"
    with page.playing(written("file", f"format 3\nrun -w broadcast --node mine.c --node-count 2\nconclude\n{events}")):
        contains(page.verdict(), "✗ The later events fail")
        for text, headline in (
            (source.read_text() + "/* a comment */\n", "✗ The later events fail"),
            ((ROOT / "docs/tutorial/steps/3.3/broadcast-plain.c").read_text(), "No violation so far"),
        ):
            page.browser.run("window.isOld = true")
            source.write_text(text)
            poll(lambda: has_reloaded(page), lambda: page.text("body"))
            contains(page.verdict(), headline)
        assert "fail" not in page.verdict()


def has_reloaded(page: Page) -> bool:
    with suppress(RuntimeError):  # the page may go while the script runs
        return bool(page.browser.run("!window.isOld && document.querySelector('#notice:not([hidden])')"))
    return False


# ---- other people's programs


def python_node(page: Page) -> AbstractContextManager[None]:
    if sys.platform != "linux":
        raise SkipTest("only Linux traces programs")
    return page.playing(*BROADCAST, "--bin", ROOT / "tests/scripts/more/pages/play_node.py", "--turn-limit", "600")


def shows_log_and_ring(page: Page, state: str) -> None:
    equal(page.each(f"{state} .log .index")[:2], ["7", "8"])
    equal(page.each(f"{state} .log .open .box small")[:1], [MARKUP])
    equal(page.each(f"{state} .ring text")[:3], ["n0", "n1", MARKUP])
    page.shows_as_text(state, MARKUP)


def report_shows_states(page: Page) -> None:
    page.browser.press("#scroller", END)
    shows_log_and_ring(page, "#states")
    equal(set(re.findall(r"-?\d{16}", page.text("#states"))), {str(LARGE), str(-LARGE)})


def test_break_a_node_in_python(page: Page) -> None:
    with python_node(page):
        page.complete("n0", "broadcast", "7")
        contains(page.verdict(), "No violation so far")
        page.on_flight("n0 to n2", "Drop")
        page.step_until(lambda: values(page, 1) == ["7"])
        contains(page.verdict(), "✗ If the run ends here, it fails")
        equal(page.each(f"{card(0)} .vector .cell span"), ["n0", str(LARGE), MARKUP, "0"])
        equal(page.each(f"{card(0)} .table td"), [str(-LARGE), MARKUP])
        shows_log_and_ring(page, card(0))
        with page.diagram():
            report_shows_states(page)
            contains(page.text("#needs"), "n0 -> n2")
        replays(page.save(), "workload:lost-at-some")
    page.browser.open(Path("store/latest/report.html").resolve().as_uri())
    report_shows_states(page)


def test_text_of_nodes_stays_text(page: Page) -> None:
    with python_node(page):
        page.complete("n0", "broadcast", "7")
        page.click(labelled(f"{MARKUP} from n0 to n1"))
        contains(page.text("#actions code"), str(LARGE))
        equal(page.role("n0"), "<b id=evil>")
        for place in ("#actions b", "#actions code", "#legend", f"{card(0)} .label", f"{card(2)} code"):
            page.shows_as_text(place, MARKUP)
        page.complete("n0", "broadcast", "13")
        contains(page.each("#history .words", "title")[-1], MARKUP)
        page.ask("n0", "broadcast", "666")
        contains(page.verdict(), "fails")
        page.shows_as_text("#printed", MARKUP)
        with page.diagram():
            page.shows_as_text("body > :not(script)", MARKUP)


def test_a_node_that_never_succeeds_gets_no_tick(page: Page) -> None:
    with page.playing(*QUIET, "-w", "lin-kv", "--node", "lin-kv", "--concurrency", "2n"):
        page.on_node("n0", "Cut n1", "Cut n2")
        page.ask("n0", "write", "1", key="0")
        page.browser.press("#time", END)
        contains(page.verdict(), "⚠ No violation Some kind of request never succeeded")


def test_a_crash_ends_the_run(page: Page) -> None:
    with python_node(page):
        page.ask("n0", "broadcast", "666")
        page.seek(30)
        contains(page.verdict(), "✗ The run fails")
        equal((page.role("n0"), page.each("#actions button")), ("crashed", []))


def test_a_linked_node_that_aborts_ends_it_too(page: Page) -> None:
    source = (ROOT / "nodes/echo.c").read_text().replace("echo_program", "node_program")
    written("node.c", "#include <assert.h>\n" + source.replace("json_t *value;", 'json_t *value; assert(!"planted");'))
    with page.playing(written("file", 'format 2\nrun -w echo --node node.c\nop 20 0 echo "x"\nend 60\n')):
        page.seek(19)
        contains(page.verdict(), "✗ The later events fail")
        page.seek(0)
        page.seek(50)
        equal(page.now(), 20)
        contains(page.verdict(), "planted")


def test_a_lab_takes_the_saved_file(page: Page) -> None:
    grade = ["lab", "--in", "student", "--stage", "5"]
    eddy("lab", "start", "broadcast", "--out", "student")
    contains(eddy(*grade, status=1), "eddy play ")
    with page.playing("student/eddy-results/scenario"):
        page.click("#clear")
        page.on_node("n0", "Cut n1")
        page.ask("n0", "broadcast", "7")
        page.browser.press("#time", END)
        page.act("Go on")
        page.seek(60)
        contains(page.verdict(), "fails")
        shutil.copy(page.save(), "student/break-5.txt")
    eddy(*grade)


if __name__ == "__main__":
    sys.exit(run_in_chromium("play", globals()))
