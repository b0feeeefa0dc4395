#!/usr/bin/env python3
"""causes.py BUILD [PATTERN | -]: holds what eddy says of failures against replays.

Whatever a cause blames must be needed: this script takes its line out of the scenario, and replays the rest. Times must
be in order. It tries the runs of tests/causes/mistakes, each broken node of the cases, each bug of the Raft in Python
from its scenario, the examples of docs/why.md, and the stores of Maelstrom in tests/golden/. PATTERN picks some by name.
With `-` it checks the output of `eddy lab` on stdin instead, for `tests/labs/prove.sh --causes`.
"""
import glob
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
EDDY = os.path.abspath(os.path.join(sys.argv[1], "bin/eddy"))
UNHURRIED = ["--minimise-budget", "3600"]  # the clock must not decide how far a run is minimised
TIME = r"(-?\d+\.\d{3}) s"
# A word that the sentence of each kind of fault has.
KINDS = {"partition": "a partition", "loss": "lose", "duplicate": "twice", "slow": "delay and", "service": "services",
         "clock": "clocks", "disk": "disk", "pause": "paused", "kill": "killed", "lie": "lies", "hold": "holds back",
         "copy": "a copy of", "drop": "network drops", "release": "has kept"}


def eddy(*words):
    done = subprocess.run([EDDY, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout.decode(errors="replace")


def fields(output):
    """The last story in the output: the lines under each label."""
    found, label = {}, None
    for line in output.rpartition("\nminimised in ")[2].splitlines():
        if re.match(r"  (promised|seen|cause|observed|clients|messages) ", line):
            label = line.split()[0]
            found[label] = []
        elif not line.startswith(" " * 11):
            label = None
        if label:
            found[label].append(line[11:].strip())
    return found


def sentences(lines):
    """Those that begin with a time, each with its time. A line that follows the end of one may look back."""
    found = re.findall(r"(?:^|(?<=\. ))At " + TIME + r"(.*?)(?:\.$|(?=\sAt \d)|\Z)", "\n".join(lines), re.M | re.S)
    return [(float(time), " " + " ".join(text.split())) for time, text in found]


def check_order(story):
    for label in "cause", "observed":
        told = sentences(story.get(label, []))
        assert [time for time, _ in told] == sorted(time for time, _ in told), f"{label}: times are out of order"
        for time, text in told:
            assert all(float(later) >= time for later in re.findall(TIME, text)), f"ends before it begins: {text}"
    for label in "clients", "messages":
        times = [float(line.split()[0]) for line in story.get(label, []) if " T1: " not in " ".join(story[label])]
        assert times == sorted(times), f"{label}: times are out of order"


class Scenario:
    def __init__(self, path, flags=()):
        self.lines, self.flags = open(path).read().splitlines(), list(flags)

    def replay(self, lines, *flags):
        with open("changed.scenario", "w") as file:
            file.write("\n".join(lines) + "\n")
        return eddy("sim", "--replay", "changed.scenario", "-q", *flags, *self.flags)

    def check_relief(self, claim, lines, *flags):
        status, output = self.replay(lines, *flags)
        if claim == "the run is valid":
            missing = [line for line in self.lines if line not in lines]
            assert status == 0, f"the run is not valid as claimed, without {missing}:\n{output}"
        else:
            assert "but now ends as 'unknown'" in output, f"the failure is not gone as claimed:\n{output}"

    def struck(self, i):
        """The nodes of a fault. A map of links also lists those that lose nothing."""
        return re.findall(r'"(\w+)"(?! #\{\})', self.lines[i])

    def find(self, time, text, after):
        """The indexes of the lines from `after` on that the sentence describes: faults may share a millisecond."""
        for i in range(after, len(self.lines)):
            words = self.lines[i].split()
            if words[:1] == ["fault"] and words[2] == "start" and abs(float(words[1]) - time) < 0.00051 and \
                    KINDS[words[3]] in text and (" others" in text or " more" in text or
                                                 all(node in text for node in self.struck(i))):
                yield i

    def find_needed(self, time, text, after, claim):
        """The first of these without which the claim holds."""
        error = AssertionError(f"no such fault in the scenario: {time}{text}")
        for i in self.find(time, text, after):
            try:
                self.check_relief(claim, self.lines[:i] + self.lines[i + 1:])
                return i
            except AssertionError as refuted:
                error = refuted
        raise error

    def check_right_after(self, line, text):
        """A message that the kill has kept from leaving is in the file, but does not count as sent."""
        said = re.match(r" (\w+) is \w+, right after it sent (\S+) to ([\w-]+)", text)
        if not said:
            return
        self.replay(self.lines, "--store", "sent")
        time = int(line.split()[1].replace(".", ""))
        events = [e for e in map(json.loads, open("sent/latest/messages.jsonl"))
                  if e["message"]["src"] == said[1] and e["time"] <= time]
        unsent = [e for e in events if e.get("why") == "sender-killed" and e["time"] == time]
        sent = [e for e in events if e["type"] == "send" and all(e["id"] != cut["id"] for cut in unsent)]
        words = [f"{e['message']['body']['type']} to {e['message']['dest']}" for e in [sent[-1], *unsent]]
        assert words[0] == f"{said[2]} to {said[3]}", f"its last message was {words[0]}"
        missed = re.findall(r"before it could send (\S+ to [\w-]+)", text)
        assert missed == words[1:2], f"the messages that it could not send were {words[1:]}"


def check_cause(story, scenario):
    assert "cause" in story, "there is no cause"
    cause, lines = " ".join(story["cause"]), scenario.lines
    relief = re.findall("the run is valid|this failure is gone", cause)
    calm = [line for line in lines if not line.startswith("fault ")]
    assert scenario.replay(lines)[0] != 0, "the scenario does not fail"
    if cause.startswith(("It fails without any fault.", "No fault is to blame")):
        assert scenario.replay(calm)[0] != 0, "without faults the run is valid"
    elif cause.startswith("It needs faults:"):
        scenario.check_relief(relief[0], calm)
    else:
        blamed, at = sentences(story["cause"]), -1
        assert re.match("It needs this fault" if len(blamed) == 1 else f"It needs these {len(blamed)} faults", cause)
        for time, text in blamed:
            at = scenario.find_needed(time, text, at + 1, relief[0])
            scenario.check_right_after(lines[at], text)
    if "--fresh-reads" in cause:
        scenario.check_relief(relief[-1], lines, "--fresh-reads")


def check_story(output, scenario, wanted=()):
    story, text = fields(output), " ".join(output.rpartition("\nminimised in ")[2].split())
    try:
        check_order(story)
        check_cause(story, scenario)
        text, hint = text.partition(" clients ")[0], text.partition(" hint ")[2]
        for want in wanted:
            said = want[8:] in hint if want[2:].startswith("hint: ") else want[2:] in text
            assert said == (want[0] == "+"), f"not as expected: {want}"
    except AssertionError as error:
        raise AssertionError("\n".join([*scenario.lines, output, str(error)])) from None


# ---- what is tried ---------------------------------------------------------------------------------------------------

def sweep(flags, wanted=()):
    _, output = eddy("sim", "--seeds", "1..300", "--jobs", "1", "--scenario", "found", *UNHURRIED, *flags)
    assert os.path.exists("found"), f"{output}\nno run was minimised"
    check_story(output, Scenario("found"), wanted)


def listed_mistakes():
    node = f"--cooperative --turn-limit 600 --bin {shlex.quote(ROOT)}/tests/causes/node.py --"
    for block in re.findall(r"^-w .*\n(?:\t.*\n)*", open(f"{ROOT}/tests/causes/mistakes").read(), re.M):
        flags, *wanted = [line.strip() for line in block.splitlines()]
        yield flags, sweep, shlex.split(flags.replace("NODE", node)), wanted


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
    subprocess.run([f"{ROOT}/tests/gallery/plant.py", patch, "."], check=True)
    shutil.copy(f"{ROOT}/tests/search/turns.py", "tests/search")
    path, flags = patch.replace(".patch", ".scenario"), ["--bin", "tests/search/raft.py", "--turn-limit", "600"]
    status, output = eddy("sim", "--replay", path, *flags, *UNHURRIED)
    assert status != 0 and "was recorded as" not in output, f"{output}\nthe scenario no longer shows the bug"
    shutil.copy(f"{ROOT}/tests/search/raft.py", "tests/search/right.py")
    assert eddy("sim", "--replay", path, "-q", *flags, "--bin", "tests/search/right.py")[0] == 0, "the right Raft fails"
    check_story(output, Scenario(path, flags), re.findall(r"^# ([+-] .*)", open(path).read(), re.M))


def documented():
    page = open(f"{ROOT}/docs/why.md").read().replace("\\\n", "")
    for command, quote in re.findall(r"^\$ build/bin/eddy (.*)\n((?:[^$`].*\n)*)", page, re.M):
        words = shlex.split(command)
        _, output = eddy(*words, *(UNHURRIED if words[0] == "sim" else []))
        for line in quote.splitlines():
            assert line == "..." or line in output.splitlines(), f"{output}\nthis line is missing: {line}"


def maelstrom_store(folder):
    """Its history does not say which node was asked, and it has no messages."""
    status, output = eddy("why", folder)
    assert status == 0 and not re.search(r"\(null\)| [.,]( |$)|\b(of|at|to|from)  ", output, re.M), output
    check_order(fields(output))


def lab_output(output):
    path = re.search(r"^scenario (.*); again with", output, re.M)
    if path:
        check_story(output, Scenario(path[1]))
    else:  # a budget was missed, or too little has succeeded
        assert "cause" not in fields(output), output
        check_order(fields(output))


def all_trials():
    yield from listed_mistakes()
    yield from broken_nodes()
    for patch in sorted(glob.glob(f"{ROOT}/tests/search/raft/*.patch")):
        yield "Raft: " + os.path.basename(patch), raft_bug, patch
    yield "docs/why.md", documented
    for results in sorted(glob.glob(f"{ROOT}/tests/golden/*/*/results.edn")):
        if re.search(r":valid\? false}\s*$", open(results).read()):
            yield os.path.relpath(results, ROOT), maelstrom_store, os.path.dirname(results)


def main():
    if sys.argv[2:] == ["-"]:
        trials = [("the lab's output", lab_output, sys.stdin.read())]
    else:
        trials = [trial for trial in all_trials() if re.search("".join(sys.argv[2:]), trial[0])]
    failed = 0
    for name, trial, *arguments in trials:
        with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_OUT")) as folder:
            os.chdir(folder)
            try:
                trial(*arguments)
                print(f"ok      cause: {name}", flush=True)
            except AssertionError as error:
                print(f"{error}\nFAILED  cause: {name}", flush=True)
                failed += 1
            os.chdir(ROOT)
    print(f"{len(trials) - failed} passed, {failed} failed")
    return failed > 0 or not trials


sys.exit(main())
