#!/usr/bin/env python3
"""A node for text with a mode for each promise of workloads/text/README.md. hub.py says how to run it."""
import hub
from hub import MALFORMED, MODE, UNSEEN, error

MODES = {
    "begins-with-space": ("invented-character", "begins each document with a space"),
    "refuses-after-inserting": ("invented-character", "gives error 14 for some inserts that it has done"),
    "refuses-after-deleting": ("lost-character", "gives error 14 for some deletes that it has done"),
    "one-document": ("repeated-character", "has the same text for all documents"),
    "inserts-twice": ("repeated-character", "does some inserts twice"),
    "counts-from-one": ("misplaced-edit", "takes the index of an insert to count from 1"),
    "wraps-inserts": ("misplaced-edit", "inserts at the beginning if the index is too large"),
    "first-character": ("misplaced-edit", "inserts only the first character of a text"),
    "old-result": ("misplaced-edit", "answers an edit with the text before it"),
    "skips-late-deletes": ("misplaced-edit", "deletes nothing if the index is too large"),
    "wraps-deletes": ("reordered", "deletes the first character if the index is too large"),
    "backspace": ("reordered", "deletes the character before the index"),
    "sorts-reads": ("reordered", "sorts the characters for a read"),
    "deletes-two": ("lost-character", "deletes the next character, too"),
    "claims-empty": ("lost-character", "answers a delete as if the document were empty"),
    "short-results": ("lost-character", "answers a read with the first ten characters"),
    "islands": ("lost-character", "has a text of its own at each node"),
    "forgets-documents": ("lost-character", "keeps only the last document"),
    "feigns-deletes": ("revived-character", "answers a delete without doing it"),
    "keeps-unanswered": ("diverged", "shows an insert without an answer only at the last node, in the end"),
    "null-result": (MALFORMED, "gives null for an empty document"),
    "no-deleted": (MALFORMED, "leaves out `deleted` if the document is empty", "--rate 100"),
    "no-deletes": ("always-refused", "refuses all deletes"),
    "only-appends": ("refused-request", "refuses an insert that is not at the end"),
    "no-final-reads": ("unknown", "refuses reads once the edits have ended"),
    "counts-bytes": (UNSEEN, "takes the index of an insert to count bytes of UTF-8"),
    "unanswered-deletes-first": (UNSEEN, "deletes the first character once, and gives error 0"),
}
documents = {}
unanswered = {}  # by document: the text of an insert
done = {"insert": 0, "delete": 0, "read": 0}
edited_at = 0


def insert(old, index, text):
    if MODE == "counts-from-one":
        index = max(index - 1, 0)
    if MODE == "wraps-inserts" and index > len(old):
        index = 0
    if MODE == "counts-bytes":
        index = len(old.encode()[:index].decode(errors="ignore"))
    if MODE == "first-character":
        text = text[0]
    if MODE == "inserts-twice" and done["insert"] % 10 == 0:
        text *= 2
    return old[:index] + text + old[index:]


def delete(old, index):
    """Returns the new text, and the deleted character."""
    if index >= len(old):
        index = {"skips-late-deletes": index, "wraps-deletes": 0}.get(MODE, max(len(old) - 1, 0))
    if MODE == "backspace":
        index = max(index - 1, 0)
    return old[:index] + old[index + (2 if MODE == "deletes-two" else 1):], old[index:index + 1]


def read(name, text, entry):
    is_final = hub.seconds() > edited_at + 9
    if MODE == "no-final-reads" and is_final:
        return error(14)
    if is_final and entry == hub.nodes[-1]:
        text += unanswered.get(name, "")
    return {"result": {
        "sorts-reads": "".join(sorted(text)),
        "short-results": text[:10],
        "null-result": text or None,
    }.get(MODE, text)}


def serve(request, entry):
    global edited_at
    kind = request["type"]
    name = {"one-document": "", "islands": (entry, request["doc"])}.get(MODE, request["doc"])
    old = documents.get(name, " " if MODE == "begins-with-space" else "")
    done[kind] += 1
    if kind == "read":
        return read(name, old, entry)
    edited_at = hub.seconds()
    if kind == "insert":
        if MODE == "keeps-unanswered" and name not in unanswered:
            unanswered[name] = request["text"]
            return error(0)
        if MODE == "only-appends" and request["index"] < len(old):
            return error(13)
        new, reply = insert(old, request["index"], request["text"]), {}
    else:
        if MODE == "no-deletes":
            return error(14)
        if MODE == "claims-empty":
            return {"result": "", "deleted": ""}
        if MODE == "unanswered-deletes-first" and done[kind] == 5:
            documents[name] = old[1:]
            return error(0)
        new, deleted = delete(old, request["index"])
        reply = {} if MODE == "no-deleted" and not old else {"deleted": deleted}
    if MODE == "forgets-documents":
        documents.clear()
    documents[name] = old if MODE == "feigns-deletes" and kind == "delete" else new
    if MODE == {"insert": "refuses-after-inserting", "delete": "refuses-after-deleting"}[kind] and done[kind] % 10 == 0:
        return error(14)
    return {"result": old if MODE == "old-result" else new, **reply}


hub.run(serve, MODES)
