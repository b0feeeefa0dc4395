#!/usr/bin/env python3
"""unreached.py COMMAND...: gives a command a port as its last argument, and listens there for TCP and UDP. Ends with
the command's status, or with 1 if anything has arrived."""
import select
import socket
import subprocess
import sys

while True:
    tcp, udp = socket.create_server(("127.0.0.1", 0)), socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    try:
        udp.bind(tcp.getsockname())
        break
    except OSError:
        continue
status = subprocess.call(sys.argv[1:] + [str(tcp.getsockname()[1])])
sys.exit("it was reached" if select.select([tcp, udp], [], [], 0)[0] else status)
