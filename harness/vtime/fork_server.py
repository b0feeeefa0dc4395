"""Starts a Python node by forking an interpreter that runs already. fork_server.h describes both sides.

eddy passes this text in the variable EDDY_FORK. A node that executes it becomes the server: a new interpreter, which
has run none of the node's own code. So each of its children runs the script from its first line.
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


if __name__ != "__main__":
    become_server()
    del os.environ["EDDY_FORK"]
else:
    script, search_path, *sys.argv = sys.argv[1:]

    import ast, contextlib, gc, signal, socket, struct, types
    from importlib.machinery import PathFinder, SourceFileLoader

    compiled: dict[str, types.CodeType] = {}

    def prepare(path: str) -> None:
        """Compiles a file and those that it imports. Only modules of the standard library are also run."""
        with open(path, "rb") as file:
            tree = ast.parse(file.read(), path)
        compiled[path] = compile(tree, path, "exec")
        for line in tree.body:
            if isinstance(line, ast.Import):
                for alias in line.names:
                    prepare_module(alias.name)
            elif isinstance(line, ast.ImportFrom) and line.module and line.level == 0:
                prepare_module(line.module)

    def prepare_module(name: str) -> None:
        package = name.partition(".")[0]
        spec = PathFinder.find_spec(package, search_path.split(os.pathsep))
        path = spec and spec.origin or ""
        with contextlib.suppress(Exception):  # the node will meet the error again, and report it
            if package in sys.stdlib_module_names and not path.startswith(os.path.dirname(script) + os.sep + package):
                __import__(name)
            elif path.endswith(".py") and path not in compiled:
                prepare(path)

    def kill(pid: int) -> None:
        for send in os.killpg, os.kill:  # it may have left its group
            with contextlib.suppress(OSError):
                send(pid, signal.SIGKILL)

    def serve(eddy: socket.socket) -> tuple[int, list[int]]:
        """Answers requests. Returns only in a new node, with its seed and pipes."""
        server, nodes = os.getpid(), set()
        try:
            answer = server
            while True:
                eddy.sendall(struct.pack("i", answer))
                request, pipes, _, _ = socket.recv_fds(eddy, 8, 3)
                kind, number = struct.unpack("II", request)
                if kind == START:
                    if (answer := os.fork()) == 0:
                        return number, pipes
                    nodes.add(answer)
                    with contextlib.suppress(OSError):
                        os.setpgid(answer, answer)
                    for pipe in pipes:
                        os.close(pipe)
                    continue
                if kind == KILL:
                    kill(number)
                ended, status = os.waitpid(number, os.WNOHANG if kind == POLL else 0)
                answer = status if ended else RUNNING
                if ended:
                    nodes.remove(number)
                    with contextlib.suppress(OSError):
                        os.killpg(number, signal.SIGKILL)
        finally:
            if os.getpid() == server:  # eddy has closed the socket, perhaps by dying
                for pid in nodes:
                    kill(pid)
                    os.waitpid(pid, 0)
                os._exit(0)

    def run_script() -> None:
        """Does what `python script` does."""
        main = sys.modules["__main__"] = types.ModuleType("__main__")
        loader = SourceFileLoader("__main__", script)
        vars(main).update(__file__=script, __cached__=None, __loader__=loader, __builtins__=sys.modules["builtins"])
        try:
            exec(compiled[script], vars(main))
        except Exception as error:
            trace = error.__traceback__ and error.__traceback__.tb_next  # without this function
            sys.excepthook(type(error), error.with_traceback(trace), trace)
            sys.exit(1)

    prepare(script)
    if not getattr(sys.flags, "safe_path", sys.flags.isolated):
        sys.path.insert(0, os.path.dirname(os.path.realpath(script)))
    read_code = SourceFileLoader.get_code
    setattr(SourceFileLoader, "get_code", lambda self, name: compiled.get(self.path) or read_code(self, name))
    gc.freeze()  # or a child's first collection would copy every page

    # If eddy dies, this process and its group are killed. The server must live a moment longer, to kill the nodes.
    if os.fork() != 0:
        os.close(SOCKET)
        os.wait()
        os._exit(0)
    os.setpgid(0, 0)
    with socket.socket(fileno=SOCKET) as eddy:
        seed, pipes = serve(eddy)

    os.setpgid(0, 0)  # in both processes: the group exists whoever is first
    for standard, pipe in enumerate(pipes):
        os.dup2(pipe, standard)
        os.close(pipe)
    os.environ["EDDY_SEED"] = str(seed)
    run_script()
