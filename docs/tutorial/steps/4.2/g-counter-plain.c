/* A counter that repeats each add until it is acknowledged. After a lost reply the add counts twice. */
#include "node.h"

struct g_counter {
	json_int_t sum;
};

static void
tell_others(struct node *n, json_int_t delta)
{
	const struct retry until_acknowledged = {.initial_ms = 1000, .cap_ms = 1000};

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_rpc_retry(n, node_peer(n, i), json_pack("{s:s, s:I}", "type", "add", "delta", delta),
			    &until_acknowledged, NULL, NULL, NULL);
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct g_counter *counter = node_state(n);
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return; /* the client has been sent an error */
	counter->sum += delta;
	if (is_client(m->src))
		tell_others(n, delta);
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
