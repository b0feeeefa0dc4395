/* Your node for the lab unique-ids. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "generate_ok", "id": ...}. */
static void
handle_generate(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "generate is not written yet");
}

static const struct route routes[] = {
    {"generate", handle_generate},
    {},
};

const struct program node_program = {.name = "node", .summary = "my unique-ids", .start = start, .routes = routes};
