/* Its ids are unique only if each node has a process. */
#include <unistd.h>

#include "node.h"

static void
handle_generate(struct node *n, const struct message *m)
{
	int *count = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:[i, i]}", "type", "generate_ok", "id", (int)getpid(), ++*count));
}

static const struct route routes[] = {{"generate", handle_generate}, {NULL, NULL}};

const struct program pid_program = {.name = "pid", .state_size = sizeof(int), .routes = routes};
