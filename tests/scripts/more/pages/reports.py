#!/usr/bin/env python3
"""The pages of runs and of histories say what the terminal says. reports.sh runs it."""

from __future__ import annotations

import json
import os
import pty
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from urllib.parse import unquote

from browsers import ENTER
from play_page import Page, in_firefox, poll, run_in_chromium
from playing import EDDY, HANG_S, ROOT, attempt, contains, eddy, equal, found, serving, written

ONCE = "docs/tutorial/steps/3.2/broadcast-plain.c"
LOSSY = "--node-count 5 --rate 10 --time-limit 10 --latency 20 --nemesis partition --nemesis-interval 2".split()
SKEW = """txn-list-append broken:txn-skew --node-count 3 --concurrency 4n --rate 150 --time-limit 5 --latency 50
  --key-count 4 --max-txn-length 6 -c snapshot-isolation""".split()
BUSY = "--rate 100 --time-limit 3 --latency 100".split()
WHOLE = ["--minimise-budget", "0", "--store", "store"]
SHRUNK = ["--minimise-budget", "3600", "--store", "store"]

# It has no times. The last read misses a write, and a partition stands between them.
STALE = """{:process 0 :type :invoke :f :write :value 1}
{:process 1 :type :invoke :f :read :value nil}
{:process 0 :type :ok :f :write :value 1}
{:process 1 :type :ok :f :read :value 1}
{:process 2 :type :invoke :f :write :value "<evil>"}
{:process 2 :type :ok :f :write :value "<evil>"}
{:process :nemesis :type :info :f :start-partition :value nil}
{:process :nemesis :type :info :f :start-partition :value [:isolated {"n1" #{"n2"} "n2" #{"n1"}}]}
{:process 1 :type :invoke :f :read :value nil}
{:process 1 :type :ok :f :read :value 1}
"""

DEAF = """#include "node.h"
static void handle_echo(struct node *n, const struct message *m)
{
	node_log(n, LOG_LEVEL_INFO, "got %s", m->type);
}
static const struct route routes[] = {{"echo", handle_echo}, {0}};
const struct program deaf_program = {.name = "deaf", .routes = routes};
"""


def squeezed(text: str) -> str:
    return " ".join(text.split())


def printed_by(*arguments: str | Path) -> str:
    """Returns what a command prints on a terminal, whatever its status."""
    reader, writer = pty.openpty()
    text = b""
    with subprocess.Popen([EDDY, *arguments], stdout=writer, env={**os.environ, "NO_COLOR": "1"}) as process:
        os.close(writer)
        with suppress(OSError):  # Linux ends a terminal with EIO
            while part := os.read(reader, 1 << 16):
                text += part
        process.wait(HANG_S)
    os.close(reader)
    return text.decode(errors="replace").replace("\r", "")


def planted_bugs() -> list[list[str]]:
    """Returns the arguments of one case for each planted bug: its workload, its node and its flags."""
    cases = {}
    for line in eddy("cases", "--list").splitlines():
        if match := re.fullmatch(r"(\S+) +(broken:\S+) +invalid +((?:--\S+(?: (?:\d\S*|\S+(?= -)))? ?)+).*", line):
            flags = shlex.split(match[3])
            if flags[-1][0] != "-" and "--seeds" not in flags:
                cases.setdefault(match[2], [match[1], match[2], *flags])
    assert len(cases) > 30, cases
    return list(cases.values())


def witnesses_in(screen: str) -> list[str]:
    """Returns the number and the time of each row that is a witness."""
    return [squeezed(row) for row in re.findall(r"^> +(\d* +(?:[\d.]+ s|set-up))", screen, re.MULTILINE)]


def has_finding(page: Page, screen: str) -> None:
    """The page has the title, the sentences and the witnesses of this screen, in the same words."""
    without_place = "textContent.slice(0, -e.querySelector('.place')?.textContent.length || Infinity)"
    rows = page.each("#transcript .witness", without_place)
    equal(witnesses_in("\n".join(rows)), witnesses_in(screen))
    whole = "".join(screen.split())
    for text in [*page.each(".explanation :is(h2, dd:not(:has(#handler)))"), *rows]:
        assert all("".join(line.split()) in whole for line in text.splitlines()), (text, screen)
    assert page.text(".explanation h2"), screen


def has_witnesses_in_view(page: Page) -> None:
    """No box cuts off a witness or the title of the finding, and no other row covers one."""
    parts = "#transcript .witness, .explanation h2"
    equal(len(page.browser.sees(parts)), len(page.each(parts)))
    corner = "e.getBoundingClientRect().x + 2, e.getBoundingClientRect().y + 2"
    assert all(page.each(parts, f"contains(document.elementFromPoint({corner}))")), page.text("h1")


def show(page: Page, file: str | Path) -> None:
    page.browser.open("about:blank")
    page.browser.open(Path(file).resolve().as_uri())


def step(page: Page) -> str:
    return squeezed(page.text("#details > :first-child"))


def fits_a_phone(page: Page) -> None:
    page.browser.resize(390, 844)
    page.wait("innerWidth === 390")
    equal(page.each("html", "scrollWidth"), page.each("html", "clientWidth"))
    page.browser.resize(1280, 800)


@contextmanager
def served(store: str | Path) -> Iterator[str]:
    command: list[str | Path] = [EDDY, "serve", "--store", store, "--port", "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as server:
        try:
            assert server.stdout is not None
            yield found(r"(http://\S+/)", server.stdout.readline())
        finally:
            server.terminate()


# ---- the planted bugs


def test_each_planted_bug_has_the_words_of_the_terminal(page: Page) -> None:
    failures = 0
    for arguments in planted_bugs():
        done = attempt("sim", *arguments, *WHOLE)
        show(page, "store/latest/report.html")
        contains(done.stdout, page.text(".verdict"))
        for row in page.each("section tr", "innerText"):
            name, verdict, *figures = row.split()
            if name not in ("perf", "timeline"):
                contains(squeezed(done.stdout), " ".join([name, verdict, *(figures if name != "workload" else [])]))
        if done.returncode != 1:
            continue
        has_finding(page, done.stdout)
        has_witnesses_in_view(page)
        title = page.text(".explanation h2")
        show(page, "store/index.html")
        equal(page.each("tr:nth-child(2) td")[4:6], ["invalid", title])
        if (failures := failures + 1) % 6 != 0:
            continue
        checked = printed_by("check", "-d", "checked", "store/latest")
        show(page, "checked/report.html")
        has_finding(page, checked)
        with page.playing("store/latest"):
            page.seek(1e5)
            page.click("#step")
            poll(lambda: page.verdict().startswith(f"✗ The run fails: {title}"), page.verdict)
            with page.diagram():
                equal(witnesses_in("\n".join(page.each("#transcript .witness"))), witnesses_in(done.stdout))
    assert failures > 30, failures


# ---- a failure


def follows_its_rows(page: Page) -> None:
    """Each row and each link leads to the row's own event, and the diagram has its number."""
    explanation = json.loads(Path("store/latest/explanation.json").read_text())
    show(page, "store/latest/report.html")
    victim = found(r"at (n\d)$", explanation["finding"]["title"])
    assert re.search(rf"to {victim} is lost", step(page)), (victim, step(page))
    for place, row in reversed(list(enumerate(explanation["rows"], 1))):
        page.each(f"#transcript button:nth-of-type({place})", "click()")
        assert step(page).endswith(f"(row {row['row']})"), (row, step(page))
        assert str(row["row"]) in page.browser.sees("#diagram .row"), row
        assert "who" not in row or row["what"].split()[0] in step(page), (row, step(page))
    texts = page.text(".explanation, #transcript")
    equal(page.each(".explanation a, #transcript a"), re.findall(r"row \d+", texts))
    for place, link in enumerate(page.each(".explanation a")):
        page.each(".explanation", f"querySelectorAll('a')[{place}].click()")
        assert step(page).endswith(f"({link})") and page.browser.sees("#transcript .chosen"), (link, step(page))


def test_a_lost_value_opens_at_its_loss(page: Page) -> None:
    for seed in range(1, 7):
        eddy("sim", "broadcast", ROOT / ONCE, *LOSSY, "--seed", str(seed), *WHOLE, status=1)
        follows_its_rows(page)
    opened = page.each("#home", "click()") and step(page)
    with page.playing("store/latest"):
        page.seek(1e5)
        number = found(r"(\d+)", page.verdict() and page.each("#finding a")[-1])
        with page.diagram():
            equal(step(page), opened)
        with page.diagram("#finding a:last-of-type"):
            poll(lambda: step(page).endswith(f"(row {number})"), lambda: step(page))

    show(page, "store/latest/report.html")
    page.browser.press("#text", "[7]" + ENTER)
    sought = step(page)
    assert sought != opened
    page.browser.reload()
    equal(step(page), sought)
    page.browser.open("about:blank")
    page.browser.open(Path("store/latest/report.html").resolve().as_uri() + "#step=99999")
    contains(page.text("#note"), "no step 99999")
    assert "99999" not in page.browser.run("location.hash")


def draws_the_cycle(page: Page) -> None:
    explanation = json.loads(Path("store/minimised/latest/explanation.json").read_text())
    names = re.findall(r"^(T\d) \((row \d+)\)", explanation["finding"]["seen"], re.MULTILINE)
    show(page, "store/minimised/latest/report.html")
    equal(page.browser.sees(".cycle .name"), [f"{name}, {row}" for name, row in names])
    equal(len(page.browser.sees(".cycle path")), len(names))
    equal(len(page.browser.sees("#transcript .witness")), len(page.each("#transcript .witness")))
    for place, (name, row) in enumerate(names):
        page.browser.click_at(*page.aim(".cycle .name", "", place))
        assert step(page).endswith(f"({row})"), step(page)
        assert any(caption.startswith(f"{name}, c") for caption in page.browser.sees("#diagram .caption")), name
    contains(page.text("#repeat"), "eddy sim ")
    pictures = [link for link in page.each("#files a") if link.startswith("elle/")]
    assert pictures and all(Path("store/minimised/latest", link).exists() for link in page.each("#files a"))
    fits_a_phone(page)


def test_a_cycle_is_drawn_beside_its_rows(page: Page) -> None:
    eddy("sim", *SKEW, *SHRUNK, status=1)
    draws_the_cycle(page)
    narrow = page.each("#scroller", "clientWidth")
    page.browser.click_on("#wide")
    assert page.each("#scroller", "clientWidth") > narrow


def test_a_request_without_a_reply_links_to_its_handler(page: Page) -> None:
    eddy("sim", "echo", written("deaf.c", DEAF), "--node-count", "1", "--time-limit", "2", *SHRUNK, status=1)
    show(page, "store/minimised/latest/report.html")
    page.browser.click_on("#handler")
    contains(step(page), "n0 gets echo")
    assert any("in handle_echo" in file for file in page.browser.sees("#source .file")), page.text("#source")


def sees_all_needs(page: Page, count: int) -> None:
    """Each line of each item is in the window, and each row in it is a link."""
    lines = "#needs li > span, #needs li > div > div, #needs summary"
    poll(lambda: len(page.browser.sees(lines)) == len(page.each(lines)), lambda: str(page.browser.sees(lines)))
    equal(len(page.each("#needs li")), count)
    equal(page.each("#needs ol a"), re.findall(r"row \d+", page.text("#needs ol")))
    equal(page.text("#needs").lower().count("needs"), 1)


def test_all_that_figure_8_needs_is_in_view(page: Page) -> None:
    for name in ("raft.py", "turns.py"):
        shutil.copy(ROOT / "tests/programs/search" / name, name)
    bug = ROOT / "tests/broken/raft/commits-old-term"
    subprocess.run(["patch", "-s", "raft.py", f"{bug}.patch"], check=True)
    screen = eddy("sim", "--replay", f"{bug}.scenario", "--bin", "./raft.py", "--store", "store", status=1)
    needs = json.loads(Path("store/latest/explanation.json").read_text())["needs"]
    rows = sorted({need["row"] for need in needs})
    assert len(rows) > 5, needs
    show(page, "store/latest/report.html")
    sees_all_needs(page, len(rows))
    has_finding(page, screen)
    has_witnesses_in_view(page)
    for place, row in enumerate(rows):
        page.browser.click_at(*page.aim("#needs li > span a", "", place))
        assert step(page).endswith(f"(row {row})"), step(page)
    page.browser.click_on("#needs summary")
    page.wait("document.querySelector('#needs [open] .change')")
    assert page.browser.sees("#needs [open] .change")
    page.browser.resize(1280, 560)  # now the list is too long, and must neither be cut nor hide the finding
    show(page, "store/latest/report.html")
    has_witnesses_in_view(page)
    equal(page.each("#needs, .summary", "scrollHeight"), page.each("#needs, .summary", "clientHeight"))
    page.browser.resize(1280, 800)
    with page.playing("store/latest"):
        page.seek(1e5)
        with page.diagram():
            page.wait("document.querySelector('#needs ol a')")
            equal(page.each("#needs, .summary", "scrollHeight"), page.each("#needs, .summary", "clientHeight"))
            sees_all_needs(page, len(page.each("#needs li")))


def test_a_large_cluster_has_one_victim_and_its_row_numbers(page: Page) -> None:
    """In a line, a lost message keeps the value from all nodes behind it."""
    run = "run -w broadcast --node broken:broadcast-once --node-count 25 --topology line --latency 10 --seed 1"
    file = written("file", f"format 3\n{run}\nconclude\nfault 0 cut n15 n16\nop 1 0 broadcast 777\nend 2\n")
    eddy("sim", file, *WHOLE, status=1)
    show(page, "store/latest/report.html")
    victim = found(r"at (n\d+)$", page.text(".explanation h2"))
    assert victim != "n16", "the lost message must be for another node"
    (trail,) = [text for text in page.each("#finding dt", "nextSibling.textContent") if "attempt" in text]
    equal(re.findall(r"\bn\d+", trail), [victim])
    assert page.each("#scroller", "scrollLeft")[0] > 0
    left = page.each("#scroller", "getBoundingClientRect().left")[0]
    numbers = page.each("#diagram .row, #names .corner + text", "getBoundingClientRect().left")
    assert len(numbers) > 1 and all(left <= edge < left + 40 for edge in numbers), (left, numbers)


def test_a_shrunk_run_opens_at_its_line_and_leads_back(page: Page) -> None:
    def follow(link: str) -> Path:
        page.browser.click_on(link)
        return Path(unquote(page.browser.run("location.pathname"))).resolve()

    eddy("sim", "broadcast", ROOT / ONCE, *LOSSY, "--seed", "1", *SHRUNK, status=1)
    original, shrunk = Path("store/latest").resolve(), Path("store/minimised/latest").resolve()
    shortcuts = ("minimised/latest", "minimised/broadcast/latest", "latest/shrunk", "broadcast/latest/shrunk")
    for folder in (shrunk, original / "shrunk", *(Path("store", name).absolute() for name in shortcuts)):
        for link, target in (("#original", original / "report.html"), ("#list", Path("store/index.html").resolve())):
            page.browser.open((folder / "report.html").as_uri())
            equal(follow(link), target)
    for folder in (original, Path("store/current").absolute()):
        page.browser.open((folder / "report.html").as_uri())
        equal(follow("#list"), Path("store/index.html").resolve())
    show(page, shrunk / "report.html")
    assert page.each("#deciding", "scrollHeight") > page.each("#deciding", "clientHeight")
    lost = found(r"\((row \d+)\)$", step(page))
    assert any("node_send" in line or lost in line for line in page.browser.sees("#deciding .marked"))
    has_witnesses_in_view(page)
    for store, folder in (("store", "minimised/latest"), ("store/broadcast", original.name)):
        with served(store) as address:
            page.browser.open(f"{address}{folder}/report.html")
            page.browser.click_on("#list")
            equal(page.text("h1"), "Runs")


# ---- a pass


def test_the_latency_chart_has_gaps_without_operations(page: Page) -> None:
    """The final reads come ten seconds after all other operations."""
    eddy("sim", "broadcast", "broadcast", "--rate", "100", "--time-limit", "5", "--seed", "1", *WHOLE)
    show(page, "store/latest/report.html")
    paths = page.each("#charts [aria-label*=succeeded] path.ok", "getAttribute('d')")
    stretches = [[float(x) for x in re.findall(r"[ML]([\d.]+)", path)] for path in paths]
    steps = [right - left for stretch in stretches if len(stretch) > 2 for left, right in zip(stretch, stretch[1:])]
    assert steps and max(steps) < 15, paths
    assert any(len(stretch) == 1 and stretch[0] > 800 for stretch in stretches), paths


def test_a_pass_begins_with_its_figures(page: Page) -> None:
    for node in (["broadcast"], ["broadcast-flood", "--topology", "total"]):
        screen = printed_by("sim", "broadcast", *node, *BUSY, "--node-count", "9", *WHOLE)
        latencies = json.loads(Path("store/latest/results.json").read_text())["workload"]["stable-latencies"]
        show(page, "store/latest/report.html")
        (figures,) = page.browser.sees("#figures")
        contains(squeezed(screen), figures)
        for quantile in ("0.5", "1"):
            for place in (figures, page.text("section tr")):
                contains(place, f" {latencies[quantile]} ms")
            contains(page.text("#costs svg"), f"stable after {latencies[quantile]} ms")


def test_unknown_causes_have_a_reason(page: Page) -> None:
    eddy("sim", "broadcast", "broadcast-flood", *BUSY, "--node-count", "25", *WHOLE)
    show(page, "store/latest/report.html")
    found(r"(unknown) +\d+ +\d+ %", page.text("#costs pre"))
    contains(squeezed(page.text("#costs pre")), "A cause is unknown if")


# ---- the list


def test_the_list_has_seeds_verdicts_and_warnings(page: Page) -> None:
    flags = "--node-count 3 --rate 1 --time-limit 3 --nemesis partition --nemesis-interval 1 --as-maelstrom".split()
    eddy("sim", "echo", "broken:echo-crashes", "--seed", "77", *WHOLE, "--", "--mistake", "exit", status=255)
    eddy("sim", "echo", "/bin/false", "--cooperative", "--seed", "78", *WHOLE, status=255)
    eddy("sim", "broadcast", ROOT / ONCE, *flags, "--seeds", "8..16", "--failures", "3", *SHRUNK, status=1)
    before = sorted(Path("store").rglob("*"))
    with served("store/latest") as address:
        page.browser.open(address)
        contains(page.text("li"), "history.edn")
    written("store/latest/index.html", "as earlier releases have left it")
    with served("store") as address:
        page.browser.open(address)
        fits_a_phone(page)
        rows = page.each("tr:has(td)", "innerText.split('\\t')")
        page.browser.click_on(f"a[href='{Path('store/latest').resolve().relative_to(Path('store').resolve())}/']")
        poll(lambda: "history.edn" in page.text("li"), lambda: page.text("body"))
    Path("store/latest/index.html").unlink()
    equal(sorted(Path("store").rglob("*")), before)

    equal(rows.pop()[2:5], ["77", "broken:echo-crashes", "crashed, or not finished"])
    equal(rows.pop()[2:5], ["78", "false", "crashed"])
    (place,) = [place for place, row in enumerate(rows) if row[0].endswith("(shrunk)")]
    equal([rows[place - 1][2], rows[place - 1][4]], ["8", "invalid"])
    del rows[place]
    assert {"valid, with warnings", "invalid"} <= {row[4] for row in rows}, rows
    counted = [row for row in rows if row[4] != "cancelled"]
    equal(sorted(int(row[2]) for row in counted), list(range(8, 8 + len(counted))))
    for _, _, seed, node, verdict, _, _ in counted:
        screen = printed_by("sim", "broadcast", ROOT / ONCE, *flags, "--seed", seed, "--minimise-budget", "0")
        said = found(r"broadcast: (INVALID|UNKNOWN|VALID.*)", screen)
        words = said.lower() if said in ("INVALID", "UNKNOWN", "VALID") else "valid, with warnings"
        equal((node, verdict), (Path(ONCE).name, words))


def test_a_cancelled_run_has_a_whole_page_that_says_so(page: Page) -> None:
    sweep = [*LOSSY, "--seeds", "40", "--failures", "2", "--jobs", "4", "--minimise=false", "--store", "store"]
    eddy("sim", "broadcast", "broken:broadcast-once", *sweep, status=1)
    show(page, "store/index.html")
    runs = list(zip(page.each("tr:has(td)", "innerText.split('\\t')"), page.each("td:first-child a", "href")))
    assert any(cells[4] == "cancelled" for cells, _ in runs), runs
    for cells, address in runs:
        if cells[4] == "cancelled" or address.endswith(".html"):
            page.browser.open(address)
            assert page.text(".verdict").lower().startswith(cells[4].split(",")[0]), (cells, page.text("body"))
            page.browser.click_on("#list")
            equal(page.text("h1"), "Runs")
    for file in (*Path("store").glob("*/2*/*.html"), *Path("store").glob("*/2*/*.svg")):
        assert file.read_text().rstrip().endswith(("</html>", "</svg>")), file


def has_a_run_of_maelstrom(page: Page) -> None:
    run = Path("theirs/broadcast/20260101T000000.000Z")
    shutil.copytree(ROOT / "tests/maelstrom/broadcast-lost", run, dirs_exist_ok=True)
    with served("theirs") as address:
        page.browser.open(address)
        equal(page.text("td.invalid"), "invalid")
        page.browser.open(page.each("td a", "href")[0])
        has_finding(page, eddy("why", run))
        link = page.each(".explanation a")[0]
        page.browser.click_on(".explanation a")
        assert step(page).endswith(f"({link})"), step(page)


def test_a_run_of_maelstrom(page: Page) -> None:
    has_a_run_of_maelstrom(page)


# ---- a history


def draws_a_history(page: Page) -> None:
    contains(printed_by("check", "--directory", "new", written("stale.edn", STALE)), "new/report.html")
    show(page, "new/report.html")
    equal(page.browser.sees(".tracks .told text"), ['5: write "<evil>"', "9: read 1"])
    page.shows_as_text(".tracks", "<evil>")
    contains(page.browser.sees(".tracks .fault text")[0], "partition")
    edges = page.each(".tracks .ok rect", "getBoundingClientRect().toJSON()")
    write, read, other, stale = sorted((edge["left"], edge["right"]) for edge in edges)
    assert read[0] < write[1] < read[1] < other[0] and other[1] < stale[0], edges
    page.browser.click_at(*page.aim(".tracks .told text", "read", 0))
    contains(page.browser.sees("#transcript .chosen")[0], "> 9")
    fits_a_phone(page)


def test_a_rejected_history_gets_a_picture(page: Page) -> None:
    draws_a_history(page)
    golden = ROOT / "tests/golden"
    screen = printed_by("check", "-d", "golden", golden / "lin-kv/stale/history.edn")
    show(page, "golden/report.html")
    has_finding(page, screen)
    equal(len(page.browser.sees(".tracks .told")), len(witnesses_in(screen)))
    eddy("check", "-d", "valid", golden / "lin-kv/ok/history.edn")
    equal(os.listdir("valid"), [])


def test_every_rejected_history_gets_a_page(page: Page) -> None:
    files = [*sorted(ROOT.glob("tests/recorded/histories/*.*")), *sorted(ROOT.glob("tests/golden/*/*/history.edn"))]
    done = attempt("check", "-d", "all", *files)
    assert "crashed with status" not in done.stdout, done.stdout
    rejected = [number for number, file in enumerate(files, 1) if f"{file}\tfalse" in done.stdout]
    assert len(rejected) > 50, done.stdout
    equal(sorted(Path("all").glob("*.html")), sorted(Path(f"all/report-{number}.html") for number in rejected))
    for number in rejected:
        page.browser.open(Path(f"all/report-{number}.html").resolve().as_uri())
        assert page.text(".explanation h2") and page.each(".tracks rect"), files[number - 1]
        has_witnesses_in_view(page)


# ---- eddy play


def test_play_waits_for_a_file_that_compiles(page: Page) -> None:
    source = written("deaf.c", DEAF.replace("LOG_LEVEL_INFO", "NO_SUCH_LEVEL"))
    with serving("echo", source, "--rate", "0") as port:
        page.browser.open(f"http://127.0.0.1:{port}/")
        page.await_text("#problem", "deaf.c:4")
        contains(page.text("#headline"), "cannot start")
        source.write_text(DEAF)
        page.await_text("#program", "deaf.c")
        page.browser.open("about:blank")


def test_play_opens_a_saved_run_at_its_moment(page: Page) -> None:
    with page.playing("broadcast", "broadcast", "--time-limit", "10"):
        page.seek(3.5)
        saved = page.save()
    with serving(saved) as port:
        page.load(f"http://127.0.0.1:{port}/")
        equal((page.now(), page.text("#play")), (3.5, "Play"))
        page.browser.open("about:blank")


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        page = Page(browser)
        eddy("sim", "broadcast", ROOT / ONCE, *LOSSY, *WHOLE, status=1)
        follows_its_rows(page)
        eddy("sim", *SKEW, *SHRUNK, status=1)
        draws_the_cycle(page)
        draws_a_history(page)
        has_a_run_of_maelstrom(page)


if __name__ == "__main__":
    sys.exit(run_in_chromium("reports", globals()))
