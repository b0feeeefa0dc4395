/* A counter on one node. No other node hears of an add. */
#include "node.h"

struct g_counter {
	json_int_t sum;
};

static void
handle_add(struct node *n, const struct message *m)
{
	struct g_counter *counter = node_state(n);
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return; /* the client has been sent an error */
	counter->sum += delta;
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct g_counter *counter = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:I}", "type", "read_ok", "value", counter->sum));
}

/* The state as eddy's pages show it. */
static json_t *
describe(struct node *n)
{
	const struct g_counter *counter = node_state(n);

	return json_pack("{s:I}", "sum", counter->sum);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {},
};

const struct program g_counter_plain_program = {
    .name = "g-counter-plain",
    .state_size = sizeof(struct g_counter),
    .routes = routes,
    .describe = describe,
};
