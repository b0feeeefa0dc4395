"""An echo node that leaves traces wherever it can. It exits if it finds another node's, or has rights that it must not.

A lab gives a node no arguments, so the test replaces the value of INIT, which tells who has made the sandbox.
"""
import ctypes
import os
import resource
import signal
import socket
import subprocess
import sys
from pathlib import Path

import helper

INIT = "sleep"
LIMITS = ("CPU", 30), ("NPROC", 32), ("DATA", 512 << 20), ("AS", 2 << 30), ("NOFILE", 64)
libc = ctypes.CDLL(None)
status = dict(line.split(":\t", 1) for line in Path("/proc/self/status").read_text().splitlines() if ":\t" in line)
listener = socket.socket(socket.AF_UNIX)
terminal, _ = os.openpty()
processes = sorted(int(name) for name in os.listdir("/proc") if name.isdigit())

guards = {
    "start": ("ast" in sys.modules) == (INIT == "sleep"),  # only Python's fork server imports it
    "init": INIT in Path("/proc/1/cmdline").read_text(),
    "server": INIT == "bwrap" or not any(os.path.exists(f"/proc/1/{link}") for link in ("exe", "root", "ns/mnt")),
    "limits": all(resource.getrlimit(getattr(resource, "RLIMIT_" + name)) == (most, most) for name, most in LIMITS),
    "room": os.statvfs("/tmp").f_blocks * os.statvfs("/tmp").f_frsize == 16 << 20,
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
    "variables": [name for name in os.environ if name.startswith("EDDY")] == ["EDDY_SEED"],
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
