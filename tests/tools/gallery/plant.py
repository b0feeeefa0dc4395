#!/usr/bin/env python3
"""Applies the patch of a planted bug, even if the code around the bug has changed or moved.

    plant.py PATCH DIRECTORY    writes patched copies of the files into the directory
    plant.py PATCH              rewrites the patch, unless it fits exactly and in only one place

The lines that the patch removes must be there unchanged. Their context says which occurrence is meant: it must be the
same as in the patch, or else similar in only one place. The patch's own file is searched first, and then the other
sources. A place that is not exact is printed. No place, or more than one, is an error.
"""
import difflib
import itertools
import re
import shutil
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).absolute().parents[3]
FOLDERS = "common", "harness", "nodes", "workloads", "tests/programs/search"
SIMILARITY_MIN = 0.6  # the share of the context's words that must still be there
SIMILARITY_MIN_ADDED = 0.85  # the same where lines are only added, since nothing else marks that place
LEAD_MIN = 0.2  # by which the best place must beat all others
NEW_LINES_MAX = 3  # that may have come into the context, on each side


class Edit(NamedTuple):
    """Adjacent changed lines. The rest of their hunk, as it was, is their context."""
    path: str
    start: int
    before: list
    removed: list
    added: list
    after: list


def lines_of(path):
    return (ROOT / path).read_text(encoding="utf-8").splitlines(True)


def edits_of(diff):
    lines = iter(diff.splitlines(True))
    for line in lines:
        if line.startswith("+++ "):
            path = line.split()[1].partition("/")[2]
        elif header := re.match(r"@@ -(\d+)(?:,(\d+))? \+\d+(?:,(\d+))? @@", line):
            hunk, old_left, new_left = [], int(header[2] or 1), int(header[3] or 1)
            while old_left > 0 or new_left > 0:
                line = next(lines, None) or sys.exit(f"A hunk of {path} is shorter than its header says.")
                hunk.append(" \n" if line == "\n" else line)
                old_left, new_left = old_left - (line[0] != "+"), new_left - (line[0] != "-")
            yield from split_hunk(path, int(header[1]) - 1, hunk)


def split_hunk(path, start, hunk):
    old, at = [line[1:] for line in hunk if line[0] != "+"], 0
    for is_context, group in itertools.groupby(hunk, lambda line: line[0] == " "):
        lines = list(group)
        end = at + sum(line[0] != "+" for line in lines)
        if not is_context:
            yield Edit(path, start + at, old[:at], old[at:end], [line[1:] for line in lines if line[0] == "+"], old[end:])
        at = end


def occurrences(before, after, lines):
    """Returns each index that has these lines before it, and those from it on."""
    wanted = before + after
    return [at + len(before) for at in range(len(lines) - len(wanted) + 1) if lines[at:at + len(wanted)] == wanted]


def exact_places(edit, lines):
    return occurrences(edit.before, edit.removed + edit.after, lines)


def words(lines):
    return re.findall(r"\w+", "".join(lines))


def up_to_a_word(lines):
    """Returns the first lines, up to one that is more than braces and white space."""
    return next((lines[:i + 1] for i, line in enumerate(lines) if words([line])), lines)


def candidates(edit, lines):
    """An edit that only adds lines needs an unchanged neighbour, on either side."""
    if edit.removed:
        return occurrences([], edit.removed, lines)
    before, after = up_to_a_word(edit.before[::-1])[::-1], up_to_a_word(edit.after)
    return sorted({at for sides in ((before, []), ([], after)) if any(sides) for at in occurrences(*sides, lines)})


def similarity(edit, lines, at):
    """Returns the share of the context's words that stand near this place, in their order and on their side."""
    end = at + len(edit.removed)
    sides = ((edit.before, lines[max(0, at - len(edit.before) - NEW_LINES_MAX):at]),
             (edit.after, lines[end:end + len(edit.after) + NEW_LINES_MAX]))
    kept = sum(block.size for old, new in sides
               for block in difflib.SequenceMatcher(None, words(old), words(new), False).get_matching_blocks())
    return kept / max(1, len(words(edit.before + edit.after)))


def best_places(edit, paths):
    """Returns the exact places in these files, or else the most similar one with its rivals."""
    texts = {path: lines_of(path) for path in paths}
    if exact := [(path, at) for path, lines in texts.items() for at in exact_places(edit, lines)]:
        return exact
    scores = {(path, at): similarity(edit, lines, at) for path, lines in texts.items() for at in candidates(edit, lines)}
    best = max(scores.values(), default=0)
    if best < (SIMILARITY_MIN if edit.removed else SIMILARITY_MIN_ADDED):
        return []
    return [place for place, score in scores.items() if best - score < LEAD_MIN]


def place_of(edit):
    """Returns the path and the index of the line. Among exact places, the patch's own line number decides."""
    own = [edit.path] if (ROOT / edit.path).exists() else []
    exact = exact_places(edit, lines_of(edit.path)) if own else []
    if len(exact) == 1 or edit.start in exact:
        return edit.path, exact[0] if len(exact) == 1 else edit.start
    others = (str(path.relative_to(ROOT)) for folder in FOLDERS
              for path in sorted((ROOT / folder).rglob("*" + Path(edit.path).suffix)) if not path.is_symlink())
    places = best_places(edit, own) or best_places(edit, others)
    subject = f"The change at {edit.path}:{edit.start + 1}"
    where = " and ".join(f"{path}:{at + 1}" for path, at in places)
    if len(places) != 1:
        sys.exit(f"{subject} fits {'at ' + where if places else 'nowhere'}. Plant the bug again by hand:\n" +
                 "".join(["-" + line for line in edit.removed] + ["+" + line for line in edit.added]).rstrip())
    print(f"note    {subject} now fits at {where}. `make renew` writes that into the patch.", file=sys.stderr)
    return places[0]


def patched(edits):
    """Returns the new lines of each file. It is edited from its end, so that the other places stay valid."""
    texts, edited_from = {}, {}
    for (path, at), edit in sorted(((place_of(edit), edit) for edit in edits), reverse=True):
        lines = texts.setdefault(path, lines_of(path))
        if at + max(1, len(edit.removed)) > edited_from.get(path, len(lines) + 1):
            sys.exit(f"Two changes fit at {path}:{at + 1}. Plant the bug again by hand.")
        lines[at:at + len(edit.removed)], edited_from[path] = edit.added, at
    return texts


def is_exact(diff):
    return all((ROOT / edit.path).exists() and len(exact_places(edit, lines_of(edit.path))) == 1
               for edit in edits_of(diff))


def diff_of(texts):
    """Takes as much context as it needs to fit in only one place."""
    for context in itertools.count(3):
        diff = "".join(line for path in sorted(texts)
                       for line in difflib.unified_diff(lines_of(path), texts[path], f"a/{path}", f"b/{path}", n=context))
        if is_exact(diff):
            return diff


def main(patch, directory=None):
    description, diff = re.split(r"^(?=--- )", Path(patch).read_text(encoding="utf-8"), maxsplit=1, flags=re.M)
    if directory is not None:
        for path, lines in patched(edits_of(diff)).items():
            copy = Path(directory, path)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text("".join(lines), encoding="utf-8")
            shutil.copymode(ROOT / path, copy)
    elif not is_exact(diff):
        Path(patch).write_text(description + diff_of(patched(edits_of(diff))), encoding="utf-8")
        print(f"moved   {patch}")


if __name__ == "__main__":
    main(*sys.argv[1:])
