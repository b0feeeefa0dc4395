#!/usr/bin/env python3
"""Changes names, modes and lengths at random, and logs a digest of its directory after each call and at each start.

The argument is an empty folder outside the node's directory, on the same file system."""
import contextlib
import ctypes
import os
import random
import stat
import sys
import zlib
from pathlib import Path
from types import SimpleNamespace

from one_set import serve

AT_FDCWD, RENAME_EXCHANGE = -100, 2
libc = ctypes.CDLL(None)


def describe(path, inodes):
    status = os.lstat(path)
    facts = [path, status.st_mode, inodes.setdefault(status.st_ino, path)]
    if stat.S_ISLNK(status.st_mode):
        facts.append(os.readlink(path))
    elif stat.S_ISREG(status.st_mode):
        facts += [status.st_nlink, Path(path).read_bytes() if status.st_mode & stat.S_IRUSR else status.st_size]
    elif status.st_mode & stat.S_IXUSR:
        facts += [describe(f"{path}/{name}", inodes) for name in sorted(os.listdir(path))]
    return facts


def tell(word):
    print(word, zlib.crc32(repr(describe(".", {})).encode()), file=sys.stderr, flush=True)


def name():
    return "/".join(random.choices("abc", k=random.choice([1, 1, 2])))


def with_file(path, flags, call):
    fd = os.open(path, flags)
    try:
        call(fd)
    finally:
        os.close(fd)


def move_in():
    path = f"{sys.argv[1]}/new"
    with_file(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_SYNC, lambda fd: os.write(fd, random.randbytes(5000)))
    os.rename(path, name())


CALLS = [
    move_in,
    lambda: with_file(name(), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, int),
    lambda: with_file(name(), os.O_RDONLY | os.O_CREAT, int),
    lambda: os.close(libc.creat(name().encode(), 0o400)),
    lambda: os.mknod(name()),
    lambda: os.mkdir(name() + "/"),
    lambda: os.link(name(), name()),
    lambda: os.symlink(name(), name()),
    lambda: os.rmdir(name()),
    lambda: os.unlink(name()),
    lambda: with_file(name(), os.O_RDONLY, lambda fd: os.unlink(name(), dir_fd=fd)),
    lambda: os.rename(name(), name()),
    lambda: os.rename(name() + "/", os.path.abspath(name())),
    lambda: libc.renameat2(AT_FDCWD, name().encode(), AT_FDCWD, name().encode(), RENAME_EXCHANGE),
    lambda: os.chmod(name(), random.choice([0, 0o500, 0o700, 0o755])),
    lambda: with_file(name(), os.O_RDONLY, lambda fd: os.fchmod(fd, 0o750)),
    lambda: os.truncate(name(), random.randrange(9000)),
    lambda: with_file(name(), os.O_WRONLY, lambda fd: os.ftruncate(fd, random.randrange(9000))),
]


def start():
    tell("found")
    for _ in range(50):
        with contextlib.suppress(OSError):
            random.choice(CALLS)()
            tell("state")
        if random.randrange(50) == 0:
            with_file(".", os.O_RDONLY, os.fsync)
            tell("synced")
    return SimpleNamespace(items=set())


serve(start)
