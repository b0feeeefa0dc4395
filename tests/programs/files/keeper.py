#!/usr/bin/env python3
"""A set on one node, which keeps it on disk in the way that the first argument names. The second names the file."""
import json
import mmap
import os
import sqlite3
import sys

from one_set import serve

way, path = sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else "set"


def sync_directory():
    fd = os.open(os.path.dirname(path) or ".", os.O_RDONLY)
    os.fsync(fd)
    os.close(fd)


def text_of(file):
    return open(file).read() if os.path.exists(file) else ""


class Journal:
    """A padded line for each element, so that many cross the end of a sector."""

    def __init__(self):
        text = text_of(path)
        text = text.partition("\0")[0]  # a page that never reached the disk
        whole = text if way == "journal-trusts-tail" else text[:text.rfind("\n") + 1]
        self.items = {json.loads(line)[0] for line in whole.splitlines()}
        self.fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | (os.O_DSYNC if way == "journal-dsync" else 0))
        if way == "journal-rewritten":
            os.ftruncate(self.fd, 0)
            os.write(self.fd, whole.encode())
        os.ftruncate(self.fd, len(whole))
        os.fsync(self.fd)
        sync_directory()

    def add(self, element):
        os.write(self.fd, json.dumps([element, "x" * 300]).encode() + b"\n")
        if way == "journal-sync-all":
            os.sync()
        elif way not in ("journal-unsynced", "journal-dsync"):
            os.fdatasync(self.fd)


class Whole:
    """All of the set in a new file, which takes the place of the old one."""

    def __init__(self):
        self.items = set(json.loads(text_of(path) or "[]"))
        sync_directory()

    def add(self, element):
        target = path if way == "whole-in-place" else path + ".new"
        with open(target, "w") as file:
            json.dump(sorted(self.items), file)
            file.flush()
            if way != "whole-unsynced":
                os.fsync(file.fileno())
        if target != path:
            os.rename(target, path)
        if way != "whole-rename-unsynced":
            sync_directory()


class Mapped:
    """A byte for each element."""

    def __init__(self):
        fd = os.open(path, os.O_RDWR | os.O_CREAT)
        if way != "mapped-installed":
            os.ftruncate(fd, 1 << 14)
            os.fsync(fd)
            sync_directory()
        self.map = mmap.mmap(fd, 0)
        self.items = {i for i, byte in enumerate(self.map[:]) if byte}

    def add(self, element):
        self.map[element] = 1
        if way == "mapped":
            self.map.flush()


class Sqlite:
    def __init__(self):
        self.db = sqlite3.connect(path, isolation_level=None)
        pragmas = {"sqlite-wal": "journal_mode = wal", "sqlite-truncate": "journal_mode = truncate",
                   "sqlite-extra": "synchronous = extra", "sqlite-unsynced": "synchronous = off"}
        if way in pragmas:
            self.db.execute("pragma " + pragmas[way])
        self.db.execute("create table if not exists items (item, padding)")
        self.items = {item for item, in self.db.execute("select item from items")}

    def add(self, element):
        self.db.execute("insert into items values (?, ?)", (element, "x" * 300))


serve(globals()[way.split("-")[0].capitalize()])
