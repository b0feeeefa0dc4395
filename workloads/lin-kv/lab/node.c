/* Your node for the lab lin-kv. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "leader_ok", "node": ..., "term": ...}. */
static void
handle_leader(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "leader is not written yet");
}

/* A read, a write or a cas: all go through the log. */
static void
handle_operation(struct node *n, const struct message *m)
{
	int key;

	if (!node_unpack(n, m, "{s:i}", "key", &key))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "the store is not written yet");
}

static const struct route routes[] = {
    {"leader", handle_leader},
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {},
};

const struct program node_program = {.name = "node", .summary = "my lin-kv", .start = start, .routes = routes};
