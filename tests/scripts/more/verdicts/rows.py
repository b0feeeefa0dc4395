#!/usr/bin/env python3
"""rows.py FILE: prints the numbered rows in any view of an explanation, one a line, so that views can be compared.

A line has the row's number, a space, and the rest without spaces, since views break and pad rows differently. Its
place in the source is left out.
"""
import html
import json
import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).absolute().parents[3] / "tools/gallery"))
sys.dont_write_bytecode = True
from screen import PLACE


def text_of(row):
    time = "set-up" if row["time"] < 0 else f"{row['time'] / 1e9:.3f} s"
    words = " ".join(row.get(key, "") for key in ("who", "what", "outcome"))
    notes = f"({row['notes']})" if "notes" in row else ""
    return f"{'>' if row['witness'] else ' '} {row.get('row', '')} {time}  {words} {notes}"


def main() -> None:
    path = Path(sys.argv[1])
    text = path.read_text()
    if path.suffix == ".json":
        text = "\n".join(text_of(row) for row in json.loads(text)["rows"])
    elif path.suffix in (".html", ".xml"):
        text = html.unescape(re.sub('<span class="place">.*?</span>|<[^>\n]*>', "", text))
    for mark, number, rest in re.findall(r"^([> ]) +(\d+) +((?:set-up|[\d.]+ s)  .*(?:\n {20}\S.*)*)", text, re.M):
        print(number, "".join((mark + PLACE.sub("", rest)).split()))


if __name__ == "__main__":
    main()
