#!/usr/bin/env python3
"""Reads what the page of a cluster says of operations, faults and messages, in Chromium. play-words.sh runs it."""

from __future__ import annotations

import json
import re
import shlex
import sys

from browsers import END
from play_page import Page, labelled, run_in_chromium
from playing import contains, eddy, equal, found, written

KAFKA = ("-w", "kafka", "--node", "kafka-plain", "--node-count", "1", "--rate", "0")


def history(page: Page, selector: str = "li") -> list[str]:
    return [line.strip() for line in page.each(f"#history {selector} .words", "title")]


def test_operations_read_as_words(page: Page) -> None:
    key, large = '"a] $key"', str(2**63 - 1)
    with page.playing(*KAFKA):
        page.ask("n0", "send", key=key, message=large)
        contains(page.text("#actions"), "the client, which forgets its keys")
        page.seek(1)
        page.ask("n0", "assign", keys=f"[{key}]")
        page.seek(2)
        page.ask("n0", "poll")
        page.seek(3)
        equal(history(page, ".ok"), [
            f"n0 ✓ send message {large} to key {key}: offset 0",
            f"n0 ✓ assign the keys [{key}] to the client",
            f"n0 ✓ poll returns for key {key}: message {large} at offset 0",
        ])
        assert "[[" not in page.text("#actions, #lists, #clients")


def test_a_transaction_is_explained_as_it_is_typed(page: Page) -> None:
    with page.playing("-w", "txn-rw-register", "--node", "txn-rw-register-plain", "--node-count", "1", "--rate", "0"):
        for typed, words, refusal in (
            ("[[:w 1 7] [:r 1", "[[:w 1 7] [:r 1", "unexpected end"),
            ("[[:w 1 7] 5]", "writes key 1 = 7, 5", "begins with :r or :w"),
        ):
            page.ask("n0", "txn", typed)
            equal(page.text(".request .dim"), words)
            page.await_text("#message", refusal)
        page.complete("n0", "txn", "[[:w 1 7] [:r 1 nil]]")
        equal(history(page), ["n0 … txn writes key 1 = 7, reads key 1", "n0 ✓ txn writes key 1 = 7, reads key 1 = 7"])


def test_an_invalid_request_is_refused_with_an_example(page: Page) -> None:
    for node, f, fields, reason in (
        ("txn-rw-register-plain", "txn", {"value": "[[:w :x 1]]"}, "not :x. For example: txn [[:r 1 nil] [:w 1 7]]"),
        ("txn-rw-register-plain", "txn", {"value": "[[:append 0 1]]"}, "begins with :r or :w. For example: txn"),
        ("txn-rw-register-plain", "txn", {"value": "[[:w 0 1]] {:final? true}"}, "needs one value"),
        ("echo", "echo", {"value": "{1 2}"}, 'must be a string, not 1. For example: echo "hello"'),
        ("kafka-plain", "assign", {"keys": '["0" "0"]'}, "only once. For example: assign"),
        ("kafka-plain", "send", {"key": "0", "message": "1"}, "in double quotes, not 0. For example: send"),
    ):
        with page.playing("-w", node.removesuffix("-plain"), "--node", node, "--node-count", "1", "--rate", "0"):
            page.ask("n0", f, **fields)
            page.await_text("#message", reason)
            equal(page.events(), [])


def test_each_workload_has_words_for_its_values(page: Page) -> None:
    """Only a result may be a bare vector, such as the elements of a set."""
    operations = """page.session.player.film.history.filter(({ type }) => type === "op")
      .map((op) => describeOperation(page.session.player, op).words)"""
    for node in {node["workload"]: node for node in reversed(json.loads(eddy("list", "--json")))}.values():
        with page.playing(*shlex.split(node["play"])):
            page.seek(5)
            lines = page.browser.run(operations)
            assert lines, node["name"]
            equal([line for line in lines if re.search(r"^… \S+ \[|[\[{]:|\$", line)], [])


def test_only_the_wrong_answer_is_red_and_only_real_faults_end(page: Page) -> None:
    head = "format 2\nrun -w broadcast --node broken:broadcast-once --node-count 2 --nemesis partition\nconclude\n"
    for fault, wrong in (("", []), ("fault 0.1 cut n0 n1\n", ["n1 ✗ read [] (see the verdict)"])):
        with page.playing(written("file", f"{head}{fault}op 0.5 0 broadcast 7\nend 1\n")):
            page.seek(1)
            equal("the partition heals" in history(page), bool(fault))
            page.step_until(lambda: page.browser.run("page.session.player.isOver"))
            page.verdict()
            page.wait()
            equal(history(page, ".wrong"), wrong)
            equal(len(page.each(f"{labelled('clients of n1')} .wrong")), len(wrong))
            assert "n0 ✓ read [7]" in history(page, ".ok")


def test_a_fault_names_its_message(page: Page) -> None:
    flags = "--node-count 2 --latency 100 --rate 0 --time-limit 60".split()
    with page.playing("-w", "broadcast", "--node", "broken:broadcast-once", *flags):
        page.complete("n0", "broadcast", "41")
        page.on_flight("n0 to n1", "Drop")
        words = "the network drops pass {message: 41} from n0 to n1"
        for seconds in (0.5, 30):  # the second film begins after the fault
            page.seek(seconds)
            equal(history(page, ".fault"), [words])
        with page.diagram():
            contains(page.text("#transcript"), words)


def test_the_needs_leave_out_messages_about_other_values(page: Page) -> None:
    """n2 is killed before it passes 41 on. The kill also loses 42 on its way to n2, which gets that from n0 later."""
    head = "format 3\nrun -w broadcast --node broadcast-plain --node-count 3 --latency 100 --seed 1\nconclude\n"
    events = "op 3 2 broadcast 41\nfault 3.001 kill n2\nop 4 0 broadcast 42\nend 6\n"
    with page.playing(written("file", head + events)):
        page.browser.press("#time", END)
        contains(page.verdict(), "<<missing-value value=41>>")
        with page.diagram():
            page.wait("document.querySelector('#needs ol')")
            rows = {row.split()[0]: row for row in (row.lstrip("> ") for row in page.each("#transcript button"))}
            assert any("42" in row and "lost (killed)" in row for row in rows.values()), rows
            contains(page.text("#needs ol"), "n2 is killed")
            equal([link for link in page.each("#needs ol a") if "42]" in rows[link.split()[1]]], [])


def test_a_message_in_the_startup_queue_is_seen_to_wait(page: Page) -> None:
    head = "format 3\nrun -w g-counter --node g-counter-plain --node-count 3 --latency 100 --seed 1\nconclude\n"
    with page.playing(written("file", f"{head}op 0 0 add 2\nend 9\n")):
        for seconds in (1.2, 1.9):  # the second film begins after the message was written
            page.seek(5)
            page.seek(seconds)
            assert "n2 to n1" in page.text("#waits title"), page.text("#waits title")
            assert "waits" in page.browser.sees("#waits .note")
            contains(page.browser.sees("#actions .waiting")[0], "wait for up to 2 s")
        page.seek(2.05)
        equal(page.each("#waits g, #actions .waiting"), [])
        assert "n2 to n1" in page.flights()


def test_the_diagram_notes_the_startup_queue(page: Page) -> None:
    """n2 hears nothing of n1 at first. If it is killed, its queue is lost, and after the restart it sends at once."""
    head = "format 2\nrun -w g-counter --node g-counter-plain --node-count 3 --latency 100 --seed 1\nconclude\n"

    def first_row(events: str) -> str:
        with page.playing(written("file", f"{head}{events}end 4\n")):
            page.browser.press("#time", END)
            with page.diagram():
                return next(row for row in page.each("#transcript button") if "n2 -> n1" in row)

    row = first_row("op 0 0 add 2\n")
    assert 0 < float(found(r"written at (\S+) s, waited in the startup queue", row)) <= 0.6, row
    row = first_row("fault 0.65 kill n2\nfault 0.7 restart n2\n")
    assert "startup queue" not in row, row
    assert 0.7 < float(found(r"(\S+) s +n2 -> n1", row)) <= 1.3, row


if __name__ == "__main__":
    sys.exit(run_in_chromium("words", globals()))
