"""Tells eddy each line that the user's code runs, and what that line changes (harness/source/probe.h).

It calls the C library without releasing the interpreter's lock, so threads switch exactly as they do without it.
"""
from __future__ import annotations

import ctypes
import json
import opcode
import os
import re
import sys
from _thread import get_ident
from types import CodeType, FrameType, ModuleType

import python_state

TYPE_CHECKING = False  # importing typing would slow down each start
if TYPE_CHECKING:
    from typing import Any

EDDY = 0x7EDD0000
REPEATS = 32  # EXECUTION_REPEATS
FRAMES = 12  # EXECUTION_FRAMES
WATCH_SENDS = 2  # as in execution.h
HOT = 200  # runs of a line, for trace_once()
VALUE_CHARACTERS = 60
STATE_ITEMS = 3000  # after so many in one epoch, a line gets no reading of the variables
RESTING_ITEMS = 20000  # nor does the place where a step may end
CO_COROUTINE = 0x80
LIBRARY = os.path.dirname(os.__file__) + os.sep
NAME = re.compile(r"(?<![\w.'\"])[^\W\d]\w*(?:\.\w+)*")
AWAITING = ("LOAD_CONST", "YIELD_VALUE", "RESUME")  # where a coroutine rests: before 3.11, since then, and in 3.13
COMPREHENSIONS = ("<listcomp>", "<setcomp>", "<dictcomp>", "<genexpr>")

libc = ctypes.PyDLL(None)
epoch = ctypes.c_uint64()  # eddy sets it
counted_epoch = 0
counts: dict[tuple[CodeType, int], int] = {}
told_tasks: set[tuple[int, int]] = set()  # those whose stack eddy knows
sources: dict[str, list[list[str]] | None] = {}  # the names in each line of a file; None: it is not the user's
tasks = 0
has_written = False  # the reply to init
debugger: Any = None


def tell(*event: object) -> int:
    data = json.dumps(event).encode()
    return int(libc.write(EDDY, data, len(data)))


# ---- the user's code


def read_names(path: str) -> list[list[str]] | None:
    if path.startswith(("<", LIBRARY)) or "-packages/" in path or path == __file__:
        return None
    text = ctypes.create_string_buffer(1 << 20)
    descriptor = libc.open(os.fsencode(path), os.O_RDONLY)
    libc.pread(descriptor, text, len(text) - 1, ctypes.c_long(0))  # eddy does not see this call
    libc.close(descriptor)
    python_state.texts[path] = text.value.decode(errors="replace")
    return [NAME.findall(line) for line in python_state.texts[path].split("\n")]


def lines_with_code(code: CodeType) -> set[int]:
    inner = (lines_with_code(c) for c in code.co_consts if isinstance(c, CodeType) and c.co_name not in COMPREHENSIONS)
    return {line for _, _, line in code.co_lines() if line}.union(*inner)


def is_users(code: CodeType) -> bool:
    if code.co_filename not in sources:
        sources[code.co_filename] = read_names(code.co_filename)
        if sources[code.co_filename] and code.co_name == "<module>" and hasattr(code, "co_lines"):  # since 3.10
            tell("code", 0, list(lines_with_code(code)), code.co_filename)
    return sources[code.co_filename] is not None and code.co_name not in COMPREHENSIONS


def place(code: CodeType, line: int) -> tuple[str, int, str, int]:
    return code.co_filename, line, code.co_name, 0 if code.co_name == "<module>" else code.co_firstlineno


def stack(frame: FrameType | None, task: int) -> list[tuple[str, int, str, int]]:
    """The frames of a task end where its event loop begins."""
    frames: list[tuple[str, int, str, int]] = []
    while frame and len(frames) < FRAMES and not (task and frame.f_code.co_filename.endswith("/asyncio/events.py")):
        if is_users(frame.f_code):
            frames.append(place(frame.f_code, frame.f_lineno))
        frame = frame.f_back
    return frames


def current_task() -> int:
    """Numbers the tasks of asyncio from 1."""
    global tasks
    try:
        task = sys.modules["asyncio"].current_task()
        if not hasattr(task, "eddy_number"):
            task.eddy_number = tasks = tasks + 1
        return int(task.eddy_number)
    except (KeyError, AttributeError, RuntimeError):
        return 0


# ---- variables


def names_in(frame: FrameType, line: int) -> list[str]:
    lines = sources[frame.f_code.co_filename] or []
    return lines[line - 1] if 0 < line <= len(lines) else []


def values(frame: FrameType, line: int) -> dict[str, str]:
    """Returns the variables and attributes that a line names, as text. It runs no property."""
    found, local = {}, frame.f_locals
    for name in names_in(frame, line):
        scope, known, value = local if name.split(".")[0] in local else frame.f_globals, [], None
        try:
            for part in name.split("."):
                if part not in scope:
                    break
                known.append(part)
                value = scope[part]
                scope = {} if isinstance(value, ModuleType) else getattr(value, "__dict__", {})
            if known and not callable(value) and not isinstance(value, ModuleType):
                found[".".join(known)] = repr(value)
        except Exception:  # of a __repr__ whose object is not complete yet
            pass
    return found


def shorten(new: str, old: str) -> str:
    """Keeps the part of a long value that has changed."""
    same = len(os.path.commonprefix([new, old]))
    if len(new) > VALUE_CHARACTERS and same > VALUE_CHARACTERS // 2:
        new = new[0] + "..." + new[max(new.rfind(", ", 0, same + 2), same - VALUE_CHARACTERS // 3):]
    return new if len(new) <= VALUE_CHARACTERS else new[:VALUE_CHARACTERS - 3] + "..."


class State:
    """Tells eddy the variables after each line. A large state is only read where a step begins or may end."""

    def __init__(self) -> None:
        self.told: object = None
        self.is_stale = True
        self.epoch = self.items = self.thread = 0

    def read(self, frame: FrameType | None, line: int) -> None:
        tree, items = python_state.read()
        self.items += items
        if self.is_stale or tree != self.told:
            callers = stack(frame.f_back, current_task()) if frame else []
            tell("state", 0, [place(frame.f_code, line), *callers] if frame and line else callers, tree)
        self.told, self.is_stale = tree, False

    def lose(self) -> None:
        if not self.is_stale:
            tell("stale")
        self.is_stale = True

    def follow(self, frame: FrameType, line: int, may_rest: bool) -> None:
        """This line of the frame has just run; 0: its caller's has."""
        is_first = self.epoch != epoch.value
        was_alone, self.thread = self.thread == get_ident(), get_ident()  # or another thread may have made the change
        if is_first:
            self.epoch, self.items = epoch.value, 0
        if epoch.value and self.items < STATE_ITEMS:
            self.read(frame if was_alone else None, line)
            return
        if epoch.value and may_rest and self.items < RESTING_ITEMS:
            self.read(None, 0)
            return
        if is_first and self.is_stale:  # the result of the last step that was watched
            self.read(None, 0)
        self.lose()


state = State()


# ---- pdb


class Console:
    """eddy's own terminal."""

    def write(self, text: str) -> None:
        tell("say", 0, [], text)

    def flush(self) -> None:
        pass

    def readline(self) -> str:
        line = ctypes.create_string_buffer(4096)
        libc.read(EDDY, line, len(line))
        return line.value.decode(errors="replace")


def open_debugger(frame: FrameType) -> None:
    global debugger
    tell("aside")
    import pdb

    class Debugger(pdb.Pdb):
        def set_quit(self) -> None:
            tell("quit")

    console: Any = Console()
    debugger = Debugger(stdin=console, stdout=console, nosigint=True, readrc=False)
    debugger.reset()
    debugger.botframe = frame
    while debugger.botframe.f_back:
        debugger.botframe = debugger.botframe.f_back
    debugger.set_step()
    tell("back")


# ---- tracing


class Call:
    """The trace function of one frame."""

    def __init__(self) -> None:
        self.line = 0  # the one that is running, if it is watched
        self.before: dict[str, str] = {}
        self.is_raising = False
        self.last_line = 0  # the same, also if it is not watched
        self.is_lasting = not has_written

    def may_rest(self, frame: FrameType, event: str) -> bool:
        """Returns whether a main loop begins its next pass, or the user's code returns to a library."""
        if event == "line":
            return self.is_lasting and frame.f_lineno <= self.last_line
        return event == "return" and not (frame.f_back and is_users(frame.f_back.f_code))

    def end_line(self, frame: FrameType, task: int) -> None:
        changes = [f"{name} = {shorten(value, self.before.get(name, ''))}"
                   for name, value in values(frame, self.line).items()
                   if value != self.before.get(name) and not (value[:1] == "<" and " at 0x" in value)]
        if changes:
            tell("set", task, [place(frame.f_code, self.line)], ", ".join(changes))
        self.line = 0

    def begin_line(self, frame: FrameType, task: int) -> None:
        global counted_epoch
        if counted_epoch != epoch.value:
            counted_epoch = epoch.value
            counts.clear()
        key = frame.f_code, frame.f_lineno
        counts[key] = counts.get(key, 0) + 1
        if counts[key] == REPEATS + 1:
            tell("set", task, [place(frame.f_code, frame.f_lineno)], "")
        if counts[key] > REPEATS:
            forget_stack(task)
            return
        self.line, self.before = frame.f_lineno, values(frame, frame.f_lineno)
        told_tasks.add((get_ident(), task))
        if tell("line", task, stack(frame, task)) == 1:
            open_debugger(frame)

    def is_awaiting(self, frame: FrameType) -> bool:
        instruction = opcode.opname[frame.f_code.co_code[frame.f_lasti]]
        return bool(frame.f_code.co_flags & CO_COROUTINE) and not self.is_raising and instruction in AWAITING

    def observe(self, frame: FrameType, event: str, task: int) -> None:
        if event == "line" and frame.f_lineno < self.line and "with" in names_in(frame, frame.f_lineno)[:2]:
            return  # it only leaves that block
        if event == "line" or (event == "return" and not self.is_awaiting(frame)):
            was_watched = self.line != 0
            if was_watched:
                self.end_line(frame, task)
            if event == "line":
                self.begin_line(frame, task)
            elif was_watched:
                callers = stack(frame.f_back, task)
                tell("at" if callers else "end", task, callers)

    def __call__(self, frame: FrameType, event: str, argument: Any) -> Call:
        if not debugger and event != "call":
            state.follow(frame, self.last_line, self.may_rest(frame, event))
        if event == "line":
            self.last_line = frame.f_lineno
        elif event == "return" and not self.is_awaiting(frame):
            python_state.note_return(frame)
        if not debugger and epoch.value:
            self.observe(frame, event, current_task())
        elif not debugger:
            self.line = 0
            if told_tasks:
                forget_stack(current_task())
        self.is_raising = event == "exception" and argument[0] is not StopIteration
        if debugger:
            tell("aside")
            debugger.trace_dispatch(frame, event, argument)
            tell("back")
        return self


def forget_stack(task: int) -> None:
    """A task that goes on unwatched no longer stands where eddy has last seen it."""
    if (get_ident(), task) in told_tasks:
        told_tasks.remove((get_ident(), task))
        tell("at", task, [])


def follow_threads(frame: FrameType, function: Any) -> None:
    if frame.f_code.co_name == "start" and frame.f_globals.get("__name__") == "threading":
        frame.f_globals["settrace"](function)


def trace(frame: FrameType, event: str, argument: object) -> Any:
    """A coroutine that is resumed keeps its Call."""
    follow_threads(frame, trace)
    if not is_users(frame.f_code):
        return None
    python_state.note_call(frame, not has_written)
    return (frame.f_trace or Call())(frame, event, argument)


def trace_once(frame: FrameType, event: str, argument: object) -> Any:
    """Tells each line only when it first runs, and leaves a frame alone in which one line has run very often."""
    if event == "call":
        follow_threads(frame, trace_once)
        return trace_once if is_users(frame.f_code) else None
    key = frame.f_code, frame.f_lineno
    counts[key] = counts.get(key, 0) + (event == "line")
    if counts[key] == 1 and event == "line":
        tell("ran", current_task(), [place(*key)])
    elif counts[key] > HOT:
        frame.f_trace_lines = False
    return trace_once


def observe_stdout(stdout: Any) -> None:
    """By the time that a buffer is flushed, the handler may have returned."""
    write = stdout.write

    def observed_write(text: str) -> object:
        global has_written
        has_written = True
        if epoch.value and isinstance(text, str):
            tell("print", current_task(), stack(sys._getframe(), current_task()), text)
        return write(text)

    stdout.write = observed_write


def begin() -> None:
    tell("epoch", ctypes.addressof(epoch), [])
    observe_stdout(sys.stdout)
    sys.settrace(trace_once if tell("detail") == WATCH_SENDS else trace)
