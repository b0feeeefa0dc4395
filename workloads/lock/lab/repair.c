/*
 * An election: the strongest node that can be heard leads. No term may have two leaders.
 *
 * Clients send leader, and are told a node and its term. After faults all nodes must name the same one.
 */
#include "node.h"

#define NOBODY (-1)

static int leader = NOBODY; /* the index of a node. Later nodes are stronger */
static json_int_t term;
static int64_t *heard; /* when each node was last heard of */

static void
handle_beat(struct node *n, const struct message *m)
{
	json_int_t their_term;
	int their_leader;

	if (!node_unpack(n, m, "{s:i, s:I}", "leader", &their_leader, "term", &their_term))
		return;
	heard[node_find(n, m->src)] = node_now_ms(n);
	if (their_term > term) {
		leader = their_leader;
		term = their_term;
	}
}

static void
handle_leader(struct node *n, const struct message *m)
{
	if (leader == NOBODY)
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "there is no leader yet");
	else
		node_reply(n, m,
		    json_pack("{s:s, s:s, s:I}", "type", "leader_ok", "node", node_peer(n, leader), "term", term));
}

static bool
hears_stronger_node(struct node *n)
{
	for (int i = node_index(n) + 1; i < node_count(n); i++)
		if (node_now_ms(n) - heard[i] <= 1000)
			return true;
	return false;
}

static void
beat(struct node *n, void *arg)
{
	int rank = node_index(n);

	if (leader != rank && !hears_stronger_node(n)) {
		leader = rank;
		term = term + 1;
	}
	for (int i = 0; i < node_count(n); i++)
		if (i != rank)
			node_send(n, node_peer(n, i),
			    json_pack("{s:s, s:i, s:I}", "type", "beat", "leader", leader, "term", term));
	node_after(n, 300 + (int64_t)node_random(n, 201), beat, arg, NULL);
}

static void
start(struct node *n)
{
	heard = node_array(n, sizeof(*heard));
	for (int i = 0; i < node_count(n); i++)
		heard[i] = node_now_ms(n);
	node_after(n, 500, beat, NULL, NULL);
}

static const struct route routes[] = {
    {"beat", handle_beat},
    {"leader", handle_leader},
    {},
};

const struct program repair_program = {.name = "repair", .summary = "an election", .start = start, .routes = routes};
