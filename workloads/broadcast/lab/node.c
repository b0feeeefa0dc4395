/* Your node for the lab broadcast. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

static void
handle_topology(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s}", "type", "topology_ok"));
}

/* Answers {"type": "broadcast_ok"}. */
static void
handle_broadcast(struct node *n, const struct message *m)
{
	int message;

	if (!node_unpack(n, m, "{s:i}", "message", &message))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "broadcast is not written yet");
}

/* Answers {"type": "read_ok", "messages": [...]}. */
static void
handle_read(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "read is not written yet");
}

static const struct route routes[] = {
    {"topology", handle_topology},
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {},
};

const struct program node_program = {.name = "node", .summary = "my broadcast", .start = start, .routes = routes};
