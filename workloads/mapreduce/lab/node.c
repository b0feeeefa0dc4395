/* Your node for the lab mapreduce. README.md has the task; TASKS.md and C.md explain the library. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

/* Called first, and again after a kill. */
static void
start(struct node *n)
{
}

/* Answers {"type": "job_ok", "counts": {word: count}}. */
static void
handle_job(struct node *n, const struct message *m)
{
	json_t *splits;
	int ms;

	if (!node_unpack(n, m, "{s:i, s:o}", "ms", &ms, "splits", &splits))
		return;
	node_error(n, m, ERROR_NOT_SUPPORTED, "job is not written yet");
}

static const struct route routes[] = {
    {"job", handle_job},
    {},
};

const struct program node_program = {.name = "node", .summary = "my MapReduce", .start = start, .routes = routes};
