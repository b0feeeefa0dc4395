#!/usr/bin/env python3
"""Reads the last explanation in eddy's output. As a filter it prints the facts that tests match, one on a line:

    the finding
    how much of the run is shown
    each row, without its number and time
    the cause, and what follows it
    needs: each row that the failure needs
    parts at: the row where the run parts from its neighbour
    no return: the row that is the point of no return
"""
import re
import sys
from typing import NamedTuple

EXTENT = r"^.*(?:This is the whole run|These are the nearest rows|These are all rows)[^:]*:\n"
ROW = r"^([> ]) +(?:(\d+) +)?(set-up|\d+\.\d{3} s)  (.*(?:\n {20}.*)*)"
PLACE = re.compile(r"  +((?:after )?\S*:\d+(?: -> (?:after )?(?:\S+:)?\d+)?)$", re.M)
SOURCE = r"^\S+ ran the (?:lines with \*|marked line) |^No source lines: |^At \S+ s, \d+ \w+ of \S+ wait"


class Row(NamedTuple):
    is_witness: bool
    number: int  # 0 for a moment, such as a crash
    time: str
    text: str
    place: str


def unwrapped(text):
    return " ".join(text.split())


class Screen:
    def __init__(self, output):
        extents = list(re.finditer(EXTENT, output, re.M))
        assert extents, "there is no transcript"
        table, _, rest = output[extents[-1].end():].partition("\n\n")
        above = output[:extents[-1].start()].rpartition("\n\n")[0]  # notes on variables may precede the extent
        self.finding = unwrapped(above.rpartition("\n\n")[2])
        self.extent = unwrapped(extents[-1][0])
        self.rows = [Row(mark == ">", int(number or 0), time, unwrapped(PLACE.sub("", text)),
                         "".join(PLACE.findall(text)))
                     for mark, number, time, text in re.findall(ROW, table, re.M)]
        self.by_number = {row.number: row for row in self.rows}
        self.cause = unwrapped(re.split(r"^(?:Mistakes|Replay|Next:) |" + SOURCE, rest, flags=re.M)[0])

    def cited(self, pattern):
        """Returns the numbers that stand for ROWS in the cause."""
        lists = re.findall(pattern.replace("ROWS", r"[Rr]ows? (\d+(?:(?:,| and) \d+)*)"), self.cause)
        return [int(number) for number in re.findall(r"\d+", " ".join(lists))]

    def facts(self):
        labels = {"needs": r"It needs the \w+ in ROWS", "parts at": "this one at ROWS", "no return": "ROWS is the point"}
        named = [f"{label}: {row.text}" for label, pattern in labels.items() for row in self.rows
                 if row.number in self.cited(pattern)]
        return "\n".join([self.finding, self.extent, *(row.text for row in self.rows), self.cause, *named])


if __name__ == "__main__":
    try:
        print(Screen(sys.stdin.read()).facts())
    except AssertionError as error:
        sys.exit(error)
