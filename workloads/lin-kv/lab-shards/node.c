/* Your node for the lab lin-kv-shards. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

#define SHARDS 12

/* The first node is the controller. Group g has the nodes with the indices from 1 + g * group_size on. */
static int group_size;
static int group_count;

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
	group_size = node_count(n) >= 7 ? 3 : 1;
	group_count = (node_count(n) - 1) / group_size;
}

/* A read, a write or a cas, for the owner of the shard key % SHARDS. */
static void
handle_operation(struct node *n, const struct message *m)
{
	int key;

	if (!node_unpack(n, m, "{s:i}", "key", &key))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "the store is not written yet");
}

/* An add_member or a remove_member for the group of a node. The controller performs it. */
static void
handle_change(struct node *n, const struct message *m)
{
	const char *id;

	if (!node_unpack(n, m, "{s:s}", "node_id", &id))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "changes are not written yet");
}

static const struct route routes[] = {
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {"add_member", handle_change},
    {"remove_member", handle_change},
    {},
};

const struct program node_program = {.name = "node", .summary = "my lin-kv-shards", .start = start, .routes = routes};
