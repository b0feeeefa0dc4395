#!/usr/bin/env python3
"""In the playground a colour, a star and a link to a line each mean one thing. playground-verdicts.sh runs it."""

from __future__ import annotations

import sys
from contextlib import closing

from browsers import Firefox
from challenges import begin, passed
from editor import IS_WRITING, await_player, code_in, echo_with, paste, result, solution, type_over
from play_page import PLAYGROUND, Page, in_firefox, poll, run_in_chromium
from playground import PUZZLES, choose, is_solved, link_to, lose_a_broadcast
from playground_keeps import READ_COMMITTED
from playing import ROOT, contains, equal

ARROW_DOWN = "\ue015"


def mood(page: Page) -> str:
    page.verdict()
    return str(page.each("#verdict", "className")[0])


def stars(page: Page) -> list[str]:
    return [text for text in page.each("#puzzle-menu option, #title") if "★" in text]


# ---- colours


def test_no_puzzle_opens_with_a_warning(page: Page) -> None:
    page.load(PLAYGROUND)
    for name in PUZZLES:
        choose(page, "puzzle", name)
        assert mood(page) in ("open", "valid"), (name, page.verdict())


def test_a_run_without_a_verdict_says_why(page: Page) -> None:
    link = link_to("format 3\nrun -w broadcast --node broadcast --message-limit 50\n")
    page.load(f"{PLAYGROUND}#{link.replace('at=1', 'at=1000', 1)}")
    equal((mood(page), page.text("#headline")), ("unknown", "? No verdict"))
    contains(page.text("#finding"), "The reason: ")
    with page.diagram():
        contains(page.text(".verdict.unknown"), "Unknown: ")


def test_the_proxys_lesson_has_its_violation(page: Page) -> None:
    page.load(f"{PLAYGROUND}#node=lin-kv-proxy&lesson=1")
    equal(mood(page), "invalid")
    contains(page.verdict(), "<<never-succeeded kind=cas>>")


def test_malformed_replies_are_never_green(page: Page) -> None:
    begin(page, "1")
    paste(page, echo_with('helper.reply(src, body, { type: "echo_okk", echo: body.echo });'))
    equal((result(page), passed(page), page.each("#exam-tests .passed")), ("FAILED", [], []))
    equal(page.each("#exam-tests .failed b")[0], "A short run")
    contains(page.text("#exam-finding h3"), "echo_ok")

    kind = 'Math.random() < 0.2 ? "echo_okk" : "echo_ok"'
    paste(page, echo_with(f"helper.reply(src, body, {{ type: {kind}, echo: body.echo }});"))
    result(page)
    equal(page.each("#exam-tests .passed, #exam-result.passed"), [])
    contains(page.text("#exam-finding h3"), "echo_ok")


# ---- stars


def earns_stars_only_here(page: Page) -> None:
    page.load(PLAYGROUND)
    page.browser.run("localStorage.clear()")
    lose_a_broadcast(page)
    equal((is_solved(page), len(stars(page))), (True, 2))
    page.click("#link")
    page.await_text("#message", "now holds the scenario")
    link = page.browser.run("location.href")
    page.load(link)
    equal((is_solved(page), len(stars(page))), (True, 2))

    page.browser.run("localStorage.clear()")  # now it is somebody else's link
    page.load(link)
    equal((is_solved(page), stars(page)), (True, []))
    page.ask("n1", "read")
    equal((is_solved(page), stars(page)), (True, []))


def test_a_link_to_a_solved_puzzle_earns_no_star(page: Page) -> None:
    earns_stars_only_here(page)


def test_any_code_that_passes_here_earns_the_star(page: Page) -> None:
    begin(page, "1")
    page.browser.click_on("#show-solution")
    page.browser.click_on("#take-solution")
    page.await_text("#message", "has been replaced")
    equal(passed(page), [])
    equal((result(page), passed(page)), ("PASSED", ["1 ★"]))


# ---- the editor


def leads_to_lines(page: Page) -> None:
    begin(page, "1")
    reply = '\nhelper.reply(src, body, { type: "echo_ok", echo: body.echo });'
    logged = "try { body.no.such; } catch (error) { console.log(error); }\n"
    for code, words, line in (
        (echo_with("const count = 0; count = 1;" + reply * 2), "TypeError", "Line 3"),
        (echo_with(logged + "body.no.other;"), "TypeError", "Line 4"),
        (echo_with(logged + 'throw "oops";'), "Uncaught oops\n    at an unknown line", None),
        (solution("1").replace("echo(", "ecoh("), "at an unknown line", None),
    ):
        paste(page, code)
        equal(result(page), "FAILED")
        contains(page.text("#exam-finding pre"), words)
        equal([text.split(":")[0] for text in page.each(".exception")], [line] if line else [])
        equal(page.each(".rows .handler") if "ecoh" in code else [], [])


def test_an_error_leads_to_its_line_or_to_none(page: Page) -> None:
    leads_to_lines(page)


def test_a_reload_shows_the_code_that_was_edited_after_a_run(page: Page) -> None:
    for go_back in (page.browser.reload, lambda: page.browser.click_on("#back-to-code")):
        begin(page, "1")
        equal(result(page), "FAILED")
        page.browser.click_on("#watch-run")
        await_player(page)
        go_back()
        page.wait(IS_WRITING)
        type_over(page, "What did you say?", "mine")
        edited = code_in(page)
        page.browser.reload()
        page.wait(IS_WRITING)
        equal((code_in(page), page.each("#foreign", "hidden")), (edited, [True]))


# ---- a history


def opens_a_history(page: Page) -> None:
    page.load(PLAYGROUND)
    page.browser.press("#file", str(READ_COMMITTED))
    page.await_text("#checked", "history.edn: which consistency model")
    models = page.each("#model-menu :enabled", "value")
    page.browser.click_on("#model-menu :enabled")
    page.await_text("#checked", "history.edn: invalid")
    equal(page.browser.sees("#checker [method=dialog] button"), ["Close"])
    if isinstance(page.browser, Firefox):  # after its driver has clicked on an option, the menu lacks the focus
        page.each("#model-menu", "focus()")
    for model in models[1:]:
        page.browser.keys(ARROW_DOWN)
        page.await_text("#models", f"model is {model}.")
        equal(page.each("#model-menu option", "value"), models)


def test_the_arrow_keys_go_through_the_models(page: Page) -> None:
    opens_a_history(page)


def test_a_history_may_be_dropped_on_any_picture(page: Page) -> None:
    page.load(PLAYGROUND)
    page.seek(0)
    page.chromium.drop(READ_COMMITTED, *page.aim("#stage", "", 0))
    page.await_text("#checked", "history.edn: which consistency model")
    page.browser.click_on("#model-menu :enabled")
    page.await_text("#checked", "history.edn: invalid")
    with page.frame("#history-page iframe"):
        poll(lambda: page.browser.sees(".tracks .told"), lambda: "no picture")
    page.chromium.drop(ROOT / "tests/golden/lin-kv/ok/history.edn", *page.aim("#history-page iframe", "", 0))
    page.await_text("#checked", "history.edn: valid")


# ---- the tutorial


def test_the_runs_of_raft_can_be_read(page: Page) -> None:
    tints = set()
    for run, moment in (("10-4", 9), ("11-3", 9), ("11-6", 0.01), ("11-6", 0.31)):
        page.load(f"{PLAYGROUND}#tutorial={run}&at={moment}")
        tints.update(page.each("#nodes .running", "querySelector('.role').textContent + ' ' + e.classList[1]"))
    equal(sorted(tint.split()[0] for tint in tints), ["candidate", "follower", "leader"])
    equal(len({tint.split()[1] for tint in tints}), 3)
    assert "fault cut n1 n2" in page.browser.sees("#events .words"), page.browser.sees("#events .words")
    equal(page.each("#events .words", "scrollWidth"), page.each("#events .words", "clientWidth"))
    page.click("#switch")
    page.wait("document.querySelector('#report iframe')")
    equal(len(page.browser.sees("#chapter, #report iframe")), 2)


def test_only_a_node_that_would_use_a_disk_is_told_of_one(page: Page) -> None:
    page.load(f"{PLAYGROUND}#tutorial=9-4")
    contains(page.verdict(), "✗ The run fails")
    assert "--data-dir" not in page.verdict()
    page.seek(6.3)
    contains(page.text("#cards"), "Killed")
    assert "--data-dir" not in page.text("#cards")
    text = PUZZLES["one-offset-twice"].read_text().replace("--node kafka-plain", "--node kafka")
    page.load(f"{PLAYGROUND}#" + link_to(text).replace("at=1", "at=1.1"))
    contains(page.text("#cards"), "--data-dir")


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        page = Page(browser)
        earns_stars_only_here(page)
        leads_to_lines(page)
        opens_a_history(page)


if __name__ == "__main__":
    sys.exit(run_in_chromium("verdicts", globals()))
