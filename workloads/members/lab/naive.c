/* A naive failure detector: a node that has been silent is struck off the list. README.md shows how it fails. */
#include "node.h"

static bool *is_member; /* for each node */
static bool *heard;     /* for each node: since the last roll call */

static void
roll_call(struct node *n, void *arg)
{
	for (int i = 0; i < node_count(n); i++) {
		if (i == node_index(n))
			continue;
		if (!heard[i])
			is_member[i] = false;
		heard[i] = false;
		if (is_member[i])
			node_send(n, node_peer(n, i), json_pack("{s:s}", "type", "here"));
	}
	node_after(n, 2000, roll_call, arg, NULL);
}

static void
handle_here(struct node *n, const struct message *m)
{
	heard[node_find(n, m->src)] = true;
}

static void
handle_members(struct node *n, const struct message *m)
{
	json_t *members = json_array();

	for (int i = 0; i < node_count(n); i++)
		if (is_member[i])
			json_array_append_new(members, json_string(node_peer(n, i)));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "members_ok", "members", members));
}

static void
start(struct node *n)
{
	is_member = node_array(n, sizeof(bool));
	heard = node_array(n, sizeof(bool));
	for (int i = 0; i < node_count(n); i++)
		is_member[i] = heard[i] = true;
	node_after(n, 1000, roll_call, NULL, NULL);
}

static const struct route routes[] = {
    {"here", handle_here},
    {"members", handle_members},
    {},
};

const struct program naive_program = {
    .name = "naive", .summary = "a naive failure detector", .start = start, .routes = routes};
