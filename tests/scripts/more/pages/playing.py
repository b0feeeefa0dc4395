"""What the tests of `eddy play` and of the playground share. Each takes the arguments BUILD SCRATCH [PATTERN].

With a regular expression, only the tests run whose names match it.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from tempfile import mkdtemp
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))
sys.path.append(str(Path(__file__).resolve().parents[3] / "tools/sentences"))
import sentences
from named_tests import run_named

ROOT = Path(__file__).resolve().parents[4]
BUILD = Path(sys.argv[1]).resolve()
EDDY = BUILD / "bin/eddy"
HANG_S = 600


def attempt(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([EDDY, *arguments], capture_output=True, text=True, check=False, timeout=HANG_S)


def eddy(*arguments: str | Path, status: int = 0) -> str:
    """Returns all that the command prints. It must end with this status."""
    done = attempt(*arguments)
    assert done.returncode == status, f"exit status {done.returncode}: {done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def found(pattern: str, text: str) -> str:
    """Returns the first group of the first match."""
    match = re.search(pattern, text, re.MULTILINE)
    assert match, f"no {pattern} in: {text}"
    return match[1]


def equal(actual: object, expected: object) -> None:
    assert actual == expected, f"{actual!r}, expected {expected!r}"


def contains(text: str, part: str) -> None:
    assert sentences.find(part, text), f"no {part!r} in {text[:2000]!r}"


def written(name: str, text: str) -> Path:
    Path(name).write_text(text)
    return Path(name).resolve()


def hash_in(text: str) -> str:
    return found(r"\bhash:? +([0-9a-f]{16})\b", text)


def replays(saved: Path, failure: str) -> None:
    """The signature in a saved file must have this failure. The native eddy must get that signature and the hash."""
    signature = found(r"\A# (.*)", saved.read_text())
    contains(signature, failure)
    replay = partial(eddy, "sim", "--minimise-budget", "0", status=255 if signature.startswith("crash") else 1)
    equal(hash_in(replay("--replay", saved, "--store", "store")), hash_in(saved.read_text()))
    # eddy prints a signature only if the file has another one.
    relabelled = written("relabelled", saved.read_text().replace(signature, "valid", 1))
    contains(replay("--replay", relabelled), f"now ends as '{signature}'")


@contextmanager
def serving(*arguments: str | Path) -> Iterator[int]:
    """Runs `eddy play` on a free port, and yields that."""
    command: list[str | Path] = [EDDY, "play", "--port", "0", *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as server:
        try:
            assert server.stdout is not None
            printed = ""
            while "http://" not in printed and (line := server.stdout.readline()):
                printed += line
            yield int(found(r"http://127\.0\.0\.1:(\d+)/", printed))
        finally:
            server.terminate()


def run_tests(about: str, module: dict[str, Any], run: Callable[[Any], object]) -> int:
    """Passes each function test_* of a module to `run`, in a folder of its own. Returns the exit status."""
    scratch, pattern = Path(sys.argv[2]).resolve(), "".join(sys.argv[3:])

    def in_new_folder(test: Any) -> None:
        os.chdir(mkdtemp(dir=scratch))
        run(test)

    tests = [
        (f"{about}: {key.removeprefix('test_').replace('_', ' ')}", partial(in_new_folder, test))
        for key, test in module.items()
        if key.startswith("test_")
    ]
    return run_named(tests, pattern)
