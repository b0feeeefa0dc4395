"""Plays the simulator's part for helper.py under `eddy test` and Maelstrom, with the real clock and a real file."""
import json, os, select, sys, time
from typing import Any, Iterator, Optional

# Nodes start side by side, and Maelstrom cuts a node off if it writes to one that is not there yet. So a node's first
# messages wait until somebody has written to it, or for this long. When eddy restarts a node, all others exist.
STARTUP_MS = 0 if "EDDY_RESTARTED" in os.environ else 2000


def now_ms() -> int:
    return time.monotonic_ns() // 1_000_000


def sync(path: str) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


class Disk:
    """The records of one node: a file with a line of JSON for each."""

    def __init__(self, folder: str, node: str) -> None:
        self.folder, self.path = folder, os.path.join(folder, f"{node}.jsonl")

    def load(self) -> list[Any]:
        """Returns the records. They are written anew, since the last process may have died before its sync."""
        os.makedirs(self.folder, exist_ok=True)
        sync(os.path.join(self.folder, ".."))
        with open(self.path, "a+", errors="replace") as file:
            file.seek(0)
            lines = file.read().split("\n")[:-1]  # a line without its end was never promised to anybody
        records = []
        for number, line in enumerate(lines, 1):
            try:
                records.append(json.loads(line))
            except ValueError:
                sys.exit(f"{self.path}: line {number} is damaged: mend it, or take a new --data-dir")
        self.replace(lines)
        return records

    def append(self, lines: list[str]) -> None:
        self._write(self.path, "a", lines)

    def replace(self, lines: list[str]) -> None:
        self._write(self.path + ".new", "w", lines)
        os.replace(self.path + ".new", self.path)
        sync(self.folder)

    @staticmethod
    def _write(path: str, mode: str, lines: list[str]) -> None:
        with open(path, mode) as file:
            file.writelines(line + "\n" for line in lines)
            file.flush()
            os.fsync(file.fileno())


class Host:
    """Makes turns of the messages on stdin, and does what the lines of a turn say."""

    def __init__(self, arguments: list[str]) -> None:
        words = [part for word in arguments for part in (word.split("=", 1) if word[:2] == "--" else [word])] + [""]
        self.folder = words[words.index("--data-dir") + 1] if "--data-dir" in words else None
        if self.folder == "":
            sys.exit("--data-dir needs the name of a folder")
        self.stdout = sys.stdout
        self.disk: Optional[Disk] = None
        self.due: Optional[int] = None  # of the next timer
        self.starting_until: Optional[int] = None
        self.held: list[str] = []  # the messages that wait until then
        self.lines: list[str] = []  # of this turn

    def turns(self) -> Iterator[dict[str, Any]]:
        for turn in self._messages():
            body = turn.get("body", {})
            if body.get("type") == "init":
                self.disk = Disk(self.folder, body["node_id"]) if self.folder else None
                turn.update(stored=self.disk.load() if self.disk else [], watched=True)
                self.starting_until = now_ms() + STARTUP_MS if STARTUP_MS else None
            elif body or now_ms() >= (self.starting_until or 0):
                self.starting_until = None
            yield {**turn, "now": now_ms(), "wall": time.time_ns() // 1_000_000}

    def _messages(self) -> Iterator[dict[str, Any]]:
        """Yields each message, and an empty one when a time has come."""
        unread = bytearray()
        while True:
            times = [due for due in (self.due, self.starting_until) if due is not None]
            if not select.select([0], [], [], max(min(times) - now_ms(), 0) / 1000 if times else None)[0]:
                yield {}
            elif not (chunk := os.read(0, 1 << 16)):
                return
            else:
                unread += chunk
                if b"\n" in chunk:
                    *lines, unread = unread.split(b"\n")
                    yield from (json.loads(line) for line in lines if line.strip())

    def write(self, line: str) -> None:
        self.lines.append(line)

    def flush(self) -> None:
        """Ends a turn: first its records reach the disk, then its claims the log, and then its messages leave."""
        records: list[str] = []
        claims, messages, replaces = [], [], False
        for line in self.lines:
            word, _, rest = line.rstrip("\n").partition(" ")
            if word == "store":
                records.append(rest)
            elif word == "replace":
                records, replaces = [json.dumps(record, separators=(",", ":")) for record in json.loads(rest)], True
            elif word == "done":
                self.due = int(rest) if rest else None
            elif word.startswith("@"):
                claims.append(line)
            elif self.starting_until is not None and not json.loads(line)["dest"].startswith("c"):
                self.held.append(line)
            else:
                messages.append(line)
        self.lines = []
        if self.disk and replaces:
            self.disk.replace(records)
        elif self.disk and records:
            self.disk.append(records)
        if self.starting_until is None:
            messages, self.held = self.held + messages, []
        sys.stderr.writelines(claims)
        self.stdout.writelines(messages)
        self.stdout.flush()
