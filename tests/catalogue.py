#!/usr/bin/env python3
"""Derives the manual's tables of nodes from their records, as `eddy list --json` prints them.

    tests/catalogue.py EDDY     fails with the difference if a page is outdated; REWRITE=1 writes the pages

It runs in the root of the tree. The text around the tables stays, and so does the introduction of each topic.
"""

import difflib
import json
import os
import re
import subprocess
import sys
import textwrap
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


def with_table(page: str, nodes: list[Node], columns: dict[str, str], missing: str = "") -> str:
    """Replaces the table of a page in docs/ whose columns have these headings and facts. Equal rows become one."""
    names: dict[tuple[str, ...], list[str]] = {}
    for node in nodes:
        cells = tuple(node.get(fact, missing).replace("](", "](../nodes/") for fact in columns.values())
        names.setdefault(cells, []).append(f"`{node['name']}`")
    new = table(["nodes", *columns], ([", ".join(group), *cells] for cells, group in names.items()))
    begin = page.index(new.splitlines()[0])
    return page[:begin] + new + page[page.index("\n\n", begin) + 1 :]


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
        return [f"[{name}]({name}.c)", algorithm, promise, node["available"], f"{messages:.1f}"]

    headings = ["node", "algorithm", "promises", "available", "messages"]
    return with_topics(page, nodes, lambda topic: table(headings, map(row, topic)))


def breaking_commands(nodes: list[Node]) -> str:
    """Returns the commands that break these nodes. A flag stays on one line with its value."""
    blocks = []
    for run in (run for node in nodes for run in node["breaks"]):
        joined = re.sub(r" (?!-)|(?<= --) ", "\0", "build/bin/" + run["command"])
        command = " \\\n        ".join(textwrap.wrap(joined, 110, break_on_hyphens=False)).replace("\0", " ")
        blocks.append(f'    # Assumes {run["assumes"]}. eddy says: "{run["says"]}"\n    {command}\n')
    return "\n".join(blocks)


def pages(nodes: list[Node]) -> dict[Path, str]:
    """Returns the right text of each page."""

    def having(fact: str) -> list[Node]:
        return [node for node in nodes if node.get(fact)]

    readme, running, data, algorithms = map(
        Path, ["nodes/README.md", "docs/nodes.md", "docs/data.md", "docs/algorithms.md"]
    )
    text = with_table(running.read_text(), having("because"), {"work with up to": "reach", "because": "because"})
    text = with_table(text, having("rounds"), {"add to `--recovery`": "rounds"})
    kills = {"with `--data-dir`": "after_kill", "without `--data-dir`": "without_disk"}
    return {
        readme: catalogue(readme.read_text(), nodes),
        running: with_table(text, nodes, kills, "the same"),
        data: with_table(data.read_text(), having("state_limit"), {"limit": "state_limit"}),
        algorithms: with_topics(algorithms.read_text(), having("breaks"), breaking_commands),
    }


def main() -> int:
    """Returns the exit status."""
    status = 0
    for path, new in pages(json.loads(eddy("list", "--json"))).items():
        old = path.read_text()
        if old != new and os.environ.get("REWRITE"):
            path.write_text(new)
        elif old != new:
            print(*difflib.unified_diff(old.splitlines(), new.splitlines(), n=0, lineterm=""), sep="\n")
            print(f"{path} differs from the records of the nodes; `make renew ONLY=more/algorithms` writes it")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
