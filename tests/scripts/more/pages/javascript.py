#!/usr/bin/env python3
"""The editor's code does the same in the page's interpreter and as a download. playground-javascript.sh runs it."""

import json
import re
import subprocess
import sys
from functools import cache
from pathlib import Path

from playing import BUILD, HANG_S, ROOT, contains, eddy, equal, found, hash_in, run_tests, written

TRACK = (ROOT / "workloads/lab-kit/glomers").read_text()
HELPER = 'const helper = require("./helper.js");\n'


def node_js(*arguments, stdin):
    done = subprocess.run(["node", *arguments], input=stdin, capture_output=True, text=True,
                          timeout=HANG_S, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def in_worker(**job):
    return json.loads(node_js(ROOT / "tests/scripts/more/pages/wasm.js", BUILD / "wasm", stdin=json.dumps(job)))


@cache
def first_tests():
    lines = [json.loads(line) for line in in_worker(track=TRACK)["text"].splitlines()]
    lines = [line for line in lines if not line.get("isShort")]
    return {line["name"]: following["id"] for line, following in zip(lines, lines[1:]) if line["type"] == "challenge"}


def outcome(code, challenge="1"):
    reply = in_worker(track=TRACK, test=first_tests()[challenge], code=code)
    return {"result": "stopped", "printed": reply["error"]} if reply.get("isOfCode") else json.loads(reply["text"])


def with_node_file(expression):
    """Returns the value of an expression that uses page/node_file.js."""
    texts = {file.name: file.read_text() for file in (ROOT / "workloads/lab-kit/javascript").glob("helper*.js")}
    return json.loads(node_js(stdin=f"""const textsMatching = () => Object.entries({json.dumps(texts)});
        {(ROOT / "harness/playground/page/node_file.js").read_text()}
        console.log(JSON.stringify({expression}));"""))


def download(code):
    file = written("node.js", with_node_file(f"writeNodeFile({json.dumps(code)}, {{ name: '1', workload: 'echo' }})"))
    file.chmod(0o755)
    return file


def runs_alike(code, flags):
    """The run must be valid, and have the same hash in both. Returns the log of n0."""
    download(code)
    native = eddy("sim", "--bin", "./node.js", "--cooperative", "--turn-limit", "600", *flags.split(),
                  "--record", "run", "--store", "store")
    reply = in_worker(head=Path("run").read_text(), request="judge", code=code)
    assert found(r'"hash":"(\w+)', reply.get("text", str(reply))) == hash_in(native), reply
    return Path("store/latest/node-logs/n0.log").read_text()


def echo_with(statement):
    """The statement is on line 4."""
    return HELPER + """helper.run({ async echo(src, body) {
      await helper.sleep(1);
      %s
      helper.reply(src, body, { type: "echo_ok", echo: body.echo });
    } });""" % statement


# ---- right programs


def test_clocks_and_random_numbers_come_from_the_seed():
    runs_alike("""const began = Date.now(), { randomBytes, randomInt } = require("node:crypto");
      const helper = require("./helper");
      let ticks = 0;
      setInterval(() => ticks++, 70).unref();
      helper.run({ async generate(src, body) {
        await require("timers/promises").setTimeout(Math.random() * 20);
        const times = [began, ticks, new Date(), new Date().getHours(), performance.now(), process.hrtime()];
        const drawn = [crypto.randomUUID(), randomBytes(5).toString("base64"), randomInt(3, 99)];
        helper.reply(src, body, { type: "generate_ok", id: JSON.stringify([times, drawn]) });
      } });""", "-w unique-ids --node-count 2 --time-limit 6 --nemesis kill,clock --nemesis-interval 1 --seed 1")


def test_timers_and_promises_keep_their_order():
    log = runs_alike(echo_with("""const seen = [], since = Date.now();
      const note = (word) => seen.push(`${word}@${Date.now() - since}`);
      setTimeout(async () => { note("a"); await null; await null; note("b"); }, 5);
      setTimeout(note, 5, "c");
      clearTimeout(Number(setTimeout(note, 5, "never")));
      const late = setTimeout(note, 8, "late");
      const interval = setInterval(() => (note("tick") > 6 ? clearInterval(interval) : late.refresh()), 4);
      queueMicrotask(() => note("micro"));
      setImmediate(note, "soon");
      await Promise.reject(1).catch(() => {});
      note((await helper.rpc("lin-kv", { type: "unknown" }, 30)).code);
      note((await helper.rpc("lin-kv", { type: "read", key: seen.join() })).code);
      console.info(seen.join(" "));"""), "-w echo --node-count 1 --time-limit 1 --seed 1")
    contains(log, "micro@0 soon@1 tick@4 a@5 b@5 c@5 tick@8 late@12 0@30 20@30")


def test_a_rejection_that_is_caught_ends_nothing():
    runs_alike(echo_with("""const fail = async (ms) => { if (ms) await helper.sleep(ms); throw new Error("no"); };
      await Promise.allSettled([fail(0), fail(1), Promise.all([fail(0), fail(2)]), fail(0).finally(() => {})]);
      await Promise.race([helper.sleep(1), fail(3)]);
      await Promise.any([fail(0), 1]);
      await (async () => fail(0))().catch(() => {});
      try { for await (const _ of [fail(0)]); } catch {}
      try { for await (const _ of (async function* () { yield 1; yield fail(1); })()); } catch {}
      const early = fail(0);
      await null;
      await early.catch(() => {});""") + "const module = 1;", "-w echo --node-count 1 --time-limit 1 --seed 1")


DEMO = """#!/usr/bin/env node
  const node = require("./node");
  counts = {}; // only outside of strict mode, and one for each node
  node.on("init", ({ body }) => (counts[body.node_id] = 0));
  node.on("count", (request) => {
    counts[request.src] = Math.max(counts[request.src] || 0, request.body.count);
    node.reply(request, { type: "count_ok" });
  });
  node.on("refuse", async () => { throw { code: 14 }; });
  node.on("add", (request) => {
    const count = (counts[node.nodeId()] += request.body.delta);
    for (const peer of node.nodeIds()) node.retryRPC(peer, { type: "count", count });
    node.reply(request, { type: "add_ok" });
  });
  node.on("read", async (request) => {
    const codes = ["refuse", "unknown"].map((type) => node.rpc(node.nodeId(), { type }).catch(({ code }) => code));
    console.warn("codes", String(await Promise.all(codes)));
    node.reply(request, { type: "read_ok", value: Object.values(counts).reduce((a, b) => a + b) });
  });
  if (require.main === module) node.main();"""


def test_a_program_for_maelstroms_library():
    flags = "-w g-counter --node-count 3 --time-limit 4 --nemesis partition --nemesis-interval 1 --seed 1"
    contains(runs_alike(DEMO, flags), "codes 14,10")


def test_downloads_open_again():
    text = download(DEMO).read_text()
    earlier = text.replace("function main(require) {", 'function main(require) { "use strict";')
    earlier, count = re.subn(r"(?m)^/\* (The end of your code.*) \*/ }$", r"} // \1", earlier)
    equal(count, 1)
    equal(with_node_file(f"{json.dumps([text, earlier])}.map(readNodeFile)"), [{"code": DEMO, "name": "1"}] * 2)


def test_in_real_time_a_handler_may_await_a_file():
    file = download(echo_with('await require("fs").promises.stat(".");').replace("await helper.sleep(1);", ""))
    bodies = [{"type": "init", "node_id": "n0", "node_ids": ["n0"]}, {"type": "echo", "echo": 7}]
    lines = [json.dumps({"src": "c1", "body": {"msg_id": 1, **body}}) + "\n" for body in bodies]
    contains(node_js(file, stdin="".join(lines)), '"echo":7')


def test_what_browsers_add_to_the_language():
    values = {
        "[...a.union(b), ...a.intersection(b), ...a.difference(b), ...a.symmetricDifference(b)]": [1, 2, 3, 2, 1, 1, 3],
        "[a.isSubsetOf(b), a.union(b).isSupersetOf(b), a.isDisjointFrom(b)]": [False, True, False],
        "Array(9).keys().drop(1).filter((n) => n % 2).map((n, i) => n * i).take(3).toArray()": [0, 3, 10],
        "[a.keys().reduce((x, y) => x + y), a.keys().find((n) => n > 1), a.keys().every((n) => n > 1)]": [3, 2, False],
        "[structuredClone({ a }).a.add(5).size, a.size, [...structuredClone(new Map([[1, [2]]]))]]": [3, 2, [[1, [2]]]],
        "[btoa('eddy'), atob('ZWRkeQ=='), ...new TextEncoder().encode('ü')]": ["ZWRkeQ==", "eddy", 195, 188],
    }
    code = f"const a = new Set([1, 2]), b = new Set([2, 3]); throw [{', '.join(values)}];"
    equal(json.loads(found(r"Uncaught (\S+)", outcome(code)["printed"])), list(values.values()))


# ---- mistakes


def names_line(statement, result, words):
    said = outcome(echo_with(statement))
    assert said["result"] == result and words in said["printed"], (statement, said)
    equal((statement, found(r"at node\.js:(\d+)", said["printed"])), (statement, "4"))


def test_an_exception_has_its_line():
    for statement, words in (
        ("helper.after(() => {}, 500);", "the milliseconds first"),
        ("helper.reply(src, { type: 'echo_ok' });", "helper.reply takes three arguments"),
        ("helper.reply(src, { type: 'echo_ok' }, body);", "the client's request second"),
        ("helper.send(helper.nodes, body);", "but got (an array, {"),
        ("helper.rpc('n0', body, 500, () => {});", "helper.rpc takes"),
        ("setInterval(undefined, 5);", "setInterval takes a function first"),
        ("[1].forEach(async () => body.no.such);", "TypeError"),  # nothing waits for this promise
        ("const n = 0; n = 1;", "read-only"),
        ("const n = 0; n += 1;", "read-only"),
        ("const n = 0; n = [\n1,\nString(2)];", "read-only"),
        ("const n = 0; if (src) n++;\nelse n--;", "read-only"),
        ("const n = 0; [n] = [1];", "read-only"),
        ("const n = 0; n ||= 1;", "read-only"),
        ("for (const i = 0; i < 2; i++) {\nString(i);\n}", "read-only"),
        ("helper = null;", "read-only"),
        ("const [first] = null;", "TypeError"),
        ("(function down() { down(); })();", "stack overflow"),
        ("require('fs');", "there is no module fs"),
    ):
        names_line(statement, "failed", words)


def test_a_request_without_a_reply_is_shrunk():
    said = outcome(echo_with("return;"))
    contains(said["scenario"], "--fail-on no-reply")
    contains(said["title"], "<<never-replied node=n0 request=an echo>> (row 1)")
    equal((said["result"], len(said["rows"])), ("failed", 1))


def test_a_failure_has_the_warnings_of_the_helper():
    for statement, words in (
        ("helper.reply(src, body, { echo: helper.sleep(1) });", '"echo" is a promise'),
        ("helper.reply(src, body, { echo: { all: new Set([1]) } });", '"all" is a Set'),
        ("helper.send(src, { echo: [new Map()] });", '"echo[0]" is a Map'),
        ("helper.rpc('lin-kv', { type: 'write', value: body.no + 1 });", '"value" is NaN'),
        ("helper.rpc('lin-kv', { type: 'read' }).type;", "a promise, which has no .type"),
        ("for (const node in helper.nodes) helper.send(node, body);", 'no node, client or service called "0"'),
    ):
        caveat = outcome(echo_with(statement + " return;"))["caveat"]
        assert words in caveat and "node.js:4: " in caveat, (statement, caveat)
    early = outcome('const helper = require("./helper.js");\nconst others = helper.nodes;\nhelper.run({});')["caveat"]
    assert "helper.nodes was read before init" in early and "node.js:2" in early, early
    for kind in ("", "async "):
        code = 'require("./helper.js").run({ echo: ' + kind + '(src, body) => ({ ...body, type: "echo_ok" }) });'
        assert "returned a body without replying" in outcome(code)["caveat"], kind


def test_code_past_a_limit_is_stopped_at_its_line():
    for statement, words in (
        ("let 1;", "SyntaxError"),
        ("[1].forEach(() => await 1);", "marked async"),
        ("while (true);", "An endless loop"),
        ("for (;;) await null;", "An endless loop"),
        ("for (;;) (async () => { try { for (;;); } catch {} })();", "An endless loop"),
        ("for (const all = []; ; ) all.push(new Uint8Array(9999));", "256 MiB"),
    ):
        names_line(statement, "stopped", words)


def test_mistakes_without_a_line():
    for code in (echo_with('throw "oops";'), echo_with("").replace("echo(", "ecoh(")):
        printed = outcome(code)["printed"]
        assert "at an unknown line" in printed and "node.js:" not in printed, printed
    contains(outcome(HELPER)["printed"], "has not called helper.run()")
    contains(outcome(echo_with("Promise.reject({ code: 22 });"))["printed"], 'rejection: {"code":22}')
    contains(outcome(echo_with("if (src) {"))["printed"], "SyntaxError")


if __name__ == "__main__":
    sys.exit(run_tests("JavaScript", globals(), lambda test: test()))
