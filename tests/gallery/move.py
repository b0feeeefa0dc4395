#!/usr/bin/env python3
"""move.py PATCH: rewrites a patch whose code has moved or changed a little, so that it applies exactly again.

Each hunk is tried on its own file first, and then on all files with the same suffix; first exactly, and then with more
and more fuzz. A hunk that fits nowhere, or in several files, is an error: then the patch stays as it was.
Run it in the project's root.
"""
import difflib
import glob
import os
import re
import subprocess
import sys
import tempfile

FUZZ_MAX = 2


def hunks_of(diff):
    """Yields the path and the text of each hunk."""
    for path, body in re.findall(r"^--- .*\n\+\+\+ b/(\S+).*\n((?:(?!--- a/).*\n)*)", diff, re.M):
        for hunk in re.split(r"^(?=@@ )", body, flags=re.M)[1:]:
            yield path, hunk


def applied(hunk, text, fuzz):
    """Returns the text after the hunk, or None if it does not fit."""
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "file")
        with open(path, "w") as file:
            file.write(text)
        done = subprocess.run(["patch", "-f", "-s", f"-F{fuzz}", path], input=f"--- a\n+++ b\n{hunk}", text=True,
                              capture_output=True)
        return read(path) if done.returncode == 0 else None


def read(path):
    with open(path) as file:
        return file.read()


def has_old_lines(hunk, text):
    """A quick test: the lines that the hunk removes must be there, or else most of the others."""
    removed, kept = ([line[1:] for line in hunk.splitlines() if line[:1] == sign] for sign in "- ")
    return all(line in text for line in removed) and (removed or 2 * sum(line in text for line in kept) > len(kept))


def place(path, hunk, changed):
    """Applies the hunk to the right file in `changed`, which maps paths to their new texts."""
    others = [other for other in glob.glob("**/*" + os.path.splitext(path)[1], recursive=True)
              if other != path and not other.startswith("build/") and not os.path.islink(other)]
    for fuzz in range(FUZZ_MAX + 1):
        for candidates in [path] if os.path.exists(path) else [], others:
            texts = {file: changed.get(file) or read(file) for file in candidates}
            fits = {file: new for file, text in texts.items()
                    if has_old_lines(hunk, text) and (new := applied(hunk, text, fuzz))}
            if len(fits) > 1:
                sys.exit(f"This hunk of {path} fits in {' and '.join(sorted(fits))}. Name the file in the patch.\n{hunk}")
            if fits:
                return changed.update(fits)
    sys.exit(f"This hunk of {path} fits nowhere. Plant the bug again by hand.\n{hunk}")


def main(patch):
    description, diff = re.split(r"^(?=--- )", read(patch), maxsplit=1, flags=re.M)
    changed = {}
    for path, hunk in hunks_of(diff):
        place(path, hunk, changed)
    with open(patch, "w") as file:
        file.write(description)
        for path, new in changed.items():
            file.writelines(difflib.unified_diff(read(path).splitlines(True), new.splitlines(True), f"a/{path}", f"b/{path}"))


main(sys.argv[1])
