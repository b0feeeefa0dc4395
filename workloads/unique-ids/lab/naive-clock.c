/* Naive ids: the time of day and the name of the node. README.md shows how they fail. */
#include "node.h"

static void
handle_generate(struct node *n, const struct message *m)
{
	json_t *id = json_sprintf("%lld-%s", (long long)node_wall_ms(n), node_id(n));

	node_reply(n, m, json_pack("{s:s, s:o}", "type", "generate_ok", "id", id));
}

static const struct route routes[] = {
    {"generate", handle_generate},
    {},
};

const struct program naive_clock_program = {.name = "naive-clock", .summary = "naive ids", .routes = routes};
