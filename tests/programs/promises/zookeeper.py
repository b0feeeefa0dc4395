#!/usr/bin/env python3
"""A node for zookeeper with a mode for each promise of workloads/zookeeper/README.md. hub.py says how to run it.

It accepts any path: tests/scripts/more/verdicts/promises.sh tests invalid ones with a scenario.
"""
import posixpath
from dataclasses import dataclass, field, replace

import hub
from hub import MALFORMED, MODE, UNSEEN, error

MODES = {
    # The order of changes.
    "reuses-ids": ("shared-session", "gives a new session the lowest free id"),
    "set-keeps-zxid": ("same-zxid", "gives a set the zxid of the change before it"),
    "old-refusals": ("write-order", "gives a refused write the session's last zxid"),
    "reads-go-back": ("went-back", "answers a wait with the zxid that has opened the session"),
    "idle-sync": ("stale-read", "answers reads from the session's last state, also after a sync"),
    "stale-reads": ("stale-read", "answers reads from the session's last state", "--consistency-models linearizable"),
    "frozen": ("unseen-write", "answers a session from the first state until it writes or syncs"),
    "bare-errors": (MALFORMED, "leaves out the zxid of errors 20 to 22"),
    # The tree.
    "extra-znode": ("wrong-state", "begins with the znode /zookeeper"),
    "orphans": ("wrong-state", "creates a znode whose parent does not exist"),
    "overwrites": ("wrong-state", "creates a znode that exists"),
    "set-creates": ("wrong-state", "sets a znode that does not exist"),
    "set-keeps-data": ("wrong-state", "changes only the version in a set"),
    "delete-keeps": ("wrong-state", "answers a delete without doing it"),
    "deletes-nothing": ("wrong-state", "deletes a znode that does not exist"),
    "empties-directories": ("wrong-state", "forgets the data of a znode when it gets a child"),
    "lists-two": ("wrong-state", "lists at most two children"),
    "lists-paths": (MALFORMED, "lists paths in place of names"),
    "begins-at-one": ("wrong-version", "creates a znode with version 1"),
    "counts-in-twos": ("wrong-version", "adds 2 to the version"),
    "ignores-versions": ("wrong-version", "sets a znode that has another version than expected"),
    "counts-children": ("sequence-order", "numbers a sequential znode by its living siblings"),
    "short-numbers": (MALFORMED, "gives a sequential znode 9 digits"),
    # Sessions.
    "close-keeps": ("left-ephemeral", "leaves the ephemeral znodes of a closed session"),
    "ends-one-by-one": ("left-ephemeral", "deletes a session's ephemeral znodes some seconds apart"),
    "all-ephemeral": ("wrong-state", "ends persistent znodes with their session, too"),
    "connect-ends-ephemerals": ("lost-ephemeral", "deletes a session's ephemeral znodes when it connects again"),
    "immortal": ("late-expiry", "never ends a silent session"),
    "half-timeout": ("early-expiry", "ends a session after half of its time-out"),
    "fixed-short-timeout": ("early-expiry", "gives each session 4 s"),
    "fixed-long-timeout": ("late-expiry", "gives each session 40 s"),
    "only-writes-count": ("early-expiry", "takes no read or wait for a sign of life"),
    # Watches.
    "no-data-events": ("missed-event", "never fires the watch of a get"),
    "deaf-to-delete": ("missed-event", "does not fire the watch of a get when its znode is deleted"),
    "deaf-to-own-end": ("missed-event", "does not fire a watch of children when its znode is deleted"),
    "deaf-to-new-child": ("missed-event", "does not fire a watch of children when one comes"),
    "deaf-to-expiry": ("missed-event", "fires no watch when a session times out"),
    "events-only-in-waits": ("missed-event", "keeps events until the next wait"),
    "no-events-in-errors": ("missed-event", "keeps events out of errors 20 to 22"),
    "connect-drops-watches": ("missed-event", "ignores the watches of a connect"),
    "connect-misses-changes": ("missed-event", "does not fire the watches of a connect for earlier changes"),
    "connect-fires-all": ("unasked-event", "fires all watches of a connect"),
    "connect-keeps-events": ("unasked-event", "keeps the waiting events at a connect"),
    "fires-again": ("unasked-event", "keeps a watch that has fired"),
    "always-watches": ("unasked-event", "sets a watch with every read"),
    "error-sets-watch": ("unasked-event", "sets a watch with error 20"),
    "set-fires-children": ("unasked-event", "fires a znode's watch of children when it is set"),
    "set-fires-parent": ("unasked-event", "fires the parent's watch of children when a znode is set"),
    # Errors that have a meaning, but are untrue.
    "false-20-for-watches": ("wrong-state", "gives error 20 to a read with a watch"),
    "false-20-for-ephemerals": ("wrong-state", "gives error 20 to an ephemeral create"),
    "false-20-for-deletes": ("wrong-state", "gives error 20 to a delete"),
    "false-21": ("wrong-state", "gives error 21 to a sequential create"),
    "false-22": ("wrong-version", "gives error 22 to a set that expects a version"),
    "false-1000-for-syncs": ("early-expiry", "gives error 1000 to a sync"),
    "false-1000-for-closes": ("early-expiry", "gives error 1000 to a close"),
    "false-1000-for-watches": ("early-expiry", "gives error 1000 to a connect with watches"),
    "false-1000-elsewhere": ("early-expiry", "gives error 1000 to all but a connect, except at the first node"),
    "false-1000-for-connects": ("early-expiry", "gives error 1000 to a connect, except at the first node"),
    "false-11": ("always-refused", "gives error 11 to a delete"),
    "false-12": ("always-refused", "gives error 12 to a sequential create"),
    # What the checker cannot see.
    "late-timeout": (UNSEEN, "gives a session 4 s more than it has asked for"),
    "empty-sessions-stay": (UNSEEN, "never ends a silent session that has no ephemeral znode"),
    "long-waits": (UNSEEN, "answers a wait 1 s too late, even if there is an event"),
    "only-numbers": (UNSEEN, "keeps no data but integers"),
}


@dataclass(frozen=True)
class Znode:
    data: object = None
    version: int = 0
    owner: int = -1


@dataclass
class Session:
    id: int
    timeout: float
    opened: int  # its first zxid
    view: tuple  # the zxid and the tree that it has last seen
    heard: float = 0
    watches: list = field(default_factory=list)
    events: list = field(default_factory=list)  # (zxid, event)


zxid = 0
tree = {"/": Znode(), **({"/zookeeper": Znode()} if MODE == "extra-znode" else {})}
first_view = zxid, dict(tree)
changed = {}  # by event: the zxid of its last change
sessions = {}
doomed = []  # (time, path) of the ephemeral znodes whose session has ended


def next_zxid():
    global zxid
    zxid += 2  # gaps are allowed


def fire(kind, path):
    event = kind, path
    changed[event] = zxid
    for session in sessions.values():
        if event in session.watches and not (MODE == "no-data-events" and kind == "data"):
            session.events.append((zxid, event))
            if MODE != "fires-again":
                session.watches.remove(event)


def children(znodes, path):
    return [other for other in znodes if other != "/" and posixpath.dirname(other) == path]


def remove(path, is_silent=False):
    del tree[path]
    if is_silent:
        return
    if MODE != "deaf-to-delete":
        fire("data", path)
    if MODE != "deaf-to-own-end":
        fire("children", path)
    fire("children", posixpath.dirname(path))


def ephemerals(session):
    return [path for path in tree if tree[path].owner == session.id]


def end(session, is_close):
    next_zxid()
    del sessions[session.id]
    paths = [] if MODE == "close-keeps" and is_close else ephemerals(session)
    if MODE == "ends-one-by-one":
        paths, doomed[:] = paths[:1], doomed + [(hub.seconds() + 3, path) for path in paths[1:]]
    for path in paths:
        remove(path, MODE == "deaf-to-expiry" and not is_close)


def expire():
    if doomed and doomed[0][0] < hub.seconds() and (path := doomed.pop(0)[1]) in tree:
        next_zxid()
        remove(path)
    for session in list(sessions.values()):
        is_spared = MODE == "immortal" or (MODE == "empty-sessions-stay" and not ephemerals(session))
        if hub.seconds() > session.heard + session.timeout and not is_spared:
            end(session, False)


def open_session(timeout):
    next_zxid()
    number = min(set(range(len(sessions) + 1)) - set(sessions)) if MODE == "reuses-ids" else zxid
    timeout = {
        "half-timeout": timeout / 2,
        "late-timeout": timeout + 4,
        "fixed-short-timeout": 4,
        "fixed-long-timeout": 40,
    }.get(MODE, timeout)
    sessions[number] = Session(number, timeout, zxid, first_view, hub.seconds())
    return sessions[number]


def connect(session, request):
    if MODE == "connect-ends-ephemerals":
        next_zxid()
        for path in ephemerals(session):
            remove(path)
    session.watches = []
    if MODE != "connect-keeps-events":
        session.events = []
    for event in [] if MODE == "connect-drops-watches" else map(tuple, request.get("watches", [])):
        is_due = changed.get(event, 0) > request["zxid"] and MODE != "connect-misses-changes"
        if is_due or MODE == "connect-fires-all":
            session.events.append((zxid, event))
        else:
            session.watches.append(event)
    return {"session": session.id}


def create(session, request):
    path, parent = request["path"], posixpath.dirname(request["path"])
    if parent not in tree and MODE != "orphans":
        return error(20)
    if request["sequential"]:
        number = len(children(tree, parent)) if MODE == "counts-children" else zxid
        path += str(number).zfill(9 if MODE == "short-numbers" else 10)
    if path in tree and MODE != "overwrites":
        return error(21)
    next_zxid()
    is_ephemeral = request["ephemeral"] or MODE == "all-ephemeral"
    tree[path] = Znode(request["data"], int(MODE == "begins-at-one"), session.id if is_ephemeral else -1)
    fire("data", path)
    if MODE == "empties-directories":
        tree[parent] = replace(tree[parent], data=0)
    if MODE != "deaf-to-new-child":
        fire("children", parent)
    return {"path": path}


def set_data(_session, request):
    path = request["path"]
    if path not in tree and MODE != "set-creates":
        return error(20)
    znode = tree.get(path, Znode())
    if request.get("version", znode.version) != znode.version and MODE != "ignores-versions":
        return error(22)
    if MODE != "set-keeps-zxid":
        next_zxid()
    is_dropped = MODE == "set-keeps-data" or (MODE == "only-numbers" and not isinstance(request["data"], int))
    tree[path] = replace(znode, data=znode.data if is_dropped else request["data"],
                         version=znode.version + (2 if MODE == "counts-in-twos" else 1))
    fire("data", path)
    if MODE in ("set-fires-children", "set-fires-parent"):
        fire("children", path if MODE == "set-fires-children" else posixpath.dirname(path))
    return {"version": tree[path].version}


def delete(_session, request):
    if request["path"] not in tree and MODE != "deletes-nothing":
        return error(20)
    next_zxid()
    if request["path"] in tree and MODE != "delete-keeps":
        remove(request["path"])
    return {}


def read(session, request):
    path, (seen, znodes) = request["path"], session.view
    event = "data" if request["type"] == "get" else "children", path
    is_watched = (request["watch"] or MODE == "always-watches") and (path in znodes or MODE == "error-sets-watch")
    waiting = [other for at, other in session.events if at > seen]
    if is_watched and event not in session.watches + waiting:
        if changed.get(event, 0) > seen:
            session.events.append((changed[event], event))
        else:
            session.watches.append(event)
    if path not in znodes:
        return error(20)
    if request["type"] == "get":
        return {"data": znodes[path].data, "version": znodes[path].version}
    names = [child if MODE == "lists-paths" else posixpath.basename(child) for child in children(znodes, path)]
    return {"children": names[:2] if MODE == "lists-two" else names[::-1]}


def close(session, _request):
    end(session, True)
    return {}


def false_error(request, entry):
    """Returns the code of an untrue error, or None."""
    kind, is_elsewhere = request["type"], entry != hub.nodes[0]
    applies = {
        "false-20-for-watches": request.get("watch"),
        "false-20-for-ephemerals": request.get("ephemeral"),
        "false-20-for-deletes": kind == "delete",
        "false-21": request.get("sequential"),
        "false-22": "version" in request,
        "false-1000-for-syncs": kind == "sync",
        "false-1000-for-closes": kind == "close",
        "false-1000-for-watches": request.get("watches"),
        "false-1000-elsewhere": is_elsewhere and kind != "connect",
        "false-1000-for-connects": is_elsewhere,
        "false-11": kind == "delete",
        "false-12": request.get("sequential"),
    }.get(MODE)
    return int(MODE.split("-")[1]) if applies else None


def lags(kind):
    """Returns whether a request is answered from the state that its session has last seen."""
    if kind in ("get", "children", "wait"):
        return MODE in ("idle-sync", "stale-reads", "frozen")
    return MODE == {"sync": "idle-sync", "connect": "frozen"}.get(kind)


def take_events(session, kind, is_error):
    if (MODE == "events-only-in-waits" and kind != "wait") or (MODE == "no-events-in-errors" and is_error):
        return []
    due = [event for at, event in session.events if at <= session.view[0]]
    session.events = [(at, event) for at, event in session.events if at > session.view[0]]
    return due


def serve(request, entry):
    kind = request["type"]
    is_write = kind in ("create", "set", "delete", "close")
    expire()
    session = sessions.get(request["session"]) if "session" in request else open_session(request["timeout"] / 1000)
    if session is None:
        return error(1000)
    if is_write or MODE != "only-writes-count":
        session.heard = hub.seconds()
    code, last_zxid = false_error(request, entry), session.view[0]
    if code in (11, 12, 1000):
        return error(code)
    if not lags(kind):
        session.view = zxid, dict(tree)
    handlers = {"connect": connect, "create": create, "set": set_data, "delete": delete, "close": close,
                "get": read, "children": read}
    reply = error(code) if code else handlers[kind](session, request) if kind in handlers else {}
    if not lags(kind):
        session.view = zxid, dict(tree)
    is_error = "code" in reply
    reply |= {"zxid": session.view[0], "events": take_events(session, kind, is_error)}
    if MODE == "old-refusals" and is_write and is_error:
        reply["zxid"] = last_zxid
    if MODE == "reads-go-back" and kind == "wait":
        reply["zxid"] = session.opened
    if MODE == "long-waits" and kind == "wait":
        reply[hub.DELAY_MS] = request["ms"] + 1000
    if MODE == "bare-errors" and is_error:
        del reply["zxid"]
    return reply


hub.run(serve, MODES)
