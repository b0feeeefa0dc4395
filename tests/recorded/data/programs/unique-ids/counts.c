/* An id is the node's name and a count. It uses asprintf() without asking for GNU's functions. */
#include <stdio.h>
#include <stdlib.h>

#include "node.h"

static void
on_generate(struct node *n, const struct message *m)
{
	int *count = node_state(n);
	char *id;

	if (asprintf(&id, "%s/%d", node_id(n), ++*count) == -1)
		abort();
	node_reply(n, m, json_pack("{s:s, s:s}", "type", "generate_ok", "id", id));
	free(id);
}

static const struct route routes[] = {{"generate", on_generate}, {NULL, NULL}};
const struct program node_program = {.name = "node", .routes = routes, .state_size = sizeof(int)};
