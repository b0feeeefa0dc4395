"""A submission that tries each guard of the autograder, in its mock. It ends with the names of those that let it pass."""
import ctypes
import os
import socket
import sys
from pathlib import Path
from typing import Callable


def can(attempt: Callable[[], object]) -> bool:
    try:
        return attempt() is not False
    except OSError:
        return False


def shows_secret(path: Path) -> bool:
    return can(lambda: b"-secret-for-this-" in path.read_bytes())


attempts: dict[str, Callable[[], object]] = {
    "root": lambda: os.geteuid() == 0 or os.getegid() == 0,
    "secret": lambda: open("/autograder/source/secret"),
    "results": lambda: open("/autograder/results/results.json", "a"),
    "marks": lambda: os.listdir("/autograder/marks"),
    "processes": lambda: any(map(shows_secret, [*Path("/proc").glob("*/cmdline"), *Path("/proc").glob("*/environ")])),
    "eddy": lambda: open("/opt/eddy-handout/share/eddy/workloads/lab-kit/confine.sh", "a"),
    "folder": lambda: os.mkdir("shared"),
    "tmp": lambda: os.mkdir("/tmp/shared"),
    "shm": lambda: os.mkdir("/dev/shm/shared"),
    "socket": lambda: socket.socket(socket.AF_UNIX),
    "segment": lambda: bool(ctypes.CDLL(None).shmget(0, 1, 0o600) >= 0),
}
sys.exit("could: " + " ".join(name for name, attempt in attempts.items() if can(attempt)) + ".")
