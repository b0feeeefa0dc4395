/* Your node for the lab members. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "members_ok", "members": [...]}. */
static void
handle_members(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "members is not written yet");
}

static const struct route routes[] = {
    {"members", handle_members},
    {},
};

const struct program node_program = {.name = "node", .summary = "my members", .start = start, .routes = routes};
