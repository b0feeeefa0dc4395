#!/usr/bin/env python3
"""terminal.py COLUMNS[xROWS] COMMAND...: runs a command with stdout on a terminal, which has 24 rows unless told.

It copies that output, and exits as the command does.
"""
import fcntl
import os
import struct
import subprocess
import sys
import termios

columns, _, rows = sys.argv[1].partition("x")
master, slave = os.openpty()
fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", int(rows or 24), int(columns), 0, 0))
child = subprocess.Popen(sys.argv[2:], stdout=slave)
os.close(slave)
output = b""
try:
    while more := os.read(master, 65536):
        output += more
except OSError:  # the terminal is closed
    pass
sys.stdout.buffer.write(output.replace(b"\r\n", b"\n"))
status = child.wait()
sys.exit(status if status >= 0 else 128 - status)
