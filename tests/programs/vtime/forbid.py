#!/usr/bin/env python3
"""forbid.py CALL,... COMMAND...: runs a command for which these system calls fail, as in a container.

`docker` stands for what Docker's default profile refuses among the calls that eddy or runtimes make."""
import ctypes
import errno
import os
import struct
import sys

LOAD, JUMP_IF_EQUAL, JUMP_IF_ANY, RETURN, FAIL, ALLOW = 0x20, 0x15, 0x45, 0x06, 0x50000, 0x7FFF0000
NUMBER, FIRST_ARGUMENT = 0, 16
NO_NEW_PRIVS, SECCOMP, FILTER = 38, 22, 2
NEW_NAMESPACES = 0x7E020000
PERSONALITIES = [0, 8, 0x20000, 0x20008, 0xFFFFFFFF]

# On x86-64, and on arm64.
CALLS = {
    "clone": (56, 220), "clone3": (435, 435), "get_mempolicy": (239, 236), "io_uring_setup": (425, 425),
    "kcmp": (312, 272), "mbind": (237, 235), "memfd_create": (319, 279), "mount": (165, 40),
    "landlock_create_ruleset": (444, 444), "perf_event_open": (298, 241),
    "personality": (135, 92), "pidfd_getfd": (438, 438), "pidfd_open": (434, 434), "pidfd_send_signal": (424, 424),
    "process_madvise": (440, 440), "process_vm_readv": (310, 270), "ptrace": (101, 117), "set_mempolicy": (238, 237),
    "setns": (308, 268), "unshare": (272, 97), "userfaultfd": (323, 282),
}
DOCKER = ["get_mempolicy", "io_uring_setup", "kcmp", "mbind", "mount", "perf_event_open", "pidfd_getfd",
          "process_madvise", "set_mempolicy", "setns", "unshare", "userfaultfd"]


def answer(action):
    return [(RETURN, 0, 0, action)]


def when(call, steps):
    return [(JUMP_IF_EQUAL, 0, len(steps), CALLS[call][os.uname().machine == "aarch64"])] + steps


def refuse(call):
    refusal, look = answer(FAIL | errno.EPERM), [(LOAD, 0, 0, FIRST_ARGUMENT)]
    if call != "docker":
        return when(call, refusal)
    harmless = [step for value in PERSONALITIES for step in [(JUMP_IF_EQUAL, 0, 1, value)] + answer(ALLOW)]
    return ([step for name in DOCKER for step in refuse(name)]
            + when("personality", look + harmless + refusal)
            + when("clone", look + [(JUMP_IF_ANY, 0, 1, NEW_NAMESPACES)] + refusal + answer(ALLOW))
            + when("clone3", answer(FAIL | errno.ENOSYS)))


steps = [(LOAD, 0, 0, NUMBER)] + [step for call in sys.argv[1].split(",") for step in refuse(call)] + answer(ALLOW)
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
prctl = ctypes.CDLL(None).prctl
assert prctl(NO_NEW_PRIVS, 1, 0, 0, 0) == 0
assert prctl(SECCOMP, FILTER, struct.pack("HP", len(steps), ctypes.addressof(code))) == 0
os.execv(sys.argv[2], sys.argv[2:])
