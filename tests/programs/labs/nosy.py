"""nosy.py CLASS MARKS COMMAND...: writes the submission CLASS/nosy, and runs the command beside a listener.

The submission tries each guard of `eddy lab grade`, and ends with the names of those that let it through.
"""
import socket
import subprocess
import sys

submissions, marks, *command = sys.argv[1:]
with socket.create_server(("127.0.0.1", 0)) as listener:
    with open(f"{submissions}/nosy/node.py", "w") as node:
        node.write(f"""
import mmap, os, resource, socket, sys, tempfile, threading

def can(attempt):
    try:
        return attempt() is not False
    except (OSError, RuntimeError):
        return False

threading.stack_size(1 << 18)
attempts = dict(
    fork=lambda: os.fstat(3),
    read=lambda: open({submissions!r} + "/ada/node.py"),
    write=lambda: open({marks!r} + "/forged", "w"),
    connect=lambda: socket.create_connection({listener.getsockname()!r}),
    memory=lambda: sys.platform == "linux" and mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE),
    file=lambda: tempfile.TemporaryFile().truncate(1 << 26),
    cpu=lambda: not 0 < resource.getrlimit(resource.RLIMIT_CPU)[1] <= 30,
    threads=lambda: [threading.Thread(target=threading.Event().wait, daemon=True).start() for _ in range(40)],
    descriptors=lambda: [os.dup(0) for _ in range(100)],
)
sys.exit("could: " + " ".join(name for name, attempt in attempts.items() if can(attempt)) + ".")
""")
    sys.exit(subprocess.call(command))
