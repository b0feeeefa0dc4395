/* Your node for the lab lock. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "acquire_ok", "token": ...}. */
static void
handle_acquire(struct node *n, const struct message *m)
{
	int ttl;

	if (!node_unpack(n, m, "{s:i}", "ttl", &ttl))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "acquire is not written yet");
}

/* Answers {"type": "write_ok"}. */
static void
handle_write(struct node *n, const struct message *m)
{
	int token;

	if (!node_unpack(n, m, "{s:i}", "token", &token))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "write is not written yet");
}

/* Answers {"type": "release_ok"}. */
static void
handle_release(struct node *n, const struct message *m)
{
	int token;

	if (!node_unpack(n, m, "{s:i}", "token", &token))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "release is not written yet");
}

static const struct route routes[] = {
    {"acquire", handle_acquire},
    {"write", handle_write},
    {"release", handle_release},
    {},
};

const struct program node_program = {.name = "node", .summary = "my lock", .start = start, .routes = routes};
