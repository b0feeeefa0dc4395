/* Your node for the lab g-counter. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "kv.h" /* task_kv_read(), task_kv_write() and task_kv_cas() ask seq-kv, and wait for it */
#include "node.h"
#include "task.h" /* node_answer_by_task() runs a function that may wait */

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "add_ok"}. */
static void
handle_add(struct node *n, const struct message *m)
{
	int delta;

	if (!node_unpack(n, m, "{s:i}", "delta", &delta))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "add is not written yet");
}

/* Answers {"type": "read_ok", "value": ...}. */
static void
handle_read(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "read is not written yet");
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {},
};

const struct program node_program = {.name = "node", .summary = "my counter", .start = start, .routes = routes};
