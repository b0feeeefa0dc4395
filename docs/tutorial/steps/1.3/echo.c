/* A slow echo that is wrong: it keeps the message beyond its handler. */
#include "node.h"

static void
answer(struct node *n, void *arg)
{
	const struct message *m = arg;

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}

static void
handle_echo(struct node *n, const struct message *m)
{
	node_after(n, 100, answer, (void *)m, NULL);
}

static const struct route routes[] = {{"echo", handle_echo}, {}};

const struct program echo_program = {
    .name = "echo",
    .summary = "sends back what it gets",
    .routes = routes,
};
