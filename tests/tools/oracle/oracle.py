#!/usr/bin/env python3
"""oracle.py EDDY WAY FIRST..LAST makes up a node for each seed, and checks all changes that eddy shows of it.

    source    eddy gets the file in C, as a user gives it. $CC is the compiler
    checked   eddy gets only its checked build, which takes a third of the time
    binary    the program is built without eddy, with -O0 and no record of allocations. $EDDY_BUILD has the library
    python    a program in Python

It prints each mistake, keeps the folder of that seed, and then exits with status 1.
"""
import collections
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

import judge
import programs

ROOT = pathlib.Path(__file__).resolve().parents[3]
LINES_MIN = 0.8  # the share of the changes that must name a line. eddy names none where it is not certain
# The runtime's own main.c needs a compiler for C23, and the symbols of older compilers are worth testing.
MAIN = """struct program;
extern const struct program made_program;
int node_main(const struct program *, int, char **);
int main(int count, char **words) { return node_main(&made_program, count, words); }
"""


def run(folder, status, *command):
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    judge.expect(done.returncode == status, command, "exits with", done.returncode, done.stdout[-999:], done.stderr[-999:])


def build(eddy, way, seed, folder):
    """Returns the flags that name the program."""
    if way == "python":
        (folder / "made.py").write_text(programs.python_program(seed))
        (folder / "made.py").chmod(0o755)
        return ["--bin", "./made.py"]
    program = programs.CProgram(seed)
    (folder / "made.c").write_text(program.text())
    if way == "source":
        return ["--bin", "./made.c"]
    if way == "checked":
        run(folder, 0, eddy, "build", "--checked", "-o", "made", "made.c")
    else:
        (folder / "main.c").write_text(MAIN)
        runtime = ["main.c"] if program.has_runtime else []
        run(folder, 0, os.environ.get("CC", "cc"), "-w", "-g", "-D_GNU_SOURCE", f"-I{ROOT}", f"-I{ROOT}/common",
            "-o", "made", "made.c", *runtime, f"{os.environ['EDDY_BUILD']}/libcommon.a", "-ljansson", "-lbsd", "-lz")
    return ["--bin", "./made", *(["--cooperative"] if program.has_runtime else [])]


def try_seed(eddy, way, seed, folder):
    (folder / "scenario").write_text(programs.scenario(way != "python"))
    flags = build(eddy, way, seed, folder)
    run(folder, 1, eddy, "sim", "scenario", *flags, "--transcript", "--store", "store", "--turn-limit", "600")
    return judge.judge(folder / "store/latest", way != "binary")


def main(eddy, way, seeds):
    os.environ.setdefault("EDDY_SHOW_WITHIN", "100000")  # or a busy machine leaves no time for the replay
    first, last = map(int, seeds.split(".."))
    counts = collections.Counter()
    for seed in range(first, last + 1):
        folder = pathlib.Path(tempfile.mkdtemp(prefix=f"oracle-{way}-{seed}-"))
        try:
            counts += try_seed(os.path.abspath(eddy), way, seed, folder)
            shutil.rmtree(folder)
        except judge.Mistake as mistake:
            print(f"{folder}: {mistake}", flush=True)
            counts.update(mistakes=1)
    print(f"{last - first + 1} programs, {counts['changes']} changes, {counts['lines']} with lines, "
          f"{counts['mistakes']} mistakes")
    return int(counts["mistakes"] > 0 or counts["lines"] < LINES_MIN * counts["changes"] or not counts["changes"])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 4 else __doc__)
