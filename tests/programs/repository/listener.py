"""listener.py SOCKET: prints its process id and a port on the loopback, and then a line for each connection."""
import os
import select
import socket
import sys

with socket.create_server(("127.0.0.1", 0)) as tcp, socket.create_server(sys.argv[1], family=socket.AF_UNIX) as unix:
    print(os.getpid(), tcp.getsockname()[1], flush=True)
    while ready := select.select([tcp, unix], [], [], 3600)[0]:
        ready[0].accept()[0].close()
        print("connection", flush=True)
