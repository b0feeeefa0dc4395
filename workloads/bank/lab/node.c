/* Your node for the lab bank. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "transfer_ok"}. */
static void
handle_transfer(struct node *n, const struct message *m)
{
	int from, to, amount;

	if (!node_unpack(n, m, "{s:i, s:i, s:i}", "from", &from, "to", &to, "amount", &amount))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "transfer is not written yet");
}

/* Answers {"type": "read_ok", "value": {...}}. */
static void
handle_read(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "read is not written yet");
}

/* Answers {"type": "snapshot_ok", "value": {...}, "under_way": {}}. */
static void
handle_snapshot(struct node *n, const struct message *m)
{
	node_error(n, m, ERROR_NOT_SUPPORTED, "snapshot is not written yet");
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    {"snapshot", handle_snapshot},
    {},
};

const struct program node_program = {.name = "node", .summary = "my bank", .start = start, .routes = routes};
