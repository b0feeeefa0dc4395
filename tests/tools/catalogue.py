#!/usr/bin/env python3
"""Derives the tables of the catalogue from the nodes' records, as `eddy list --json` prints them.

    tests/tools/catalogue.py EDDY     fails with the difference if a page is outdated; REWRITE=1 writes the pages

It runs in the root of the tree. The catalogue is nodes/README.md, and the README of each folder whose title is a topic.
"""

import difflib
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Any

Node = dict[str, Any]

ROOT = Path("nodes")
CONTENTS = "\n## The other topics\n"


def eddy(*words: str) -> str:
    """Returns what eddy prints. It must succeed."""
    return subprocess.run([sys.argv[1], *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def table(headings: list[str], rows: Iterable[list[str]]) -> str:
    """Returns a table in Markdown."""
    lines = ["| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |\n" for row in [headings, *rows]]
    return lines[0] + "|---" * len(headings) + "|\n" + "".join(lines[1:])


def folder_of(node: Node) -> Path:
    """Returns the folder of a node's file."""
    file = node["name"] + ".c"
    return next(path for path in [ROOT / file, *ROOT.glob(f"*/{file}")] if path.exists()).parent


def file_links(node: Node) -> str:
    """Returns a link to a node's file, and one to each algorithm's folder whose header that file includes."""
    folder, name = folder_of(node), node["name"]
    includes = re.findall(r'(?m)^#include "(.*)"', (folder / f"{name}.c").read_text())
    links = []
    for algorithm in dict.fromkeys(path.parent for header in includes for path in ROOT.glob(f"*/*/{header}")):
        sources = list(algorithm.glob("*.c"))
        target = sources[0] if len(sources) == 1 else algorithm / "README.md"
        links.append(f"[{algorithm.name}]({os.path.relpath(target, folder)})")
    return f"[{name}]({name}.c)" + (" on " + " and ".join(links) if links else "")


def node_table(nodes: list[Node], folder: Path, flags: list[str]) -> str:
    """Returns the table of these nodes for a page in this folder. A run with the flags counts their messages."""

    def row(node: Node) -> list[str]:
        name = node["name"]
        messages = float(re.findall(r"^ *net .* (\S+)$", eddy("sim", name, *flags), re.MULTILINE)[0])
        algorithm = node.get("algorithm", "") + (f" ({node['source']})" if "source" in node else "")
        promise = node.get("promise", f"what {node['workload']} asks for, under `{node['faults']}`")
        cells = [file_links(node), algorithm, promise, node["available"], node["survives"], f"{messages:.1f}"]
        way = os.path.relpath(folder_of(node), folder)
        return cells if way == "." else [re.sub(r"\]\((?!https?:)", f"]({way}/", cell) for cell in cells]

    return table(["node", "algorithm", "promises", "available", "survives", "messages"], map(row, nodes))


def with_table(text: str, new: str) -> str:
    """Returns the text with another table in place of its first one."""
    return re.sub(r"(?m)(^\|.*\n)+", lambda _: new, text, count=1)


def catalogue(nodes: list[Node]) -> dict[Path, str]:
    """Returns the text of each page. The first page has the nodes whose topic has no folder."""
    front = ROOT / "README.md"
    top, heading, bottom = front.read_text().partition(CONTENTS)
    flags = re.findall(r"eddy sim NODE (--.*)", bottom)[0].split()
    titles = {path.read_text().split("\n")[0].removeprefix("# "): path for path in ROOT.glob("*/README.md")}
    pages, contents = {}, []
    for topic in dict.fromkeys(node["topic"] for node in nodes if node["topic"] in titles):
        page, own = titles[topic], [node for node in nodes if node["topic"] == topic]
        pages[page] = with_table(page.read_text(), node_table(own, page.parent, flags))
        link = f"[{page.parent.name}/]({page.relative_to(ROOT)})"
        contents.append([link, topic, ", ".join(node["name"] for node in own)])
    top = with_table(top, node_table([node for node in nodes if node["topic"] not in titles], ROOT, flags))
    return {front: top + heading + with_table(bottom, table(["folder", "topic", "nodes"], contents)), **pages}


def main() -> int:
    """Returns the exit status."""
    status = 0
    for path, new in catalogue(json.loads(eddy("list", "--json"))).items():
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
