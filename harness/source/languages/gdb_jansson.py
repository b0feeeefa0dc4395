"""Lets gdb print jansson's values as JSON. It only reads memory, since a call in the node would change the run."""

import json
import struct
from typing import Any, Iterator, Optional

gdb: Any = __import__("gdb")

OBJECT, ARRAY, STRING, INTEGER, REAL, TRUE, FALSE, NULL = range(8)
WORD = 8
HEAD = 2 * WORD  # the type and the count of references, with which each value begins
VALUE_MAX = 2000  # characters
POINTER_MAX = 200  # fewer, since each line of a backtrace has pointers


def read(address: int, form: str = "Q") -> Any:
    return struct.unpack(form, gdb.selected_inferior().read_memory(address, struct.calcsize(form)))[0]


def quote(address: int, length: int) -> str:
    text: bytes = read(address, f"{min(length, VALUE_MAX)}s") if length > 0 else b""
    return json.dumps(text.decode(errors="replace"))


def key_at(address: int) -> str:
    """From jansson 2.14 on, its length comes before a key."""
    if gdb.convenience_variable("eddy_jansson") >= 0x020E00:
        return quote(address + WORD, read(address))
    return json.dumps(gdb.Value(address).cast(gdb.lookup_type("char").pointer()).string(errors="replace"))


def members(ring: int) -> Iterator[str]:
    """Each link of the ring has two pointers, and then the hash, the value and the key of a member."""
    link = read(ring + WORD)
    while link != ring:
        yield key_at(link + 4 * WORD) + ": "
        yield from pieces(read(link + 3 * WORD))
        link = read(link + WORD)
        yield ", " if link != ring else ""


def pieces(address: int) -> Iterator[str]:
    kind, rest = read(address, "i"), address + HEAD
    if kind == OBJECT:
        yield "{"
        yield from members(rest + 5 * WORD)
        yield "}"
    elif kind == ARRAY:
        yield "["
        for index in range(read(rest + WORD)):
            yield ", " if index > 0 else ""
            yield from pieces(read(read(rest + 2 * WORD) + index * WORD))
        yield "]"
    elif kind == STRING:
        yield quote(read(rest), read(rest + WORD))
    elif kind in (INTEGER, REAL):
        yield str(read(rest, "q" if kind == INTEGER else "d"))
    else:
        yield {TRUE: "true", FALSE: "false", NULL: "null"}[kind]


def text_of(address: int, limit: int) -> str:
    text = ""
    for piece in pieces(address):
        text += piece
        if len(text) > limit:
            return text[:limit] + "..."
    return text


class Printer:
    def __init__(self, text: str) -> None:
        self.text = text

    def to_string(self) -> str:
        return self.text


def printer_for(value: Any) -> Optional[Printer]:
    """Whatever cannot be read as a value is left to gdb."""
    kind = value.type.strip_typedefs()
    is_pointer = kind.code == gdb.TYPE_CODE_PTR
    if (kind.target().strip_typedefs() if is_pointer else kind).tag != "json_t":
        return None
    try:
        if is_pointer:
            return Printer(f"{int(value):#x} {text_of(int(value), POINTER_MAX)}")
        return Printer(f"{text_of(int(value.address), VALUE_MAX)} (refcount {value['refcount']})")
    except (gdb.error, KeyError, OverflowError, RecursionError, TypeError):
        return None


gdb.pretty_printers.append(printer_for)
