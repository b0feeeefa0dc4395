"""Compares the lines that eddy has seen running with those that a coverage tool has counted, for marks.sh.

    marks.py same RUN RUN                   two stored runs have the same messages
    marks.py gcov RUN SOURCE REPORT         REPORT is the output of gcov -t
    marks.py listing RUN REPORT             the stars of `eddy why --code`, in all files
    marks.py go RUN SOURCE COVERING RUN     COVERING is the instrumented source, and the second run is its own
"""
import json
import re
import sys
from pathlib import Path


def messages(run):
    lines = map(json.loads, Path(run, "messages.jsonl").read_text().splitlines())
    return [line["message"]["body"] for line in lines if line["type"] == "send"]


def marks(run, name):
    """Returns the numbers of the lines with a star, and of those with a dot."""
    source = json.loads(Path(run, "source.json").read_text())
    index = [file["name"] for file in source["files"]].index(name)
    stars = {line[1] for step in source["steps"] for line in step["lines"] if line[0] == index}
    return stars, set(source["files"][index]["codeless"]) - stars


def by_gcov(name, report):
    """Returns the lines that have run, and those that have not."""
    own = Path(report).read_text().split(f" 0:Source:{name}\n")[1].split(" 0:Source:")[0]
    counts = re.findall(r"^ *([0-9]+\*?|#####): *([0-9]+):", own, re.MULTILINE)
    ran = {int(number) for count, number in counts if count != "#####"}
    return ran, {int(number) for _, number in counts} - ran


def by_go(name, covering, run):
    """Go counts blocks. One may begin at the end of a line, and end at the beginning of one."""
    text = Path(name).read_text().split("\n")
    logs = "".join(log.read_text() for log in Path(run, "node-logs").iterdir())
    covered = set(map(int, re.findall(r"covered (\d+)", logs)))
    ran, skipped = set(), set()
    for first, last, columns, i in re.findall(r"(\d+), (\d+), 0x(\w+), // \[(\d+)\]", Path(covering).read_text()):
        begin, end = int(columns, 16) & 0xFFFF, int(columns, 16) >> 16
        for number in range(int(first), int(last) + 1):
            part = text[number - 1][:end - 1 if number == int(last) else None]
            part = part[begin - 1 if number == int(first) else 0:]
            if re.search(r"\w", part.split("//")[0]):
                (ran if int(i) in covered else skipped).add(number)
    return ran, skipped - ran


def begins_statement(text, number):
    """gcov also counts the heads of functions, labels, and the further lines of a statement."""
    return re.match(r"\t+[^ \t].*[^:]$", text[number - 1]) is not None and not text[number - 2].endswith(",")


def check_listing(run, report):
    stars = {}
    for line in json.loads(Path(run, "source.json").read_text())["code"].split("\n"):
        if heading := re.match(r"\w+ \((\S+):\d+\) ran", line):
            own = stars.setdefault(heading[1], set())
        elif starred := re.match(r" +(\d+) \* \|", line):
            own.add(int(starred[1]))
    assert len(stars) > 1, stars
    for name, starred in stars.items():
        ran, skipped = by_gcov(name, report)
        assert skipped and starred & ran and not starred & skipped, (name, starred, skipped)


def main():
    tool, run, name, *rest = sys.argv[1:]
    if tool == "same":
        assert messages(run) == messages(name) != [], "the runs differ"
        return
    if tool == "listing":
        check_listing(run, name)
        return
    stars, dots = marks(run, name)
    ran, skipped = by_gcov(name, *rest) if tool == "gcov" else by_go(name, *rest)
    text = Path(name).read_text().split("\n")
    statements = {number for number in ran | skipped if re.search(r"\w", text[number - 1])}
    wrong = {"has run, but has no mark": ran - stars - dots, "has a star, but has not run": skipped & stars}
    if tool == "gcov":
        wrong["is a statement, but gets a dot"] = {n for n in (ran | skipped) & dots if begins_statement(text, n)}
    found = [f"{name}:{n} {what}: {text[n - 1].strip()}" for what, lines in wrong.items() for n in lines & statements]
    print(f"{len(ran & statements)} lines have run, {len(skipped & statements)} have not", *found, sep="\n")
    assert ran & stars and not found


main()
