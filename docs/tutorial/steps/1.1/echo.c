/* An echo that trusts its clients. A request without a value ends it. */
#include "node.h"

static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *value = json_object_get(m->body, "echo");

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value));
}

static const struct route routes[] = {{"echo", handle_echo}, {}};

const struct program echo_program = {
    .name = "echo",
    .summary = "sends back what it gets",
    .routes = routes,
};
