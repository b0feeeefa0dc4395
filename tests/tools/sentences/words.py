#!/usr/bin/env python3
"""Prints harness/cli/finding_words.h: for each finding that a built-in node's record names, some words of its sentence."""
import json
import re
import sys

sys.dont_write_bytecode = True
from sentences import FOLDER, ask

ROOT = FOLDER.parents[2]


def longest_words(name, text):
    """eddy capitalises some sentences, and takes a title from the first sentence of a meaning."""
    if "/" in name:
        text = re.sub(r"\)?\.( .*)?$", "", text)
    parts = re.sub(r"^[a-z]+", "", text).split("%")
    return max((part.strip(" .,:") for part in parts), key=len)


def main():
    rows = (line.split("\t") for line in ask("list").splitlines())
    texts = {names.split()[0]: text for _, names, text in rows}
    sources = [*ROOT.glob("nodes/**/*.c"), *ROOT.glob("workloads/**/*.c")]
    findings = {found for path in sources for found in re.findall(r'\.finding = "([^"]*)"', path.read_text())}
    print("/* The words that `eddy list --json` prints as `says`, by the `finding` of a record. `make renew` writes this file. */")
    print("/* clang-format off */")
    print("static const struct {\n\tconst char *finding, *words;\n} finding_words[] = {")
    for finding in sorted(findings):
        name = finding.split()[0]
        print(f"\t{{{json.dumps(finding)}, {json.dumps(longest_words(name, texts[name]))}}},")
    print("};")


main()
