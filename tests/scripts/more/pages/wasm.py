#!/usr/bin/env python3
"""Compares eddy in WebAssembly with the native one, for wasm.sh.

usage: tests/scripts/more/pages/wasm.py BUILD SCRATCH TEST
"""

from __future__ import annotations

import gzip
import json
import os
import re
import subprocess
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

from browsers import Chromium, Firefox

SEEDS = range(1, 1 + int(os.environ.get("SEEDS") or 3))
LOAD = "--concurrency 2n --rate 20 --time-limit 10 --latency 10 --latency-dist exponential --nemesis-interval 2"
EXITS = "-- --mistake exit"  # for echo-crashes, whose usual mistake has no defined effect
CRASH = re.compile(r"eddy: node .* of virtual time")
STALE = Path("tests/golden/lin-kv/stale/history.edn")

# The first request is stopped as if it were late. The second must get a new worker.
AFTER_TIMEOUT = """(async (head, request) => {
  const engine = new Engine(), realTimeout = setTimeout;
  window.setTimeout = (run, ms) => ms === ASK_LIMIT_S * 1000 ? run() : realTimeout(run, ms);
  const complaint = await engine.ask(head, request).catch((error) => error.message);
  window.setTimeout = realTimeout;
  return [complaint, ...await Promise.all([engine.ask(head, request), engine.ask(head, "open")])];
})(...%s)"""


def head_of(flags: str) -> str:
    return f"format 2\nrun {flags}\n"


def workload_of(node: str) -> str:
    """Returns the workload whose name begins most like that of the node."""
    names = sorted(path.parent.name for path in Path("workloads").glob("*/workload.c"))
    return max(names, key=lambda name: len(os.path.commonprefix([name, node])))


class Tests:
    def __init__(self, build: Path, scratch: Path) -> None:
        self.build, self.scratch = build, scratch
        self.failed = False
        command = ["node", "tests/scripts/more/pages/wasm.js", str(build / "wasm")]
        self.worker = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")

    def native(self, *words: str) -> dict[str, Any]:
        command = [str(self.build / "bin/eddy"), *words]
        done = subprocess.run(command, cwd=self.scratch, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return {"status": done.returncode, "text": done.stdout.decode(errors="replace")}

    def wasm(self, **job: Any) -> Any:
        assert self.worker.stdout is not None
        print(json.dumps(job), file=self.worker.stdin, flush=True)
        return json.loads(self.worker.stdout.readline())

    def ask(self, flags: str, request: str) -> list[Any]:
        reply = self.wasm(head=head_of(flags), request=request)
        assert "text" in reply, (flags, reply)
        return [json.loads(line) for line in reply["text"].split("\n")[:-1]]

    def expect(self, what: str, found: object, wanted: object) -> None:
        if found != wanted:
            print(f"{what}\n  found:  {str(found)[:500]}\n  wanted: {str(wanted)[:500]}")
            self.failed = True

    def whole_run(self, flags: str) -> str:
        """Returns the request to judge the operations and faults that the flags' seed gives."""
        lines = self.ask(flags, "record")
        events = [line["text"].strip() for line in lines if line["type"] == "event"]
        assert any(event.startswith("op ") for event in events), (flags, lines)
        return "\n".join(["judge", *events, "conclude"])

    def compare_run(self, flags: str) -> None:
        file, end = self.ask(flags, self.whole_run(flags))
        (self.scratch / "scenario").write_text(file["text"])
        native = self.native("sim", "--replay", "scenario", "--minimise-budget", "0")
        if end["type"] == "crash":
            self.expect(flags, CRASH.findall(end["text"]) or end, CRASH.findall(native["text"]))
        else:
            hashes = re.findall(r"^hash (\w+)", native["text"], re.MULTILINE)
            self.expect(flags, (end.get("status", end), end.get("hash")), (native["status"], *hashes))

    def compare_history(self, name: str, content: bytes, *flags: str) -> None:
        path = self.scratch / name
        path.write_bytes(content)
        reply, native = self.wasm(path=str(path), name=name, flags=flags), self.native("check", *flags, name)
        answer = json.loads(reply.pop("answer") or "{}")
        self.expect(name, reply, native)
        verdict = {0: "valid", 1: "invalid", 2: "unknown"}.get(native["status"])
        self.expect(f"the page of {name}", (answer.get("verdict"), "page" in answer), (verdict, verdict == "invalid"))

    def right_nodes(self) -> None:
        (table,) = re.findall(r"--swarm\):\n((?:  .*\n)+)", self.native("list")["text"])
        promises = [row.split() for row in table.splitlines()]
        sources = [*Path("nodes").glob("*.c"), *Path("nodes").glob("*/*.c")]
        missing = {path.stem for path in sources} - {node for _, node, _ in promises}
        self.expect("nodes that are not compared", missing, set())
        for workload, node, faults in promises:
            disks = "--data-dir data" if "kill" in faults else ""
            for seed in SEEDS:
                arguments = f"{disks} --small-limits {seed}" if seed > 1 else disks
                self.compare_run(f"-w {workload} --node {node} {LOAD} --nemesis {faults} --seed {seed} -- {arguments}")
        # What a cache evicts must not depend on the size of a pointer.
        self.compare_run(f"-w cache --node cache {LOAD} --rate 100 -- --bytes 200")

    def broken_nodes(self) -> None:
        cases = subprocess.check_output([self.build / "bin/eddy", "cases", "--list"], text=True)
        workloads = {node: workload for workload, node in re.findall(r"^(\S+) +broken:(\S+)", cases, re.MULTILINE)}
        for node in sorted(path.stem for path in Path("tests/broken").glob("*.c")):
            self.compare_partitioned(workloads.get(node) or workload_of(node), f"broken:{node}")

    def labs(self) -> None:
        for lab in sorted(path.parent.name for path in Path("tests/programs/labs").glob("*/node.c")):
            self.compare_partitioned(workload_of(lab), f"lab:{lab}")

    def compare_partitioned(self, workload: str, node: str) -> None:
        arguments = EXITS if node == "broken:echo-crashes" else ""
        for seed in SEEDS:
            self.compare_run(f"-w {workload} --node {node} {LOAD} --nemesis partition --seed {seed} {arguments}")

    def histories(self) -> None:
        for path in sorted(Path("tests/golden").glob("*/*/history.edn")):
            self.compare_history("-".join(path.parts[2:]), path.read_bytes(), "--edn")
        packed = gzip.compress(STALE.read_bytes())
        self.compare_history("packed.gz", packed, "--json", "-w", "lin-kv")
        self.compare_history("cut off.gz", packed[:200], "--edn")
        self.compare_history("no history", b"{]")
        self.compare_history("flags", packed, "--no-such-flag")
        for name in ["history.edn", "", "..", "--help", "a/b", "ü"]:
            reply = self.wasm(path=str(STALE), name=name, flags=[])
            assert reply["status"] == 1 and ":valid?" not in reply["text"], reply

    def refusals(self) -> None:
        for flags in ["--bin ./node", "--bin=node.go", "--bin x --cooperative", "--node my.c", "--node echo -w ./mine"]:
            (line,) = self.ask(f"-w echo {flags}", "open")
            assert line["type"] == "error" and "runs only eddy's own nodes; use `eddy play`" in line["text"], line

    def endings(self) -> None:
        flags = f"-w echo --node broken:echo-crashes {LOAD} {EXITS}"
        file, end = self.ask(flags, self.whole_run(flags))
        assert (file["type"], end["type"]) == ("file", "crash") and "eddy: node n" in end["text"], end
        # Its buffer would have to double beyond all the memory that there is.
        (self.scratch / "huge.gz").write_bytes(gzip.compress(b" " * 2**20) * 1000)
        reply = self.wasm(path=str(self.scratch / "huge.gz"), name="huge.gz", flags=[])
        assert "needs more memory" in reply.get("error", ""), reply

    def browsers(self) -> None:
        flags = f"-w txn-list-append --node txn-list-append-spanner {LOAD}"  # it has tasks
        head, request = head_of(flags), self.whole_run(flags)
        answers = [self.wasm(head=head, request=each)["text"] for each in (request, "open")]
        check = f"new Engine().check(new TextEncoder().encode({json.dumps(STALE.read_text())}), 'stale', [])"
        for kind in (Chromium, Firefox):
            with closing(kind()) as browser:
                browser.open((self.build / "playground/index.html").as_uri())
                complaint, *found = browser.run(AFTER_TIMEOUT % json.dumps([head, request]))
                assert "stopped after 30 s" in complaint, complaint
                self.expect(kind.__name__, found, answers)
                self.expect(kind.__name__, browser.run(check), self.wasm(path=str(STALE), name="stale", flags=[]))


def main() -> int:
    tests = Tests(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve())
    with tests.worker:
        getattr(tests, sys.argv[3])()
    return 1 if tests.failed else 0


if __name__ == "__main__":
    sys.exit(main())
