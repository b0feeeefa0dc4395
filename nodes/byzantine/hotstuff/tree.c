/*
 * The tree of blocks. A block names its parent by a digest, so a block's own digest covers its whole branch. The tree
 * reaches back to the last stable checkpoint, and most searches are for its newest blocks: an array will do.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "array.h"
#include "hotstuff_internal.h"

bool
hotstuff_is_same(struct hotstuff_id a, struct hotstuff_id b)
{
	return a.height == b.height && a.digest == b.digest;
}

const struct hotstuff_block *
hotstuff_find(const struct hotstuff *h, struct hotstuff_id id)
{
	for (size_t i = h->block_count; i-- > 0;)
		if (hotstuff_is_same(h->blocks[i].id, id))
			return &h->blocks[i];
	return NULL;
}

/* b0 carries its own QC, but is not its own parent. */
const struct hotstuff_block *
hotstuff_parent(const struct hotstuff *h, const struct hotstuff_block *b)
{
	return b->id.height > 0 ? hotstuff_find(h, b->justify.id) : NULL;
}

bool
hotstuff_has_height(const struct hotstuff *h, int64_t height)
{
	for (size_t i = 0; i < h->block_count; i++)
		if (h->blocks[i].id.height == height)
			return true;
	return false;
}

bool
hotstuff_extends(const struct hotstuff *h, const struct hotstuff_block *b, struct hotstuff_id ancestor)
{
	while (b != NULL && b->id.height > ancestor.height)
		b = hotstuff_parent(h, b);
	return b != NULL && hotstuff_is_same(b->id, ancestor);
}

/* Takes over a reference to the block's JSON. */
static void
append(struct hotstuff *h, struct hotstuff_block b)
{
	ARRAY_GROW(h->blocks, h->block_count, h->block_capacity);
	h->blocks[h->block_count++] = b;
}

void
hotstuff_add(struct hotstuff *h, const struct hotstuff_block *block)
{
	const struct hotstuff_block *parent = hotstuff_parent(h, block);
	struct hotstuff_block b = *block;

	assert(parent != NULL);
	if (hotstuff_find(h, b.id) != NULL)
		return;
	b.quiet = 0;
	if (json_array_size(b.cmd) == 0 && b.id.height == parent->id.height + 1)
		b.quiet = MIN(parent->quiet + 1, HOTSTUFF_FLUSH);
	json_incref(b.json);
	append(h, b);
	hotstuff_store_block(h, &b);
}

/* Parents precede their children, so one pass finds all descendants. */
void
hotstuff_set_root(struct hotstuff *h, const struct hotstuff_block *root)
{
	struct hotstuff_block *old = h->blocks;
	size_t old_count = h->block_count;

	h->blocks = NULL;
	h->block_count = h->block_capacity = 0;
	json_incref(root->json);
	append(h, *root);
	for (size_t i = 0; i < old_count; i++) {
		if (hotstuff_parent(h, &old[i]) != NULL)
			append(h, old[i]);
		else
			json_decref(old[i].json);
	}
	free(old);
}
