#!/usr/bin/env python3
"""An echo node that first calls the function named by its argument. Each asserts how the kernel behaves, with times that
are exact only under the tracer, or does something that the tracer must refuse. With `hot_` before the name it
first makes each kind of call often, so that the function meets the shim."""
import contextlib
import ctypes
import errno
import fcntl
import json
import os
import resource
import select
import signal
import socket
import struct
import subprocess
import sys
import termios
import threading
import time

libc = ctypes.CDLL(None)
ARM = os.uname().machine == "aarch64"


@contextlib.contextmanager
def takes(seconds):
    began = time.monotonic()
    yield
    assert 0 <= time.monotonic() - began - seconds < 0.005, time.monotonic() - began


def later(seconds, function, *args):
    threading.Timer(seconds, function, args).start()


def waits(fd):
    """All the ways to wait for a descriptor, each with a time limit in seconds."""
    poll, epoll = select.poll(), select.epoll()
    poll.register(fd, select.POLLIN)
    epoll.register(fd, select.EPOLLIN)
    return [lambda s: select.select([fd], [], [], s)[0], lambda s: poll.poll(s * 1000), epoll.poll]


def clocks():
    assert time.gmtime(libc.time(None))[:4] == time.gmtime(time.time())[:4] == (2020, 1, 1, 0)
    assert time.time_ns() < time.time_ns()
    with takes(3600):
        time.sleep(3600)
    with takes(5):
        assert not threading.Event().wait(5)


def descriptors():
    r, w = os.pipe()
    for wait in waits(r):
        with takes(2):
            assert not wait(2)
        with takes(1):
            later(1, os.write, w, b"x")
            assert wait(2) and os.read(r, 9) == b"x"
    with takes(1):
        later(1, os.close, w)
        assert os.read(r, 9) == b""


def transfers():
    """The other calls that read or write, and may have to wait."""
    r, w = os.pipe()
    room = bytearray(9)
    with takes(1):
        later(1, os.write, w, b"x")
        assert os.preadv(r, [room], -1, os.RWF_HIPRI) == 1
    with takes(1):
        later(1, open(r, "rb", closefd=False).read, 1 << 20)
        assert os.pwritev(w, [bytes(1 << 19)] * 2, -1, os.RWF_HIPRI) == 1 << 20
    here, there = socket.socketpair()
    with takes(2):
        later(1, there.send, b"ab")
        later(2, there.send, b"cde")
        assert here.recv(4, socket.MSG_WAITALL) == b"abcd" and here.recv(4) == b"e"
    here.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 3, 0))
    with takes(3), contextlib.suppress(BlockingIOError):
        assert not here.recv(1)


def reused_descriptors():
    """A number stands for another pipe once it has been closed, in whichever way, and a reader sees the end."""
    null = os.open(os.devnull, os.O_RDONLY)
    for close in os.close, lambda fd: os.closerange(fd, 2000), lambda fd: os.dup2(null, fd), lambda fd: os.dup2(null, fd, False):
        r, w = os.pipe()
        os.write(w, b"x")
        close(w)
        assert os.read(r, 9) == b"x" and os.read(r, 9) == b""
    for fd in range(3, 1100):
        with contextlib.suppress(OSError):
            os.set_inheritable(fd, False)
    assert subprocess.check_output("echo x", shell=True, close_fds=False) == b"x\n"
    for fd in range(3, 1100):
        libc.close(fd)
    descriptors()


def time_left():
    """select() changes its time limit only by the time that has passed."""
    limit = (ctypes.c_long * 2)(5, 0)
    assert libc.select(2, None, (ctypes.c_long * 16)(2), None, limit) == 1 and list(limit) == [5, 0]


def long_writes():
    data = os.urandom(1 << 20)
    for r, w in os.pipe(), [end.detach() for end in socket.socketpair()]:
        later(1, os.writev, w, [data[:5000], b"", data[5000:]])
        assert open(r, "rb").read(len(data)) == data
    assert os.write(2, b"line\n" * 100000) == 500000


def busy_waits():
    with takes(0.05):
        end = time.time() + 0.05
        while time.time() < end:
            pass
    always = select.poll()
    always.register(os.pipe()[1], select.POLLOUT)
    for look in (os.sched_yield, lambda: time.sleep(0), lambda: select.select([], [], [], 0), always.poll,
                 lambda: always.poll() and os.sched_yield()):
        flag = []
        with takes(0.05):
            later(0.05, flag.append, 1)
            while not flag:
                look()


def signals():
    signal.signal(signal.SIGALRM, signal.default_int_handler)
    r, child = os.pipe()[0], subprocess.Popen(["sleep", "1000"])
    endless = [lambda _: os.read(r, 1), lambda _: signal.pause(), lambda _: threading.Event().wait(), lambda _: os.wait()]
    for wait in waits(r) + endless + [time.sleep, threading.Event().wait]:
        with takes(1), contextlib.suppress(KeyboardInterrupt):
            signal.alarm(1)
            wait(100)
    child.terminate()
    assert child.wait() == -signal.SIGTERM
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    with takes(3):
        later(3, os.kill, os.getpid(), signal.SIGUSR1)
        assert not signal.sigtimedwait([signal.SIGUSR1], 1) and signal.sigwait([signal.SIGUSR1])


def timers():
    ticks = []
    signal.signal(signal.SIGALRM, lambda *_: ticks.append(1))
    signal.setitimer(signal.ITIMER_REAL, 1, 2)
    time.sleep(10)
    assert len(ticks) == 5 and round(signal.setitimer(signal.ITIMER_REAL, 0)[0]) == 1
    fd = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    with takes(3):
        libc.timerfd_settime(fd, 0, (ctypes.c_long * 4)(1, 0, 3, 0), None)
        assert os.read(fd, 8)[0] == 1
    time.sleep(4.5)
    assert os.read(fd, 8)[0] == 4
    with takes(2):
        assert subprocess.run(["timeout", "2", "sleep", "100"]).returncode == 124


def children():
    with takes(60):
        assert subprocess.check_output("sleep 60; yes | head -n 100000 | wc -l", shell=True) == b"100000\n"
    with takes(1), contextlib.suppress(subprocess.TimeoutExpired):
        subprocess.run(["sleep", "100"], timeout=1)
    assert subprocess.run("kill -9 $$", shell=True).returncode == -9
    assert int(subprocess.check_output("echo $PPID", shell=True)) == os.getpid()


def own_ids():
    """Calls take the ids that getpid() and gettid() have told."""
    me, files = os.getpid(), resource.RLIMIT_NOFILE
    assert resource.prlimit(me, files) == resource.getrlimit(files)
    assert os.sched_rr_get_interval(threading.get_native_id()) >= 0
    assert libc.clock_getcpuclockid(me, ctypes.byref(ctypes.c_int())) == 0
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    main = ctypes.c_ulong(threading.get_ident())
    for queue, target in (libc.sigqueue, me), (libc.pthread_sigqueue, main):
        with takes(1):
            later(1, queue, target, signal.SIGUSR1, None)
            assert signal.sigtimedwait([signal.SIGUSR1], 5).si_pid == me
    assert libc.sigqueue(1, 0, None) == -1


def robust_mutex():
    attributes, mutex = ctypes.create_string_buffer(16), ctypes.create_string_buffer(64)
    assert libc.pthread_mutexattr_setrobust(attributes, 1) == libc.pthread_mutex_init(mutex, attributes) == 0

    def hold(seconds):
        libc.pthread_mutex_lock(mutex)
        time.sleep(seconds)

    def inherit(seconds):
        with takes(seconds):
            assert libc.pthread_mutex_lock(mutex) == errno.EOWNERDEAD
        assert libc.pthread_mutex_consistent(mutex) == libc.pthread_mutex_unlock(mutex) == 0

    for held, waited in (3, 2), (0, 0):
        later(0, hold, held)
        time.sleep(1)
        inherit(waited)
    later(1, lambda: inherit(1) or serve())
    hold(2)
    libc.syscall(93 if ARM else 60, 0)


def computer():
    """Four processors, idle since a boot 1000 s before the run, by whichever way one asks."""
    def read(path):
        with open(path, "rb", 0) as file:
            return b"".join(iter(lambda: file.read(7), b"")).decode()

    time.sleep(50)
    assert os.cpu_count() == len(os.sched_getaffinity(0)) == os.sysconf("SC_NPROCESSORS_CONF") == 4
    assert {read("/sys/devices/system/cpu/" + name) for name in ["online", "present", "possible"]} == {"0-3\n"}
    assert read("/proc/cpuinfo").count("processor\t") == read("/proc/stat").count("\ncpu") == 4
    assert "MHz" not in read("/proc/cpuinfo") and os.getloadavg() == (0, 0, 0)
    assert abs(int(read("/proc/stat").split("btime")[1].split()[0]) + 1050 - time.time()) < 2
    info = (ctypes.c_long * 16)()
    assert libc.sysinfo(info) == 0 and info[0] == int(float(read("/proc/uptime").split()[0])) == 1050
    assert info[4] // 2 == info[5] and f"MemAvailable: {info[5] // 1024} kB" in read("/proc/meminfo")
    began = time.monotonic_ns()
    assert {libc.sched_getcpu() for _ in range(16)} == {0}
    assert 1000 < time.monotonic_ns() - began < 1000000


def bad_addresses():
    """A call fails, and has no other effect."""
    def refused(result):
        return result == -1 and ctypes.get_errno() == errno.EFAULT

    checked, nowhere, text = ctypes.CDLL(None, use_errno=True), ctypes.c_void_p(8), ctypes.create_string_buffer(b"x")
    assert refused(checked.write(1, nowhere, 5)) and refused(checked.writev(1, nowhere, 2))
    assert refused(checked.writev(1, (ctypes.c_size_t * 4)(ctypes.addressof(text), 1, 8, 5), 2))
    assert refused(checked.poll(nowhere, 1, 100)) and refused(checked.nanosleep(nowhere, None))
    answer(init)
    assert refused(checked.read(0, nowhere, 1000))
    serve(json.loads(sys.stdin.readline()))


def replaced_output():
    """Output goes where the descriptor leads now, and stays in order on all its ways."""
    saved, (r, w) = os.dup(1), os.pipe()
    os.dup2(w, 1)
    os.write(1, b"not a message")
    assert os.read(r, 99) == b"not a message"
    os.close(1)
    assert libc.write(1, b"x", 1) == -1
    assert libc.dup(saved) == 1
    os.write(1, b'{"src": "%s", ' % init["dest"].encode())
    os.write(1, b" " * 100000 + b'"dest": ')
    os.write(saved, b'"%s", ' % init["src"].encode())
    if os.fork() == 0:
        os.writev(1, [b'"body"', b"", b": "])
        os._exit(0)
    os.wait()
    subprocess.run(["printf", '{"type": "init_ok", '])
    os.write(1, b'"in_reply_to": %d}}\n' % init["body"]["msg_id"])
    serve(json.loads(sys.stdin.readline()))


def input_by_other_ways():
    """Whatever waits for stdin or reads it, each byte comes once."""
    answer(init)
    copy, line = os.dup(0), b""
    for wait in waits(0) * 2:
        assert wait(100) and struct.unpack("i", fcntl.ioctl(0, termios.FIONREAD, bytes(4)))[0] > 0
        line += os.read(0, 1) + os.read(copy, 1)
    line += os.read(0, 1000)
    assert not any(wait(0) for wait in waits(0))
    by_select, by_poll, by_epoll = waits(0)
    for look in (lambda: fcntl.ioctl(0, termios.FIONREAD, bytes(4)) != bytes(4), lambda: by_epoll(0), lambda: waits(copy)[0](0),
                 lambda: os.read(0, 0) == b"") * 2:
        for wait in by_select, by_poll:
            answer(json.loads(line))
            assert wait(100) and (line := os.read(0, 1)) and look()
            line += os.read(0, 1) + os.read(copy, 1) + os.read(0, 1000)
    serve(json.loads(line))


def end_of_slice():
    """A thread gives way after 1000 calls. Each answer follows another number of calls, and goes through the pipe."""
    os.set_blocking(1, False)
    message = init
    for calls in range(990, 1010):
        body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "echo": message["body"].get("echo")}
        if message is init:
            del body["echo"]
        text = json.dumps({"src": message["dest"], "dest": message["src"], "body": body}).encode() + b" " * 40000
        time.sleep(0.001)
        for _ in range(calls):
            os.getppid()
        assert os.write(1, text) == len(text) and os.write(1, b"\n") == 1
        message = json.loads(sys.stdin.readline())
    serve(message)


def reopened_input():
    os.dup2(os.open("/dev/stdin", os.O_RDONLY | os.O_NONBLOCK), 0)
    assert libc.read(0, ctypes.create_string_buffer(1), 1) == -1
    os.set_blocking(0, True)


def many_waiters():
    """Threads wake in the order in which they began to wait, also if they are more than the shim is told of."""
    for count in 5, 80:
        lock, woken = threading.Lock(), []

        def wait(number):
            time.sleep(0.001 * number)
            with lock:
                woken.append(number)
                time.sleep(0.1)

        with lock:
            for number in range(count):
                threading.Thread(target=wait, args=[number]).start()
            time.sleep(1)
        time.sleep(10)
        assert woken == list(range(count))


def few_stops():
    def switches():
        return int(open("/proc/thread-self/status").read().split("\nvoluntary_ctxt_switches:")[1].split()[0])

    before = switches()
    for _ in range(1000):
        os.write(2, b"")
        os.getpid()
    assert switches() - before < 100


def wild_pointer():
    """Overwrites the memory that the process shares with eddy, apart from the clock."""
    shared = next(line for line in open("/proc/self/maps") if "memfd:eddy" in line)
    begin, end = (int(address, 16) for address in shared.split()[0].split("-"))
    for byte in 1, 2, 0x7f, 0xff:
        ctypes.memset(begin + 16, byte, end - begin - 16)
        os.getppid()
    ctypes.string_at(0)


def heat():
    r, w = os.pipe()
    for _ in "alone", "with threads":
        for _ in range(30):
            os.read(0, 0), os.write(2, b""), os.writev(2, [b""]), os.getpid(), threading.get_native_id()
            time.sleep(0.001), threading.Event().wait(0.001), [wait(0.001) for wait in waits(r)]
        later(0, int)
    time.sleep(0.001)


def main_thread_ends():
    later(1, serve)
    libc.syscall(93 if ARM else 60, 0)


def files():
    assert os.listdir() == []
    open("left", "w").close()


def fails(code, function, *args):
    try:
        function(*args)
    except OSError as error:
        assert error.errno == code, error
    else:
        raise AssertionError(function)


def connected():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return socket.create_connection(listener.getsockname()), listener.accept()[0]


def strangers():
    """Something of the host listens at the port in the second argument."""
    for host in "127.0.0.1", "0.0.0.0", "localhost", "n0":
        address = host, int(sys.argv[2])
        fails(errno.ECONNREFUSED, socket.create_connection, address)
        socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendmsg([b"x"], [], 0, address)
    fails(errno.EAFNOSUPPORT, socket.socket, socket.AF_INET6)
    fails(errno.ENOENT, socket.socket(socket.AF_UNIX).connect, f"{sys.argv[3]}/stream")
    fails(errno.ENOENT, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto, b"x", f"{sys.argv[3]}/datagrams")


def names():
    assert socket.gethostname() == "n0" and socket.gethostbyname("n0") == "10.0.0.10"
    assert socket.gethostbyaddr("10.0.0.10")[0] == "n0" and socket.gethostbyname("localhost") == "127.0.0.1"
    fails(errno.EADDRNOTAVAIL, socket.socket().bind, ("10.0.0.11", 0))
    with socket.socket() as asked:
        assert fcntl.ioctl(asked, 0x8915, b"eth0".ljust(40, b"\0"))[20:24] == bytes([10, 0, 0, 10])  # SIOCGIFADDR
        assert fcntl.ioctl(asked, termios.TIOCOUTQ, bytes(4)) == bytes(4)


def waiting_sockets():
    client, address = socket.socket(), ("127.0.0.1", 7000)
    limit = struct.pack("ll", 100, 0)
    client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, limit)
    fails(errno.ECONNREFUSED, client.connect, address)
    listener = socket.create_server(address)
    with takes(1):
        later(1, client.connect, address)
        server = listener.accept()[0]
    assert client.getsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, len(limit)) == limit
    for wait in waits(server.fileno()):
        with takes(2):
            assert not wait(1)
            later(1, client.send, b"a")
            assert wait(5) and server.recv(5) == b"a"
    with takes(2):
        later(1, client.send, b"ab")
        later(2, client.send, b"cde")
        assert server.recv(4, socket.MSG_WAITALL) == b"abcd" and server.recv(4) == b"e"
    data = os.urandom(1 << 20)
    later(1, client.sendmsg, [data[:5000], b"", data[5000:]])
    assert server.recv(len(data), socket.MSG_WAITALL) == data
    server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 3, 0))
    with takes(3):
        fails(errno.EAGAIN, server.recv, 1)
    with takes(1):
        later(1, listener.shutdown, socket.SHUT_RDWR)
        fails(errno.EINVAL, listener.accept)


def peeking_sockets():
    client, server = connected()
    client.send(b"a")
    with takes(2):
        later(1, client.send, b"b")
        later(2, client.send, b"c")
        while len(server.recv(2, socket.MSG_PEEK)) < 2:
            pass
        assert server.recv(3, socket.MSG_PEEK | socket.MSG_WAITALL) == b"abc"


def reconnecting_sockets():
    """A call that waits keeps its socket, although another one gets the number."""
    client, server = connected()
    number, got = client.fileno(), []
    reader = threading.Thread(target=lambda: got.append(os.read(number, 5)))
    reader.start()
    time.sleep(1)
    successor, peer = connected()
    client.shutdown(socket.SHUT_RDWR)
    os.dup2(successor.fileno(), number)
    peer.send(b"new")
    reader.join()
    assert got == [b""] and client.recv(5) == b"new"


def interrupted_sockets():
    listener = socket.create_server(("127.0.0.1", 0))
    signal.signal(signal.SIGALRM, lambda *_: None)
    with takes(1):
        signal.alarm(1)
        assert libc.accept(listener.fileno(), None, None) == -1
    signal.siginterrupt(signal.SIGALRM, False)
    with takes(2):
        signal.alarm(1)
        later(2, socket.create_connection, listener.getsockname())
        assert libc.accept(listener.fileno(), None, None) > 0


def socket_edges():
    client, server = connected()
    client.setblocking(False)
    epoll = select.epoll()
    epoll.register(client, select.EPOLLIN | select.EPOLLOUT | select.EPOLLRDHUP | select.EPOLLET)

    def edge():
        return sum(events for _, events in epoll.poll(1))

    assert edge() == select.EPOLLOUT and edge() == 0
    taken = client.send(bytes(1 << 20))
    assert 0 < taken < 1 << 20 and edge() == 0
    fails(errno.EAGAIN, client.send, b"a")
    for _ in range(2):
        server.send(b"a")
        assert edge() == select.EPOLLIN and edge() == 0
    assert client.recv(5) == b"aa" and len(server.recv(taken, socket.MSG_WAITALL)) == taken
    assert edge() == select.EPOLLOUT
    server.close()
    assert edge() == select.EPOLLIN | select.EPOLLOUT | select.EPOLLRDHUP


def tracer():
    return next(line.split()[1] for line in open("/proc/self/status") if line.startswith("TracerPid"))


def closed_sockets():
    """A socket is closed with its last descriptor, in whichever process, and whatever has become of it before."""
    client, server = connected()
    if os.fork() == 0:
        time.sleep(1)
        os._exit(0)
    with takes(1):
        server.close()
        assert client.recv(1) == b""
    client, server = connected()
    server.send(b"never read")
    client.shutdown(socket.SHUT_RDWR)
    client.close()
    fails(errno.EPIPE, server.send, b"a")
    owned = len(os.listdir(f"/proc/{tracer()}/fd"))
    for i in range(100):
        if i % 20 == 0:
            time.sleep(0.001)  # an emulator on a busy machine needs more than a turn may take for all of them
        client, server = connected()
        server.shutdown(socket.SHUT_WR)
        client.close()
        server.close()
        with socket.socket() as client:
            client.bind(("127.0.0.1", 7001))
            fails(errno.ECONNREFUSED, client.connect, ("127.0.0.1", 7002))
    assert len(os.listdir(f"/proc/{tracer()}/fd")) < owned + 20


def raw_socket():
    socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP)


def long_files():
    """A file that was made long in one call has that length after a power failure, or none."""
    assert {os.path.getsize(name) for name in os.listdir()} <= {0, 65536}, "a file is torn"
    for extend in os.ftruncate, lambda fd, size: os.posix_fallocate(fd, 0, size):
        extend(os.open(str(len(os.listdir())), os.O_RDWR | os.O_CREAT), 65536)


def needs_ring():
    assert libc.syscall(425, 1, bytes(120)) >= 0  # io_uring_setup


def needs_no_ring():
    libc.syscall(425, 1, bytes(120))
    later(1, os._exit, 1)
    time.sleep(2)


def semaphores():
    libc.semget(0, 1, 0o600)


def spinning():
    later(1, print)
    while True:
        pass


def file_lock():
    for file in [open("lock", "w"), open("lock", "w")]:
        fcntl.flock(file, fcntl.LOCK_EX)


def crash():
    later(1, ctypes.string_at, 0)
    time.sleep(2)


def killed():
    """As by the kernel, for want of memory: the tracer does not see the signal that a pipe sends to its owner."""
    r, w = os.pipe()
    fcntl.fcntl(r, fcntl.F_SETOWN, int(os.readlink("/proc/self")))
    fcntl.fcntl(r, fcntl.F_SETSIG, signal.SIGKILL)
    fcntl.fcntl(r, fcntl.F_SETFL, os.O_ASYNC)
    later(5, print)
    if os.fork() == 0:
        os.write(w, b"x")
        sum(range(3000000))
    time.sleep(2)


def answer(message):
    body = message["body"]
    body.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)


def serve(message=None):
    answer(message or init)
    while True:
        answer(json.loads(sys.stdin.readline()))


init = json.loads(sys.stdin.readline())
if sys.argv[1].startswith("hot_"):
    heat()
globals()[sys.argv[1].removeprefix("hot_")]()
serve()
