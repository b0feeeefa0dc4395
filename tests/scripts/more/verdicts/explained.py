#!/usr/bin/env python3
"""explained.py EXPLANATION OUTPUT CLAIM...: checks a run's explanation.json. OUTPUT has what eddy printed.

    finding: TEXT       the finding's texts have this one, after that of the last such claim
    advice: TEXT        the same for the hints
    output: TEXT        the same for the output; this is only for facts that the explanation lacks
    TEXT                the same for the rows
    PATH = JSON         a member has this value, as in `cause.faults.needed = [1]`
    whole run           no row before the failure is left out, and the output says so, which needs all messages
    !TEXT               none of these parts has the text

A TEXT names a sentence of a finding as <<NAME FACT=VALUE ...>>, and does not quote it (tests/README.md).
"""
import json
import re
import sys
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[3] / "tools/sentences"))
from rows import text_of
from sentences import find


def parts_of(explanation: dict[str, Any], output: str) -> dict[str, str]:
    """Returns the text of each part, as one line with single spaces."""
    finding = explanation["finding"]
    parts = {
        "finding": " ".join(finding.get(key, "") for key in ("title", "seen", "promised", "printed")),
        "rows": " ".join(text_of(row) for row in explanation["rows"]),
        "advice": explanation.get("advice", ""),
        "output": output,
    }
    return {name: " ".join(text.split()) for name, text in parts.items()}


def member(value: Any, path: str) -> Any:
    for key in path.split("."):
        value = value.get(key) if isinstance(value, dict) else None
    return value


def false_claims(explanation: dict[str, Any], output: str, claims: list[str]) -> list[str]:
    parts = parts_of(explanation, output)
    unread = dict(parts)
    false = []
    for claim in claims:
        if claim.startswith("!"):
            holds = not any(find(claim[1:], text) for text in parts.values())
        elif claim == "whole run":
            holds = explanation["left-out"] == explanation["later"] and "This is the whole run" in parts["output"]
        elif equation := re.fullmatch(r"([a-z.-]+) = (.*)", claim):
            holds = member(explanation, equation[1]) == json.loads(equation[2])
        else:
            name, _, text = claim.partition(": ")
            if name not in parts:
                name, text = "rows", claim
            found = find(text, unread[name])
            holds = found is not None
            unread[name] = unread[name][found.end() if found else 0:]
        if not holds:
            false.append(claim)
    return false


def main() -> None:
    explanation = json.loads(Path(sys.argv[1]).read_text())
    false = false_claims(explanation, Path(sys.argv[2]).read_text(), sys.argv[3:])
    if false:
        print(*map(text_of, explanation.pop("rows")), json.dumps(explanation), sep="\n")
        sys.exit("\n".join(f"not as expected: {claim}" for claim in false))


main()
