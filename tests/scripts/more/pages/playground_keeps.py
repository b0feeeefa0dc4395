#!/usr/bin/env python3
"""No click in the playground loses work, or makes a false star or violation. playground-keeps.sh runs it."""

from __future__ import annotations

import re
import sys
from contextlib import closing

from browsers import END, SELECT_ALL
from challenges import begin, marked, passed
from editor import IS_WRITING, code_in, download, echo_with, load, packed, paste, result, solution
from play_page import PLAYGROUND, Page, in_firefox, labelled, poll, run_in_chromium
from playground import choose, fits_the_width, is_solved, link_to, lose_a_broadcast
from playing import ROOT, attempt, contains, eddy, equal, found, written
from reports import planted_bugs, witnesses_in

READ_COMMITTED = ROOT / "tests/golden/txn-rw-register/local/history.edn"


def open_at(page: Page, address: str, seconds: float) -> None:
    page.load(f"{PLAYGROUND}#{address}")
    page.seek(seconds)


def lines(page: Page) -> list[str]:
    """The scenario's events up to the present, without their times."""
    past = "page.session.player.scenario.events.filter(({ time }) => time <= page.session.player.now)"
    return list(page.browser.run(f"{past}.map(({{ line }}) => line.replace(/ \\S+/, ''))"))


def reload_at(page: Page, part: str) -> None:
    """Reloads once the address has this part."""
    page.wait(f"location.hash.includes('{part}')")
    page.browser.reload()
    page.wait()


# ---- what the terminal says


def test_planted_bugs_have_the_verdicts_of_the_terminal(page: Page) -> None:
    for workload, node, *flags in planted_bugs()[::4]:
        words = ["-w", workload, "--node", node, "--seed", "1", *flags]
        done = attempt("sim", *words, "--minimise-budget", "0")
        page.load(f"{PLAYGROUND}#" + link_to(f"format 3\nrun {' '.join(words)}\n").replace("at=1", "at=100000"))
        equal("✗" in page.verdict(), done.returncode == 1)
        if done.returncode == 1:
            contains(" ".join(done.stdout.split()), found(r"fails: (.*)", page.text("#headline")))
            with page.diagram():
                equal(witnesses_in("\n".join(page.each("#transcript .witness"))), witnesses_in(done.stdout))


def judges_by_another_model(page: Page) -> None:
    page.load(PLAYGROUND)
    page.browser.press("#file", str(READ_COMMITTED))
    page.await_text("#checked", "history.edn: which consistency model")
    page.browser.click_on("#model-menu [value=strict-serializable]")
    page.await_text("#checked", "history.edn: invalid")
    contains(page.browser.sees("#models")[0], "model is strict-serializable.")
    contains(page.text("#models"), "satisfies read-committed")
    assert page.browser.sees("#model-menu")
    options = page.each("#model-menu option")
    with page.frame("#history-page iframe"):
        poll(lambda: len(page.browser.sees(".tracks .told")) == 2, lambda: page.text(".tracks"))
    for option in options[1:]:
        sign, model = option.split()
        verdict = "valid" if sign == "✓" else "invalid"
        eddy("check", "-w", "txn-rw-register", "-c", model, READ_COMMITTED, status=int(sign == "✗"))
        page.browser.click_on(f"#model-menu [value={model}]")
        page.await_text("#models", f"model is {model}.")
        remark = " for Maelstrom, but not for eddy" if "VALID for Maelstrom" in page.text("#result") else ""
        equal(page.text("#checked"), f"history.edn: {verdict}{remark}")
        equal(bool(page.each("#history-page iframe")), sign == "✗")


def test_a_history_names_its_model(page: Page) -> None:
    judges_by_another_model(page)


# ---- values


def sends_new_values(page: Page) -> None:
    open_at(page, "node=kafka", 3)
    page.on_node("n0")
    before = lines(page)
    page.browser.click_at(*page.aim(".request button", "send", 0), times=2)
    page.each(".request:first-of-type button", "click() ?? e.click() ?? e.click()")
    page.wait()
    sent = [line.split(maxsplit=2)[2] for line in lines(page)[len(before) :]]
    assert len(sent) >= 4 and len(set(sent)) == len(sent), sent
    page.browser.press("#time", END)
    contains(page.verdict(), "No violation")


def test_quick_clicks_send_new_values(page: Page) -> None:
    sends_new_values(page)


def test_a_typed_value_is_not_sent_again(page: Page) -> None:
    open_at(page, "node=txn-rw-register-plain", 3)
    assert "[:w 0 7]" in page.browser.run("page.session.player.scenario.body")
    page.ask("n0", "txn", "[[:w 0 7]]")
    equal(page.browser.run("page.session.player.scenario.body").count("[:w 0 7]"), 1)
    page.browser.press("#time", END)
    contains(page.verdict(), "✓ No violation")

    open_at(page, "node=broadcast-plain", 3)
    before = lines(page)
    for typed, reason in ((found(r"broadcast (\d+)", "\n".join(before)), "already"), ('"hello"', "of different types")):
        page.ask("n0", "broadcast", typed)
        contains(page.text("#message"), reason)
        equal(lines(page), before)
        page.click("#dismiss")

    twice = "format 3\nrun -w kafka --node kafka --node-count 1\nend 2\n" + 'op 0.5 0 send [[:send "0" 1]]\n' * 2
    page.load(f"{PLAYGROUND}#" + link_to(twice).replace("at=1", "at=100"))
    page.await_text("#verdict", 'line 5: the run has [:send "0" 1] already')


def test_a_double_click_only_cuts(page: Page) -> None:
    open_at(page, "node=lin-kv", 5)
    page.step_until(lambda: any(flight.startswith("n0 to") or flight.endswith("n0") for flight in page.flights()))
    page.on_node("n0")
    page.browser.press(labelled("value of write"), SELECT_ALL)
    page.keys("77")
    for other, pause_ms in (("n1", 0), ("n2", 250)):
        before = lines(page)
        page.verdict()
        page.browser.click_at(*page.aim("#actions button", f"Cut {other}", 0), times=2, pause_ms=pause_ms)
        page.wait()
        equal(lines(page), [*before, f"fault cut n0 {other}"])
    equal(page.each(labelled("value of write"), "value"), ["77"])


# ---- files and addresses


def test_a_saved_run_opens_at_its_moment(page: Page) -> None:
    lose_a_broadcast(page)
    before = (page.verdict(), page.now())
    text = page.save().read_text()
    for file in (text, re.sub(r"# at .*\n", "", text)):  # earlier releases wrote no such line
        page.load(f"{PLAYGROUND}#node=echo")
        page.browser.press("#file", str(written("saved.scenario", file)))
        page.await_text("#program", "broadcast-once")
        equal((page.verdict(), page.now()), before)


def keeps_the_chapter(page: Page) -> None:
    def state() -> tuple[str, str, float]:
        return page.text("#chapter h2"), page.text("#program"), page.now()

    page.load(f"{PLAYGROUND}#tutorial=3-1")
    choose(page, "tutorial", "11-6")
    contains(page.text("#advice"), "You see its end")
    page.seek(1.25)
    assert "You see its end" not in page.text("#advice")
    before = state()
    reload_at(page, "at=1.25")
    equal(state(), before)
    page.click("#link")
    reload_at(page, "scenario=")
    equal(state(), before)

    page.each("#chapter", "querySelector('a[href=\"#tutorial=10-1\"]').click()")
    page.await_text("#chapter h2", "10")
    turned = state()
    reload_at(page, "chapter=10")
    equal((state(), turned[1:]), (turned, before[1:]))
    page.browser.run("history.back()")
    poll(lambda: state() == before, lambda: str(state()))
    page.click("#switch")
    reload_at(page, "view=diagram")
    page.wait("document.querySelector('#report iframe')")


def test_the_address_has_the_moment_and_the_chapter(page: Page) -> None:
    keeps_the_chapter(page)


# ---- puzzles and the tutorial


def test_a_puzzle_starts_again_and_its_solution_earns_nothing(page: Page) -> None:
    def stars() -> list[str]:
        return [name for name in page.each("#puzzle-menu option") if "★" in name]

    page.load(PLAYGROUND)
    page.browser.run("localStorage.clear()")
    for number in (4, 1):
        choose(page, "puzzle", page.each("#puzzle-menu option", "value")[number])
        assert "checker has no verdict" not in page.verdict(), page.verdict()
    page.ask("n0", "broadcast")
    page.click("#play")
    page.wait("page.session.player.now > 0.3e9")
    page.seek(0.3)
    last = page.text("#code-time, #turns")
    page.seek(20)
    poll(lambda: last == page.text("#code-time, #turns") != " ", lambda: page.text("#code-time, #turns"))

    reload_at(page, "scenario=")
    choose(page, "puzzle", "lose-a-broadcast")
    equal(page.events(), [])
    page.click("#solution")
    page.browser.press("#time", END)
    equal((is_solved(page), stars()), (True, []))
    reload_at(page, "scenario=")
    page.browser.press("#time", END)
    equal((is_solved(page), stars()), (True, []))
    page.click("#restart")
    poll(lambda: page.events() == [], lambda: str(page.events()))
    lose_a_broadcast(page)
    equal((is_solved(page), len(stars())), (True, 1))


def test_the_tutorials_runs_read_as_their_texts(page: Page) -> None:
    page.load(f"{PLAYGROUND}#tutorial=9-4")
    page.verdict()
    assert page.each("#history .joint") and "✗ txn" not in page.text("#history"), page.text("#history")
    for run in ("9-4", "9-3", "9-6"):
        page.load(f"{PLAYGROUND}#tutorial={run}")
        found(r"(b\d+ \{\d+ \[)", next(card for card in page.each(".card") if card.startswith("seq-kv")))

    tints = set()
    for run in ("11-3", "11-4", "11-6"):
        page.load(f"{PLAYGROUND}#tutorial={run}")
        tints.update(page.each("#nodes .running", "querySelector('.role').textContent + ' ' + e.classList[1]"))
    assert "follower tint0" in tints and "leader tint0" not in tints, tints
    cut = page.browser.run("page.session.player.scenario.events.find(({ line }) => line.includes(' cut ')).time")
    page.seek(cut / 1e9)
    found(r"(n\d and n\d)", page.browser.sees("#history .fault .words")[-1])
    equal(page.each("#history .fault .words", "scrollWidth"), page.each("#history .fault .words", "clientWidth"))


# ---- the editor


def keeps_replaced_code(page: Page) -> None:
    shared = solution("1") + "// of a friend\n"
    begin(page, "1")
    for number, (address, buttons) in enumerate((
        (f"&code={packed(shared)}", ["#keep-code"]), ("", ["#reset-code"]), ("", ["#show-solution", "#take-solution"]),
    )):  # fmt: skip
        paste(page, f"// mine {number}")
        load(page, f"{PLAYGROUND}#exercise=echo{address}")
        for button in buttons:
            page.browser.click_on(button)
        page.await_text("#message", "has been replaced")
        page.wait("!location.hash.includes('code=')")
        page.browser.reload()
        page.wait(IS_WRITING)
        page.browser.click_on("#earlier-code [value='0']")
        equal(code_in(page), f"// mine {number}")


def test_replaced_code_survives(page: Page) -> None:
    keeps_replaced_code(page)
    page.browser.resize(390, 844)
    fits_the_width(page)


def links_to_the_handler(page: Page, challenge: str, code: str, handler: str) -> None:
    begin(page, challenge)
    paste(page, code)
    contains(result(page), "FAILED")
    equal((passed(page), page.each("#exam-tests .passed")), ([], []))
    assert "it crashed" not in page.text("#exam-tests"), page.text("#exam-tests")
    contains(page.text("#exam-finding h3"), handler)
    page.browser.click_on(".rows .handler button")
    (number,) = marked(page)
    found(rf'(\b{handler})(\(src|", \()', code.splitlines()[number - 1])


def test_a_missing_reply_links_to_its_handler(page: Page) -> None:
    for challenge, handler in map(str.split, ("1 echo", "2 generate", "3a topology", "3a read", "3b broadcast")):
        code = solution(challenge)
        links_to_the_handler(page, challenge, re.sub(rf'helper\.reply\(.*"{handler}_ok".*', "", code), handler)
    demo = 'const node = require("./node");\n\nnode.on("echo", () => {});\nnode.main();\n'
    links_to_the_handler(page, "1", demo, "echo")


def test_a_dropped_request_earns_no_star(page: Page) -> None:
    code = solution("3a")
    dropping = re.sub(r"(broadcast\(src, body\) \{)", r"\1 if (body.message % 10 === 3) return;", code)
    links_to_the_handler(page, "3a", dropping, "broadcast")


def test_the_editor_forgives(page: Page) -> None:
    """A double click, a link that is cut off, an endless loop, and a folder for modules."""
    begin(page, "1", f"&code={packed(solution('1'))[:-9]}")
    page.await_text("#message", "cut off")
    paste(page, echo_with('for (let i = 0; ; i++) console.log("round", i);'))
    page.browser.click_at(*page.aim("#test-code", "", 0), times=2, pause_ms=20)
    page.wait("byId('exam').ariaBusy === 'false'")
    contains(page.text("#exam-result"), "FAILED")
    equal(page.each("#log-lines span")[:2], ["round 0", "round 1"])

    paste(page, f"{solution('1')}undeclared = require.main === module;\n")
    written("package.json", '{"type": "module"}')
    contains(eddy("glomers", "1", download(page), "--search", "0"), "PASSED")


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        page = Page(browser)
        judges_by_another_model(page)
        sends_new_values(page)
        keeps_the_chapter(page)
        keeps_replaced_code(page)
        links_to_the_handler(page, "1", echo_with(""), "echo")


if __name__ == "__main__":
    sys.exit(run_in_chromium("keeps", globals()))
