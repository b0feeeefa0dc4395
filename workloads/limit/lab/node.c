/* Your node for the lab limit. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "take_ok"}. */
static void
handle_take(struct node *n, const struct message *m)
{
	int key, tokens, rate, burst;

	if (!node_unpack(n, m, "{s:i, s:i, s:i, s:i}", "key", &key, "tokens", &tokens, "rate", &rate, "burst", &burst))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "take is not written yet");
}

static const struct route routes[] = {
    {"take", handle_take},
    {},
};

const struct program node_program = {.name = "node", .summary = "my limit", .start = start, .routes = routes};
