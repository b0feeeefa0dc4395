/* Your node for the lab or-set. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "add_ok"}. */
static void
handle_add(struct node *n, const struct message *m)
{
	int element;

	if (!node_unpack(n, m, "{s:i}", "element", &element))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "add is not written yet");
}

/* Answers {"type": "remove_ok"}. */
static void
handle_remove(struct node *n, const struct message *m)
{
	int element;

	if (!node_unpack(n, m, "{s:i}", "element", &element))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "remove is not written yet");
}

/* Answers {"type": "read_ok", "value": [...]}. */
static void
handle_read(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "read is not written yet");
}

static const struct route routes[] = {
    {"add", handle_add},
    {"remove", handle_remove},
    {"read", handle_read},
    {},
};

const struct program node_program = {.name = "node", .summary = "my or-set", .start = start, .routes = routes};
