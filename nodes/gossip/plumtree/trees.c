/* A tree for each sender, with the values that have come through it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "canonical.h"
#include "fnv.h"
#include "plumtree_internal.h"

constexpr int NUMBER_TEXT = 24; /* bytes for any number */

struct tree *
plumtree_tree(struct plumtree *p, const char *sender)
{
	json_t *place = json_object_get(p->places, sender);
	struct tree *tree;

	if (place != NULL)
		return p->trees[json_integer_value(place)];
	tree = memory_alloc(sizeof(*tree));
	*tree = (struct tree){
	    .plumtree = p,
	    .sender = memory_copy(sender, strlen(sender)),
	    .values = json_array(),
	    .early = json_object(),
	    .parent = NO_PARENT,
	    .round = ROUND_UNKNOWN,
	    .branches = memory_resize(NULL, (size_t)node_count(p->node), sizeof(*tree->branches)),
	};
	for (int i = 0; i < node_count(p->node); i++)
		tree->branches[i] = (struct branch){.eager = p->links[i].is_neighbour};
	json_object_set_new(p->places, sender, json_integer((json_int_t)p->tree_count));
	ARRAY_GROW(p->trees, p->tree_count, p->tree_capacity);
	p->trees[p->tree_count++] = tree;
	return tree;
}

void
plumtree_free_trees(struct plumtree *p)
{
	for (size_t i = 0; i < p->tree_count; i++) {
		struct tree *tree = p->trees[i];

		json_decref(tree->values);
		json_decref(tree->early);
		free(tree->branches);
		free(tree->sender);
		free(tree);
	}
	free(p->trees);
	json_decref(p->places);
}

void
plumtree_restore(struct plumtree *p, const char *sender, json_t *value)
{
	json_array_append(plumtree_tree(p, sender)->values, value);
}

/* A count can only stand for values if all nodes have the same value under each number. */
static void
claim_next(const struct tree *tree, json_t *value)
{
	struct node *n = tree->plumtree->node;
	uint64_t hash;

	if (!node_claims(n))
		return;
	hash = canonical_hash(value);
	if (node_claim(n, "value", (int64_t)(fnv_text(FNV_BASIS, tree->sender) >> 1), plumtree_count(tree), hash) !=
	    hash)
		node_fail(n, "invariant broken: %s has two values with the number %lld", tree->sender,
		    (long long)plumtree_count(tree));
}

static void
deliver(struct tree *tree, json_t *value)
{
	claim_next(tree, value);
	json_array_append(tree->values, value);
	tree->plumtree->deliver(tree->plumtree->node, tree->sender, value);
}

static void
deliver_early_values(struct tree *tree)
{
	while (json_object_size(tree->early) > 0) {
		char number[NUMBER_TEXT];
		json_t *value;

		snprintf(number, sizeof(number), "%lld", (long long)plumtree_count(tree));
		value = json_object_get(tree->early, number);
		if (value == NULL)
			return;
		deliver(tree, value);
		json_object_del(tree->early, number);
	}
}

static bool
keep_early(struct tree *tree, int64_t number, json_t *value)
{
	size_t early_max = node_limit(tree->plumtree->node, "early values", EARLY_MAX, 1);
	char text[NUMBER_TEXT];

	snprintf(text, sizeof(text), "%lld", (long long)number);
	if (json_object_get(tree->early, text) != NULL || json_object_size(tree->early) >= early_max)
		return false;
	json_object_set(tree->early, text, value);
	return true;
}

bool
plumtree_take(struct tree *tree, int64_t number, json_t *value)
{
	if (number < plumtree_count(tree))
		return false;
	if (number > plumtree_count(tree))
		return keep_early(tree, number, value);
	deliver(tree, value);
	deliver_early_values(tree);
	return true;
}
