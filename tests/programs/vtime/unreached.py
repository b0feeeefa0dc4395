#!/usr/bin/env python3
"""unreached.py COMMAND...: gives a command a port and a directory as its last arguments. It listens at that port for TCP
and UDP, and at two Unix sockets there. Ends with the command's status, or with 1 if anything has arrived."""
import select
import socket
import subprocess
import sys
import tempfile

while True:
    tcp, udp = socket.create_server(("127.0.0.1", 0)), socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    try:
        udp.bind(tcp.getsockname())
        break
    except OSError:
        continue
with tempfile.TemporaryDirectory(dir="/tmp") as directory:
    stream = socket.create_server(f"{directory}/stream", family=socket.AF_UNIX)
    datagrams = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    datagrams.bind(f"{directory}/datagrams")
    status = subprocess.call(sys.argv[1:] + [str(tcp.getsockname()[1]), directory])
sys.exit("it was reached" if select.select([tcp, udp, stream, datagrams], [], [], 0)[0] else status)
