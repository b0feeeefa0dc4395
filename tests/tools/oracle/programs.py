"""Makes up small nodes from a seed, whose n1 writes to its variables and logs each write on stderr.

n0 passes each echo on to n1, with the number of a step. On the runtime, n1 also has a timer, which takes a step at the
very instant of each message. A node in C is restarted halfway. The last echo gets a wrong reply, so that eddy
shows the run.
"""
import copy
import random

import c_shapes

STEPS = 10
RESTART = 6  # so many messages come before it

C_HEAD = r"""#include <bsd/sys/tree.h>
#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#define TELL(kind, name, format, ...) fprintf(stderr, kind "\t%d\t%s\t" format "\n", __LINE__ - 1, name, __VA_ARGS__)
#define LOG(name, format, value) TELL("value", name, format, value)
#define MAKES(name, zeroed) TELL("makes", name, "%d", zeroed)
#define FREES(name) TELL("frees", name, "%s", "<freed>")
#define HEAP(name) TELL("heap", name, "%s", "")
#define UNNAMED(name) TELL("unnamed", name, "%s", "")
#define GAINS(name, key, order) TELL("gains", name, "%d %s", key, order)
#define LOSES(name, key) TELL("loses", name, "%d", key)

static void
put(void *place, size_t size, long long value)
{
	memcpy(place, &value, size);
}
static long long same(long long value) { return value; }
static long long
same_again(long long value, int times)
{
	if (times == 0)
		return value;
	return same_again(value, times - 1);
}
"""

C_RUNTIME = r"""#include "node.h"
static void
tick(struct node *n, void *arg)
{
	struct state *s = node_state(n);
	int step = (int)(intptr_t)arg;

	fprintf(stderr, "timer\t%d\n", step);
	if (step + 2 < 2 * STEPS)
		node_after(n, 100, tick, (void *)(intptr_t)(step + 2), NULL);
EVEN_STEPS
}
static void
handle_pass(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	int step = (int)json_integer_value(json_object_get(m->body, "step"));

	fprintf(stderr, "message\t%d\n", step);
	if (step == 1 || step == 2 * RESTART + 1)
		node_after(n, 100, tick, (void *)(intptr_t)(step + 1), NULL);
ODD_STEPS
}
static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *echo = json_object_get(m->body, "echo");
	int step = atoi(json_string_value(echo));

	if (step < 2 * STEPS)
		node_send(n, "n1", json_pack("{s:s, s:i}", "type", "pass", "step", step));
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", step < 2 * STEPS ? echo : json_null()));
}
static void start(struct node *n) { begin(node_state(n)); }
static const struct route routes[] = {{"echo", handle_echo}, {"pass", handle_pass}, {NULL, NULL}};
const struct program made_program = {
    .name = "made", .state_size = sizeof(struct state), .start = start, .routes = routes};
"""

C_MAIN = r"""static struct state all;
static void
take(struct state *s, int step)
{
ODD_STEPS
}
int
main(void)
{
	begin(&all);
	for (char line[4096]; fgets(line, sizeof(line), stdin) != NULL; fflush(stdout)) {
		json_t *m = json_loads(line, 0, NULL), *body = json_object_get(m, "body");
		const char *echo = json_string_value(json_object_get(body, "echo"));
		int step = echo != NULL ? atoi(echo) : (int)json_integer_value(json_object_get(body, "step"));

		if (echo == NULL && step > 0) {
			fprintf(stderr, "message\t%d\n", step);
			take(&all, step);
			json_decref(m);
			continue;
		}
		if (echo != NULL && step < 2 * STEPS)
			printf("{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{\"type\":\"pass\",\"step\":%d}}\n", step);
		printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%d,",
		    json_string_value(json_object_get(m, "dest")), json_string_value(json_object_get(m, "src")),
		    (int)json_integer_value(json_object_get(body, "msg_id")));
		if (echo != NULL)
			printf("\"type\":\"echo_ok\",\"echo\":\"%d\"}}\n", step < 2 * STEPS ? step : 0);
		else
			puts("\"type\":\"init_ok\"}}");
		json_decref(m);
	}
	return 0;
}
"""


class CProgram:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.has_runtime = self.random.random() < 0.7
        self.takes_globals = not self.has_runtime or self.random.random() < 0.3
        self.prefix = "" if self.has_runtime else "all."
        self.names = set()
        self.shapes = [self.random.choice(c_shapes.SHAPES)(self) for _ in range(self.random.randrange(2, 7))]

    def fresh(self, name):
        while name in self.names:
            name += self.random.choice("sxyz")
        self.names.add(name)
        return name

    def step(self, number, first_shapes):
        if number == 2 * RESTART + 1:
            self.shapes = first_shapes
        writes = [self.random.choice(self.shapes).write() for _ in range(self.random.choice([0, 1, 1, 2, 3]))]
        return [f"\tcase {number}:", *("\t\t" + line for write in writes for line in write), "\t\tbreak;"]

    def text(self):
        lines = [f"#define STEPS {STEPS}\n#define RESTART {RESTART}", C_HEAD]
        lines += [line for shape in self.shapes for line in shape.types]
        lines += ["static " + member for shape in self.shapes if shape.is_global for member in shape.members]
        lines += ["struct state {", "\tint unused;"]
        lines += ["\t" + member for shape in self.shapes if not shape.is_global for member in shape.members]
        lines += ["};", "static void", "begin(struct state *s)", "{", '\tfputs("start\\t0\\n", stderr);']
        lines += [f'\tHEAP("{shape.name}");' for shape in self.shapes if shape.is_on_heap]
        lines += ["\t" + line for shape in self.shapes for line in shape.start]
        rest = C_RUNTIME if self.has_runtime else C_MAIN
        first = copy.deepcopy(self.shapes, {id(self): self, id(self.random): self.random})
        steps = {number: self.step(number, first) for number in range(1, 2 * STEPS, 1 if self.has_runtime else 2)}
        for word, parity in ("EVEN_STEPS", 0), ("ODD_STEPS", 1):
            cases = [line for number, step in steps.items() if number % 2 == parity for line in step]
            rest = rest.replace(word, "\n".join(["\tswitch (step) {", *cases, "\t}"]))
        return "\n".join([*lines, "}", rest])


PYTHON_HEAD = '''#!/usr/bin/env python3
import collections
import dataclasses
import json
import sys


def tell(kind, name, text):
    print(kind, sys._getframe(1).f_lineno - 1, name, text, sep="\\t", file=sys.stderr)


def same(value):
    return value


@dataclasses.dataclass
class Entry:
    term: int = 0
    _last: int = 0


class Slim:
    __slots__ = ("count",)

    def __init__(self):
        self.count = 0


class Log(list):
    commit = 0


class Task:
    _made = 0


def remember(cache={}):
    return cache


def counter():
    pass


counter.calls = __hidden = count = 0
entries, slim, log, table, grid = [Entry(), Entry(), Entry()], Slim(), Log(), {}, [[0] * 30, [0] * 30]
log.commit = 0
recent = collections.OrderedDict(a=0, b=0)
'''

PYTHON_TAIL = f'''

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "pass":
        print("message", body["step"], sep="\\t", file=sys.stderr)
        take(body["step"])
        continue
    reply = {{"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}}
    if body["type"] == "echo":
        reply["echo"] = body["echo"] if int(body["echo"]) < {2 * STEPS} else None
        if reply["echo"]:
            print(json.dumps({{"src": "n0", "dest": "n1", "body": {{"type": "pass", "step": int(body["echo"])}}}}))
    print(json.dumps({{"src": message["dest"], "dest": message["src"], "body": reply}}), flush=True)
'''


def python_write(draw):
    index, key, value = draw.randrange(3), draw.choice(["a", "b"]), draw.randrange(1, 10**6)
    place = draw.choice(["count", "__hidden", f"entries[{index}].term", f"entries[{index}]._last", "slim.count",
                         "log.commit", "Task._made", "counter.calls", f"table['{key}']", f"recent['{key}']",
                         f"grid[{index % 2}][{draw.randrange(30)}]", f"remember()['{key}']", None])
    if place is None:
        return [f"if next(reversed(recent)) != '{key}':", f"    recent.move_to_end('{key}')",
                '    tell("order", "recent", "")']
    name = place.replace("remember()", "remember.cache")
    return [f"{place} = {draw.choice([value, f'same({value})'])}", f'tell("value", "{name}", {place})']


def python_program(seed):
    draw = random.Random(seed)
    lines = [PYTHON_HEAD, "", "def take(step):", "    global count, __hidden"]
    for number in range(1, 2 * STEPS, 2):
        writes = [python_write(draw) for _ in range(draw.choice([0, 1, 1, 2, 3]))]
        lines += [f"    if step == {number}:", *("        " + line for write in writes for line in write)]
        lines.append("        return")
    return "\n".join(lines) + "\n" + PYTHON_TAIL


def scenario(restarts):
    ops = [f'op {(i + 1) / 10} 0 echo "{2 * i + 1}"' for i in range(STEPS + 1)]
    faults = [f"fault {RESTART / 10 + 0.03:.2f} kill n1", f"fault {RESTART / 10 + 0.04:.2f} restart n1"]
    return "\n".join(["format 2", "run -w echo --node-count 2 --latency 0", *ops, *faults * restarts, ""])
