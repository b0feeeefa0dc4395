#!/usr/bin/env python3
"""The table of one-verdict.sh. Each program is an echo node with a function work(), which has its peculiarity."""

import os
import random
import re
import shutil
import subprocess
import sys
from collections import namedtuple
from functools import partial
from itertools import combinations, product
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "pages"))
from play_server import ask
from playing import BUILD, EDDY, HANG_S, ROOT, contains, run_tests, serving

HEAD = "".join(f"#include <{name}.h>\n" for name in "jansson pthread stdlib string time unistd".split())
WORK = "json_t *work(json_t *echo, int index, int count, long long wall_s)"

NODE = """
#include "node.h"
static void handle(struct node *n, const struct message *m) {
    int *count = node_state(n);
    json_t *echo = work(json_object_get(m->body, "echo"), node_index(n), ++*count, node_wall_ms(n) / 1000);
    node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", echo));
}
static const struct route routes[] = {{"echo", handle}, {0}};
const struct program node_program = {.name = "node", .state_size = sizeof(int), .routes = routes};
"""
RENAMED = NODE.replace("node_program", "parrot")

SERVE = """
static void *serve(void *unused) {
    static char line[65536];
    for (int count = 0; fgets(line, sizeof line, stdin); count++) {
        json_t *m = json_loads(line, 0, NULL), *body = json_object_get(m, "body");
        json_t *reply = json_pack("{sOsOs{sssOsO*}}", "src", json_object_get(m, "dest"),
            "dest", json_object_get(m, "src"), "body", "type", count ? "echo_ok" : "init_ok",
            "in_reply_to", json_object_get(body, "msg_id"),
            "echo", count ? work(json_object_get(body, "echo"), 0, count, 0) : NULL);
        json_dumpf(reply, stdout, JSON_COMPACT);
        puts("");
        fflush(stdout);
        json_decref(reply);
        json_decref(m);
    }
    return unused;
}
"""
MAIN = SERVE + "int main(void) { serve(NULL); }\n"
THREAD = SERVE + "int main(void) { pthread_t t; pthread_create(&t, NULL, serve, NULL); pthread_join(t, NULL); }\n"

VALID, INVALID, ERROR = 0, 1, 255
OVERRUN = "volatile char *p = malloc(5); p[count == 2 ? 5 : 0] = 1; free((char *)p);"
FREED = "char *volatile p = malloc(64); free(p); if (count == 2) p[40] = 1;"

# `file` has work(). The finding must be printed together with the line of `code`.
Program = namedtuple("Program", "rest file code status finding", defaults=[VALID, ""])
PROGRAMS = {
    "right": Program(NODE, "node.c", ""),
    "renamed": Program(RENAMED, "work.c", ""),
    "static": Program(NODE, "work.c", "static int seen; if (++seen != count) return json_null();"),
    "rand": Program(NODE, "node.c", "int r = rand(); srand(index); if (count > 1 && r != rand()) abort(); srand(index);"),
    "clock": Program(NODE, "node.c", "if (llabs(time(NULL) - wall_s) > 600) return json_null();"),
    "main": Program(MAIN, "work.c", "static void *kept[9999]; if (count < 9999) kept[count] = malloc(9); (void)kept;"),
    "leak": Program(MAIN, "node.c", "for (int i = 0; i < 99; i++) *(volatile char *)malloc(9) = 0;", VALID, "leaks"),
    "shift": Program(NODE, "node.c", "volatile int bits = 40; bits = count << bits;", VALID, "Shift exponent 40"),
    "type": Program(NODE, "node.c", "echo = json_boolean(json_array_size(echo));", INVALID, "a string as an array"),
    "format": Program(NODE, "node.c", 'json_decref(json_pack("i", wall_s));', ERROR, "do not fit their format"),
    "overrun": Program(NODE, "work.c", OVERRUN, ERROR, "memory outside of"),
    "freed": Program(MAIN, "node.c", FREED, ERROR, "used after it was freed"),
    "thread": Program(THREAD, "work.c", OVERRUN, ERROR, "memory outside of"),
    "optimised": Program(NODE, "node.c", "#ifdef __OPTIMIZE__\nreturn json_null();\n#endif", INVALID),
}
LINE = HEAD.count("\n") + 3
FLAGS = ["--node-count", "2", "--rate", "20", "--time-limit", "2"]
QUICKLY = ["--minimise-budget", "0"]


def run(*command, status=0, stdin="", **variables):
    done = subprocess.run(
        command, input=stdin, capture_output=True, text=True, timeout=HANG_S, env={**os.environ, **variables}
    )
    assert status in (None, done.returncode), f"{command}: status {done.returncode}: {done.stdout}{done.stderr}"
    return " ".join((done.stdout + done.stderr).split())


eddy = partial(run, EDDY)


def write(p):
    texts = {"node.c": f"{HEAD}{WORK};\n", p.file: f"{HEAD}{WORK};\n{WORK} {{\n{p.code}\nreturn echo;\n}}\n"}
    texts["node.c"] += p.rest
    for name, text in texts.items():
        Path(name).write_text(text)
    return list(texts)


# ---- the ways: each returns the words that name the program


def in_ldflags(files):
    os.environ["LDFLAGS"] = files[1]
    return files[:1]


def built(files):
    eddy("build", *files)
    return ["./node"]


def make():
    run("make", "build/bin/node", BUILD="build", MAKEFLAGS="", MAKELEVEL="0")
    return ["build/bin/node"]


def made(files):
    """A copy of the tree has the runtime's objects already."""
    for folder in "nodes", "harness", "tests/broken", "build/obj":
        os.makedirs(folder)
    run("cp", "-a", ROOT / "Makefile", ROOT / "run.sh", ROOT / "common", ".")
    run("cp", "-a", ROOT / "harness/make", "harness")
    run("cp", "-a", BUILD / "config.mk", BUILD / "gen", "build")
    run("cp", "-a", BUILD / "obj/common", "build/obj")
    shutil.move(files[0], "nodes")
    return make()


def optimised(files):
    eddy("build", *files, CFLAGS="-O2")
    return ["./node"]


def stale(files):
    """A build of the edited source would crash."""
    words = built(files)
    Path(files[-1]).write_text(Path(files[-1]).read_text().replace("return echo;", "abort();"))
    return words


def moved(files):
    os.mkdir("before")
    shutil.move(files[0], "before")
    os.chdir("before")
    made(files)
    os.chdir("..")
    os.rename("before", "after")
    os.chdir("after")
    return make()


def in_folder(files):
    os.mkdir("src")
    run("mv", *files, "src")
    return ["./src"]


WAYS = {
    "files": list,
    "folder": in_folder,
    "--bin": lambda files: ["--bin", ",".join(files)],
    "--node": lambda files: ["--node", ",".join(files)],
    "LDFLAGS": in_ldflags,
    "built": built,
    "made": made,
    "-O2": optimised,
    "stale": stale,
    "moved": moved,
}


# ---- the commands: each checks the verdict, and returns what was printed


def sim(p, words, *flags):
    return eddy("sim", "-w", "echo", *words, *FLAGS, *QUICKLY, *flags, status=p.status)


def real(p, words):
    """An error needs a second request, even on a busy machine."""
    return eddy("test", "-w", "echo", *words, *FLAGS, "--time-limit", "10" if p.status == ERROR else "3", status=p.status)


def sim_of_run(p, words):
    eddy("test", "-w", "echo", *words, *FLAGS, status=None, EDDY_CHECKED="off")
    return eddy("sim", "store/latest", "--seeds", "2", *QUICKLY, status=p.status)


def glomers(p, words):
    return eddy("glomers", "1", *words, "--search", "0", status=int(p.status == INVALID))


def lab(p, words):
    eddy("lab", "start", "echo", "--lang", "c", "--out", "lab")
    run("cp", *words, "lab")
    return eddy("lab", "--in", "lab", "--stage", "1", status=int(p.status != 0))


def play(p, words):
    events = [f"op 0.{i + 1} {i % 2} echo \"text {i}\"" for i in range(8)]
    with serving("-w", "echo", *words, *FLAGS) as port:
        answer = ask(port, "explain", *events)[-1]
    assert bool(answer.get("title")) == (p.status != VALID), answer
    return str(answer)


def debug(p, words):
    printed = sim(p, words, "--store", "store", "--minimise-work", "5")
    session = eddy("debug", stdin=f"break {p.file}:{LINE}\ncontinue\nframe function work\nprint *echo\n")
    assert re.search(rf'{p.file}:{LINE} .*\$1 = "Please echo \d+"', session), session
    return printed


COMMANDS = {
    "sim": sim,
    "sweep": lambda p, words: sim(p, words, "--seeds", "4"),
    "test": real,
    "sim RUN": sim_of_run,
    "glomers": glomers,
    "lab": lab,
    "play": play,
    "debug": debug,
}


# ---- the table


def exists(name, way, command):
    """A lab takes the files of a cooperative node, the Makefile one such file, and `eddy debug` a failure with its
    variables. Only the checks make an error certain, and a stale binary has none."""
    p = PROGRAMS[name]
    is_node = p.rest in (NODE, RENAMED)
    return (
        (command != "lab" or (way == "files" and is_node and name != "clock"))
        and (command != "debug" or (p.status != VALID and p.finding and way not in ("-O2", "stale")))
        and (way != "stale" or p.status != ERROR)
        and (way not in ("made", "moved") or (is_node and p.file == "node.c"))
        and (way != "LDFLAGS" or p.file != "node.c")
        and (way != "--node" or command in ("sim", "sweep", "play", "debug"))
    )


def check(name, way, command):
    p = PROGRAMS[name]
    os.environ.pop("LDFLAGS", None)
    printed = COMMANDS[command](p, WAYS[way](write(p)))
    if way == "stale":
        assert command == "play" or "only that binary" in printed, printed
    elif p.finding:
        contains(printed, p.finding)
        contains(printed, f"{p.file}:{LINE}: ")
    elif p.status == VALID:
        assert not re.search(r"error in C|not checked|\.c:\d+: [a-z]", printed), printed


def seeded_part(cells):
    """Each way meets each command in it, and each program each way."""
    met, chosen = set(), []
    random.Random(os.environ.get("SEED", "1")).shuffle(cells)
    for least, cell in product((2, 1), cells):
        pairs = {pair for pair in combinations(cell, 2) if cell[1] in pair}
        if len(pairs - met) >= least:
            met |= pairs
            chosen.append(cell)
    return [*chosen, ("optimised", "-O2", "test")]


table = [cell for cell in product(PROGRAMS, WAYS, COMMANDS) if exists(*cell)]
tests = {f"test_{', '.join(cell)}": cell for cell in (table if os.environ.get("ALL") else seeded_part(table))}
sys.exit(run_tests("one verdict", tests, lambda cell: check(*cell)))
