#!/usr/bin/env python3
"""processes.py FUNCTION [PROGRAM]: calls one of the functions below, and then becomes the program. Each asserts how the
kernel serves a program of several processes. So each must pass on the real kernel, and under the tracer."""
import ctypes
import errno
import fcntl
import mmap
import multiprocessing
import os
import select
import signal
import socket
import stat
import struct
import subprocess
import sys
import time
import traceback
from pathlib import Path

libc = ctypes.CDLL(None, use_errno=True)
libc.shmat.restype = ctypes.c_void_p
OUTSIDE = os.environ["OUTSIDE"]  # a folder that all nodes see
NAME = "eddy-test" + OUTSIDE.replace("/", "-")[-30:]
KEY = os.stat(OUTSIDE).st_ino & 0xFFFFFF | 0x5E000000
CREATE, EXCLUSIVE, REMOVE, STATUS = 0o1600, 0o2000, 0, 2
NOBODY, SET_DUMPABLE = 65534, 4


def fails(code, function, *args):
    try:
        assert function(*args) == -1 and ctypes.get_errno() == code, ctypes.get_errno()
    except OSError as error:
        assert error.errno == code, error


def child(function, *args):
    """Calls the function in a new process, once the parent has had time to wait."""
    if pid := os.fork():
        return pid
    try:
        time.sleep(0.05)
        function(*args)
        os._exit(0)
    except BaseException:
        traceback.print_exc()
        os._exit(1)


def join(pid):
    assert os.waitpid(pid, 0) == (pid, 0)


def ids():
    r, w = os.pipe()

    def leader():
        assert libc.setsid() == os.getpid() == os.getpgrp() == os.getsid(0)
        os.write(w, b"%d" % os.getpid())
        time.sleep(1000)

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD, signal.SIGUSR1])
    pid = child(leader)
    assert int(os.read(r, 20)) == pid == os.getpgid(pid)
    assert os.readlink(f"/proc/{pid}/task/{pid}/exe") == os.readlink(f"/proc/{os.getpid()}/exe")
    fcntl.fcntl(r, fcntl.F_SETOWN, pid)
    header, capabilities = (ctypes.c_int * 2)(0, os.getpid()), (ctypes.c_uint * 6)()
    libc.capget(header, None)  # fills in the version
    assert libc.capget(header, capabilities) == libc.capset(header, capabilities) == 0 and header[1] == os.getpid()
    os.killpg(pid, signal.SIGTERM)
    assert signal.sigwaitinfo([signal.SIGCHLD]).si_pid == pid
    assert os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT).si_pid == pid
    assert os.waitpid(-pid, 0) == (pid, signal.SIGTERM)
    pid = child(os.kill, os.getpid(), signal.SIGUSR1)
    assert signal.sigwaitinfo([signal.SIGUSR1]).si_pid == pid
    join(pid)
    with subprocess.Popen("echo $$", shell=True, stdout=subprocess.PIPE) as shell:  # by vfork()
        assert int(shell.stdout.read()) == shell.pid


def signal_descriptors():
    def listen(fd, number):
        signal.pthread_sigmask(signal.SIG_BLOCK, [number])
        return libc.signalfd(fd, struct.pack("Q120x", 1 << number - 1), 0)

    def received():
        return [fields for fields in struct.iter_unpack("I8xI28xi80x", os.read(fd, 1024))]

    def inherited():
        assert not select.select([fd], [], [], 0)[0]
        os.kill(os.getpid(), signal.SIGURG)
        assert select.select([fd], [], [], 0)[0] and received() == [(signal.SIGURG, os.getpid(), 0)]

    me, original, epoll = os.getpid(), listen(-1, signal.SIGURG), select.epoll()
    fd = os.dup(original)
    os.close(original)
    assert listen(-1, signal.SIGUSR2) == original
    epoll.register(fd, select.EPOLLIN)
    for wait in epoll.poll, lambda: select.select([fd], [], []), lambda: None:
        assert not epoll.poll(0.01)
        pid = child(os.kill, me, signal.SIGURG)
        wait()
        assert received() == [(signal.SIGURG, pid, 0)]
        join(pid)
    os.kill(me, signal.SIGURG)
    join(child(inherited))
    assert epoll.poll(0) and listen(fd, signal.SIGRTMIN) == fd and not epoll.poll(0)
    for value in 7, 8:
        libc.sigqueue(me, signal.SIGRTMIN, ctypes.c_void_p(value))
    fails(errno.EINVAL, os.read, fd, 127)
    assert received() == [(signal.SIGRTMIN, me, 7), (signal.SIGRTMIN, me, 8)]
    listen(fd, signal.SIGALRM)
    signal.setitimer(signal.ITIMER_REAL, 0.05)
    assert epoll.poll() and received()[0][0] == signal.SIGALRM
    os.set_blocking(fd, False)
    fails(errno.EAGAIN, received)
    fails(errno.EINVAL, listen, epoll.fileno(), signal.SIGURG)
    listen(fd, signal.SIGURG)
    os.close(fd)
    assert not epoll.poll(0)


def segments():
    def status():
        """The key, the mode, the size, the creator, and how often it is attached."""
        answer = ctypes.create_string_buffer(112)
        assert libc.shmctl(segment, STATUS, answer) == 0
        return struct.unpack_from("i16xH26xQ24xi4xQ", answer)

    fails(errno.ENOENT, libc.shmget, KEY, 56, 0)
    fails(errno.EINVAL, libc.shmget, KEY, 0, CREATE)
    segment = libc.shmget(KEY, 56, CREATE | EXCLUSIVE)
    fails(errno.EEXIST, libc.shmget, KEY, 56, CREATE | EXCLUSIVE)
    fails(errno.EINVAL, libc.shmget, KEY, 57, 0)
    join(child(lambda: ctypes.memmove(libc.shmat(libc.shmget(KEY, 0, 0), None, 0), b"kept", 4)))
    assert status() == (KEY, 0o600, 56, os.getpid(), 0), status()
    address = libc.shmat(segment, None, 0)
    assert libc.shmctl(segment, REMOVE, None) == 0 and ctypes.string_at(address) == b"kept"
    assert status() == (0, 0o1600, 56, os.getpid(), 1), status()
    fails(errno.ENOENT, libc.shmget, KEY, 56, 0)
    libc.shmdt(ctypes.c_void_p(address))
    fails(errno.EINVAL, libc.shmctl, segment, REMOVE, None)


def shared_locks():
    def mapped(offset):
        return (ctypes.c_char * 64).from_buffer(mmap.mmap(file, 0), offset)

    def hold(mutex):
        assert libc.pthread_mutex_lock(mutex) == 0
        libc.sem_post(first)
        time.sleep(1000)

    file = os.open("locks", os.O_RDWR | os.O_CREAT)
    os.ftruncate(file, 2 << 16)
    first, second = mapped(0), mapped(1 << 16)
    libc.sem_init(first, 1, 0), libc.sem_init(second, 1, 0)
    bystander = child(libc.sem_wait, second)  # it waits first, at the same place of another page
    time.sleep(0.1)
    pid = child(lambda: libc.sem_post(mapped(0)))  # at another address
    assert libc.sem_wait(first) == 0 and libc.sem_post(second) == 0
    join(pid), join(bystander)

    mutex, attributes = mapped(128), ctypes.create_string_buffer(8)
    libc.pthread_mutexattr_setpshared(attributes, 1), libc.pthread_mutexattr_setrobust(attributes, 1)
    libc.pthread_mutex_init(mutex, attributes)
    holder = child(hold, mutex)
    libc.sem_wait(first)
    child(os.kill, holder, signal.SIGKILL)
    assert libc.pthread_mutex_lock(mutex) == errno.EOWNERDEAD
    libc.pthread_mutexattr_setprotocol(attributes, 1)  # the library asks whether the kernel has priority inheritance
    free = mapped(256)
    assert libc.pthread_mutex_init(free, attributes) == 0
    assert libc.pthread_mutex_lock(free) == libc.pthread_mutex_unlock(free) == 0


def sent_file():
    def send():
        with socket.create_connection(listener.getsockname()) as connection, open("sent", "rb") as file:
            assert os.sendfile(connection.fileno(), file.fileno(), 5, 3) == 3 and file.tell() == 0
            assert os.sendfile(connection.fileno(), file.fileno(), None, 2 * len(data)) == len(data) == file.tell()
            assert os.sendfile(connection.fileno(), file.fileno(), None, 1) == 0

    data, listener = os.urandom(1 << 20), socket.create_server(("127.0.0.1", 0))
    Path("sent").write_bytes(data)
    pid = child(send)
    assert listener.accept()[0].makefile("rb").read() == data[5:8] + data
    join(pid)


def pool():
    with multiprocessing.get_context("fork").Pool(2) as workers:
        assert workers.map(abs, range(-3, 0)) == [3, 2, 1]


def shm_folder():
    path = Path("/dev/shm", NAME)
    assert libc.prctl(SET_DUMPABLE, 0) == 0  # would hide its memory from a tracer that is not root
    fails(errno.ENOENT, path.unlink)
    path.mkdir()
    (path / "a").write_text("text")
    (path / "a").rename(path / "b")
    os.link(path / "b", path / "c")
    assert NAME in os.listdir("/dev/shm") and (path / "c").stat().st_nlink == 2 and os.statvfs(path).f_bsize > 0
    assert subprocess.check_output(["cat", f"{NAME}/b"], cwd="/dev/shm") == b"text"
    assert os.stat("shm", dir_fd=os.open("/dev", os.O_RDONLY)).st_ino == path.parent.stat().st_ino
    assert path.stat().st_dev == int(os.environ["SHM_DEVICE"])  # databases compare it with that of their files
    os.symlink(path, "link")
    subprocess.check_call(["cp", "/bin/true", "link"])
    assert (path / "true").exists() and (os.statvfs(path).f_flag & os.ST_NOEXEC or subprocess.call(path / "true") == 0)
    subprocess.check_call(["rm", "-r", path])
    assert not path.exists()


def unix(kind=socket.SOCK_STREAM, name=None):
    made = socket.socket(socket.AF_UNIX, kind)
    if name is not None:
        made.bind(name)
    return made


def unix_streams():
    def visit():
        clients = [unix() for _ in range(4)]  # more than the queue takes
        for client in clients:
            client.connect(name)
            assert client.getpeername() == name
        assert all(client.recv(5) == b"hello" for client in clients)

    for name in "here", os.path.abspath("there"), f"{OUTSIDE}/socket", b"\0" + NAME.encode():
        is_file = isinstance(name, str)
        fails(errno.ENOENT if is_file else errno.ECONNREFUSED, unix().connect, name)
        listener = unix(name=name)
        fails(errno.EADDRINUSE, unix().bind, name)
        fails(errno.EINVAL, listener.accept)
        listener.listen(0)
        pid = child(visit)
        for _ in range(4):
            accepted, peer = listener.accept()
            assert (accepted.getsockname(), peer) == (name, "")
            assert struct.unpack("3i", accepted.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0] == pid
            accepted.send(b"hello")
            time.sleep(0.01)
        join(pid)
        listener.setblocking(False)
        fails(errno.EAGAIN, listener.accept)
        listener.close(), accepted.close()
        fails(errno.ECONNREFUSED, unix().connect, name)
        if is_file:
            os.chmod(name, 0o640)
            os.rename(name, name + "2")
            assert os.stat(name + "2").st_mode == stat.S_IFSOCK | 0o640
            os.unlink(name + "2")
            assert not os.path.exists(name) and not os.path.exists(name + "2")
    fails(errno.ENOENT, unix().bind, f"{OUTSIDE}/missing/socket")
    fails(errno.EADDRINUSE, unix().bind, OUTSIDE)


def unix_datagrams():
    name = f"{OUTSIDE}/datagrams"
    server, client = unix(socket.SOCK_DGRAM, name), unix(socket.SOCK_DGRAM, "")
    assert len(client.getsockname()) == 6
    pid = child(lambda: [client.sendto(b"%d" % number, name) for number in range(600)])  # more than the queue takes
    for number in range(600):
        assert server.recvfrom(9) == (b"%d" % number, client.getsockname())
    join(pid)
    server.sendmsg([b"back"], [], 0, client.getsockname())
    assert client.recvmsg(9) == (b"back", [], 0, name)
    os.symlink(name, "link")
    for other_name in "link", f"/proc/self/fd/{os.open(OUTSIDE, os.O_RDONLY)}/datagrams":
        client.connect(other_name)
        assert client.getpeername() == name and libc.connect(client.fileno(), bytes(2), 2) == 0  # disconnects
    os.unlink(name)


def another_user():
    """Only for root."""
    def work():
        os.setgid(NOBODY), os.setuid(NOBODY)
        os.chdir(data)
        fails(errno.EPERM, os.setuid, 0)
        for function in segments, shared_locks, shm_folder, signal_descriptors:
            function()
        assert os.stat(f"{data}/locks").st_uid == NOBODY

    data = os.path.abspath("data")
    assert os.stat(".").st_uid == 0
    os.mkdir(data, 0o700)
    os.chown(data, NOBODY, NOBODY)
    join(child(work))


def two_users():
    """Only for root, and under the tracer: both may write to the node's directory."""
    first = child(lambda: (os.setuid(NOBODY), time.sleep(1), os.mkdir("first")))
    join(child(lambda: (os.setuid(1), os.mkdir("second"))))
    join(first)


def litter():
    """Only under the tracer: takes names, and keeps them. They must be free in each node and incarnation."""
    assert os.listdir("/dev/shm") == [] and libc.shmget(KEY, KEY & 0xFFFFFF, CREATE | EXCLUSIVE) >= 0
    Path("/dev/shm", NAME).touch(exist_ok=False)
    fails(errno.ENOENT, os.unlink, f"{OUTSIDE}/taken")  # a socket of the host
    for name in f"{OUTSIDE}/taken", f"{OUTSIDE}/free", "\0" + NAME:
        os.set_inheritable(unix(name=name).detach(), True)


if sys.argv[1] == "pool":  # its threads may outlive it for a moment, and exec cannot be simulated beside them
    join(child(pool))
else:
    globals()[sys.argv[1]]()
if sys.argv[2:]:
    os.execv(sys.argv[2], sys.argv[2:])
