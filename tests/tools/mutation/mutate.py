#!/usr/bin/env python3
"""Runs a node's swarm on each mutant of its C file, and prints those that pass: the survivors.

Run it in the project's root, after `make`. BUILD names the build directory, and CC the compiler.
"""
import argparse
import collections
import os
import random
import re
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
from mutants import errors_in_c_of, mutants_of

BUILD = Path(os.environ.get("BUILD", "build"))
CC = os.environ.get("CC", "cc").split()
MEMORY_BYTES = 2 << 30
SLOWDOWN = 10  # a mutant hangs if it takes so many times the processor time of the original

SURVIVED, CAUGHT, UNCHANGED, REJECTED = "survived", "caught", "compiled to the original", "did not compile"


class Swarm:
    """Links versions of a file before eddy's libraries. They replace the original, and are held to its promise."""

    def __init__(self, args, folder):
        self.args, self.folder = args, folder
        lines = (line.split() for line in (BUILD / "config.mk").read_text().splitlines())
        self.config = {words[0]: words[2:] for words in lines}
        self.limit_s = resource.RLIM_INFINITY
        original = self.compile(args.file.read_text())
        if original is None or not self.passes():
            sys.exit(f"{args.file} itself does not compile, or fails its swarm")
        self.limit_s = 1 + int(SLOWDOWN * resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime)
        self.outcomes = {original: UNCHANGED, None: REJECTED}  # by object code

    def compile(self, source):
        """Returns the object code, or None. Undefined values are errors: the outcome would depend on luck."""
        includes = [self.args.file.parent, ".", "common", *{header.parent for header in Path("nodes").rglob("*.h")}]
        command = [*CC, "-std=c23", "-D_GNU_SOURCE", "-O1", "-Werror=uninitialized", "-Werror=return-type",
                   *(f"-I{folder}" for folder in includes), *self.config["pkg_cflags"],
                   "-c", "-o", self.folder / "node.o", "-x", "c", "-"]
        if subprocess.run(command, input=source, text=True, capture_output=True).returncode != 0:
            return None
        return (self.folder / "node.o").read_bytes()

    def set_limits(self):
        resource.setrlimit(resource.RLIMIT_CPU, (self.limit_s, self.limit_s))
        resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES, MEMORY_BYTES))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))

    def passes(self):
        """Runs the swarm on the version that was compiled last, up to its first failure."""
        eddy = self.folder / "eddy"
        subprocess.run([*CC, "-s", "-o", eddy, BUILD / "obj/harness/main.o", self.folder / "node.o",
                        BUILD / "libharness.a", BUILD / "libcommon.a",
                        *self.config["test_linker"], *self.config["pkg_libs"]], check=True)
        command = [eddy, "sim", "-w", self.args.workload, "--node", self.args.node, "--swarm",
                   "--seeds", self.args.seeds, "--minimise=false", "--jobs", "1", "--quiet"]
        return subprocess.run(command, cwd=self.folder, capture_output=True, preexec_fn=self.set_limits).returncode == 0

    def outcome(self, mutant):
        code = self.compile(mutant.source)
        if code not in self.outcomes:
            self.outcomes[code] = SURVIVED if self.passes() else CAUGHT
        return self.outcomes[code]


class CheckedSwarm:
    """Gives eddy each version as a user would. Only an error in C or a warning of a leak counts as caught."""

    def __init__(self, args, folder):
        self.args, self.file = args, folder / args.file.name
        self.reports, self.shown = collections.Counter(), collections.Counter()
        ended = self.simulate(args.file.read_text())
        if ended.returncode != 0 or f"warning: {self.file.name}" in ended.stdout:
            sys.exit(f"{ended.stdout}{args.file} itself fails its swarm, or gets a warning")

    def simulate(self, source):
        self.file.write_text(source)
        command = [(BUILD / "bin/eddy").resolve(), "sim", self.args.workload, self.file.name, "--swarm",
                   "--seeds", self.args.seeds, "--minimise=false", "--jobs", "1"]
        environment = {**os.environ, "XDG_CACHE_HOME": str(self.file.parent), "CFLAGS": "-w"}
        return subprocess.run(command, cwd=self.file.parent, env=environment, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)

    def outcome(self, mutant):
        output = self.simulate(mutant.source).stdout
        kind = "errors" if "error in C: " in output else "leaks" if " again and again: " in output else None
        if kind is None:
            return REJECTED if "does not compile" in output else SURVIVED
        is_named = re.search(rf"{re.escape(self.file.name)}:{mutant.line}\b", output)
        self.reports[kind] += 1
        if is_named or mutant.source.splitlines()[mutant.line - 1].strip() in output:
            self.shown[kind] += 1
        else:
            print(f"# one of the {kind}, but its line is not shown: {mutant.name}", flush=True)
        return CAUGHT

    def summary(self):
        return ", ".join(f"{self.shown[kind]} of {self.reports[kind]} {kind}" for kind in ("errors", "leaks"))


def read_names(path):
    """Returns the names in a list, each with its reason: the next indented line, or None."""
    reasons, reason = {}, None
    for line in reversed(path.read_text().splitlines()):
        if not line.strip():
            reason = None
        elif line[0].isspace():
            reason = line
        elif not line.startswith("#"):
            reasons[line] = reason
    return reasons


def choose(mutants, args):
    """A mutant's place in a sample depends only on its name, so an edit changes little of the sample."""
    if args.only:
        mutants = [m for m in mutants if any(text in m.name for text in args.only)]
    if args.again:
        names = read_names(args.again)
        mutants = [m for m in mutants if m.name in names]
    sample = sorted(mutants, key=lambda m: random.Random(f"{args.sample_seed} {m.name}").random())[:args.sample]
    return [m for m in mutants if m in sample]


def differences(reasons, mutants, outcomes):
    """Yields what is wrong with a list of survivors. Whether a mutant runs at all may depend on the compiler."""
    for name, outcome in outcomes.items():
        if outcome == SURVIVED and not reasons.get(name):
            yield f"survives, and no reason is listed: {name}"
        elif outcome == CAUGHT and name in reasons:
            yield f"is listed, but caught: {name}"
    for name in sorted(reasons.keys() - {m.name for m in mutants}):
        yield f"is listed, but no longer exists: {name}"


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workload")
    parser.add_argument("node")
    parser.add_argument("--file", type=Path, help="the file to change [NODE.c in nodes/]")
    parser.add_argument("--errors-in-c", action="store_true", help="change references and formats, not the logic")
    parser.add_argument("--seeds", default="1..100", metavar="A..B", help="the seeds of each swarm [1..100]")
    parser.add_argument("--sample", type=int, metavar="N", help="run only N mutants, drawn at random")
    parser.add_argument("--sample-seed", type=int, default=1, metavar="N", help="the seed of that draw [1]")
    parser.add_argument("--only", action="append", metavar="TEXT", help="run the mutants with this in their names")
    parser.add_argument("--again", type=Path, metavar="FILE", help="run the mutants that an earlier run has printed")
    parser.add_argument("--expect", type=Path, metavar="FILE", help="fail unless the survivors are those of this list")
    parser.add_argument("--list", action="store_true", help="print the mutants with their lines, and run none")
    args = parser.parse_args()
    args.file = args.file or min(Path("nodes").rglob(f"{args.node}.c"), key=lambda path: len(path.parts))
    return args


def main():
    args = parse_arguments()
    reasons = read_names(args.expect) if args.expect else {}
    mutants = list((errors_in_c_of if args.errors_in_c else mutants_of)(args.file.read_text()))
    chosen = choose(mutants, args)
    if not chosen:
        sys.exit(f"{args.file} has no such mutant")
    if args.list:
        print("\n".join(f"{args.file}:{m.line}: {m.name}" for m in chosen))
        return 0
    outcomes = {}
    with tempfile.TemporaryDirectory() as folder:
        swarm = (CheckedSwarm if args.errors_in_c else Swarm)(args, Path(folder))
        for mutant in chosen:
            outcomes[mutant.name] = swarm.outcome(mutant)
            if outcomes[mutant.name] == SURVIVED:
                print(mutant.name, flush=True)
    counts = collections.Counter(outcomes.values())
    print(f"# {args.file}, {len(chosen)} of {len(mutants)} mutants:",
          ", ".join(f"{counts[outcome]} {outcome}" for outcome in (SURVIVED, CAUGHT, UNCHANGED, REJECTED)))
    if args.errors_in_c:
        print(f"# the changed line is shown for {swarm.summary()}")
    wrong = list(differences(reasons, mutants, outcomes)) if args.expect else []
    for difference in wrong:
        print(f"{args.expect}: this mutant {difference}", file=sys.stderr)
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
