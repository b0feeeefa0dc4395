/* An id is a count. Two nodes give out the same ids. */
#include <inttypes.h>
#include <stdio.h>

#include "node.h"

struct unique_ids {
	uint64_t count; /* the number of ids that it has given out */
};

static void
handle_generate(struct node *n, const struct message *m)
{
	struct unique_ids *u = node_state(n);
	char id[64];

	u->count++;
	snprintf(id, sizeof(id), "%" PRIu64, u->count);
	node_reply(n, m, json_pack("{s:s, s:s}", "type", "generate_ok", "id", id));
}

/* The state as eddy's pages show it. */
static json_t *
describe(struct node *n)
{
	const struct unique_ids *u = node_state(n);

	return json_pack("{s:I}", "count", (json_int_t)u->count);
}

static const struct route routes[] = {{"generate", handle_generate}, {}};

const struct program unique_ids_program = {
    .name = "unique-ids",
    .state_size = sizeof(struct unique_ids),
    .routes = routes,
    .describe = describe,
};
