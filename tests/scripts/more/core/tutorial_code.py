"""The code that a page of the tutorial shows for a step, as derived from the step's file and the one before it."""
import difflib
import re
import sys
from pathlib import Path


def definitions(program: str) -> list[str]:
    """Cuts a program at the empty lines between its definitions. A comment stays with the definition below it."""
    return re.split(r"\n\n(?=\S)", program.strip()) if program else []


def function_name(definition: str) -> str:
    found = re.search(r"^(\w+)\(", definition, re.MULTILINE)
    return found[1] if found else ""


def as_typed(file: Path) -> str:
    """Returns the program as a reader has it: without the first comment, the headings, and what describes it."""
    program = file.read_text().split("*/\n", 1)[1]
    program = re.sub(r"^ +\.(summary|describe\w*|about) = .*\n", "", program, flags=re.MULTILINE)
    for member in re.findall(r"(\w+); +/\* only for describe", program):
        program = re.sub(rf"^.*\b{member}(;| =) .*\n", "", program, flags=re.MULTILINE)
    kept = [
        definition
        for definition in definitions(program)
        if not definition.startswith("/* ----") and not function_name(definition).startswith("describe")
    ]
    return "\n\n".join(kept) + "\n"


def new_definitions(before: str, after: str) -> str:
    """Returns the definitions that are new or changed, after a comment that names the functions that are gone."""
    old, new = definitions(before), definitions(after)
    names = {function_name(definition) for definition in new}
    gone = [f"{name}()" for name in map(function_name, old) if name not in names]
    note = [f"/* Delete {' and '.join(gone)}. */"] if gone else []
    return "\n\n".join(note + [definition for definition in new if definition not in old]) + "\n"


def difference(before: str, after: str) -> str:
    """Returns a unified diff. In place of line numbers, a hunk has the function in which it begins."""
    old, lines = before.splitlines(), []
    for line in list(difflib.unified_diff(old, after.splitlines(), n=1, lineterm=""))[2:]:
        if hunk := re.match(r"@@ -(\d+)", line):
            above = definitions("\n".join(old[: int(hunk[1])]))[-1]
            name = "" if above.endswith("\n}") else function_name(above)
            line = f"@@ {name}() @@" if name else "@@"
        lines.append(line.rstrip())
    return "\n".join(lines) + "\n"


def patched(program: str, diff: str) -> str:
    """Applies such a diff as a reader would: each hunk at the first place that fits, below the hunk before it."""
    done, rest = "", "\n" + program
    for name, hunk in re.findall(r"^@@(?: (\w+\()\) @@)?\n((?:(?!@@).*\n)*)", diff, re.MULTILINE):
        old, new = ("".join("\n" + line[1:] for line in hunk.splitlines() if line[:1] != sign) for sign in "+-")
        start = rest.find(old + "\n", max(rest.find("\n" + name), 0))
        if start < 0:
            sys.exit(f"This change does not fit the program:\n{hunk}")
        done, rest = done + rest[:start] + new, rest[start + len(old) :]
    return (done + rest)[1:]
