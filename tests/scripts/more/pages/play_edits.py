#!/usr/bin/env python3
"""Edits programs and reloads the page while `eddy play` runs. play-edits.sh runs it."""

from __future__ import annotations

import json
import shutil
import socket
import sys
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest import SkipTest

from play_page import Page, in_firefox, poll, run_in_chromium
from play_server import ask, send
from playing import contains, eddy, equal, serving, written

QUIET = "--latency 50 --rate 0 --node-count 3".split()
ALONE = "--node-count 1 --turn-limit 600".split()
LOOP = "for (volatile int i = 1; i;);"

TYPO = """#!/usr/bin/python3 -S
import json, sys
values = set()
def send(dest, **body): print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
for message in map(json.loads, sys.stdin):
    body, reply = message["body"], {}
    if body["type"] == "init": peers = [node for node in body["node_ids"] if node != body["node_id"]]
    if body["type"] == "broadcast":
        values.add(body["message"])
        for peer in peers: send(peer, type="tell", vals=sorted(values))
    if body["type"] == "tell": values.update(body["val"])
    if body["type"] == "read": reply = {"messages": sorted(values)}
    if "msg_id" in body: send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)
"""

GOSSIP_ONCE = """#include "node.h"
static json_t **last(struct node *n) { return node_state(n); }
static void gossip(struct node *n, void *arg) {
    for (int i = 0; *last(n) != NULL && i < node_count(n); i++)
        node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "tell", "element", *last(n)));
}
static void start(struct node *n) { node_after(n, 1000, gossip, NULL, NULL); }
static void tell(struct node *n, const struct message *m) { node_unpack(n, m, "{s:O}", "element", last(n)); }
static void add(struct node *n, const struct message *m) { tell(n, m); node_reply_type(n, m, "add_ok"); }
static void get(struct node *n, const struct message *m) {
    node_reply(n, m, json_pack("{s:s, s:[O*]}", "type", "read_ok", "value", *last(n)));
}
static const struct route routes[] = {{"add", add}, {"read", get}, {"tell", tell}, {0}};
const struct program set_program = {.name = "set", .state_size = sizeof(json_t *), .start = start, .routes = routes};
"""


def edit(name: str, old: str, new: str) -> None:
    """Saves as many editors do: a new file takes the place of the old one."""
    contains(Path(name).read_text(), old)
    shutil.copymode(name, written(".saving", Path(name).read_text().replace(old, new)))
    Path(".saving").replace(name)


def need_tracer(program: str = "/usr/bin/python3") -> None:
    if sys.platform != "linux" or not shutil.which(program):
        raise SkipTest(f"it needs Linux and {program}")


# ---- the page


def reloads_to(page: Page, change: Callable[[], object], selector: str, part: str) -> None:
    """After the change, the page must load itself again, and show this text."""

    def is_shown() -> bool:
        try:
            return bool(page.browser.run("!window.isOld")) and part in page.text(selector)
        except RuntimeError:  # the page has gone during the question
            return False

    page.browser.run("window.isOld = true")
    change()
    poll(is_shown, lambda: f"no {part!r}: {page.text('#verdict, #message, #problem')}")


def test_a_fixed_script_gets_the_same_clicks(page: Page) -> None:
    need_tracer()
    written("typo.py", TYPO).chmod(0o755)
    with page.playing("-w", "broadcast", "--bin", "./typo.py", *QUIET):
        page.ask("n0", "broadcast")
        page.seek(1)
        contains(page.verdict(), "KeyError: 'val'")
        page.browser.resize(1366, 768)
        equal(page.each("#verdict", "scrollHeight"), page.each("#verdict", "clientHeight"))
        assert page.text("#printed").rstrip().endswith("KeyError: 'val'")  # that end is in view
        contains(page.text("#cluster"), "Crashed")
        clicks, now = page.events(), page.now()
        reloads_to(page, lambda: edit("typo.py", "set()", "set("), "#verdict, #message", "SyntaxError")
        written("fixed", TYPO.replace('"val"', '"vals"')).chmod(0o755)
        reloads_to(page, lambda: Path("fixed").replace("typo.py"), "#message", "typo.py has changed")
        contains(page.verdict(), "No violation")
        assert "Crashed" not in page.text("#cluster")
        equal((page.events(), page.now()), (clicks, now))
        page.seek(1)
        equal(page.now(), 1)


def test_a_c_file_is_built_again(page: Page) -> None:
    markup = "<b id=evil>"
    written("set.c", GOSSIP_ONCE)
    with page.playing("-w", "g-set", "--node", "./set.c", *QUIET):
        page.seek(5)
        page.ask("n0", "add")
        contains(page.verdict(), "fails")
        clicks = page.events()
        reloads_to(page, lambda: edit("set.c", "node_after", markup), "#problem", "does not compile")
        page.shows_as_text("#problem", markup)
        contains(page.text("#problem"), "set.c:7:")
        equal(page.browser.sees("#stage"), [])
        reloads_to(page, page.browser.reload, "#problem", "does not compile")
        edit("set.c", markup, "node_every")
        page.await_text("#message", "set.c has changed")
        contains(page.verdict(), "No violation")
        equal((page.events(), page.each("#problem")), (clicks, []))


def recovers_from_a_loop(page: Page) -> None:
    """The second save must not wait for the run that hangs, which the turn limit would end only after ten minutes."""
    written("set.c", GOSSIP_ONCE)
    has_opened = "performance.getEntriesByType('resource').some(({ name }) => name.includes('/ask'))"
    with page.playing("-w", "g-set", "--node", "./set.c", *QUIET, "--turn-limit", "600"):
        page.ask("n0", "add")
        before = (page.verdict(), page.events(), page.now())
        reloads_to(page, lambda: edit("set.c", "node_after(n", f"{LOOP} node_after(n"), "#headline", "Starting")
        page.wait(has_opened)  # the next request runs the nodes
        equal((page.text("#headline"), page.browser.sees("#stage")), ("Starting…", []))
        reloads_to(page, lambda: written("set.c", GOSSIP_ONCE), "#message", "set.c has changed")
        equal((page.verdict(), page.events(), page.now()), before)


def test_the_page_recovers_from_an_endless_loop(page: Page) -> None:
    recovers_from_a_loop(page)


def test_a_loop_that_eddy_stops_is_no_failure(page: Page) -> None:
    need_tracer()
    script = TYPO.replace('values.add(body["message"])', "while True: pass")
    sleeper = "import threading, time; threading.Thread(target=time.sleep, args=[99]).start()"  # it might end the loop
    written("typo.py", script.replace("values = set()", sleeper)).chmod(0o755)
    flags = "-w broadcast --bin ./typo.py --node-count 1 --turn-limit 2"
    scenario = written("file", f"format 3\nrun {flags}\nop 0.5 0 broadcast 1\nend 1\n")
    contains(eddy("sim", scenario, "--minimise-budget", "0", status=2), "eddy had to stop n0")
    with page.playing(scenario):
        page.seek(2)
        contains(page.verdict(), "? No verdict")
        contains(page.verdict(), "eddy had to stop n0")


def notes_a_click_that_misses(page: Page) -> None:
    """After the edit, a node tells the others only of its second value, and of the first one with it."""
    need_tracer()
    written("typo.py", TYPO.replace('"val"', '"vals"')).chmod(0o755)
    with page.playing("-w", "broadcast", "--bin", "./typo.py", *QUIET):
        page.ask("n0", "broadcast")
        page.step_until(lambda: "n0 to n1" in page.flights())
        page.on_flight("n0 to n1", "Drop")
        page.seek(1)
        page.ask("n0", "broadcast")
        contains(page.verdict(), "✓ No violation")
        reloads_to(page, lambda: edit("typo.py", "in peers:", "in peers * (len(values) > 1):"), "#message", "changed")
        contains(page.verdict(), "hit nothing: there is no message 0 from n0 to n1 to drop")
        equal((page.text("#headline"), page.each("#verdict", "className")), ("? No verdict", ["unknown"]))
        with page.diagram():
            contains(page.text(".verdict.unknown"), "hit nothing")


def test_a_click_that_finds_no_message_is_no_pass(page: Page) -> None:
    notes_a_click_that_misses(page)


def test_firefox(_: Page) -> None:
    with closing(in_firefox()) as browser:
        recovers_from_a_loop(Page(browser))
        notes_a_click_that_misses(Page(browser))


def test_an_error_in_c_shows_its_line(page: Page) -> None:
    written("set.c", GOSSIP_ONCE.replace('"{s:O}", "element"', '"{s:o}", "element"'))
    with page.playing("-w", "g-set", "--node", "./set.c", *QUIET):
        page.ask("n0", "add")
        contains(page.verdict(), "fails")
        page.await_text("body", "set.c:8: node_unpack() only borrowed it")


def test_a_reload_loses_nothing(page: Page) -> None:
    def shown() -> list[Any]:
        return [page.verdict(), page.events(), page.now(), page.each("#speed", "value"), page.text("#actions, #message")]

    with page.playing("broadcast", "broken:broadcast-once", *QUIET, "--topology", "line"):
        page.on_node("n0", "Cut n1")
        page.seek(2)
        page.ask("n0", "broadcast", "7")
        page.seek(3)
        page.browser.press("#speed", "5")
        before = shown()
        contains(before[0], "<<missing-value value=7>>")
        page.browser.reload()
        equal(shown(), before)
        page.click("#undo")
        equal((page.events(), page.now()), (before[1][:1], 2))
        page.click("#switch")
        page.wait("document.querySelector('#report iframe')")
        page.browser.reload()
        page.wait("document.querySelector('#report iframe')")


def is_closed(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


def test_the_next_server_gets_only_its_own_clicks(page: Page) -> None:
    with page.playing("broadcast-flood", *QUIET):
        port = int(page.browser.run("location.port"))
        page.on_node("n0", "Kill")
        clicks = page.events()
    for node, expected in (("broadcast-flood", clicks), ("echo", [])):
        poll(lambda: is_closed(port), lambda: "a process still listens")
        with page.playing(node, *QUIET, "--port", str(port)):
            equal(page.events(), expected)
            equal("started again" in page.text("#message"), bool(expected))


def test_the_diagram_has_clicks_in_their_order(page: Page) -> None:
    clicks = ["fault pause n1", "fault pause n2", "fault resume n1", "op 0 add 2", "fault kill n0"]
    lines = [click.replace(" ", f" 0.00000000{i} ", 1) for i, click in enumerate(clicks, 1)]
    head = "format 2\nrun -w g-counter --node g-counter-plain --node-count 3 --latency 100\nend 0.000000009\nconclude\n"
    eddy("sim", written("file", head + "\n".join(lines)), "--store", "store", "--minimise-budget", "0", status=1)
    page.browser.open(Path("store/latest/report.html").resolve().as_uri())
    page.browser.click_on("#wide")
    page.browser.click_on("#events-title button")
    listed = [text.split(" -> ")[-1] for text in page.each("#chronicle span")[: len(clicks)]]
    equal(listed, ["n1: paused", "n2: paused", "n1: resumed", "n0: add {delta: 2} → add_ok", "n0: killed"])


# ---- which files count


def program(port: int) -> dict[str, Any]:
    """Waits for the build of the files as they are now."""

    def built() -> Any:
        state = json.loads(send(port, "/program", "", {})[1])
        return state if {"version", "problem"} & set(state) else None

    return dict(poll(built, lambda: "the build does not end"))


def output(port: int) -> str:
    """Returns what the compiler says, or else what the node prints before it exits."""
    return str(program(port).get("problem") or ask(port, "explain", "end 1"))


def write_all(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        written(name, text)


def follows(port: int, name: str) -> None:
    """The program prints the word apple from this file."""
    contains(output(port), "apple")
    old = program(port)["version"]
    edit(name, "apple", "banana")
    equal(send(port, f"/ask?{old}", "open", {})[1], '{"type":"changed"}\n')
    contains(output(port), "banana")
    equal(program(port)["edited"], Path(name).name)
    equal(send(port, f"/ask?{old}", "open", {})[1], '{"type":"changed"}\n')


def test_imports_of_a_script(_: Page) -> None:
    need_tracer()
    main = "import sys; sys.path.append(sys.path[0] + '/../far'); import fruit; sys.exit(fruit.NAME)"
    write_all({"near/main.py": main, "near/unused.py": "", "far/fruit.py": "NAME = 'apple'"})
    with serving("echo", "near/main.py", *ALONE) as port:
        follows(port, "far/fruit.py")
        before = program(port)
        written("near/unused.py", "pass")
        equal(program(port), before)
        written("near/fruit.py", "NAME = 'cherry'")
        contains(output(port), "cherry")
        assert program(port)["version"] != before["version"]


def test_imports_of_a_cooperative_script(_: Page) -> None:
    write_all({"main.py": "import lib.fruit; exit(lib.fruit.NAME)", "lib/fruit.py": "NAME = 'apple'"})
    with serving("echo", "main.py", "--cooperative", *ALONE) as port:
        follows(port, "lib/fruit.py")


def test_what_a_program_writes_is_no_edit(_: Page) -> None:
    need_tracer("sh")
    log = written("log", "")
    written("node.sh", f"read line <'{log}'; echo more >>'{log}'; echo apple >&2")
    with serving("echo", "node.sh", *ALONE) as port:
        follows(port, "node.sh")
        contains(log.read_text(), "more")
        equal(send(port, "/ask?x", "open", {})[0], 400)


def test_an_edit_during_a_run_voids_its_answer(_: Page) -> None:
    written("node.sh", 'echo >>"$0"')
    with serving("echo", "node.sh", "--cooperative", *ALONE) as port:
        equal(ask(port, "judge", "end 1"), [{"type": "changed"}])


def test_includes_of_a_node_in_c(_: Page) -> None:
    header = "far #1/$ fruit.h"
    node = f"""#include <err.h>\n#include "node.h"\n#include "../{header}"
        static void start(struct node *n) {{ errx(1, "%s", fruit); }}
        static const struct route routes[] = {{{{0}}}};
        const struct program node_program = {{.name = "node", .start = start, .routes = routes}};"""
    write_all({"near/node.c": node, header: 'const char fruit[] = "apple";'})
    with serving(written("file", "format 2\nrun -w echo --node near/node.c --node-count 1\n")) as port:
        Path("file").unlink()
        follows(port, header)
        edit("near/node.c", f"../{header}", "new.h")
        contains(program(port)["problem"], "new.h")
        written("near/new.h", 'char fruit[] = "apple";')  # with a global variable, it runs as a process
        follows(port, "near/new.h")
        Path("near/node.c").unlink()
        contains(program(port)["problem"], "No such file")


def test_packages_in_go(_: Page) -> None:
    need_tracer("go")
    main = 'package main\nimport "node/fruit"\nfunc main() { println(fruit.Name) }'
    write_all({"go.mod": "module node", "cmd/main.go": main, "fruit/a.go": 'package fruit\nconst Name = "apple"'})
    with serving("echo", "./cmd", *ALONE) as port:
        follows(port, "fruit/a.go")
        edit("cmd/main.go", "fruit.Name", "fruit.Other")
        contains(program(port)["problem"], "Other")
        written("fruit/b.go", 'package fruit\nconst Other = "cherry"')
        contains(output(port), "cherry")


def test_crates_in_rust(_: Page) -> None:
    need_tracer("cargo")
    manifest = '[package]\nname = "%s"\nversion = "0.1.0"\n[dependencies]\n'
    write_all({
        "node/Cargo.toml": manifest % "node" + 'fruit = { path = "../fruit" }',
        "node/src/main.rs": 'fn main() { eprintln!("{}", fruit::NAME) }',
        "fruit/Cargo.toml": manifest % "fruit",
        "fruit/src/lib.rs": 'pub const NAME: &str = "apple";',
    })
    with serving("echo", "./node", *ALONE) as port:
        follows(port, "fruit/src/lib.rs")


if __name__ == "__main__":
    sys.exit(run_in_chromium("play edits", globals()))
