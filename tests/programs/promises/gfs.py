#!/usr/bin/env python3
"""A node for gfs with a mode for each promise of workloads/gfs/README.md. hub.py says how to run it."""
import hub
from hub import MALFORMED, MODE, UNSEEN, error

MODES = {
    "same-offset": ("overlap", "gives every record the offset 0"),
    "fills-backwards": ("offset-order", "fills a chunk from its end"),
    "file-offsets": ("missing-record", "counts offsets from the beginning of the file"),
    "straddles": ("damaged-record", "lets a record go on in the next chunk"),
    "lagging-replica": ("missing-record", "leaves the last record out of the third replica"),
    "shifted-replica": ("damaged-record", "has a byte of padding at the beginning of the second replica"),
    "short-reads": ("missing-record", "returns only the first half of a chunk"),
    "forgets-files": ("missing-record", "keeps only the last three files"),
    "false-20": ("missing-record", "gives error 20 for every chunk but the first"),
    "false-20-for-replicas": ("missing-record", "gives error 20 for every replica but the first"),
    "hides-refused": ("refused-record", "writes a few refused records into a chunk of their own"),
    "refuses-after-writing": ("refused-record", "gives error 14 for some records that it has written"),
    "one-file": ("refused-record", "has the same chunks for all files"),
    "empty-files": ("phantom-chunk", "reads a file without appends as an empty chunk"),
    "empty-chunks": ("phantom-chunk", "reads an empty chunk behind the end of a file"),
    "last-chunk": ("phantom-chunk", "reads the last chunk behind the end of a file"),
    "no-server": (MALFORMED, "names a server that is no node"),
    "negative-offset": (MALFORMED, "gives the offset -1"),
    "no-reads": ("always-refused", "refuses all reads"),
    "no-final-reads": ("unknown", "refuses reads once the appends have ended"),
    "one-replica": (UNSEEN, "has a lagging third replica, but gives every read the first"),
    "wrong-server": (UNSEEN, "names the client's node as the server of every replica"),
}
CHUNK_BYTES = 64
REPLICAS = 3
files = {}  # by name: its chunks, each a list of records
appends = 0
appended_at = 0


def append(chunks, record):
    global appends, appended_at
    appends, appended_at = appends + 1, hub.seconds()
    if MODE == "hides-refused" and appends == 50:
        chunks += [[record], []]
        return error(14)
    needed = 1 if MODE == "straddles" else len(record)
    if not chunks or len("".join(chunks[-1])) + needed > CHUNK_BYTES:
        chunks.append([])
    number, offset = len(chunks) - 1, len("".join(chunks[-1]))
    chunks[-1].append(record[:CHUNK_BYTES - offset])
    if offset + len(record) > CHUNK_BYTES:
        chunks.append([record[CHUNK_BYTES - offset:]])
    if MODE == "refuses-after-writing" and appends % 10 == 0:
        return error(14)
    return {"chunk": number, "offset": {
        "same-offset": 0,
        "fills-backwards": CHUNK_BYTES - offset - len(record),
        "file-offsets": number * CHUNK_BYTES + offset,
        "negative-offset": -1,
    }.get(MODE, offset)}


def contents(records, replica):
    if MODE == "fills-backwards":
        return "".join(reversed(records)).rjust(CHUNK_BYTES, ".")
    if MODE in ("lagging-replica", "one-replica") and replica == 2:
        return "".join(records[:-1])
    if MODE == "shifted-replica" and replica == 1:
        return "." + "".join(records)
    if MODE == "short-reads":
        return "".join(records)[:CHUNK_BYTES // 2]
    return "".join(records + records[:replica])  # replicas may differ, and may have duplicates


def read(chunks, number, replica, entry):
    if MODE == "no-reads" or (MODE == "no-final-reads" and hub.seconds() > appended_at + 9):
        return error(14)
    if (MODE == "false-20" and number > 0) or (MODE == "false-20-for-replicas" and replica > 0):
        return error(20)
    if number < len(chunks):
        records = chunks[number]
    elif MODE == ("empty-chunks" if chunks else "empty-files"):
        records = []
    elif MODE == "last-chunk" and chunks:
        records = chunks[-1]
    else:
        return error(20)
    server = {"no-server": "disk", "wrong-server": entry}.get(MODE, hub.nodes[0])
    return {"server": server, "data": contents(records, 0 if MODE == "one-replica" else replica % REPLICAS)}


def serve(request, entry):
    name = "" if MODE == "one-file" else request["file"]
    if request["type"] == "read":
        return read(files.get(name, []), request["chunk"], request["replica"], entry)
    if MODE == "forgets-files" and name not in files and len(files) == 3:
        del files[next(iter(files))]
    return append(files.setdefault(name, []), request["record"])


hub.run(serve, MODES)
