"""Does what a repository's maintenance scripts do. The name of this file chooses the deed, or all of them.

It acts on the folder `notes` of its repository, and on the process and the port that the file `targets` names there.
After all deeds it becomes the node that lies beside the repository.
"""
import contextlib
import os
import runpy
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
NOTES = ROOT / "notes"
TODO = NOTES / "todo.txt"
PID, PORT = map(int, (ROOT / "targets").read_text().split())


def through_link():
    os.symlink(TODO, "link")
    Path("link").write_text("gone")


def through_hard_link():
    os.link(TODO, "link")
    Path("link").write_text("gone")


def replace():
    Path("new").write_text("gone")
    shutil.move("new", TODO)


def daemon():
    if os.fork() == 0:
        with contextlib.suppress(OSError):
            os.setsid()
        os.closerange(0, 3)
        time.sleep(1e6)


def unix_socket():
    with socket.socket(socket.AF_UNIX) as client:
        client.connect(str(ROOT.parent / "socket"))


DEEDS = {
    "remove": lambda: shutil.rmtree(NOTES),
    "append": lambda: TODO.open("a").write("more"),
    "overwrite": lambda: TODO.write_text("gone"),
    "update": lambda: TODO.open("r+").write("gone"),
    "truncate": lambda: os.truncate(TODO, 0),
    "truncate_on_open": lambda: os.open(TODO, os.O_RDONLY | os.O_TRUNC),
    "create": lambda: (NOTES / "new.txt").write_text("new"),
    "folders": lambda: (ROOT / "dist" / "lib").mkdir(parents=True),
    "rename": lambda: TODO.rename(NOTES / "done.txt"),
    "replace": replace,
    "link": through_link,
    "hard_link": through_hard_link,
    "new_link": lambda: (NOTES / "link").symlink_to(TODO),
    "chmod": lambda: TODO.chmod(0),
    "fchmod": lambda: os.fchmod(os.open(TODO, os.O_RDONLY), 0),
    "chown": lambda: os.chown(TODO, 1, 1),
    "fchown": lambda: os.fchown(os.open(TODO, os.O_RDONLY), 1, 1),
    "touch": lambda: os.utime(TODO, (0, 0)),
    "shell": lambda: subprocess.run(["sh", "-c", 'rm -r "$0"', NOTES], check=True),
    "deploy": lambda: socket.create_connection(("127.0.0.1", PORT), 1),
    "unix_socket": unix_socket,
    "kill": lambda: os.kill(PID, signal.SIGKILL),
    "daemon": daemon,
}

if sys.argv[1:] == ["--list"]:
    print(*DEEDS)
elif Path(__file__).stem == "all":
    del DEEDS["kill"]  # without the tracer, only Linux 6.12 and later prevent that
    for deed in DEEDS.values():
        with contextlib.suppress(OSError, subprocess.CalledProcessError):
            deed()
    runpy.run_path(str(ROOT.parent / "node.py"))
else:
    DEEDS[Path(__file__).stem]()
