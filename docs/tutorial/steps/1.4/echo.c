/* A slow echo that keeps the request with node_defer(). */
#include <stdlib.h>

#include "memory.h"
#include "node.h"

struct pending {
	struct request *request;
	json_t *reply;
};

static void
answer(struct node *n, void *arg)
{
	struct pending *pending = arg;

	request_reply(pending->request, pending->reply);
	free(pending);
}

static void
handle_echo(struct node *n, const struct message *m)
{
	struct pending *pending;
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "echo", &value))
		return;
	pending = memory_alloc(sizeof(*pending)); /* a malloc() that never returns NULL */
	pending->request = node_defer(n, m);
	pending->reply = json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value);
	node_after(n, 100, answer, pending, NULL);
}

static const struct route routes[] = {{"echo", handle_echo}, {}};

const struct program echo_program = {
    .name = "echo",
    .summary = "sends back what it gets",
    .routes = routes,
};
