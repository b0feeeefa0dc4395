#!/usr/bin/env python3
"""causes.py BUILD [PATTERN | -]: holds what eddy says of failures against replays.

Whatever a cause blames must be needed: this script takes its line out of the scenario, and replays the rest. That run
must part from the failing one where eddy says. tests/tools/gallery/rows.py checks the rows.

It tries the runs of tests/programs/causes/mistakes, each broken node of the cases, each bug of the Raft in Python from its
scenario, the examples of docs/reference/why.md, and the stores of Maelstrom in tests/golden/. PATTERN picks some by name.
With `-` it checks the output of `eddy lab` on stdin instead, for `tests/programs/labs/prove.sh --causes`.
"""
import glob
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from functools import partial

sys.path.insert(0, os.path.abspath(os.path.join(os.path.dirname(__file__), "../../../tools/gallery")))
sys.path.append(os.path.abspath(os.path.join(os.path.dirname(__file__), "..")))
sys.path.append(os.path.abspath(os.path.join(os.path.dirname(__file__), "../../../tools/sentences")))
import rows
import sentences
from named_tests import run_named
from reword import reworded
from screen import Screen
from stored import Run, from_edn, is_client

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "../../../.."))
EDDY = os.path.abspath(os.path.join(sys.argv[1], "bin/eddy"))
UNHURRIED = ["--minimise-budget", "3600"]  # the clock must not decide how far a run is minimised
RELIEF = "(the run is valid|this failure is gone)"


def eddy(*words):
    done = subprocess.run([EDDY, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout.decode(errors="replace")


class Scenario:
    def __init__(self, path, flags=()):
        self.lines, self.flags = open(path).read().splitlines(), list(flags)

    def find(self, pattern):
        return [i for i, line in enumerate(self.lines) if re.match(pattern, line)]

    def replay(self, without, *flags):
        """Leaves out the lines with these indices."""
        with open("changed.scenario", "w") as file:
            file.writelines(line + "\n" for i, line in enumerate(self.lines) if i not in without)
        return eddy("sim", "--replay", "changed.scenario", "-q", *flags, *self.flags)

    def check_relief(self, claim, without, *flags):
        status, output = self.replay(without, *flags)
        is_gone = claim == "this failure is gone" and "but now ends as 'unknown'" in output
        assert status == 0 or is_gone, f"not '{claim}' with {flags}, without {[self.lines[i] for i in without]}:\n{output}"

    def line_of_fault(self, op, history):
        """The history has each start twice, and faults may share their time."""
        twins = [one for one in history if (one["f"], one["time"]) == (op["f"], op["time"])]
        lines = self.find(rf"fault \S+ start {op['f'].rpartition('-')[2]} ")
        lines = [i for i in lines if round(float(self.lines[i].split()[1]) * 1e9) == op["time"]]
        assert 2 * len(lines) == len(twins), f"no such fault in the scenario: {op}"
        return lines[twins.index(op) // 2]

    def line_of_operation(self, op, history):
        """An operation begins late if its worker is still busy."""
        run = self.lines[self.find("run ")[0]]
        flags = dict(re.findall(r"--(concurrency|node-count|nodes) (\S+)", run))
        nodes = len(flags["nodes"].split(",")) if "nodes" in flags else int(flags.get("node-count", 5))
        given = flags.get("concurrency", "1n")
        concurrency = int(given.rstrip("n")) * (nodes if given.endswith("n") else 1)
        worker = op["process"] % concurrency
        own = [one for one in history if one["type"] == "invoke" and one["process"] % concurrency == worker]
        line = self.find(rf"op \S+ {worker} ")[own.index(op)]
        _, time, _, f, *_ = self.lines[line].split()
        assert f == op["f"] and round(float(time) * 1e9) <= op["time"], f"no such operation in the scenario: {op}"
        return line


def by_order(run, other):
    """Names each message by its link, its type and its order. A reply is named after its request.

    A type without `in_reply_to` may count as a reply in one run, but not in the other. Then its order decides.
    """
    sent = other.messages.values()
    unpaired = {m.type for m in sent} - {m.type for m in sent if m.request}
    counts, named = Counter(), {}
    for m in run.messages.values():
        if m.request and ("in_reply_to" in m.body or m.type not in unpaired):
            named[m] = named[m.request], "reply"
        else:
            counts[m.link, m.type] += 1
            named[m] = m.link, m.type, counts[m.link, m.type]
    return {name: m for m, name in named.items()}


def difference(m, twin):
    """Returns words, the twin if its content differs, or None. A duplicate that was lost is in no row."""
    if not twin:
        return "is not sent"
    if (m.type, m.fields) != (twin.type, twin.fields):
        return twin
    copies = len(twin.arrivals)
    if copies == len(m.arrivals) or 0 < len(m.arrivals) < copies or not (copies or twin.dropped):
        return None
    return {0: "is lost", 1: "arrives once" if m.arrivals else "arrives"}.get(copies, f"arrives {copies} times")


def check_parting(explanation, neighbour):
    """Clients may ask other things in the other run. These requests and their replies do not count."""
    parting, twins = explanation.data["cause"]["parting"], by_order(neighbour, explanation.run)
    assert f"at row {parting['row']}: there {parting['there']}." in explanation.screen.cause, "not as in JSON"
    twin = {m: twins.get(name) for name, m in by_order(explanation.run, neighbour).items()}
    skipped = {m for m in twin if is_client(m.src) and (m.type == "init" or not twin[m] or twin[m].fields != m.fields)}
    differences = {m: difference(m, twin[m]) for m in twin if (m.request or m) not in skipped}
    first = min(filter(differences.get, differences), key=lambda m: m.id, default=None)
    assert first, "the runs do not part"
    request, true = first.request or first, differences[first]
    assert request in explanation.requests(parting["row"]), f"the runs part at message {first.id}: {first.body}"
    which, node, said = re.fullmatch(r"the (message|reply) (?:(?:to|of) (\S+) )?(.*)", parting["there"]).groups()
    assert (which == "message") == (first is request) and node in (None, request.dest), "another message differs first"
    assert said == true or rows.shows(said.removeprefix("is "), true), f"there it is: {rows.written(true)}"


def check_cause(explanation, scenario):
    text, cause, history = explanation.screen.cause, explanation.data.get("cause"), explanation.run.history
    assert cause and (re.search("It fails without|Without faults|It needs faults", text) or
                      explanation.screen.needed(True)), "there is no cause"
    assert scenario.replay([])[0] != 0, "the scenario does not fail"
    faults = scenario.find("fault ")

    def line_of_fault(row):
        return scenario.line_of_fault(explanation.operation(row)[0], history)

    if "It fails without any fault." in text or "Without faults the run fails in another way" in text:
        status, output = scenario.replay(faults)
        assert status != 0 and ("but now ends as" in output) == ("in another way" in text), f"without faults:\n{output}"
    for claim in re.findall(f"It needs faults: without them {RELIEF}", text):
        scenario.check_relief(claim, faults)
    for row in explanation.screen.needed(True):
        scenario.check_relief("this failure is gone", [line_of_fault(row)])
    for row in explanation.screen.needed(False):
        line = scenario.line_of_operation(explanation.operation(row)[0], history)
        scenario.check_relief("this failure is gone", [line])
    for flags, claim in re.findall(f": with (--[^.]*) {RELIEF}", text):
        scenario.check_relief(claim, [], *flags.split())
    for row in explanation.screen.cited("ROWS is the point of no return"):
        assert all(needed <= row for needed in cause["faults"]["needed"]), "it needs a fault after the point of no return"
    counted = len(cause["faults"]["needed"]) + cause["faults"]["needless"] + cause["faults"]["untried"]
    assert counted in (0, len(scenario.find(r"fault \S+ start "))), "the counts of faults do not add up"
    for row, flags in re.findall(r"The run (?:without row (\d+)|without faults|with (--[^.]*?)) diverges", text):
        scenario.replay([line_of_fault(row)] if row else [] if flags else faults, *flags.split(), "--store", "neighbour")
        check_parting(explanation, Run("neighbour/latest"))


def check_explanation(output, folder, scenario, wanted=()):
    try:
        explanation = rows.check_stored(output, folder)
        check_cause(explanation, scenario)
        for want in wanted:
            is_said = re.search(sentences.regex(want[2:]), explanation.screen.facts(), re.M) is not None
            assert is_said == (want[0] == "+"), f"not as expected: {want}"
    except AssertionError as error:
        raise AssertionError("\n".join([*scenario.lines, output, str(error)])) from None


# ---- what is tried ---------------------------------------------------------------------------------------------------

def sweep(flags, wanted=()):
    _, output = eddy("sim", "--seeds", "1..300", "--jobs", "1", "--scenario", "found", "--store", "store",
                     *UNHURRIED, *flags)
    assert os.path.exists("found"), f"{output}\nno run was minimised"
    check_explanation(output, "store/minimised/latest", Scenario("found"), wanted)


def listed_mistakes():
    node = f"--cooperative --turn-limit 600 --bin {shlex.quote(ROOT)}/tests/programs/causes/node.py --"
    for block in re.findall(r"^-w .*\n(?:\t.*\n)*", open(f"{ROOT}/tests/programs/causes/mistakes").read(), re.M):
        flags, *wanted = [line.strip() for line in block.splitlines()]
        yield flags, sweep, shlex.split(flags.replace("NODE", node)), wanted


def point_of_no_return(second):
    """The node stores nothing, so the kill dooms the run. The faults of its clock do not matter."""
    lines = ["format 2", "run -w g-set --node-count 1 --nemesis kill,clock --cooperative -- set-without-disk", "end 17"]
    lines += [f"op {i} 0 add {i}" for i in range(16)] + ["final 27 0 read nil"]
    for i in range(1, 16, 2):
        kind, nodes = ("kill", '{"n0" []}') if i == second else ("clock", '{"n0" [5 0]}')
        lines += [f"fault {i}.5 start {kind} triggered {nodes}", f"fault {i}.501 stop {kind}"]
    with open("long", "w") as file:
        file.write("\n".join(lines) + "\n")
    flags = ["--bin", f"{ROOT}/tests/programs/causes/node.py", "--turn-limit", "600"]
    _, output = eddy("sim", "--replay", "long", "--store", "store", *flags, *UNHURRIED)
    check_explanation(output, "store/latest", Scenario("long", flags),
                      ["+ ^no return: n0 is killed", "+ 8 fail if they branch off after it, and [0-6] if", "+ 7 other faults"])


def broken_nodes():
    """The first case of each, without its figures and anomalies."""
    seen = set()
    for workload, node, verdict, *rest in map(shlex.split, subprocess.check_output(
            [EDDY, "cases", "--list"], text=True, cwd=ROOT).splitlines()):
        if node.startswith("broken:") and verdict == "invalid" and node not in seen:
            seen.add(node)
            flags = []
            while rest and rest[0].startswith("-") and rest[0] != "--":
                words = 1 if rest[0] in ("--strict", "--strict-start") else 2
                flags, rest = flags + rest[:words], rest[words:]
            yield node, sweep, ["-w", workload, "--node", node, *flags]


def raft_bug(patch):
    subprocess.run([f"{ROOT}/tests/tools/gallery/plant.py", patch, "."], check=True)
    shutil.copy(f"{ROOT}/tests/programs/search/turns.py", "tests/programs/search")
    path, flags = patch.replace(".patch", ".scenario"), ["--bin", "tests/programs/search/raft.py", "--turn-limit", "600"]
    status, output = eddy("sim", "--replay", path, "--store", "store", *flags, *UNHURRIED)
    assert status != 0 and "was recorded as" not in output, f"{output}\nthe scenario no longer shows the bug"
    shutil.copy(f"{ROOT}/tests/programs/search/raft.py", "tests/programs/search/right.py")
    assert eddy("sim", "--replay", path, "-q", *flags, "--bin", "tests/programs/search/right.py")[0] == 0, "the right Raft fails"
    check_explanation(output, "store/latest", Scenario(path, flags), re.findall(r"^# ([+-] .*)", open(path).read(), re.M))


def documented():
    page = open(f"{ROOT}/docs/reference/why.md").read().replace("\\\n", "")
    for command, quote in re.findall(r"^\$ build/bin/eddy (.*)\n((?:[^$`].*\n)*)", page, re.M):
        words = shlex.split(command)
        _, output = eddy(*words, *(UNHURRIED if words[0] == "sim" else []))
        if not set(quote.splitlines()) <= {"...", *output.splitlines()}:
            quote = reworded(quote)  # as `make renew` will write it
        for line in quote.splitlines():
            assert line == "..." or line in output.splitlines(), f"{output}\nthis line is missing: {line}"


def maelstrom_store(folder):
    """It has no messages. Only its flags say which node a process has asked."""
    status, output = eddy("why", folder)
    assert status == 0 and not re.search(r"\(null\)| [.,]( |$)|\b(of|at|to|from)  ", output, re.M), output
    history = from_edn(open(f"{folder}/history.edn").read())
    nodes = int(re.search(r"--node-count (\d+)", open(f"{folder}/command").read())[1])
    invoked = iter([(rows.seconds(op["time"]), f"process {op['process']} -> n{op['process'] % nodes} {op['f']}".split())
                    for op in history if op["type"] == "invoke"])
    for row in Screen(output).rows:
        assert not row.text.startswith("process ") or (row.time, row.text.split()[:5]) in invoked, f"{output}\nno {row}"


def lab_output(output):
    is_short = re.search("^Next: ", output, re.M)
    paths = subprocess.check_output([EDDY, "why"], cwd=ROOT, text=True) if is_short else output
    path = re.search(r"^Replay .* sim (\S+) --transcript", paths, re.M)
    if path:
        check_explanation(output, f"{os.path.dirname(path[1])}/minimised/latest", Scenario(path[1]))
    else:  # a budget was missed, or too little has succeeded
        assert not re.search("It (needs:|needs faults|fails without)", output), output
        folder = re.search(r"^Diagram +(.*)/report.html", paths, re.M)
        if folder and os.path.exists(f"{folder[1]}/explanation.json"):
            rows.check_stored(output, folder[1])


def all_trials():
    yield from listed_mistakes()
    for second in 3, 13:
        yield f"a point of no return after {second} s", point_of_no_return, second
    yield from broken_nodes()
    for patch in sorted(glob.glob(f"{ROOT}/tests/broken/raft/*.patch")):
        yield "Raft: " + os.path.basename(patch), raft_bug, patch
    yield "docs/reference/why.md", documented
    for results in sorted(glob.glob(f"{ROOT}/tests/golden/*/*/results.edn")):
        if re.search(r":valid\? false}\s*$", open(results).read()):
            yield os.path.relpath(results, ROOT), maelstrom_store, os.path.dirname(results)


def in_new_folder(trial, *arguments):
    with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_OUT")) as folder:
        os.chdir(folder)
        try:
            trial(*arguments)
        finally:
            os.chdir(ROOT)


def main():
    if sys.argv[2:] == ["-"]:
        trials, pattern = [("the lab's output", lab_output, sys.stdin.read())], ""
    else:
        trials, pattern = all_trials(), "".join(sys.argv[2:])
    return run_named([(name, partial(in_new_folder, *trial)) for name, *trial in trials], pattern)


sys.exit(main())
