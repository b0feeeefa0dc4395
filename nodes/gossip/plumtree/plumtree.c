/* The entry: a node's beginning and end, and its neighbours. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "plumtree_internal.h"
#include "shapes.h"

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

static json_t *
describe_tree(const struct tree *tree)
{
	struct node *n = tree->plumtree->node;
	json_t *root = json_stringn(tree->sender, strcspn(tree->sender, "@")); /* without its incarnation */
	json_t *eager = json_array(), *lazy = json_array();

	for (int peer = 0; peer < node_count(n); peer++) {
		if (peer == tree->parent)
			continue;
		if (tree->branches[peer].eager)
			json_array_append_new(eager, shape_node(n, peer));
		else if (tree->plumtree->links[peer].is_neighbour)
			json_array_append_new(lazy, shape_node(n, peer));
	}
	return json_pack("{s:o, s:I, s:o, s:I, s:o, s:o}", "root", root, "values", (json_int_t)plumtree_count(tree),
	    "parent", shape_node(n, tree->parent), "round", (json_int_t)tree->round, "eager", eager, "lazy", lazy);
}

json_t *
plumtree_describe(const struct plumtree *p)
{
	json_t *trees = json_array(), *neighbours = json_array();

	for (int peer = 0; peer < node_count(p->node); peer++)
		if (p->links[peer].is_neighbour)
			json_array_append_new(neighbours, shape_node(p->node, peer));
	for (size_t i = p->tree_count > SHAPE_ITEMS ? p->tree_count - SHAPE_ITEMS : 0; i < p->tree_count; i++)
		json_array_append_new(trees, describe_tree(p->trees[i]));
	return shape_add_some(json_pack("{s:o}", "neighbours", neighbours), "trees", trees, p->tree_count);
}
