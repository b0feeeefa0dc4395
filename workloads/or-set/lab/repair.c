/*
 * A counter as a CRDT. Clients send add with a delta from -5 to 4, and in the end every node must read the sum.
 *
 * Each node has two totals that only it changes, and all nodes gossip all totals.
 */
#include <stdlib.h>

#include "node.h"

static int *up, *down; /* a total for each node */

static void
handle_add(struct node *n, const struct message *m)
{
	int delta;

	if (!node_unpack(n, m, "{s:i}", "delta", &delta))
		return;
	if (delta > 0)
		up[node_index(n)] += delta;
	else
		down[node_index(n)] += delta;
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	int value = 0;

	for (int i = 0; i < node_count(n); i++)
		value += up[i] + down[i];
	node_reply(n, m, json_pack("{s:s, s:i}", "type", "read_ok", "value", value));
}

static void
merge(struct node *n, int *totals, json_t *theirs)
{
	for (int i = 0; i < node_count(n); i++) {
		int total = (int)json_integer_value(json_array_get(theirs, (size_t)i));

		if (total > totals[i])
			totals[i] = total;
	}
}

static void
handle_gossip(struct node *n, const struct message *m)
{
	merge(n, up, json_object_get(m->body, "up"));
	merge(n, down, json_object_get(m->body, "down"));
}

static json_t *
pack_totals(struct node *n, const int *totals)
{
	json_t *array = json_array();

	for (int i = 0; i < node_count(n); i++)
		json_array_append_new(array, json_integer(totals[i]));
	return array;
}

static void
gossip(struct node *n, void *)
{
	json_auto_t *ups = pack_totals(n, up), *downs = pack_totals(n, down);

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i),
			    json_pack("{s:s, s:O, s:O}", "type", "gossip", "up", ups, "down", downs));
}

static void
start(struct node *n)
{
	up = node_array(n, sizeof(*up));
	down = node_array(n, sizeof(*down));
	node_every(n, 500, gossip, NULL, NULL);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {"gossip", handle_gossip},
    {},
};

const struct program repair_program = {
    .name = "repair", .summary = "a counter as a CRDT", .start = start, .routes = routes};
