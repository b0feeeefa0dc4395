#!/usr/bin/env python3
"""A page shows the run that it names, and all that a reader needs of it at once. one-run.sh runs it."""

from __future__ import annotations

import re
import shlex
import sys
from contextlib import closing
from pathlib import Path
from unittest import TestCase
from urllib.error import HTTPError
from urllib.request import urlopen

from browsers import SELECT_ALL
from play_page import Page, in_firefox, poll, run_in_chromium
from playing import ROOT, contains, eddy, equal, found, hash_in, written
from reports import LOSSY, ONCE, SHRUNK, WHOLE, has_witnesses_in_view, served, show

FORGETS = ["broadcast", "broken:broadcast-once"]


def listed(page: Page) -> list[list[str]]:
    """Returns the workload, the seed and the verdict of each run in a list."""
    return [[row[1], row[2], row[4]] for row in page.each("tr:has(td)", "innerText.split('\\t')")]


# ---- stores


def repeats_its_own_run(page: Page) -> None:
    runs = []
    for node in (FORGETS, ["broadcast", str(ROOT / ONCE)]):
        eddy("sim", *node, *LOSSY, "--seed", "1", *SHRUNK, status=1)
        runs.append(Path("store/latest").resolve())
    hashes = set()
    for run in runs:
        show(page, run / "report.html")
        page.browser.click_on("#shrunk")
        poll(lambda: not page.each("#shrunk") and page.each("#repeat"), lambda: "the link leads nowhere")
        shrunk, rows = (run / "shrunk").resolve(), page.each("#transcript button")
        assert all(shrunk.name in command for command in page.each("#repeat, #debug")), page.text("#repeat, #debug")
        _, *command = shlex.split(page.text("#repeat code"))
        hashes.add(hash_in(eddy(*command, "--store", "again", "--minimise-budget", "0", status=1)))
        equal(Path("again/latest/messages.jsonl").read_text(), (shrunk / "messages.jsonl").read_text())
        assert rows and (run / "messages.jsonl").stat().st_size > (shrunk / "messages.jsonl").stat().st_size
    equal(len(hashes), 2)


def test_a_page_repeats_its_own_run_and_links_to_the_shrunk_one(page: Page) -> None:
    repeats_its_own_run(page)
    page.browser.open((Path.cwd() / "store/latest/report.html").as_uri())
    page.browser.click_on("#shrunk")
    page.await_text("#repeat", "minimised")


def test_a_cancelled_seed_is_no_crash_and_no_failure(page: Page) -> None:
    """The sweep ends with its first seed. The others have begun by then, or have even ended."""
    eddy("sim", *FORGETS, *LOSSY, "--rate", "50", "--seeds", "20", "--jobs", "8", *SHRUNK, status=1)
    show(page, "store/index.html")
    equal([verdict for _, seed, verdict in listed(page) if seed == "1"], ["invalid"] * 2)
    assert all(verdict == "cancelled" for _, seed, verdict in listed(page) if seed != "1"), listed(page)
    show(page, "store/latest/report.html")
    assert page.each("#shrunk")


def test_the_folder_of_a_workload_lists_its_runs(page: Page) -> None:
    eddy("sim", "echo", "--time-limit", "1", "--store", "store")
    eddy("sim", *FORGETS, *LOSSY, "--seed", "1", *SHRUNK, status=1)
    with served("store/broadcast") as address:
        page.browser.open(address)
        equal(listed(page), [["broadcast", "1", "invalid"]])
        page.browser.open(page.each("td a", "href")[0])
        contains(page.text(".verdict"), "Invalid")
        with TestCase().assertRaises(HTTPError) as refusal:
            urlopen(page.each("#shrunk", "href")[0])
        contains(refusal.exception.read().decode(), "name a parent folder with --store")


# ---- the page of a run


def test_the_overview_has_the_whole_run(page: Page) -> None:
    """In the shrunk run, two timers make two leaders long after the last message."""
    text = (ROOT / "harness/playground/tutorial/10-4.scenario").read_text().replace("--node ", f"--node {ROOT}/")
    eddy("sim", written("leaders", text), "--minimise", *SHRUNK, status=1)
    show(page, "store/minimised/latest/report.html")
    leaders = page.each("#overview .phase", "textContent + ' at ' + e.getAttribute('y')")
    equal(len({leader for leader in leaders if leader.startswith("leader, current_term 1")}), 2)
    equal(page.browser.sees("#overview text").count("leader"), 2)
    assert float(page.browser.sees("#overview .time")[-1].split()[0]) >= 0.5
    has_witnesses_in_view(page)
    parts = page.each("#deciding, #transcript, #needs, #finding, #repeat", "id")
    equal(parts, ["deciding", "transcript", "needs", "finding", "repeat"])
    equal(page.each("#needs, #finding", "scrollHeight"), page.each("#needs, #finding", "clientHeight"))

    eddy("sim", *FORGETS, *LOSSY, "--seed", "1", *WHOLE, status=1)
    show(page, "store/latest/report.html")
    equal(page.browser.sees("#overview .time")[0], "0 s")
    assert page.browser.sees("#overview .failure-label")


def test_a_search_finds_what_the_rows_say(page: Page) -> None:
    eddy("sim", *FORGETS, *LOSSY, "--seed", "1", *WHOLE, status=1)
    show(page, "store/latest/report.html")

    def hits(text: str) -> list[str]:
        page.browser.press("#text", SELECT_ALL)
        page.browser.keys(text)
        return [time + step for time, step in zip(page.each("#chronicle time"), page.each("#chronicle .found"))]

    raw = hits('"message":7')
    assert raw
    equal(hits("message: 7"), raw)
    assert hits(found(r"(broadcast \{message: \d+\})", page.text("#transcript")))
    equal((hits("message: 7 ("), hits("{}")), ([], []))


def test_a_run_without_a_verdict_is_no_failure(page: Page) -> None:
    eddy("sim", *FORGETS, "--message-limit", "30", *WHOLE, status=2)
    show(page, "store/latest/report.html")
    contains(page.text(".verdict.unknown"), "Unknown: ")
    equal(page.each(".explanation", "computedStyleMap().get('border-left-color').toString()"),
          page.each(".verdict", "computedStyleMap().get('color').toString()"))  # fmt: skip
    assert "failure" not in page.each("main", "innerText")[0].lower(), page.each("main", "innerText")


# ---- the page of a history


def history(*operations: str) -> Path:
    """Each operation is "PROCESS F ASKED | ANSWERED", and ends before the next begins."""
    lines = []
    for operation in operations:
        process, f, values = operation.split(maxsplit=2)
        asked, _, answered = values.partition(" | ")
        types = ("info", "info") if process == ":nemesis" else ("invoke", "ok")
        for kind, value in zip(types, (asked, answered or asked)):
            lines.append(f"{{:process {process} :type :{kind} :f :{f} :value {value} :time {len(lines) * 10**6}}}\n")
    return written("history.edn", "".join(lines))


def show_rejected(page: Page, *operations: str) -> None:
    eddy("check", "--directory", "d", history(*operations), status=1)
    show(page, "d/report.html")


STALE = ("0 write 1", "1 write 2", "2 read nil | 1")


def test_a_new_check_leaves_no_older_page(page: Page) -> None:
    folder = Path("x/y/z")
    eddy("check", "--directory", folder, history(*STALE), history(*STALE), status=1)
    eddy("check", "--directory", folder, history(*STALE), status=1)
    equal([file.name for file in folder.iterdir()], ["report.html"])
    show(page, folder / "report.html")
    contains(page.text(".verdict"), "Invalid")
    own = [written(f"{folder}/report-7.html", "my notes"), (folder / "report.html").rename(folder / "report-old.html")]
    eddy("check", "--directory", folder, history(*STALE), status=1)
    eddy("check", "--directory", folder, history("0 write 1", "1 read nil | 1"))
    equal(sorted(file.name for file in folder.iterdir()), [file.name for file in own])


def numbers_operations_once(page: Page) -> None:
    for operations, wrong, words in (
        (STALE, 5, "read 1"),
        (("0 acquire nil", "0 release nil", "0 acquire nil", "1 acquire nil"), 7, "acquire"),
        (("0 enqueue 1", "0 enqueue 2", "1 dequeue nil | 2"), 5, "dequeue 2"),
        (("0 read nil | {0 5 1 5}", "0 transfer {:from 0 :to 1 :amount 2}", "1 read nil | {0 3 1 5}"), 5, "read {0 3"),
    ):
        show_rejected(page, *operations)
        contains(page.text("#finding"), f"operation {wrong} ")
        contains(page.each(".tracks .told text")[-1], f"{wrong}: {words}")
        equal(page.each("#transcript .witness")[-1].split()[1], str(wrong))
        page.browser.open("about:blank")
        page.browser.open(Path("d/report.html").resolve().as_uri() + "#row=3")
        equal([row.strip("> ").split()[0] for row in page.browser.sees("#transcript .chosen")], ["3"])


def test_an_operation_has_one_number(page: Page) -> None:
    numbers_operations_once(page)
    show_rejected(page, *STALE)
    equal(re.findall(r"([\d-]+) {2,}process \d", Path("d/report.html").read_text()), ["1", "3", "5"])


def test_jepsens_start_and_stop_are_faults(page: Page) -> None:
    nemesis = (':nemesis start nil | "Cut off n1"', ":nemesis stop nil | :network-healed")
    show_rejected(page, STALE[0], *nemesis, *STALE[1:])
    equal(sorted(page.browser.sees(".tracks .fault text")), ['3: a fault starts: "Cut off n1"', "5: the fault stops"])
    contains(page.text("#charts"), "fault")
    nemesis = (':nemesis kill :one | {"n1" :killed}', ':nemesis start :all | {"n1" :started}')
    show_rejected(page, STALE[0], *nemesis, *STALE[1:])
    assert "a fault starts" not in page.text(".tracks"), "this :start ends a kill"


def has_whole_numbers(page: Page, selector: str, numbers: set[str]) -> None:
    """The texts have parts of the values, and none of them is another number or sticks out of its picture."""
    texts = page.each(selector)
    shown = {number for text in texts for number in re.findall(r"\d{3,}", text)}
    assert shown and shown <= numbers and any("..." in text or "…" in text for text in texts), texts
    equal(len(page.browser.sees(selector)), len(texts))


def test_no_picture_cuts_a_number(page: Page) -> None:
    numbers = [str(number * 1234567) for number in range(101, 109)]
    long = f"[{' '.join(numbers)}]"
    show_rejected(page, f"0 write {long}", f"1 write {long[:-11]}]", f"2 read nil | {long}")
    has_whole_numbers(page, ".tracks a text", set(numbers))

    a, b, *_ = numbers
    appends = " ".join(f"[:append {a} {number}]" for number in numbers)
    show_rejected(page, f"0 txn [{appends}]", f"1 txn [[:append {a} 1]]", f"2 txn [[:r {a} nil]] | [[:r {a} {long}]]",
                  f"3 txn [[:r {a} nil] [:r {b} nil]] | [[:r {a} {long[:-1]} 1]] [:r {b} nil]]")  # fmt: skip
    has_whole_numbers(page, ".cycle text", set(numbers))
    assert all(page.each(".cycle a", "getBBox().width <= e.querySelector('rect').getBBox().width"))
    shortened = page.browser.run("[5, 6, 7, 8, 9].map((length) => shorten('ab -12.5 cd', length))")
    equal(shortened, ["ab …"] * 4 + ["ab -12.5…"])


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        page = Page(browser)
        repeats_its_own_run(page)
        has_witnesses_in_view(page)
        numbers_operations_once(page)


if __name__ == "__main__":
    sys.exit(run_in_chromium("one run", globals()))
