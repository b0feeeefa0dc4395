#!/usr/bin/env python3
"""flood.py behind the system calls of Node.js's event loop, for `make bench-count`, which does not depend on Node.js."""
import ctypes
import os
import runpy
import select
import sys
import threading


def lines():
    libc, poller, event, rest = ctypes.CDLL(None), select.epoll(), ctypes.create_string_buffer(16), b""
    poller.register(0, select.EPOLLIN)
    while True:
        if not libc.epoll_pwait(poller.fileno(), event, 1, 0, None):
            libc.epoll_pwait(poller.fileno(), event, 1, -1, None)
        *whole, rest = (rest + (os.read(0, 65536) or sys.exit())).split(b"\n")
        yield from (line.decode() + "\n" for line in whole)


threading.Thread(target=threading.Event().wait, daemon=True).start()  # glibc then makes its calls at other instructions
sys.stdin = lines()
runpy.run_path(os.path.join(os.path.dirname(__file__), "flood.py"))
