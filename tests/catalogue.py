#!/usr/bin/env python3
"""Derives the catalogue, nodes/README.md, from the nodes' records, as `eddy list --json` prints them.

    tests/catalogue.py EDDY     fails with the difference if the page is outdated; REWRITE=1 writes the page

It runs in the root of the tree. The text before the first topic stays, and so does the introduction of each topic.
"""

import difflib
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

Node = dict[str, Any]


def eddy(*words: str) -> str:
    """Returns what eddy prints. It must succeed."""
    return subprocess.run([sys.argv[1], *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def table(headings: list[str], rows: Iterable[list[str]]) -> str:
    """Returns a table in Markdown."""
    lines = ["| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |\n" for row in [headings, *rows]]
    return lines[0] + "|---" * len(headings) + "|\n" + "".join(lines[1:])


def with_topics(page: str, nodes: list[Node], section: Callable[[list[Node]], str]) -> str:
    """Replaces all from the first heading on by a section for each topic."""
    introductions = dict(re.findall(r"^## (.*)\n\n((?:[^ |#\n].*\n)+\n)", page, re.MULTILINE))
    text = page[: page.index("\n## ")]
    for topic in dict.fromkeys(node["topic"] for node in nodes):
        text += f"\n## {topic}\n\n{introductions.get(topic, '')}"
        text += section([node for node in nodes if node["topic"] == topic])
    return text


def catalogue(page: str, nodes: list[Node]) -> str:
    """Returns nodes/README.md. The page itself has the command that counts messages."""
    flags = re.findall(r"eddy sim NODE (--.*)", page)[0].split()

    def row(node: Node) -> list[str]:
        name = node["name"]
        messages = float(re.findall(r"^ *net .* (\S+)$", eddy("sim", name, *flags), re.MULTILINE)[0])
        algorithm = node.get("algorithm", "") + (f" ({node['source']})" if "source" in node else "")
        promise = node.get("promise", f"what {node['workload']} asks for, under `{node['faults']}`")
        return [f"[{name}]({name}.c)", algorithm, promise, node["available"], node["survives"], f"{messages:.1f}"]

    headings = ["node", "algorithm", "promises", "available", "survives", "messages"]
    return with_topics(page, nodes, lambda topic: table(headings, map(row, topic)))


def main() -> int:
    """Returns the exit status."""
    path = Path("nodes/README.md")
    old = path.read_text()
    new = catalogue(old, json.loads(eddy("list", "--json")))
    if old == new:
        return 0
    if os.environ.get("REWRITE"):
        path.write_text(new)
        return 0
    print(*difflib.unified_diff(old.splitlines(), new.splitlines(), n=0, lineterm=""), sep="\n")
    print(f"{path} differs from the records of the nodes; `make renew ONLY=more/algorithms` writes it")
    return 1


if __name__ == "__main__":
    sys.exit(main())
