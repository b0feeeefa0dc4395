"""Starts a Python node by forking an interpreter that runs already. fork_server.h describes both sides.

eddy passes this text in the variable EDDY_FORK. A node that executes it becomes the server: a new interpreter, which
has run none of the node's own code. So each of its children runs the script from its first line.

The labs' sandbox (workloads/lab-kit/sandbox.py) executes it as the module fork_server, and builds a server of its own.
"""
import os
import sys

SOCKET = 3
START, POLL, KILL = range(3)  # requests
RUNNING = -1  # an answer to POLL


def become_server() -> None:
    """Returns only if this process has to stay an ordinary node."""
    main = sys.modules["__main__"]
    script = getattr(main, "__file__", "")
    command = getattr(sys, "orig_argv", [])  # since Python 3.10
    flags = command[1:-len(sys.argv)]
    if command[1:] != flags + sys.argv or not os.path.isfile(script) or main.__spec__:
        return
    if os.getpgrp() != os.getpid() or not os.path.exists(f"/dev/fd/{SOCKET}"):
        return  # a wrapper waits for this process, or has closed the socket
    if os.environ.get("PYTHONHASHSEED") == os.environ["EDDY_SEED"]:
        os.environ["PYTHONHASHSEED"] = "0"  # children inherit it, so it must not depend on who came first
    # -c would look for modules in the working directory.
    again = 'import sys; sys.path = list(filter(None, sys.path)); import os; exec(os.environ.pop("EDDY_FORK"))'
    os.execv(sys.executable, [sys.executable, *flags, "-c", again, script, os.pathsep.join(sys.path), *sys.argv])


if __name__ not in ("__main__", "fork_server"):
    os.environ.pop("EDDY_FORK_PROGRAM", None)  # it is for the sandbox
    become_server()
    del os.environ["EDDY_FORK"]
else:
    import ast, contextlib, fcntl, gc, signal, socket, struct, types
    from importlib.machinery import PathFinder, SourceFileLoader

    class Script:
        """A Python program, compiled once for all nodes."""

        def __init__(self, path: str, search_path: list[str]) -> None:
            self.path, self.search_path = path, search_path
            self.compiled: dict[str, types.CodeType] = {}
            self.prepare(path)
            read_code = SourceFileLoader.get_code
            setattr(SourceFileLoader, "get_code", lambda it, name: self.compiled.get(it.path) or read_code(it, name))

        def may_import(self, name: str) -> bool:
            """Returns whether the server may run this module, so that the nodes need not."""
            return name.partition(".")[0] in sys.stdlib_module_names

        def prepare(self, path: str) -> None:
            """Compiles a file and those that it imports."""
            with open(path, "rb") as file:
                tree = ast.parse(file.read(), path)
            self.compiled[path] = compile(tree, path, "exec")
            for line in tree.body:
                if isinstance(line, ast.Import):
                    for alias in line.names:
                        self.prepare_module(alias.name)
                elif isinstance(line, ast.ImportFrom) and line.module and line.level == 0:
                    self.prepare_module(line.module)

        def prepare_module(self, name: str) -> None:
            package = name.partition(".")[0]
            spec = PathFinder.find_spec(package, self.search_path)
            path = spec and spec.origin or ""
            with contextlib.suppress(Exception):  # the node will meet the error again, and report it
                if self.may_import(name) and not path.startswith(os.path.dirname(self.path) + os.sep + package):
                    __import__(name)
                elif path.endswith(".py") and path not in self.compiled:
                    self.prepare(path)

        def run(self) -> None:
            """Does what `python script` does."""
            if not getattr(sys.flags, "safe_path", sys.flags.isolated):
                sys.path.insert(0, os.path.dirname(os.path.realpath(self.path)))
            main = sys.modules["__main__"] = types.ModuleType("__main__")
            loader = SourceFileLoader("__main__", self.path)
            vars(main).update(
                __file__=self.path, __cached__=None, __loader__=loader, __builtins__=sys.modules["builtins"])
            try:
                exec(self.compiled[self.path], vars(main))
            except Exception as error:
                trace = error.__traceback__ and error.__traceback__.tb_next  # without this function
                sys.excepthook(type(error), error.with_traceback(trace), trace)
                sys.exit(1)

    class Server:
        """Starts and ends nodes for eddy. Each node leads a process group."""

        def fork(self) -> int:
            pid = os.fork()
            with contextlib.suppress(OSError):
                os.setpgid(pid, pid)  # in both processes: the group exists whoever is first
            return pid

        def kill(self, pid: int) -> None:
            """Kills a node, and waits for it."""
            for send in os.killpg, os.kill:  # it may have left its group
                with contextlib.suppress(OSError):
                    send(pid, signal.SIGKILL)
            os.waitpid(pid, 0)

        def clean_up(self, pid: int) -> None:
            """Kills the processes that a node has left behind."""
            with contextlib.suppress(OSError):
                os.killpg(pid, signal.SIGKILL)

        def answer_requests(self, eddy: socket.socket) -> list[int]:
            """Returns only in a new node, with its pipes."""
            server, nodes = os.getpid(), set()
            try:
                answer = server
                while True:
                    eddy.sendall(struct.pack("i", answer))
                    request, pipes, _, _ = socket.recv_fds(eddy, 8, 3)
                    kind, pid = struct.unpack("II", request)
                    if kind == START:
                        for pipe in pipes:
                            os.set_inheritable(pipe, False)
                        if (answer := self.fork()) == 0:
                            return pipes
                        nodes.add(answer)
                        with contextlib.suppress(OSError):
                            fcntl.fcntl(pipes[0], fcntl.F_SETOWN, answer)
                        for pipe in pipes:
                            os.close(pipe)
                        continue
                    if kind == KILL:
                        self.kill(pid)
                    ended, status = os.waitpid(pid, os.WNOHANG) if kind == POLL else (pid, signal.SIGKILL)
                    answer = status if ended else RUNNING
                    if ended:
                        nodes.remove(pid)
                        self.clean_up(pid)
            finally:
                if os.getpid() == server:  # eddy has closed the socket, perhaps by dying
                    for pid in nodes:
                        self.kill(pid)
                    os._exit(0)

        def serve(self) -> str:
            """Returns only in a new node, which then has its stdin, stdout and stderr. The result is its EDDY_SEED."""
            gc.freeze()  # or a child's first collection would copy every page
            with socket.socket(fileno=SOCKET) as eddy:
                pipes = self.answer_requests(eddy)
            for standard, pipe in enumerate(pipes):
                os.dup2(pipe, standard)
                os.close(pipe)
            return str(int.from_bytes(os.read(0, 4), sys.byteorder))

if __name__ == "__main__":
    script_path, directories, *sys.argv = sys.argv[1:]
    script = Script(script_path, directories.split(os.pathsep))

    # If eddy dies, this process and its group are killed. The server must live a moment longer, to kill the nodes.
    if os.fork() != 0:
        os.close(SOCKET)
        os.wait()
        os._exit(0)
    os.setpgid(0, 0)
    os.environ["EDDY_SEED"] = Server().serve()
    script.run()
