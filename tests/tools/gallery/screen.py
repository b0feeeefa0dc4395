#!/usr/bin/env python3
"""Reads the last explanation in eddy's output. As a filter it prints the facts that tests match, one on a line:

    the finding, and what follows it
    how much of the run is shown
    each row, without its number and time
    the cause
    needed faults: their number, and the same for the operations
    effect: each line under "It needs:"
    needs: each row that the failure needs
    parts at: the row where the run parts from its neighbour
    no return: the row that is the point of no return
"""
import re
import sys
from typing import NamedTuple

WIDTH = 110  # where eddy wraps the lines of a pipe
EXTENT = r"^.*(?:This is the whole run|These are the nearest rows|These are all rows)[^:]*:\n"
ROW = r"^([> ]) +(?:(\d+) +)?(set-up|\d+\.\d{3} s)  (.*(?:\n {20}.*)*)"
PLACE = re.compile(r"  +((?:after )?\S*:\d+(?: -> (?:after )?(?:\S+:)?\d+)?)$", re.M)
GAP = r"^ *\.\.\.  (\d+) rows? left out$"
NEED = r"^  (?:row (\d+))? +((?!when it arrives, |n\d+(?: \(.*?\))?: )\S.*(?:\n {20}.*)*)"
CAUSE = (r"The run (?:was shrunk|has \d|with)|There was no time|It (?:needs|fails|still fails)|Without faults|This shrunk run|"
         r"The last fault|Time ran out|The history was judged|In the original run|After a line that")


class Row(NamedTuple):
    is_witness: bool
    number: int  # 0 for a moment, such as a crash
    time: str
    text: str
    place: str


def unwrapped(text):
    return " ".join(text.split())


def with_full_stop(finding):
    """The title has none. It ends with the first line that had room for the next word."""
    lines = finding.split("\n")
    for number, (line, following) in enumerate(zip(lines, lines[1:])):
        if len(line) + 1 + len(re.match(r"\S*(?: s\b)?", following)[0]) <= WIDTH or re.match("[A-Z]", following):
            lines[number] = line.removesuffix(".") + "."
            break
    return "\n".join(lines)


class Screen:
    def __init__(self, output):
        extents = list(re.finditer(EXTENT, output, re.M))
        assert extents, "there is no transcript"
        table, *parts = re.split(r"\n\n", output[extents[-1].end():]) + [""]
        needs = parts.pop(0) if parts[0].startswith("It needs:\n") else ""
        self.cause = unwrapped(parts.pop(0)) if re.match(CAUSE, parts[0]) else ""
        self.finding = unwrapped(parts[0])
        self.sentences = unwrapped(with_full_stop(parts[0]))
        self.needs = []  # the row of each line, and its text
        for number, text in re.findall(NEED, re.sub(r"(?m)^ {13,}\S.*\n?", "", needs), re.M):
            self.needs.append((int(number or self.needs[-1][0]), unwrapped(PLACE.sub("", text.partition("\n")[0]))))
        self.gaps = [int(count) for count in re.findall(GAP, table, re.M)]
        self.extent = unwrapped(extents[-1][0])
        self.rows = [Row(mark == ">", int(number or 0), time, unwrapped(PLACE.sub("", text)),
                         "".join(PLACE.findall(text)))
                     for mark, number, time, text in re.findall(ROW, table, re.M)]
        self.by_number = {row.number: row for row in self.rows}

    def cited(self, pattern):
        """Returns the numbers that stand for ROWS in the cause."""
        lists = re.findall(pattern.replace("ROWS", r"[Rr]ows? (\d+(?:(?:,| and) \d+)*)"), self.cause)
        return [int(number) for number in re.findall(r"\d+", " ".join(lists))]

    def needed(self, are_faults):
        """Returns the numbers of the needed faults, or of the needed operations."""
        return sorted({number for number, _ in self.needs if (" -> " not in self.by_number[number].text[:16]) == are_faults})

    def facts(self):
        labels = {"needs": {number for number, _ in self.needs}, "parts at": self.cited("this one at ROWS"),
                  "no return": self.cited("ROWS is the point")}
        named = [f"{label}: {row.text}" for label, numbers in labels.items() for row in self.rows if row.number in numbers]
        counts = [f"needed {noun}: {len(self.needed(noun == 'faults'))}" for noun in ("faults", "operations")]
        return "\n".join([self.finding, self.extent, *(row.text for row in self.rows), self.cause, *counts,
                          *(f"effect: {text}" for _, text in self.needs), *named])


if __name__ == "__main__":
    try:
        print(Screen(sys.stdin.read()).facts())
    except AssertionError as error:
        sys.exit(error)
