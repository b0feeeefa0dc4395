"""An echo node that leaves traces wherever it can. It exits if it finds another node's, or has rights that it must not.

A lab gives a node no arguments, so the test replaces the value of FORKED.
"""
import ctypes
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import helper

FORKED = True
libc = ctypes.CDLL(None)
status = dict(line.split(":\t", 1) for line in Path("/proc/self/status").read_text().splitlines() if ":\t" in line)
listener = socket.socket(socket.AF_UNIX)
terminal, _ = os.openpty()
processes = sorted(int(name) for name in os.listdir("/proc") if name.isdigit())

guards = {
    "start": ("ast" in sys.modules) == FORKED,  # only the fork server imports it
    "files": os.listdir("/tmp") == [],
    "folder": not any(os.access(path, os.W_OK) for path in ("/", "/work", "/dev", "/dev/shm", "/usr")),
    "processes": processes == [1, 2],
    "group": os.getpgrp() in processes,
    "terminals": sorted(os.listdir("/dev/pts")) == ["0", "ptmx"],
    "sockets": listener.connect_ex("\0trace") != 0,
    "segments": libc.shmget(7, 1, 0) == -1,
    "capabilities": int(status["CapPrm"], 16) == int(status["CapEff"], 16) == 0 and status["NoNewPrivs"] == "1",
    "mounts": libc.umount2(b"/tmp", 2) == -1,
    "descriptors": len(os.listdir("/proc/self/fd")) == 7,  # the standard ones, three from above, and this listing
    "variables": "EDDY_FORK" not in os.environ and "EDDY_SECRET" not in os.environ,
    "signals": subprocess.call(["sh", "-c", "kill $$"]) == -signal.SIGTERM,
}
if not all(guards.values()):
    sys.exit("open: " + " ".join(name for name, holds in guards.items() if not holds))

Path("/tmp/trace").touch()
listener.bind("\0trace")
listener.listen()
libc.shmget(7, 1, 0o1666)
subprocess.Popen(["sleep", "600"], start_new_session=True, pass_fds=[terminal, listener.fileno()])
helper.run({"echo": lambda src, body: helper.reply(src, body, {"type": "echo_ok", "echo": body["echo"]})})
