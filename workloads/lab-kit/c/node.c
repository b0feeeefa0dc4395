/* Your node. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

static void
handle_ping(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s}", "type", "ping_ok"));
}

static const struct route routes[] = {
    {"ping", handle_ping},
    {},
};

const struct program node_program = {.name = "node", .summary = "my node", .start = start, .routes = routes};
