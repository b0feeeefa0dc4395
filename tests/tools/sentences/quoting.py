#!/usr/bin/env python3
"""Prints the lines of tests, planted bugs and built-in nodes that quote a finding, and fails if there is one.

A quotation is a string with four words in a row from one sentence. Words that eddy also prints elsewhere do not count,
and neither do comments, the names of checks, or the strings in the file `not-quoted`.
"""
import re
import sys

sys.dont_write_bytecode = True
from sentences import FOLDER, ask

ROOT = FOLDER.parents[2]
WORDS, LETTERS = 4, 18
C_STRING = r'''/\*.*?\*/|'(?:\\.|[^'\\])+'|"((?:\\.|[^"\\\n])*)"'''
SCRIPT_STRING = r'''(?:^|(?<=\s))#[^\n]*|""".*?"""|(?:check|pass|fail|@test\() ?(?:'[^'\n]*'|"[^"\n]*")|'([^'\n]*)'|"((?:\\.|[^"\\\n])*)"'''
# Where expectations stand, and how to find them there.
EXPECTATIONS = {
    "tests/**/*.sh": SCRIPT_STRING,
    "tests/scripts/more/*/*.py": SCRIPT_STRING,
    "tests/tools/gallery/*.py": SCRIPT_STRING,
    "tests/unit/*.[ch]": C_STRING,
    "tests/**/*.patch": r"^(?:Cause|Found|Hidden):([^\n]*)",
    "tests/broken/explore/*": r"^# Cause:([^\n]*)",
    "tests/broken/*/*.scenario": r"^# [-+] ([^\n]*)",
    "tests/programs/causes/mistakes": r"^\t[-+] ([^\n]*)",
    "tests/recorded/histories/cases": r"^[^#\n]*\|([^\n]*)",
    "docs/tutorial/*.md": r"^<!-- ([^\n]*) -->",
    "nodes/**/catalogue.h": r'\.says = "([^"]*)"',
    "workloads/*/workload.c": r'\.says = "([^"]*)"',
}


def runs_of_words(text):
    for part in re.split(r"%|\.\*|\||<<|>>", text.lower()):
        words = re.findall(r"[a-z0-9][a-z0-9_'-]*", part)
        runs = (" ".join(words[i:i + WORDS]) for i in range(len(words) - WORDS + 1))
        yield from (run for run in runs if len(run) >= LETTERS)


def strings(path, pattern):
    """Yields each string of a file with the number of its line."""
    text = path.read_text(errors="replace")
    for match in re.finditer(pattern, text, re.M | re.S):
        if string := next(filter(None, match.groups()), None):
            yield string, text.count("\n", 0, match.start()) + 1


def main():
    sentences = [line.split("\t") for line in ask("list").splitlines()]
    known = {run: f"<<{names.split()[0]}>>" if names != "-" else file
             for file, names, text in sentences for run in runs_of_words(text)}
    files = {ROOT / file for file, _, _ in sentences}
    for path in {*ROOT.glob("harness/**/*.c"), *ROOT.glob("workloads/*/*.c")} - files:
        for run in runs_of_words("|".join(re.findall(C_STRING, path.read_text(), re.S))):
            known.pop(run, None)
    excused = [line for line in (FOLDER / "not-quoted").read_text().splitlines() if line and line[0] != "#"]
    complaints = [f"{file}: {names} does not name each fact of: {text}" for file, names, text in sentences
                  if len(names.split()) - 1 not in (0, text.replace("%%", "").count("%"))]
    for files, pattern in EXPECTATIONS.items():
        for path in sorted(path for path in ROOT.glob(files) if not path.is_symlink()):
            for string, line in strings(path, pattern):
                runs = [run for run in runs_of_words(string) if run in known and f"{path.name}: {run}" not in excused]
                complaints += [f"{path.relative_to(ROOT)}:{line}: '{run}' quotes {known[run]}" for run in runs[:1]]
    if complaints:
        sys.exit("\n".join(complaints) + "\nRefer to a sentence by its name, as tests/README.md describes.")


main()
