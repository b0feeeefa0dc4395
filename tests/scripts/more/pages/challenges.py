#!/usr/bin/env python3
"""Tasks, hints, solutions, progress and the screen of a failure in the editor. playground-challenges.sh runs it."""

from __future__ import annotations

import os
import re
import sys
from functools import partial
from urllib.parse import unquote

from browsers import ENTER
from editor import IS_WRITING, VIEW, await_player, code_in, download, load, packed, paste, result, solution, type_over
from play_page import PLAYGROUND, Page, poll, run_in_chromium
from playing import ROOT, contains, eddy, equal

WORKLOADS = {
    name: section.split()[0]
    for section in (ROOT / "workloads/lab-kit/glomers").read_text().split("\nworkload ")[1:]
    for name in re.findall(r"^challenge (\S+)", section, re.MULTILINE)
}

GOSSIPS_ONCE = """const helper = require("./helper.js");
const values = new Set();
function gossip() {
  for (const node of helper.nodes) if (node !== helper.me) helper.send(node, { type: "gossip", values: [...values] });
}
helper.run({
  topology(src, body) { helper.reply(src, body, { type: "topology_ok" }); },
  broadcast(src, body) {
    console.log("<img id=evil>", body.message);
    values.add(body.message);
    helper.reply(src, body, { type: "broadcast_ok" });
  },
  gossip(src, body) { body.values.forEach((value) => values.add(value)); },
  read(src, body) { helper.reply(src, body, { type: "read_ok", messages: [...values] }); },
}, () => helper.after(500, gossip));
"""

GOSSIPS_IN_BATCHES = """const helper = require("./helper.js");
const values = [], news = [];
function gossip() {
  const body = { type: "<img id=evil>", values: news.splice(0) };
  for (const node of helper.nodes)
    if (node !== helper.me && body.values.length > 0) helper.send(node, body);
  helper.after(3000, gossip);
}
helper.run({
  topology(src, body) { helper.reply(src, body, { type: "topology_ok" }); },
  broadcast(src, body) {
    values.push(body.message);
    news.push(body.message);
    helper.reply(src, body, { type: "broadcast_ok" });
  },
  "<img id=evil>"(src, body) { values.push(...body.values); },
  read(src, body) { helper.reply(src, body, { type: "read_ok", messages: values }); },
}, gossip);
"""


# Its polls return before they have read anything. The challenge's own test takes minutes.
POLLS_TOO_SOON = """const helper = require("./helper.js");
const load = async (key) => (await helper.rpc("lin-kv", { type: "read", key })).value ?? [];
helper.run({
  async send(src, body) {
    for (;;) {
      const from = await load(body.key), cas = { type: "cas", key: body.key, from, to: [...from, body.msg] };
      if ((await helper.rpc("lin-kv", { ...cas, create_if_not_exists: true })).type === "cas_ok")
        return helper.reply(src, body, { type: "send_ok", offset: from.length });
    }
  },
  poll(src, body) {
    const msgs = {};
    Object.keys(body.offsets).forEach(async (key) => (msgs[key] = (await load(key)).map((msg, i) => [i, msg])));
    helper.reply(src, body, { type: "poll_ok", msgs });
  },
  commit_offsets(src, body) { helper.reply(src, body, { type: "commit_offsets_ok" }); },
  list_committed_offsets(src, body) { helper.reply(src, body, { type: "list_committed_offsets_ok", offsets: {} }); },
});
"""

# Notes each state of the exam: its headline, the title of its finding, and whether that has rows.
RECORD_STATES = """void new MutationObserver(() => (window.states ??= []).push([
  byId("exam-result").textContent.split("): ")[1], byId("exam-finding").querySelector("h3")?.textContent ?? "",
  byId("exam-finding").querySelector(".rows li") !== null,
])).observe(byId("exam"), { childList: true, characterData: true, subtree: true })"""


def begin(page: Page, challenge: str, more: str = "") -> None:
    """Opens a challenge for a new user."""
    page.browser.resize(1366, 768)
    page.browser.run("location.protocol === 'file:' && localStorage.clear()")
    load(page, f"{PLAYGROUND}#exercise={WORKLOADS[challenge]}&challenge={challenge}{more}")


def marked(page: Page) -> list[int]:
    """Returns the numbers of the lines to which a row has led."""
    classes = page.browser.run(f"{VIEW}.getValue().split('\\n').map((_, i) => {VIEW}.lineInfo(i).bgClass ?? '')")
    return [number for number, names in enumerate(classes, 1) if "sender" in names]


def passed(page: Page) -> list[str]:
    return [tab for tab in page.each("#challenges button") if tab not in WORKLOADS]


# ---- a failure


def test_a_failure_keeps_code_rows_and_log_on_one_screen(page: Page) -> None:
    begin(page, "3b")
    paste(page, GOSSIPS_ONCE)
    for size in ((390, 844), (1366, 768)):
        page.browser.resize(*size)
        equal(result(page), "FAILED")
        for part in ("#editor-code", "#exam-finding h3", "#log-lines li"):
            assert page.browser.sees(part), (part, size)
        equal(page.each("html", "scrollWidth"), page.each("html", "clientWidth"))
    equal(len(page.browser.sees(".rows li")), len(page.each(".rows li")))
    equal(page.browser.sees(".rows .wrong"), ["read_ok {messages: []}"] * 2)  # two of three nodes lack the value
    page.shows_as_text("#log-lines", "<img id=evil>")

    page.browser.click_on('//ol[@class="rows"]/li[contains(., "gossip")]/time', "xpath")
    equal(marked(page), [4])
    type_over(page, "new Set();", "new Set();\n\n")
    page.browser.click_on(".rows .wrong")
    equal((marked(page), page.each(".rows .wrong + button")), ([16], ["line 16"] * 2))

    page.browser.click_on("#watch-run")
    await_player(page)
    page.await_text("#history .wrong", "✗ read []")
    with page.diagram():
        poll(lambda: page.browser.sees("#transcript .witness"), lambda: "no witness comes into view")
        equal(len(page.browser.sees("#transcript .witness")), 2)


def test_a_link_follows_its_statement(page: Page) -> None:
    begin(page, "3b")
    paste(page, GOSSIPS_ONCE)
    equal(result(page), "FAILED")
    page.browser.click_on(".rows .wrong")
    for place, keys, line in (("ch: 2", "other() {}," + ENTER, 15), ("ch: 0", ENTER, 16), ("ch: null", ENTER, 16)):
        page.browser.run(f"[{VIEW}.focus(), {VIEW}.setCursor({{ line: {marked(page)[0] - 1}, {place} }})]")
        page.browser.keys(keys)
        equal((marked(page), page.each(".rows .wrong + button")[0]), ([line], f"line {line}"))
        contains(code_in(page).splitlines()[line - 1], "read_ok")
    type_over(page, code_in(page).splitlines()[15].strip(), "read: null,")
    equal(marked(page), [16])
    assert page.each("#exam-finding pre.cause a"), page.text("#exam-finding")


def test_a_short_run_is_explained_while_the_whole_test_runs(page: Page) -> None:
    begin(page, "5b")
    paste(page, POLLS_TOO_SOON)
    page.browser.click_on("#test-code")
    page.await_text("#exam-result", "a short run fails. The whole test is running")
    contains(page.text("#exam-finding"), "<<kafka-lost>>")
    equal(page.text("#exam-further"), "This is from the short run.")
    equal(page.text(".rows .wrong"), "poll_ok {msgs: {}}")
    page.browser.click_on("#watch-run")
    await_player(page)
    contains(page.verdict(), "✗ The run fails")


def test_the_finding_comes_before_the_shrinking(page: Page) -> None:
    """The short run has fewer than 100 requests, so only the whole test fails."""
    begin(page, "2")
    paste(page, 'const helper = require("./helper.js");\nlet count = 0;\nhelper.run({ generate(src, body) {\n'
          'helper.reply(src, body, { type: "generate_ok", id: `${helper.me} ${count++ % 100}` }); } });')
    page.browser.run(RECORD_STATES)
    equal(result(page), "FAILED")
    first, *_, last = [state for state in page.browser.run("states") if state[1]]
    equal((first[0], first[2], last[0], last[2], page.text("#exam-further")), ("FAILED", False, "FAILED", True, ""))
    contains(first[1], "<<id-repeated>>")


def test_a_short_run_does_not_decide_the_challenge(page: Page) -> None:
    """Only the short run has 20 requests in its first two seconds."""
    begin(page, "1")
    paste(page, 'const helper = require("./helper.js"), start = Date.now();\nlet count = 0;\n'
          "helper.run({ echo(src, body) { const isRight = ++count < 20 || Date.now() - start > 2000;\n"
          'helper.reply(src, body, { type: "echo_ok", echo: isRight ? body.echo : "" }); } });')
    equal((result(page), passed(page)), ("PASSED, but a further test fails", ["1 ☆"]))
    contains(page.text("#exam-finding h3"), '<<echo-changed got="">>')
    equal(page.text("#exam-tests .failed b"), "A short run")


def test_wrapped_code_keeps_its_indent(page: Page) -> None:
    begin(page, "1")
    page.browser.resize(390, 844)
    paste(page, f"{{\n    return [{', '.join(['word'] * 20)}];\n}}")
    lefts = [page.browser.run(f"{VIEW}.charCoords({{ line: 1, ch: {ch} }})") for ch in range(4, 120)]
    below = [place["left"] for place in lefts if place["top"] > lefts[0]["top"]]
    assert below and min(below) > lefts[0]["left"], lefts


def test_a_stale_read_has_its_cause_and_a_hint(page: Page) -> None:
    begin(page, "4")
    paste(page, re.sub(r'await kv\(\{ type: "write".*', '{ type: "write_ok" };', solution("4")))
    equal((result(page), passed(page)), ("PASSED, but a further test fails", ["4 ☆"]))
    contains(" ".join(page.browser.sees(".cause")), "a stale answer")
    contains(" ".join(page.browser.sees(".advice")), "seq-kv may show a node any state")
    contains(page.text(".rows"), "from an old state")
    for _ in range(3):
        page.browser.click_on("#next-hint")
    contains(page.browser.sees("#hints li")[-1], "may be stale")


def test_a_long_log_is_cut_and_survives_a_broken_show(page: Page) -> None:
    begin(page, "1")
    code = code_in(page).replace("helper.reply", "for (let i = 1; i <= 700; i++) console.log(i); helper.reply")
    paste(page, f"{code}helper.show(() => deleted);")
    equal(result(page), "FAILED")
    equal((page.text("#log-extent"), page.each("#log-lines span")[-1]), ("These are lines 201 to 700 of 700.", "700"))


def test_a_missed_bound_has_its_costs_and_a_waterfall(page: Page) -> None:
    begin(page, "3d")
    paste(page, GOSSIPS_IN_BATCHES)
    equal(result(page), "FAILED")
    costs = " ".join(page.text("#exam-costs pre").split())
    assert re.search(r"timers \d+ 100 % .* The slowest value, .* waited until a timer line 6", costs), costs
    page.shows_as_text("#exam-costs", "<img id=evil>")
    page.wait("document.querySelector('#exam-costs img').naturalWidth > 0")
    contains(unquote(page.each("#exam-costs img", "src")[0]), "&lt;img id=evil&gt;")
    equal(page.each("html", "scrollWidth"), page.each("html", "clientWidth"))


# ---- the course


def test_a_pass_is_marked_and_leads_on(page: Page) -> None:
    begin(page, "3a")
    equal(page.each("#challenges button"), list(WORKLOADS))
    equal((result(page), passed(page), page.text("#next-challenge")), ("FAILED", [], ""))
    page.browser.click_on(".rows .wrong")
    type_over(page, 'console.log("nobody has told", others());', "values.add(body.message);")
    equal((result(page), marked(page), page.browser.sees("#node-log")), ("PASSED", [], []))
    code = code_in(page)
    page.browser.reload()
    page.wait(IS_WRITING)
    contains(page.text("#exam-result"), "passed it before")
    page.browser.click("Go on with 3b")
    page.await_text("#editor-title", "Challenge 3b")
    equal((code_in(page), passed(page), page.text("#next-challenge")), (code, ["3a ★"], ""))

    page.browser.click_on("#show-solution")
    equal(code_in(page), code)
    page.browser.click_on("#take-solution")
    equal(code_in(page), solution("3b"))
    page.browser.click_on("#undo-code")
    equal(code_in(page), code)


def test_the_code_of_a_link_earns_a_mark_only_once_it_has_passed_here(page: Page) -> None:
    begin(page, "1", f"&code={packed(solution('1'))}")
    equal(passed(page), [])
    equal((result(page), passed(page)), ("PASSED", ["1 ★"]))


def solves(challenge: str, page: Page) -> None:
    """The challenge has a task and hints, and its solution passes. The first of each workload also passes natively."""
    begin(page, challenge)
    equal(page.browser.sees("#hints li, #model"), [])
    page.browser.click_on("#next-hint")
    assert page.text("#editor-task").strip() and page.browser.sees("#hints li")
    paste(page, page.browser.run(f"solutionOf({{ name: '{challenge}' }})"))
    contains(code_in(page), "async ")
    is_first = challenge[1:] in ("", "a")
    takes_all = is_first or bool(os.environ.get("ALL_TESTS"))
    headline = result(page, awaits_further_tests=takes_all)
    screen = page.text("#exam-result, #exam-finding, #exam-tests")
    assert headline.startswith("PASSED") and passed(page), screen
    contains(screen, "A short run: nothing found")
    assert not takes_all or passed(page) == [f"{challenge} ★"], screen
    assert not is_first or headline == "PASSED", screen
    if takes_all:
        file = download(page)
        page.browser.reload()  # it ends the further tests
        contains(eddy("glomers", challenge, file, "--search", "0"), "PASSED")


if __name__ == "__main__":
    solutions = {f"test_the_solution_of_{name}": partial(solves, name) for name in WORKLOADS}
    sys.exit(run_in_chromium("challenges", {**globals(), **solutions}))
