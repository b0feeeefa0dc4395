"""sandbox.py CPU_SECONDS THREADS TMP_BYTES PROGRAM: a fork server that gives each Python node a sandbox of its own.

confine.sh starts it inside bubblewrap, which hides the host. This server hides the nodes from each other: each
incarnation gets new namespaces, and a new /tmp, /proc and /dev/pts. It then runs the program in the forked
interpreter. For other languages, harness/lab/sandbox_server.h takes the same steps.

Nodes inherit the server's memory. So the server runs no code of the submission, and reads nothing that a node writes.
It exits with the status 1, before it answers eddy, if the system refuses any step.
"""
import ctypes
import os
import resource
import signal
import sys
import types

fork_server = types.ModuleType("fork_server")
exec(os.environ.pop("EDDY_FORK"), vars(fork_server))

NEW_MOUNTS, NEW_UTS, NEW_IPC, NEW_USER, NEW_PID, NEW_NET = 1 << 17, 1 << 26, 1 << 27, 1 << 28, 1 << 29, 1 << 30
NO_SUID, NO_DEV, NO_EXEC = 2, 4, 8

# Importing these opens nothing that nodes could share, and runs no other program. Nodes import the rest themselves.
HARMLESS_MODULES = """__future__ abc bisect collections collections.abc copy dataclasses enum functools hashlib heapq
    itertools json logging math operator os random re string sys threading time traceback typing""".split()

libc = ctypes.CDLL(None, use_errno=True)
unshare, setns, mount, capset, waitpid = libc.unshare, libc.setns, libc.mount, libc.capset, libc.waitpid
CAPABILITY_HEADER, NO_CAPABILITIES = (ctypes.c_uint32 * 2)(0x20080522), (ctypes.c_uint32 * 6)()  # version 3


def must(result: int) -> None:
    if result == -1:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


class Script(fork_server.Script):  # type: ignore[misc, name-defined]
    def may_import(self, name: str) -> bool:
        return name in HARMLESS_MODULES


class Server(fork_server.Server):  # type: ignore[misc, name-defined]
    """It must be the first process of a PID namespace, and have all capabilities there."""

    def __init__(self, cpu_s: int, threads: int, tmp_bytes: int) -> None:
        self.limits = {resource.RLIMIT_CPU: cpu_s, resource.RLIMIT_NPROC: threads}
        self.mounts = [
            (b"proc", b"/proc", NO_SUID | NO_DEV | NO_EXEC, b""),
            (b"tmpfs", b"/tmp", NO_SUID | NO_DEV, b"mode=1777,size=%d" % tmp_bytes),
            (b"devpts", b"/dev/pts", NO_SUID | NO_EXEC, b"newinstance,ptmxmode=0666,mode=620"),
        ]
        self.own_pids = os.open("/proc/self/ns/pid", os.O_RDONLY)
        self.inits: dict[int, int] = {}  # by node

    def fork(self) -> int:
        """The first process of a namespace ignores most signals, even abort(). So the node is the second."""
        must(unshare(NEW_PID))
        init = os.posix_spawn("/bin/sleep", ["sleep", "2147483647"], dict[str, str](), setsid=True)
        if (pid := os.fork()) == 0:
            self.isolate()
        else:
            self.inits[pid] = init
            must(setns(self.own_pids, NEW_PID))
        return pid

    def isolate(self) -> None:
        """The user namespace comes last. It then owns none of the others, so the node cannot undo a mount."""
        os.close(self.own_pids)
        os.setsid()  # a signal to a process group crosses namespaces
        must(unshare(NEW_MOUNTS | NEW_UTS | NEW_IPC | NEW_NET))
        for kind, path, flags, options in self.mounts:
            must(mount(kind, path, kind, ctypes.c_ulong(flags), options))
        must(unshare(NEW_USER))
        must(capset(CAPABILITY_HEADER, NO_CAPABILITIES))
        for which, limit in self.limits.items():
            resource.setrlimit(which, (limit, limit))

    def kill(self, pid: int) -> None:
        os.kill(pid, signal.SIGKILL)
        waitpid(pid, None, 0)  # without its status, which the node may have chosen

    def clean_up(self, pid: int) -> None:
        """A namespace ends with its first process."""
        self.kill(self.inits.pop(pid))

    def rehearse(self) -> None:
        """Exits unless a node can be isolated."""
        if (pid := self.fork()) == 0:
            os._exit(0)
        if os.waitpid(pid, 0)[1] != 0:
            sys.exit(1)
        self.clean_up(pid)


def enter_namespaces() -> None:
    """Returns in a child that has capabilities, though only over the namespaces that it creates."""
    user, group = os.getuid(), os.getgid()
    must(unshare(NEW_USER | NEW_PID))
    for name, text in ("setgroups", "deny"), ("uid_map", f"{user} {user} 1"), ("gid_map", f"{group} {group} 1"):
        with open(f"/proc/self/{name}", "w") as file:
            file.write(text)
    if os.fork() != 0:
        os.close(fork_server.SOCKET)
        os._exit(os.waitstatus_to_exitcode(os.wait()[1]) & 0xFF)
    os.set_inheritable(fork_server.SOCKET, False)


def python_source(program: str) -> str:
    """Returns the source that a program from python/build.sh runs, or "" for any other program."""
    with open(program, "rb") as file:
        words = file.read(4096).rstrip().rpartition(b"\n")[2].decode("latin-1").split()
    return words[5] if words[:2] + words[3:5] + words[6:] == ["PYTHONHASHSEED=0", "exec", "-B", "-S", '"$@"'] else ""


def main() -> None:
    limits, source = map(int, sys.argv[1:4]), python_source(sys.argv[4])
    if not source:
        sys.exit(1)
    del sys.path[0]  # this file's folder
    enter_namespaces()
    server = Server(*limits)
    server.rehearse()
    script = Script(source, ["/work", *sys.path])
    sys.argv = [source]
    os.environ["EDDY_SEED"] = server.serve()
    script.run()


main()
