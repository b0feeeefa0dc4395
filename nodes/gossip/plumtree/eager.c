/*
 * Eager push, and the shape of a tree: GOSSIP, PRUNE and GRAFT.
 *
 * The paper prunes whoever sends a duplicate. With two values under way, each of two peers may be second with one of
 * them, and the node cuts off both. So here a node names one parent, the first peer that brings it news, and prunes all
 * others. That peer had news earlier, and so had its parent: parents lead to the root. Only a graft changes the parent.
 */
#include "encode.h"
#include "plumtree_internal.h"

static void
send_to(const struct tree *tree, int peer, enum plumtree_type type, const struct plumtree_message *message)
{
	struct node *n = tree->plumtree->node;

	node_send(n, node_peer(n, peer), plumtree_encode(tree->plumtree, type, message));
}

/* EagerPush. */
static void
eager_push(const struct tree *tree, const struct plumtree_message *gossip, int from)
{
	for (int peer = 0; peer < node_count(tree->plumtree->node); peer++)
		if (tree->branches[peer].eager && peer != from)
			send_to(tree, peer, GOSSIP, gossip);
}

void
plumtree_broadcast(struct plumtree *p, json_t *value)
{
	struct tree *tree = plumtree_tree(p, json_string_value(p->own_sender));
	json_auto_t *values = json_pack("[O]", value);
	const struct plumtree_message gossip = {
	    .sender = tree->sender, .first = plumtree_count(tree), .values = values};

	tree->parent = node_index(p->node);
	tree->round = 0;
	plumtree_take(tree, gossip.first, value);
	eager_push(tree, &gossip, tree->parent);
}

/* Takes the values of a gossip. Returns whether any is new; the gossip then goes on, whole and one round older. */
static bool
take_values(struct tree *tree, const struct plumtree_message *gossip)
{
	struct plumtree_message next = {.sender = tree->sender, .first = gossip->first, .values = gossip->values};
	bool has_news = false;

	for (size_t i = 0; i < json_array_size(gossip->values); i++)
		if (plumtree_take(tree, gossip->first + (int64_t)i, json_array_get(gossip->values, i)))
			has_news = true;
	next.round = plumtree_next_round(gossip->round);
	if (has_news)
		eager_push(tree, &next, gossip->from);
	return has_news;
}

void
plumtree_on_gossip(struct plumtree *p, const struct plumtree_message *gossip)
{
	struct tree *tree = plumtree_tree(p, gossip->sender);
	bool has_news = take_values(tree, gossip);
	int from = gossip->from;

	if (has_news && tree->parent == NO_PARENT)
		tree->parent = from;
	if (from != tree->parent) {
		send_to(tree, from, PRUNE, &(struct plumtree_message){.sender = tree->sender});
		return;
	}
	tree->round = plumtree_next_round(gossip->round);
	tree->has_grafted = false;
	if (has_news && gossip->more)
		plumtree_graft(tree, from);
}

void
plumtree_on_prune(struct plumtree *p, const struct plumtree_message *prune)
{
	plumtree_tree(p, prune->sender)->branches[prune->from].eager = false;
}

void
plumtree_graft(struct tree *tree, int peer)
{
	if (tree->parent != NO_PARENT && tree->parent != peer)
		send_to(tree, tree->parent, PRUNE, &(struct plumtree_message){.sender = tree->sender});
	tree->parent = peer;
	send_to(tree, peer, GRAFT, &(struct plumtree_message){.sender = tree->sender, .first = plumtree_count(tree)});
}

void
plumtree_on_graft(struct plumtree *p, const struct plumtree_message *graft)
{
	struct tree *tree = plumtree_tree(p, graft->sender);
	size_t bytes = 0, bytes_max = node_limit(p->node, "gossip bytes", GOSSIP_BYTES, 16);
	json_auto_t *values = json_array();
	struct plumtree_message gossip = {
	    .sender = tree->sender, .first = graft->first, .values = values, .round = tree->round};
	int64_t next = graft->first;

	tree->branches[graft->from].eager = true;
	for (; next < plumtree_count(tree) && bytes < bytes_max; next++) {
		json_t *value = json_array_get(tree->values, (size_t)next);

		json_array_append(values, value);
		bytes += encode_length(value) + 1;
	}
	gossip.more = next < plumtree_count(tree);
	if (next > graft->first)
		send_to(tree, graft->from, GOSSIP, &gossip);
}
