#!/usr/bin/env python3
"""Which calls make a change durable? Each start makes one more change in each way, and logs the ways that lost one.

The argument is an empty folder outside the node's directory, on the same file system."""
import mmap
import os
import sys
from types import SimpleNamespace

from one_set import serve

PAGE = mmap.PAGESIZE
AT = 2 * PAGE  # each way is to store the number of the start in the byte at this offset of its file


def opened(path, flags=0, mode=0o600):
    return os.open(path, os.O_RDWR | os.O_CREAT | flags, mode)


def put(fd):
    os.pwrite(fd, mark, AT)
    return fd


def seek(fd):
    os.lseek(fd, AT, os.SEEK_SET)
    return fd


def mapped(path):
    memory = mmap.mmap(opened(path), 3 * PAGE, offset=PAGE)
    memory[AT - PAGE] = mark[0]
    return memory


def appended(path, flags):
    os.truncate(path, AT)
    os.pwrite(opened(path, os.O_APPEND | flags), mark, 0)


def unnamed(path, flags):
    fd = put(os.open(".", os.O_WRONLY | os.O_TMPFILE | flags))
    os.unlink(path)
    os.link(f"/proc/self/fd/{fd}", path, dst_dir_fd=here)
    os.fsync(here)


def moved_in(path, sync):
    sync(put(opened(f"{sys.argv[1]}/new")))
    os.rename(f"{sys.argv[1]}/new", path)
    os.fsync(here)


def created(path, mode):
    os.unlink(path)
    return put(opened(path, mode=mode))


def renamed(path):
    fd = put(opened(path + ".new"))
    os.fsync(fd)
    os.rename(path + ".new", path)
    return fd


WAYS = {
    "fsync": lambda p: os.fsync(put(opened(p))),
    "fsync-of-reader": lambda p: (put(opened(p)), os.fsync(os.open(p, os.O_RDONLY))),
    "fsync-of-mapped": lambda p: (mapped(p), os.fdatasync(opened(p))),
    "fsync-of-new": lambda p: os.fsync(created(p, 0)),
    "dsync-pwrite": lambda p: put(opened(p, os.O_DSYNC)),
    "dsync-writev": lambda p: os.writev(os.dup(seek(opened(p, os.O_SYNC))), [mark]),
    "dsync-append": lambda p: appended(p, os.O_DSYNC),
    "dsync-copy": lambda p: os.copy_file_range(put(opened("source")), opened(p, os.O_DSYNC), 1, AT, AT),
    "dsync-flag": lambda p: os.pwritev(opened(p), [mark], AT, os.RWF_DSYNC),
    "dsync-unnamed": lambda p: unnamed(p, os.O_SYNC),
    "msync": lambda p: mapped(p).flush(PAGE, 1),
    "moved-in": lambda p: moved_in(p, os.fsync),
    "unsafe-other-descriptor": lambda p: (put(opened(p)), os.write(opened(p, os.O_DSYNC), mark)),
    "unsafe-other-page": lambda p: mapped(p).flush(0, PAGE),
    "unsafe-other-mapping": lambda p: (mapped(p), mapped("msync").flush()),
    "unsafe-append": lambda p: appended(p, 0),
    "unsafe-unnamed": lambda p: unnamed(p, 0),
    "unsafe-moved-in": lambda p: moved_in(p, int),
    "unsafe-read-only": lambda p: created(p, 0o444),
    "unsafe-unreadable": lambda p: created(p, 0),
    "unsafe-large": lambda p: os.ftruncate(put(opened(p)), 1 << 36),
    # These come last, since most other ways commit the log.
    "fsync-after-rename": lambda p: os.fsync(renamed(p)),
    "unsafe-other-file": lambda p: (renamed(p), os.fsync(opened("fsync"))),
}


def start():
    global here, mark
    here = os.open(".", os.O_RDONLY)
    count = opened("count")
    last = os.pread(count, 1, AT) or b"\0"
    for way in WAYS:
        if os.path.exists(way):
            os.chmod(way, 0o600)
            if os.pread(opened(way), 1, AT) != last:
                print("lost", way, file=sys.stderr)
        os.ftruncate(opened(way), 4 * PAGE)
    mark = bytes([last[0] + 1])
    put(count)
    os.sync()
    for way, change in WAYS.items():
        change(way)
    return SimpleNamespace(items=set())


if sys.argv[1] == "--unsafe":
    print(*(way for way in WAYS if way.startswith("unsafe")), sep="\n")
else:
    serve(start)
