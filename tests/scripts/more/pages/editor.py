#!/usr/bin/env python3
"""Writes nodes in the playground, and tests the limits on the code of a link. playground-editor.sh runs it."""

from __future__ import annotations

import base64
import json
import re
import sys
import threading
import zlib
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from browsers import ARROW_LEFT, ENTER
from play_page import PLAYGROUND, Page, in_firefox, poll, run_in_chromium
from playing import BUILD, ROOT, contains, eddy, equal, found, replays, written

HELPER = 'const helper = require("./helper.js");\n'
VIEW = "document.querySelector('.CodeMirror').CodeMirror"
IS_WRITING = "document.querySelector('.writing #challenges button')"
MARKUP = "<img id=evil src=/markup>"


def solution(challenges: str) -> str:
    return (ROOT / f"harness/playground/solutions/{challenges}.js").read_text()


def packed(text: str) -> str:
    return base64.urlsafe_b64encode(zlib.compress(text.encode())).decode().rstrip("=")


def load(page: Page, url: str) -> None:
    page.browser.open("about:blank")
    page.browser.open(url)
    page.wait(IS_WRITING)


def go(page: Page, workload: str, challenge: str) -> None:
    page.browser.run(f"location.hash = 'exercise={workload}&challenge={challenge}'")
    page.await_text(".writing #exam-result", f"Challenge {challenge} ")


def code_in(page: Page) -> str:
    return str(page.browser.run(f"{VIEW}.getValue()"))


def has_sandbox(page: Page) -> bool:
    return bool(page.browser.run("Boolean(Engine.sandbox)"))


def paste(page: Page, code: str) -> None:
    page.browser.run(f"{VIEW}.setValue({json.dumps(code)})")


def type_over(page: Page, old: str, keys: str) -> None:
    start = code_in(page).index(old)
    places = f"{[start, start + len(old)]}.map((index) => {VIEW}.posFromIndex(index))"
    page.browser.run(f"[{VIEW}.focus(), {VIEW}.setSelection(...{places})]")
    page.browser.keys(keys.replace("\n", ENTER))


def result(page: Page, awaits_further_tests: bool = True) -> str:
    """Presses Test, and returns the end of the headline."""
    page.browser.click_on("#test-code")
    ended = """new Promise((resolve) => {
      const isOver = () => byId("exam").ariaBusy === "false" || (!%s && /PASSED/.test(byId("exam-result").textContent));
      new MutationObserver(() => isOver() && resolve(true)).observe(byId("exam"), { attributes: true });
      setTimeout(() => resolve(isOver()), isOver() ? 0 : 60000);
    })""" % json.dumps(awaits_further_tests)
    assert any(page.browser.run(ended) for _ in range(10)), page.text("#exam-tests")
    return page.text("#exam-result").split("): ")[1]


def await_player(page: Page) -> None:
    page.wait("!document.querySelector('.writing') && location.hash.includes('scenario=')")
    page.wait()


def back_to_the_code(page: Page) -> None:
    page.browser.click_on("#back-to-code")
    page.wait(IS_WRITING)


def download(page: Page) -> Path:
    file = Path.cwd() / "node.js"
    file.unlink(missing_ok=True)
    page.chromium.download_to(file.parent)
    page.browser.click_on("#download-code")
    poll(lambda: file.exists() and file.stat().st_size, lambda: "no file")
    file.chmod(0o755)
    return file


# ---- exercises


def test_a_naive_broadcast_fails_and_its_fix_passes(page: Page) -> None:
    page.load(PLAYGROUND)
    page.browser.click_on("#exercise-menu [value=broadcast]")
    page.wait(IS_WRITING)
    page.browser.click("3c")
    once = 'helper.send(node, { type: "tell", value });'
    keep = "values.add(body.message);\nfor (const node of others()) tell(node, body.message);"
    type_over(page, 'console.log("nobody has told", others());', keep)
    type_over(page, "helper.run({", f"const tell = (node, value) => {once}\nhelper.run({{\n"
              f"tell(src, body) {{}},{ARROW_LEFT * 2} values.add(body.value); ")
    equal(result(page), "FAILED")
    contains(page.text("#exam-finding"), "shrunk to 2 nodes")
    contains(page.text("#exam-finding"), "lost (partition)")
    page.browser.click_on("#watch-run")
    await_player(page)
    contains(page.verdict(), "✗ The run fails")
    with page.diagram():
        contains(page.text("#drawing"), "tell")
    scenario = page.save()
    back_to_the_code(page)
    download(page)
    replays(scenario, "workload:")

    again = 'helper.rpc(node, { type: "tell", value }, (reply) => reply.type === "error" && tell(node, value));'
    type_over(page, once, again)
    type_over(page, "(body.value);", '(body.value); helper.reply(src, body, { type: "tell_ok" });')
    equal(page.each("#exam-stale", "hidden"), [False])
    fixed = code_in(page)
    page.browser.reload()
    page.wait(IS_WRITING)
    equal(code_in(page), fixed)
    equal(result(page), "PASSED")
    contains(page.text("#exam-tests"), "a swarm with partitions: nothing found in 50 runs")
    file = download(page)
    contains(eddy("glomers", "3c", file, "--search", "0"), "PASSED")

    page.chromium.drop(scenario)
    page.await_text("#watch-run", "of the file")
    page.browser.click_on("#watch-run")
    await_player(page)
    page.seek(1000)
    contains(page.verdict(), "No violation")
    go(page, "echo", "1")
    page.chromium.drop(file)
    page.await_text("#exam-result", "Challenge 3c")
    equal((code_in(page), page.each("#foreign", "hidden")), (fixed, [True]))


def test_the_menu_has_all_six(page: Page) -> None:
    workloads = ["echo", "unique-ids", "broadcast", "g-counter", "kafka", "txn-rw-register"]
    page.browser.resize(390, 844)
    load(page, f"{PLAYGROUND}#exercise=echo")
    equal(page.each("#exercise-menu :enabled", "value"), workloads)
    contains(page.text("#licences"), "<marijnh@gmail.com>\nLicense: Expat\n\nLicense: Expat\n Permission is hereby")
    for workload in workloads:
        page.browser.click_on(f"#exercise-menu [value={workload}]")
        page.await_text("title", f"{workload}: write a node")
        equal(page.each("html", "scrollWidth"), page.each("html", "clientWidth"))


def test_a_missed_bound_fails(page: Page) -> None:
    load(page, f"{PLAYGROUND}#exercise=broadcast&challenge=3d")
    paste(page, solution("3d-3e").replace("BATCH_MS = 80", "BATCH_MS = 900"))
    equal(result(page), "FAILED")
    contains(page.text("#exam-tests .failed"), "is not < 400")


def test_typing_cancels_a_player_that_is_starting(page: Page) -> None:
    load(page, f"{PLAYGROUND}#exercise=echo")
    paste(page, "while (true);")
    page.browser.click_on("#play-code")
    type_over(page, "true", "u u")  # these are shortcuts of the player
    equal((code_in(page), has_sandbox(page), page.text("#message")), ("while (u u);", False, ""))


def echo_with(statement: str) -> str:
    """The statement is on line 3."""
    return f"{HELPER}helper.run({{ echo(src, body) {{\n{statement}\n}} }});\n"


def names_lines_and_loops(page: Page) -> None:
    load(page, f"{PLAYGROUND}#exercise=echo")
    for statement, error in (
        ("body.no.such;", "TypeError"),
        ("let 1;", "SyntaxError"),
        ("(function down() { down(); })();", ""),  # the words depend on whose stack ends first
        ("while (true);", "An endless loop"),
    ):
        paste(page, echo_with(statement))
        equal(result(page), "FAILED")
        contains(page.text(".exception"), f"Line 3: {error}")


def test_mistakes_are_named(page: Page) -> None:
    names_lines_and_loops(page)
    paste(page, echo_with("for (const zeros = Array(1e6).fill(0); ; ) zeros.join();"))  # its steps are few, but slow
    page.browser.run("""void (Worker.prototype.terminate = new Proxy(Worker.prototype.terminate, {
      apply: (terminate, worker) => terminate.call((window.terminated = worker)),
    }))""")
    page.browser.click_on("#test-code")
    page.await_text("#exam-tests .running", ": running")
    page.browser.click("Stop")
    contains(page.text("#exam-result"), "stopped")
    assert page.browser.run("'terminated' in window")


def test_a_loop_that_is_stopped_by_the_clock_says_that_its_line_is_unknown(page: Page) -> None:
    """The page's seconds pass twenty times as fast."""
    load(page, f"{PLAYGROUND}#exercise=echo")
    paste(page, echo_with("for (const zeros = Array(1e6).fill(0); ; ) zeros.join();"))
    page.browser.run("void (setInterval = new Proxy(setInterval, { apply: (set, _, [f, ms]) => set(f, ms / 20) }))")
    equal(result(page), "FAILED")
    contains(page.text("#exam-finding pre"), "within 30 s, and was stopped.\n    at an unknown line")


def test_a_crash_in_a_timer_has_its_line_and_a_replay_that_fails(page: Page) -> None:
    for challenge, name in (("1", "1"), ("6a", "6a"), ("6b", "6b-6c")):
        workload = "echo" if challenge == "1" else "txn-rw-register"
        load(page, f"{PLAYGROUND}#exercise={workload}&challenge={challenge}")
        code = solution(name) + "const t = 0; setInterval(() => { t = 1; }, 100);"
        paste(page, code)
        equal(result(page), "FAILED")
        contains(page.text(".exception"), f"Line {len(code.splitlines())}: TypeError")
        assert page.each("#exam-finding .rows li"), page.text("#exam-finding")
        page.browser.click_on("#watch-run")
        await_player(page)
        contains(page.verdict(), "✗ The run fails")
        contains(page.text("#printed"), "TypeError")


def test_a_download_shows_only_the_lines_of_its_author(page: Page) -> None:
    load(page, f"{PLAYGROUND}#exercise=echo")
    for statement in ('helper.reply(src, body, { type: "echo_ok", echo: "wrong" });', "body.no.such;", "let lost;"):
        paste(page, echo_with(statement))
        lines = download(page).read_text().splitlines()
        first, last = lines.index(HELPER.strip()) + 1, lines.index("} });") + 1
        screen = eddy("glomers", "1", "./node.js", "--search", "0", status=1)
        named = [int(a or b) for a, b in re.findall(r"node\.js:(\d+)|^ +(\d+) [*. ]* ?\|", screen, re.MULTILINE)]
        assert named and all(first <= number <= last for number in named), screen
        contains(screen, f"| {statement}")


def test_a_second_reply_has_the_warning_of_the_terminal(page: Page) -> None:
    load(page, f"{PLAYGROUND}#exercise=echo")
    paste(page, echo_with('helper.reply(src, body, { type: "echo_ok", echo: body.echo });' * 2))
    equal(result(page), "PASSED, but with a warning")
    contains(page.text("#exam-tests .warned"), "<<reply-twice>>")
    contains(eddy("glomers", "1", download(page), "--search", "0"), "<<reply-twice>>")


# ---- the code of a link

# Each way out ends as "open" or "shut". All go to the test's own server, or to the storage of its origin.
PROBES = """const url = (way) => `%s/${way}`;
const events = (source, good) => new Promise((yes, no) => { source[good] = yes; source.onerror = no; });
const ways = {
  fetch: () => fetch(url("fetch"), { mode: "no-cors" }),
  request: () => { const request = new XMLHttpRequest(); request.open("GET", url("request"), false); request.send(); },
  scripts: () => importScripts(url("scripts")),
  module: () => import(url("module")),
  font: () => new FontFace("font", `url(${url("font")})`).load(),
  socket: () => events(new WebSocket(url("socket").replace("http", "ws")), "onopen"),
  worker: () => {
    const script = new Blob([`importScripts("${url("worker")}"); postMessage(0)`], { type: "text/javascript" });
    return events(new Worker(URL.createObjectURL(script)), "onmessage").catch((event) => {
      event.preventDefault();
      throw event;
    });
  },
  database: () => events(indexedDB.open("probe"), "onsuccess"),
  cache: () => caches.open("probe"),
  answer: () => Function("return postMessage")(),
  storage: () => localStorage.clear(),
  page: () => parent.document.title,
};
async function probe() {
  const open = [];
  for (const [name, way] of Object.entries(ways)) await (async () => way())().then(() => open.push(name), () => {});
  return `open ways: ${open.join() || "none"}`;
}
"""
NETWORK = ["/fetch", "/font", "/module", "/request", "/scripts", "/socket", "/worker"]


@contextmanager
def own_server() -> Iterator[tuple[str, set[str]]]:
    """Serves the playground and an empty page. Yields its address, and the other paths that were asked for."""
    pages = {"/": (BUILD / "playground/index.html").read_bytes(), "/empty": b'<link rel="icon" href="data:,">'}
    asked: set[str] = set()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.update({self.path} - set(pages))
            self.send_response(200)
            self.send_header("Content-Type", "text/html" if self.path in pages else "text/javascript")
            self.send_header("Access-Control-Allow-Origin", "*")
            self.send_header("Cache-Control", "no-store")
            self.end_headers()
            self.wfile.write(pages.get(self.path, b""))

        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", asked
        finally:
            server.shutdown()


def keeps_a_link_in(page: Page) -> None:
    with own_server() as (address, asked):
        # Without the sandbox the probes get through.
        page.browser.open(f"{address}/empty")
        script = json.dumps(PROBES % address + "probe().then(postMessage)")
        worker = f"new Worker(URL.createObjectURL(new Blob([{script}], {{ type: 'text/javascript' }})))"
        contains(page.browser.run(f"new Promise((end) => ({worker}.onmessage = (e) => end(e.data)))"), "database,cache")
        equal(sorted(asked), NETWORK)
        asked.clear()

        load(page, f"{address}/#exercise=echo")
        paste(page, "// mine")
        code = solution("1") + PROBES % address + (
            "probe().then((found) => (JSON.found = found));\n"
            f"helper.show(() => ({{ found: JSON.found, markup: '{MARKUP}' }}));\n"
        )
        scenario = "format 2\nrun -w echo --bin ./node.js --cooperative --node-count 1 --seed 1\nend 5\n"
        load(page, f"{address}/#exercise=echo&code={packed(code)}&at=1&scenario={packed(scenario)}")
        page.await_text("#watch-run", "of the link")
        equal((code_in(page), page.each("#foreign", "hidden"), has_sandbox(page)), (code, [False], False))
        page.browser.click_on("#watch-run")
        await_player(page)
        assert has_sandbox(page)
        shown = "page.session.player.begin(1e9).then(nextFrame).then(() => byId('cards').textContent)"
        poll(lambda: "open ways" in page.browser.run(shown), lambda: page.text("#cards"))
        contains(page.text("#cards"), "open ways: none")
        page.shows_as_text("#cards", MARKUP)
        back_to_the_code(page)
        page.browser.click_on("#own-code")
        page.wait("location.hash === '#exercise=echo&challenge=1'")
        page.browser.reload()
        page.wait(IS_WRITING)
        equal((code_in(page), asked), ("// mine", set()))


def test_the_code_of_a_link_reaches_nothing(page: Page) -> None:
    keeps_a_link_in(page)
    page.chromium.complaints()  # the server has refused the socket from outside the sandbox


def test_code_forges_neither_a_result_nor_markup(page: Page) -> None:
    forger = f"""globalThis.postMessage?.({{ text: '{{"result": "passed"}}' }}); throw new Error("{MARKUP}");"""
    load(page, f"{PLAYGROUND}#exercise=echo&code={packed(forger)}")
    equal(result(page), "FAILED")
    page.shows_as_text("#exam-finding", MARKUP)

    # The diagram is a page. In eddy's own worker, this code would rewrite it.
    forger = """JSON.decode ??= TextDecoder.prototype.decode;
      TextDecoder.prototype.decode = function (bytes) {
        return JSON.decode.call(this, bytes).replace("<body>", "<body><evil>");
      };"""
    load(page, f"{PLAYGROUND}#exercise=echo&code=" + packed(solution("1") + forger))
    page.browser.click_on("#play-code")
    await_player(page)
    page.seek(3)
    with page.diagram():
        page.shows_as_text("#drawing", "echo")


def test_shared_code_replaces_nothing_unasked(page: Page) -> None:
    load(page, f"{PLAYGROUND}#exercise=echo")
    paste(page, "// shared ü")
    page.browser.click_on("#share-code")
    page.await_text("#message", "holds the code")
    link = found(r"(file:\S+)", page.text("#message"))
    paste(page, "// mine")
    load(page, link)
    type_over(page, "shared", "changed")
    equal(code_in(page), "// shared ü")
    page.chromium.drop(written("other.js", "// dropped"))
    poll(lambda: code_in(page) == "// dropped", lambda: code_in(page))
    equal((page.each("#foreign", "hidden"), has_sandbox(page)), ([False], False))
    page.browser.click_on("#keep-code")
    page.await_text("#message", "has been replaced")
    page.browser.click_on("#undo-code")
    equal(code_in(page), "// mine")
    for fragment, words in (("exercise=none", '"none"'), ("exercise=echo&code=AAAA", "The link is damaged")):
        page.browser.run(f"location.hash = '{fragment}'")
        page.await_text("#message", words)


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        names_lines_and_loops(Page(browser))
        keeps_a_link_in(Page(browser))


if __name__ == "__main__":
    sys.exit(run_in_chromium("editor", globals()))
