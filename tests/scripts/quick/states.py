#!/usr/bin/env python3
"""states.py STORE...: checks that the latest run of each store has states, and that their shapes are well-formed."""
import json
import sys
from pathlib import Path
from typing import Any


def as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def check_log(log: dict[str, Any]) -> None:
    assert set(log) <= {"entries", "first", "committed", "labels"}, "a log has a further member"
    assert isinstance(log["entries"], list), "a log has no list of entries"
    assert len(log["entries"]) <= 10, "a log is long"
    assert all(isinstance(log.get(name, 0), int) for name in ("first", "committed")), "an index is no integer"
    assert all(isinstance(label, str) for label in log.get("labels", {}).values()), "a label is no text"
    for entry in log["entries"]:
        values = list(entry.values()) if isinstance(entry, dict) else [entry]
        assert values and not any(isinstance(value, (dict, list)) for value in values), "an entry is not flat"


def check_ring(view: dict[str, Any]) -> None:
    for positions in view["ring"].values():
        assert all(0 <= position < 1 for position in as_list(positions)), "a position is outside the ring"
    for arrow in view.keys() - {"ring"}:
        assert all(name in view["ring"] for name in as_list(view[arrow])), "an arrow leaves the ring"


def check_value(value: Any) -> None:
    if isinstance(value, list):
        for item in value:
            check_value(item)
    elif isinstance(value, dict):
        if "entries" in value:
            check_log(value)
        elif "ring" in value:
            check_ring(value)
        else:
            check_value(list(value.values()))


def check_state(state: Any) -> None:
    assert isinstance(state, dict) and state, "the state is no object with members"
    role = state.get("role", "")
    assert isinstance(role, str) and len(role) <= 14, "the role is no short text"
    check_value(state)


def check_store(store: str) -> None:
    lines = map(json.loads, Path(store, "latest/states.jsonl").read_bytes().splitlines())
    states = [line["state"] for line in lines if "state" in line]
    if not states:
        sys.exit(f"{store}: no node has reported a state")
    for state in states:
        try:
            check_state(state)
        except AssertionError as error:
            sys.exit(f"{store}: {error}: {json.dumps(state)}")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        check_store(argument)
