/* Naive ids: the name of the node and a counter. README.md shows how they fail. */
#include "node.h"

static int counter;

static void
handle_generate(struct node *n, const struct message *m)
{
	counter++;
	node_reply(
	    n, m, json_pack("{s:s, s:o}", "type", "generate_ok", "id", json_sprintf("%s-%d", node_id(n), counter)));
}

static const struct route routes[] = {
    {"generate", handle_generate},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "naive ids", .routes = routes};
