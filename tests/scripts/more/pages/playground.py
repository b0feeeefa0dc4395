#!/usr/bin/env python3
"""Opens the playground from its file, and tests its puzzles, menu, links and dropped files. playground.sh runs it."""

from __future__ import annotations

import base64
import json
import sys
import zlib
from contextlib import closing
from pathlib import Path

from browsers import ARROW_RIGHT, END, ENTER, TAB
from play_page import PLAYGROUND, Page, in_firefox, labelled, run_in_chromium
from playing import ROOT, contains, equal, found, replays, written

PUZZLES = {file.stem[3:]: file for file in sorted(ROOT.glob("harness/playground/puzzles/*.scenario"))}
ECHO = "format 2\nrun -w echo --node echo --seed 1\nend 5\n"
MARKUP = "<evil>"


def choose(page: Page, menu: str, name: str) -> None:
    """Opens an entry of a menu. Each cluster that opens draws its nodes anew."""
    page.each("#nodes g", "setAttribute('data-old', '')")
    page.browser.click_on(f"#{menu}-menu [value='{name}']")
    page.wait("!document.querySelector('[data-old]')")


def fits_the_width(page: Page) -> None:
    equal(page.each("html", "scrollWidth"), page.each("html", "clientWidth"))


# ---- puzzles


def is_solved(page: Page) -> bool:
    page.verdict()
    return "Solved" in page.text("#title")


def begin(page: Page, puzzle: str) -> None:
    page.load(f"{PLAYGROUND}#puzzle={puzzle}")
    assert not is_solved(page)


def hand_in(page: Page, puzzle: str) -> None:
    assert is_solved(page), page.verdict()
    replays(page.save(), found(r"\A# (.*)", PUZZLES[puzzle].read_text()))


def lose_a_broadcast(page: Page) -> None:
    begin(page, "lose-a-broadcast")
    page.complete("n0", "broadcast", "41")
    assert "Kill" not in page.text("#actions"), "the puzzle does not allow that"
    page.on_flight("n0 to n2", "Drop")
    page.step_until(lambda: "n1 to n2" in page.flights())
    assert not is_solved(page)
    page.on_flight("n1 to n2", "Drop")


def test_lose_a_broadcast(page: Page) -> None:
    lose_a_broadcast(page)
    hand_in(page, "lose-a-broadcast")


def test_cuts_solve_a_puzzle_as_soon_as_drops_do(page: Page) -> None:
    begin(page, "lose-a-broadcast")
    page.on_node("n2", "Cut n0", "Cut n1")
    assert not is_solved(page)
    page.ask("n0", "broadcast", "41")
    assert is_solved(page), page.verdict()
    replays(page.save(), "workload:lost-at-some")


def test_the_tour_begins_at_any_node(page: Page) -> None:
    for target in ("node n0", "node n1", "clients of n1"):
        begin(page, "drop-a-message")
        contains(page.text("#tour"), "1/6")
        page.click(f"{labelled(target)} :is(rect, .body)")
        contains(page.text("#tour"), "2/6")
        page.act("broadcast")
        contains(page.text("#tour"), "3/6")


def test_an_invalid_request_is_refused(page: Page) -> None:
    run = "run -w txn-rw-register --node txn-rw-register-plain --node-count 1 --seed 1"
    page.load(f"{PLAYGROUND}#" + link_to(f"format 3\n{run}\nend 5\n"))
    page.ask("n0", "txn", "[[:w :x 1]]")
    page.await_text("#message", "The request was not sent: ")
    contains(page.text("#message"), "For example: txn")
    equal(page.events(), [])


def test_one_offset_twice(page: Page) -> None:
    begin(page, "one-offset-twice")
    page.ask("n0", "send", key='"0"', message="1")
    page.step_until(lambda: "✓ send" in page.text("#history") and not page.flights())
    page.on_node("n0", "Kill", "Restart")
    page.click("#step")
    page.ask("n0", "send", key='"0"', message="2")
    hand_in(page, "one-offset-twice")


def elect(page: Page, node: str) -> None:
    """Restarts a node, and makes it the leader. The others have voted in the first term that it tries."""
    page.on_node(node, "Restart")
    page.click("#step")
    page.on_node(node, "Fire timer", "Fire timer")
    page.step_until(lambda: page.role(node) == "leader")


def test_figure_8(page: Page) -> None:
    begin(page, "figure-8")
    page.on_node("n5", "Kill")
    elect(page, "n1")
    page.step_until(lambda: len(page.each(".card.running .entry:not(.open)")) == 4)
    assert not is_solved(page)
    page.act("Kill")
    elect(page, "n5")
    page.step_until(lambda: is_solved(page))
    hand_in(page, "figure-8")


def tab_to(page: Page, name: str) -> None:
    for _ in range(60):
        page.browser.keys(TAB)
        if any(name in label for label in page.each(":focus", "ariaLabel ?? e.textContent")):
            return
    raise AssertionError(f"Tab does not reach {name}")


def test_a_puzzle_by_keyboard(page: Page) -> None:
    begin(page, "lose-a-broadcast")
    for name, keys in (
        ("node n0", ENTER),
        ("value of broadcast", "41" + ENTER),
        ("from n0 to n2", ENTER),
        ("Drop", ENTER + ARROW_RIGHT),
        ("from n1 to n2", ENTER),
        ("Drop", " "),
    ):
        tab_to(page, name)
        for key in keys:
            page.keys(key)
    equal(page.events(), ["op 0 broadcast 41", "fault drop n0 n2 0", "fault drop n1 n2 0"])
    assert is_solved(page)


def test_each_solution_solves_its_puzzle(page: Page) -> None:
    page.browser.resize(390, 844)
    page.load(PLAYGROUND)
    equal(page.each("#puzzle-menu :enabled", "value"), list(PUZZLES))
    for name in PUZZLES:
        choose(page, "puzzle", name)
        assert not is_solved(page), name
        page.click("#solution")
        page.browser.press("#time", END)
        assert is_solved(page), name
        fits_the_width(page)


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        page = Page(browser)
        lose_a_broadcast(page)
        assert is_solved(page)
        with page.diagram():
            contains(page.text("#drawing"), "41")
            contains(page.text("#needs"), "row ")


# ---- the menu of nodes


def test_the_menu_has_all_nodes(page: Page) -> None:
    page.load(PLAYGROUND)
    equal(page.text("#play"), "Pause")
    page.wait("document.querySelector('#flights g')")
    equal(sorted(page.each("optgroup option", "value")), sorted(file.stem for file in [*ROOT.glob("nodes/*.c"), *ROOT.glob("nodes/*/*.c")]))
    six = ["echo", "unique-ids", "broadcast", "g-counter", "kafka", "txn-rw-register"]
    first = page.each("optgroup:first-of-type option", "value")
    workloads = [found(f"^({'|'.join(six)})", node) for node in first]
    equal(list(dict.fromkeys(workloads)), six)


def send_each_request(page: Page) -> None:
    """Scripts do these many clicks, since they are faster than the mouse."""
    page.each(labelled("node n0"), "dispatchEvent(new Event('click'))")
    page.wait()
    kinds = page.each(".request button")
    assert kinds, "it offers no request"
    for place, f in enumerate(kinds, 1):
        page.each(f".request:nth-of-type({place}) button", "click()")
        contains(page.verdict(), "No violation")
        equal(page.text("#message"), "")
        equal(page.each("#events li:not(.dim) .words")[-1].split()[2], f)


def try_cluster(page: Page, node: str) -> None:
    choose(page, "node", node)
    equal(page.each("#program, #play"), [node, "Pause"])
    for seconds in (0.3, 21.7, 5.1):
        page.seek(seconds)
        contains(page.verdict(), "No violation")
    send_each_request(page)
    fits_the_width(page)


def test_each_node_of_the_menu_on_a_phone(page: Page) -> None:
    page.browser.resize(390, 844)
    page.load(PLAYGROUND)
    failures = []
    for node in page.each("optgroup option", "value"):
        try:
            try_cluster(page, node)
        except AssertionError as error:
            failures.append(f"{node} at {page.now()} s: {error}")
    assert not failures, "\n".join(failures)


# ---- links


def link_to(scenario: str) -> str:
    return "at=1&scenario=" + base64.urlsafe_b64encode(zlib.compress(scenario.encode())).decode().rstrip("=")


def test_a_link_holds_the_scenario_and_the_moment(page: Page) -> None:
    lose_a_broadcast(page)
    before = (page.now(), page.verdict(), page.save().read_text())
    page.click("#link")
    page.await_text("#message", "now holds the scenario")
    page.load(page.browser.run("location.href"))
    equal((page.now(), page.verdict(), page.save().read_text()), before)
    assert is_solved(page)


def test_the_browser_goes_back_to_the_clicks(page: Page) -> None:
    begin(page, "lose-a-broadcast")
    page.on_node("n0", "Cut n1")
    page.wait("location.hash.includes('scenario=')")
    choose(page, "node", "echo")
    page.browser.run("history.back()")
    page.await_text("#events", "fault cut n0 n1")


def test_bad_links_are_explained(page: Page) -> None:
    good = link_to(ECHO)
    page.load(f"{PLAYGROUND}#{good}")
    for fragment, explanation in (
        (good[:30] + good[30:40].swapcase() + good[40:], "The link is damaged"),
        (good + "!", "The link is damaged"),
        (good.replace("at=1", "at=x"), "The link is damaged"),
        (good[:-4], "cut off"),
        (good[:40], "cut off"),
        (good + "A" * 32000, "the limit is 32000 characters"),
        (link_to(ECHO + "\n" * 20_000_000), "the limit is a scenario of 1000000 bytes"),
        (link_to(ECHO.replace("--node echo", "--bin ./node.py")), "eddy play"),
        (link_to(f"{ECHO}fault 1 kill {MARKUP}\n"), MARKUP),
        (f"node={MARKUP}", f'"{MARKUP}", which is not in the menus'),
        ("puzzle=constructor", "not in the menus"),
    ):
        page.browser.run(f"location.hash = {json.dumps(fragment)}")
        page.wait("!document.getElementById('notice').hidden")
        page.shows_as_text("#message", explanation)
        equal((page.text("#program"), page.now()), ("echo", 1))
        page.click("#dismiss")
    page.load(f"{PLAYGROUND}#{good[:40]}")
    page.await_text("#message", "cut off")
    equal(page.text("#program"), "broadcast-plain")


def test_names_in_a_link_stay_text(page: Page) -> None:
    name = f"n{MARKUP}"
    page.load(f"{PLAYGROUND}#" + link_to(ECHO.replace("--seed 1", f"--seed 1 --nodes '{name},n1'")))
    equal(page.text("#message"), "")
    page.ask(name, "echo")
    page.act("Kill")
    equal(page.role(name), "killed")
    for place in ("#cards", "#actions", "#history", "#events"):
        page.shows_as_text(place, name)
    with page.diagram():
        page.shows_as_text("#states, #node", name)


# ---- dropped files


def test_a_dropped_history_is_checked(page: Page) -> None:
    begin(page, "lose-a-broadcast")
    golden = ROOT / "tests/golden/lin-kv"
    for text, words in (
        ((golden / "ok/history.edn").read_text(), "history.edn: VALID"),
        ((golden / "stale/history.edn").read_text(), "history.edn: INVALID"),
        (f"{MARKUP} is no history\n", "line 1"),
    ):
        page.chromium.drop(written("history.edn", text))
        page.wait("document.querySelector('#checker[open]') && byId('result').textContent !== 'Checking…'")
        page.shows_as_text("#result", words)
        page.click("#checker [method=dialog] button")


def test_a_dropped_history_gets_the_model_of_its_run(page: Page) -> None:
    def drop(*files: Path) -> None:
        page.load(f"{PLAYGROUND}#puzzle=drop-a-message")
        page.chromium.drop(files[0], others=files[1:])
        page.await_text("#checked", "history.edn: ")

    run = ROOT / "tests/golden/txn-list-append/si-at-si"
    drop(run / "command", run / "results.edn", run / "history.edn")
    equal((page.text("#checked"), page.each("#model-menu", "value")), ("history.edn: valid", ["snapshot-isolation"]))
    drop(run / "history.edn")
    equal(page.text("#checked"), "history.edn: which consistency model did the run use?")
    equal((page.text("#result"), page.each("#history-page iframe")), ("", []))
    page.browser.click_on("#model-menu [value=snapshot-isolation]")
    page.await_text("#checked", "history.edn: valid")

    for flag, verdict in (("--consistency-models snapshot-isolation", "valid"), ("", "invalid")):
        command = f"lein run test -w txn-list-append --bin node.py {flag}"
        drop(written("jepsen.log", f"INFO jepsen.core: Command line:\n{command}\n"), run / "history.edn")
        equal(page.text("#checked"), f"history.edn: {verdict}")
        contains(" ".join(page.text("#result").split()), "with the flags of its run")

    drop(ROOT / "tests/golden/txn-rw-register/internal/history.edn")
    page.browser.click_on("#model-menu [value=read-committed]")
    page.await_text("#checked", "history.edn: valid for Maelstrom, but not for eddy")
    contains(page.text("#result"), "VALID for Maelstrom, but not for eddy")
    equal(page.each("#flags", "value"), ["-w txn-rw-register"])


def test_a_dropped_scenario_opens(page: Page) -> None:
    begin(page, "lose-a-broadcast")
    page.chromium.drop(PUZZLES["two-leaders"])
    page.await_text("#program", "election-raft")
    contains(page.verdict(), "✗ The later events fail")
    equal(page.each("#puzzle", "hidden"), [True])
    page.browser.press("#time", END)
    contains(page.verdict(), "✗ The run fails")
    page.chromium.drop(written("bad.scenario", ECHO + "fault 1 kill nobody\n"))
    page.await_text("#message", "The scenario cannot be opened")
    equal(page.text("#program"), "election-raft")


if __name__ == "__main__":
    sys.exit(run_in_chromium("playground", globals()))
