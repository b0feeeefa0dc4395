"""Describes the variables of the user's program as a tree (harness/source/state/datum.h).

They are the globals of its modules, and the locals of the functions that have run since its start, such as main(). No
code of the program runs for that: no property, no __repr__ and no __iter__.
"""
from __future__ import annotations

import ast
import os
import sys
from collections import OrderedDict, deque
from itertools import islice
from types import FrameType, FunctionType, MemberDescriptorType, MethodType, ModuleType

TYPE_CHECKING = False  # importing typing would slow down each start
if TYPE_CHECKING:
    from typing import Any, Iterable, Iterator

DEPTH_MAX = 16  # DATUM_DEPTH_MAX
ITEMS_MAX = 5000
TEXT_MAX = 2000
PLAIN = (type(None), bool, int, float, complex)
COLLECTIONS: dict[Any, str] = {dict: "map", list: "list", tuple: "list", deque: "list", set: "set", frozenset: "set"}
# Their objects hold nothing of an algorithm.
MACHINE_MODULES = {"_io", "_random", "_thread", "argparse", "concurrent", "functools", "io", "logging", "random",
                   "re", "selectors", "socket", "threading", "types", "typing", "__future__"}
MACHINE_CLASSES = {"BoundedSemaphore", "Condition", "Lock", "Semaphore", "StreamReader", "StreamReaderProtocol",
                   "StreamWriter", "Task", "TimerHandle", "_UnixSelectorEventLoop", "_UnixReadPipeTransport"}
# Their objects are plain values, or say all in their repr().
VALUE_MODULES = {"datetime", "decimal", "enum", "fractions", "itertools", "pathlib", "uuid"}

texts: dict[str, str] = {}  # the user's files
modules: dict[str, dict[str, Any]] = {}  # their globals
lasting: list[FrameType] = []
temporaries: dict[str, dict[str, set[str]]] = {}  # by files, and by the names of functions


# ---- variables that only serve one pass of a main loop


def names_of(node: ast.AST | None, kind: type) -> set[str]:
    return {n.id for n in ast.walk(node) if isinstance(n, ast.Name) and isinstance(n.ctx, kind)} if node else set()


class Scope:
    """Finds the names that a function or module sets only in its loops, and in each pass before it uses them."""

    def __init__(self, body: list[ast.stmt]) -> None:
        self.in_loops: set[str] = set()
        self.kept: set[str] = set()
        self.follow(body, set(), False)

    def note(self, node: ast.AST, known: set[str], in_loop: bool) -> None:
        stored = names_of(node, ast.Store)
        if isinstance(node, ast.AugAssign):
            self.kept |= stored - known
        if in_loop:
            self.kept |= names_of(node, ast.Load) - known
        (self.in_loops if in_loop else self.kept).update(stored)
        known |= stored

    def follow(self, body: list[ast.stmt], known: set[str], in_loop: bool) -> set[str]:
        """Returns the names that are set after these statements."""
        for statement in body:
            if isinstance(statement, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)):
                continue
            if isinstance(statement, ast.If):
                self.note(statement.test, known, in_loop)
                first, second = (self.follow(part, set(known), in_loop) for part in (statement.body, statement.orelse))
                known |= first & second
                continue
            is_loop = isinstance(statement, (ast.For, ast.AsyncFor, ast.While))
            inner = set() if is_loop and not in_loop else known
            if not hasattr(statement, "body"):
                self.note(statement, known, in_loop)
                continue
            for field, value in ast.iter_fields(statement):
                for part in value if isinstance(value, list) else [value]:
                    if field == "handlers":
                        self.follow(part.body, set(inner), in_loop)
                    elif isinstance(part, ast.stmt):
                        self.follow([part], inner, in_loop or is_loop)
                    elif isinstance(part, ast.AST):
                        self.note(part, inner, in_loop or is_loop)
        return known


def find_temporaries(text: str) -> dict[str, set[str]]:
    try:
        tree = ast.parse(text)
    except (SyntaxError, ValueError, RecursionError):
        return {}
    nodes = list(ast.walk(tree))
    shared = {name for node in nodes if isinstance(node, (ast.Global, ast.Nonlocal)) for name in node.names}
    functions = (node for node in nodes if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)))
    scopes = {function.name: Scope(function.body) for function in functions}
    scopes["<module>"] = Scope(tree.body)
    return {name: scope.in_loops - scope.kept - shared for name, scope in scopes.items()}


def is_special(name: object) -> bool:
    return isinstance(name, str) and name[:2] == name[-2:] == "__"


def function_state(value: object) -> dict[str, Any]:
    """Returns the attributes of one of the user's functions, and those of its default arguments that can change."""
    if type(value) is not FunctionType or value.__code__.co_filename not in texts:
        return {}
    code, defaults = value.__code__, value.__defaults__ or ()
    found = dict(zip(code.co_varnames[code.co_argcount - len(defaults):], defaults), **value.__kwdefaults__ or {})
    found = {name: item for name, item in found.items() if isinstance(item, (dict, list, set, deque, bytearray))}
    return {**found, **{name: item for name, item in vars(value).items() if not is_special(name)}}


def is_definition(name: str, value: object) -> bool:
    """Returns whether it is a module, a function under its own name and without state, or somebody else's class."""
    if type(value) is FunctionType:
        return value.__name__ == name and not function_state(value)
    return type(value) is ModuleType or (issubclass(type(value), type) and is_machine(value))


def own_variables(path: str, scope: str, variables: dict[str, Any]) -> Iterator[tuple[str, Any]]:
    if path not in temporaries:
        temporaries[path] = find_temporaries(texts[path])
    passing = temporaries[path].get(scope, set())
    return ((name, value) for name, value in list(variables.items())
            if name not in passing and not is_special(name) and not is_definition(name, value))


def is_helper(path: str) -> bool:
    """The helper of the labs is a library, although it lies in the user's folder."""
    return os.path.basename(path).startswith("helper") and "eddy" in texts.get(path, "").partition("\n")[0]


def note_call(frame: FrameType, is_lasting: bool) -> None:
    path = frame.f_code.co_filename
    if is_helper(path):
        return
    if frame.f_code.co_name == "<module>":
        modules[path] = frame.f_globals
    elif is_lasting and frame not in lasting:
        lasting.append(frame)


def note_return(frame: FrameType) -> None:
    if frame in lasting:
        lasting.remove(frame)


# ---- the tree


def package_of(kind: type) -> str:
    return str(kind.__module__).partition(".")[0]


def is_own_class(kind: type) -> bool:
    return getattr(sys.modules.get(kind.__module__), "__file__", None) in texts


def is_machine(value: object) -> bool:
    kind = type(value)
    if issubclass(kind, (*PLAIN, str, bytes, bytearray, list, tuple, dict, set, frozenset)) or is_own_class(kind):
        return False
    if issubclass(kind, type):
        return not is_own_class(value)  # type: ignore[arg-type]
    if kind is object or kind is ModuleType or (kind.__module__ == "builtins" and callable(value)):
        return True
    if kind.__name__ in ("BytesIO", "Event", "Future", "SimpleNamespace", "StringIO", "_local"):
        return False
    return package_of(kind) in MACHINE_MODULES or (package_of(kind) in ("asyncio", "_asyncio")
                                                   and kind.__name__ in MACHINE_CLASSES)


def attributes(value: object) -> Iterator[tuple[str, Any]] | None:
    """Returns None for an object that hides its contents."""
    if issubclass(type(value), type):
        hides_own = type(value) is not type  # as the classes of enum and abc do behind "_"
        return ((k, v) for k, v in list(vars(value).items()) if not is_special(k) and not (hides_own and k[:1] == "_")
                and (function_state(v) or not hasattr(type(v), "__get__")))
    if type(value) is FunctionType:
        return iter(function_state(value).items())
    if type(value).__module__ in ("_io", "_thread"):
        return None
    found, has_any = {}, False
    for kind in type(value).__mro__:
        for name, slot in vars(kind).items() if "__slots__" in vars(kind) else ():
            has_any = True
            try:
                if isinstance(slot, MemberDescriptorType):
                    found[name] = slot.__get__(value)
            except AttributeError:
                pass
    try:
        found.update(object.__getattribute__(value, "__dict__"))
    except AttributeError:
        if not has_any:
            return None
    return iter(found.items())


class Reader:
    def __init__(self) -> None:
        self.items, self.limit = 0, ITEMS_MAX
        self.later: set[int] = set()  # the objects that are read after the variables
        self.names: dict[int, str] = {}  # of the objects that were met, and of the collections around the present one

    def leaf(self, value: Any) -> str | None:
        kind = type(value)
        if kind in PLAIN or kind is str or kind is bytes or kind is bytearray:
            text = hex(value) if kind is int and value.bit_length() > TEXT_MAX else repr(value)
            return text if len(text) <= TEXT_MAX else f"{text[:TEXT_MAX]}... ({len(text)}, {hash(text):x})"
        if any(base.__module__ == "enum" for base in kind.__mro__):
            return f"{kind.__name__}.{vars(value).get('_name_')}"
        if (kind is range or kind.__module__ in VALUE_MODULES) and " at 0x" not in repr(value):
            return repr(value)
        if kind is tuple and len(value) <= DEPTH_MAX and all(type(item) in (*PLAIN, str) for item in value):
            return repr(value)
        if is_machine(value):
            return f"<{value.__name__ if kind is FunctionType else kind.__name__}>"
        return None

    def hides_variables(self, value: Any) -> bool:
        """Returns whether it is a closure or a method that leads to something which is not read otherwise."""
        if type(value) is MethodType:
            owner = value.__self__
            return is_own_class(type(owner)) and id(owner) not in self.names and id(owner) not in self.later
        if type(value) is not FunctionType or value.__code__.co_filename not in texts:
            return False
        read = {name for frame in lasting for name in frame.f_code.co_cellvars}
        return not read.issuperset(value.__code__.co_freevars) or bool(
            function_state(value) and value.__globals__.get(value.__name__) is not value)

    def key(self, value: object, depth: int) -> str:
        tree = self.read(value, "...", depth)
        return tree if isinstance(tree, str) else words(tree)

    def collect(self, kind: str, items: Iterable[tuple[Any, Any]], name: str, depth: int) -> list[Any]:
        tree: list[Any] = [kind]
        for key, value in items:
            if self.items >= self.limit:
                return [*tree, True]
            if kind == "list":
                tree.append(self.read(value, f"{name}[{key}]", depth))
            elif kind == "set":
                tree.append(self.key(value, depth))
            elif kind == "map":
                key = self.key(key, depth)
                tree += key, self.read(value, f"{name}[{key}]", depth)
            else:  # a large member must leave something for the later ones
                limit, self.limit = self.limit, self.limit - (self.limit - self.items) // 4
                tree += str(key), self.read(value, f"{name}.{key}" if name else str(key), depth)
                self.limit = limit
        return tree

    def read(self, value: Any, name: str, depth: int) -> Any:
        self.items += 1
        kind = type(value)
        is_defined_here = kind is FunctionType and name.rpartition(".")[2] == value.__name__
        text = None if is_defined_here and function_state(value) else self.leaf(value)
        if text is not None:
            return ["opaque", text] if self.hides_variables(value) else text
        if id(value) in self.names:
            return ["reference", id(value), f"<{self.names[id(value)]}>"]
        if depth >= DEPTH_MAX:
            return None
        self.names[id(value)] = name
        members = attributes(value) if kind not in COLLECTIONS else None
        for base, word in COLLECTIONS.items():
            if issubclass(kind, base):
                tree = self.collect(word, list(islice(items_of(value, base), ITEMS_MAX + 1)), name, depth + 1)
                own = self.collect("record", members or (), name, depth + 1) if is_own_class(kind) else []
                del self.names[id(value)]
                return ["record", "", tree, *own[1:]] if own[1:] else tree
        if members is None or issubclass(kind, (*PLAIN, str, bytes)):
            return ["opaque", f"<{kind.__name__}>"]
        return ["object", id(value), self.collect("record", members, name, depth + 1)]


def items_of(value: Any, base: Any) -> Iterable[tuple[Any, Any]]:
    """Returns the items of a collection in its own order, but without calling a method of the user's."""
    if base is not dict:
        return enumerate(base.__iter__(value))
    return OrderedDict.items(value) if isinstance(value, OrderedDict) else dict.items(value)


def words(tree: Any) -> str:
    """Writes a key that is no plain value."""
    if not isinstance(tree, list):
        return tree if isinstance(tree, str) else "..."
    if tree[0] in ("object", "reference"):
        return words(tree[2])
    return f"({', '.join(map(words, tree[1:]))})"


def variables() -> dict[str, Any]:
    found: dict[str, Any] = {}
    for path, scope in modules.items():
        prefix = "" if scope.get("__name__") == "__main__" else f"{scope.get('__name__')}."
        found.update((prefix + name, value) for name, value in own_variables(path, "<module>", scope))
    objects = {id(value) for value in found.values() if not isinstance(value, (*PLAIN, str))}
    for frame in lasting:
        code = frame.f_code
        for name, value in own_variables(code.co_filename, code.co_name, frame.f_locals):
            if id(value) not in objects:
                found[f"{code.co_name}::{name}" if name in found else name] = value
            if not isinstance(value, (*PLAIN, str)):
                objects.add(id(value))
    return found


def owners(found: dict[str, Any]) -> dict[str, Any]:
    """Returns the objects that variables hold only through a method, as after run(Node().handle). They are "self"."""
    held = {id(value) for value in found.values()}
    objects: dict[str, Any] = {}
    for name, value in found.items():
        if type(value) is MethodType and is_own_class(type(value.__self__)) and id(value.__self__) not in held:
            held.add(id(value.__self__))
            objects[f"{name}.__self__" if objects or "self" in found else "self"] = value.__self__
    return objects


def read() -> tuple[Any, int]:
    """Returns the tree, and how many items it has."""
    reader = Reader()
    try:
        found = variables()
        objects = owners(found)
        reader.later = {id(one) for one in objects.values()}
        return reader.collect("record", {**found, **objects}.items(), "", 0), reader.items
    except Exception:  # the program is near the limit of recursion, or an object is not complete yet
        return None, reader.items
