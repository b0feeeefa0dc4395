#!/usr/bin/env python3
"""terminal.py COLUMNS COMMAND...: runs a command with stdout on a terminal, copies that output, and exits as it does."""
import fcntl
import os
import struct
import subprocess
import sys
import termios

master, slave = os.openpty()
fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", 24, int(sys.argv[1]), 0, 0))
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
