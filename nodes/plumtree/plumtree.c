/* The entry: a node's beginning and end, its neighbours, and which part gets which message. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "plumtree_internal.h"

struct plumtree *
plumtree_new(struct node *n, plumtree_deliver_fn *deliver)
{
	struct plumtree *p = memory_alloc(sizeof(*p));

	*p = (struct plumtree){.node = n, .deliver = deliver, .places = json_object()};
	p->links = memory_resize(NULL, (size_t)node_count(n), sizeof(*p->links));
	for (int i = 0; i < node_count(n); i++) {
		/* Without a disk this may be a new incarnation, which the neighbours must hear of. */
		p->links[i] = (struct link){
		    .plumtree = p, .peer = i, .is_neighbour = i != node_index(n), .must_greet = !node_is_durable(n)};
	}
	return p;
}

/* Nodes announce at different moments, so that one ihave and its answer often serve both ends of a link. */
void
plumtree_start(struct plumtree *p, int64_t incarnation)
{
	p->incarnation = incarnation;
	p->own_sender = json_sprintf("%s@%llx", node_id(p->node), (unsigned long long)incarnation);
	node_after(p->node, DISPATCH_MS + (int64_t)node_random(p->node, DISPATCH_MS), plumtree_dispatch, p, NULL);
}

void
plumtree_free(struct plumtree *p)
{
	if (p == NULL)
		return;
	plumtree_free_trees(p);
	json_decref(p->own_sender);
	free(p->links);
	free(p);
}

/* A new neighbour is eager in all trees, until it prunes them. */
void
plumtree_set_neighbour(struct plumtree *p, int peer, bool is_neighbour)
{
	if (peer == node_index(p->node) || p->links[peer].is_neighbour == is_neighbour)
		return;
	p->links[peer].is_neighbour = is_neighbour;
	for (size_t i = 0; i < p->tree_count; i++)
		p->trees[i]->branches[peer].eager = is_neighbour;
}

/* Returns false if the message is malformed. */
static bool
handle(struct plumtree *p, const struct message *m, int from)
{
	struct gossip gossip;
	const char *sender;
	int64_t first;

	if (strcmp(m->type, "gossip") == 0 && plumtree_decode_gossip(m->body, &gossip))
		plumtree_handle_gossip(p, from, &gossip);
	else if (strcmp(m->type, "prune") == 0 && plumtree_decode_prune(m->body, &sender))
		plumtree_handle_prune(plumtree_tree(p, sender), from);
	else if (strcmp(m->type, "graft") == 0 && plumtree_decode_graft(m->body, &sender, &first))
		plumtree_handle_graft(plumtree_tree(p, sender), from, first);
	else
		return strcmp(m->type, "ihave") == 0 && plumtree_handle_ihave(&p->links[from], m);
	return true;
}

/* A peer that has forgotten the topology takes all nodes for neighbours, so any peer is served. */
void
plumtree_receive(struct plumtree *p, const struct message *m)
{
	int from = node_find(p->node, m->src);

	if (from == -1 || from == node_index(p->node) || !handle(p, m, from))
		node_error(p->node, m, ERROR_MALFORMED_REQUEST, "a %s must be well-formed and from a peer", m->type);
}

static json_t *
describe_tree(const struct tree *tree)
{
	struct node *n = tree->plumtree->node;
	json_t *eager = json_array();

	for (int peer = 0; peer < node_count(n); peer++)
		if (tree->branches[peer].eager && peer != tree->parent)
			json_array_append_new(eager, json_string(node_peer(n, peer)));
	return json_pack("{s:I, s:s?, s:I, s:o}", "values", (json_int_t)plumtree_count(tree), "parent",
	    tree->parent != NO_PARENT ? node_peer(n, tree->parent) : NULL, "round", (json_int_t)tree->round, "eager",
	    eager);
}

json_t *
plumtree_describe(const struct plumtree *p)
{
	json_t *trees = json_object();

	for (size_t i = 0; i < p->tree_count; i++)
		json_object_set_new(trees, p->trees[i]->sender, describe_tree(p->trees[i]));
	return trees;
}
