/* Your node for the lab lin-kv-primary-backup. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

/* Called first, and again after a kill. Servers start their heartbeats to the view service, n0, here. */
static void
start(struct node *)
{
}

/* A read, a write or a cas, which the primary must perform. Its copies have the same m->src and m->msg_id. */
static void
handle_operation(struct node *n, const struct message *m)
{
	int key;

	if (!node_unpack(n, m, "{s:i}", "key", &key))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "the store is not written yet");
}

static const struct route routes[] = {
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {},
};

const struct program node_program = {.name = "node", .summary = "my store", .start = start, .routes = routes};
