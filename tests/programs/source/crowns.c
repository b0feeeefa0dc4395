/*
 * A counter that passes each add on to its peers, and stores nothing. An add of 0 makes it ask them for the crown, and
 * it claims that at the first answer.
 */
#include "node.h"

struct crowns {
	int limit;
	json_int_t sum;
	bool is_crowned;
};

static void
handle_pass(struct node *n, const struct message *m)
{
	struct crowns *s = node_state(n);
	const json_int_t delta = json_integer_value(json_object_get(m->body, "delta"));

	s->sum += delta; /* ADDS */
	if (delta == 0)
		node_send(n, m->src, json_pack("{s:s}", "type", "granted"));
}

static void
handle_granted(struct node *n, const struct message *m)
{
	struct crowns *s = node_state(n);

	(void)m;
	if (s->is_crowned)
		return;
	s->is_crowned = true;
	node_log(n, LOG_LEVEL_INFO, "@claim crown = %s", node_id(n)); /* CLAIMS */
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct crowns *s = node_state(n);
	json_t *delta = json_object_get(m->body, "delta");

	s->sum += json_integer_value(delta);
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "pass", "delta", delta));
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct crowns *s = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:I}", "type", "read_ok", "value", s->sum));
}

static void
start(struct node *n)
{
	struct crowns *s = node_state(n);

	s->limit = 99;
}

static const struct route routes[] = {
    {"add", handle_add}, {"read", handle_read}, {"pass", handle_pass}, {"granted", handle_granted}, {NULL, NULL}};

const struct program crowns_program = {
    .name = "crowns", .routes = routes, .start = start, .state_size = sizeof(struct crowns)};
