/*
 * Echo: returns whatever a client sends, of any type. It promises an equal
 * value and total availability, and assumes nothing. This is the smallest
 * possible node (Maelstrom, doc/workloads.md, "Workload: Echo").
 */
#include "node.h"

static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *value;

	if (node_unpack(n, m, "{s:o}", "echo", &value))
		node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value));
}

static const struct route routes[] = {{"echo", handle_echo}, {}};

const struct program echo_program = {
    .name = "echo",
    .summary = "sends back what it gets",
    .routes = routes,
    .about = NODE_CATALOGUE("echo"),
};
