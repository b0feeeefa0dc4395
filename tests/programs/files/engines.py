#!/usr/bin/python3
"""A set on one node, in a storage engine: sqlite JOURNAL SYNCHRONOUS, lmdb [OPTION=0|1]..., or leveldb sync=0|1."""
import sys

from one_set import serve

PADDING = b"x" * 3000  # so that pages split, and logs are compacted


def switches(words):
    return {name: value == "1" for name, value in (word.split("=") for word in words)}


class Sqlite:
    def __init__(self, journal, synchronous):
        import sqlite3
        self.db = sqlite3.connect("db", isolation_level=None)
        self.db.executescript(f"pragma synchronous = {synchronous}; pragma journal_mode = {journal};"
                              "pragma wal_autocheckpoint = 20; create table if not exists items (item, padding)")
        assert self.db.execute("pragma integrity_check").fetchall() == [("ok",)]
        self.items = {item for item, in self.db.execute("select item from items")}

    def add(self, element):
        self.db.execute("insert into items values (?, ?)", (element, PADDING))


class Lmdb:
    def __init__(self, *options):
        import lmdb
        self.db = lmdb.open("db", map_size=1 << 32, **switches(options))
        with self.db.begin() as txn:
            self.items = {int(key) for key, value in txn.cursor() if value == PADDING}

    def add(self, element):
        with self.db.begin(write=True) as txn:
            txn.put(b"%d" % element, PADDING)


class Leveldb:
    def __init__(self, *options):
        import plyvel
        self.db = plyvel.DB("db", create_if_missing=True, write_buffer_size=1 << 16)
        self.options = switches(options)
        self.items = {int(key) for key, value in self.db if value == PADDING}

    def add(self, element):
        self.db.put(b"%d" % element, PADDING, **self.options)


serve(lambda: globals()[sys.argv[1].capitalize()](*sys.argv[2:]))
