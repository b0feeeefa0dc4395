/* Scans blocks as a conservative garbage collector does. */
#include "c_reach.h"

#include <sys/param.h>

#include <stdlib.h>

#include "array.h"

#define WORD         8
#define ADDRESS_MASK (((uint64_t)1 << 48) - 1)

/* A pointer just behind a block leads to it, too. */
const struct c_block *
c_reach_target(struct c_reach *r, uint64_t word)
{
	const struct c_block *block;

	if (r->heap->extent != HEAP_ALL || (word &= ADDRESS_MASK) < C_MEMORY_PAGE)
		return NULL;
	if ((block = c_heap_find(r->heap, word)) == NULL)
		block = c_heap_find(r->heap, word - 1);
	return block != NULL && !block->is_freed && !block->is_variable ? block : NULL;
}

void
c_reach_close(struct c_reach *r, uint64_t start)
{
	number_map_add(&r->closed, start, 0);
}

void
c_reach_follow(struct c_reach *r, struct datum *d, uint64_t word)
{
	const struct c_block *block = c_reach_target(r, word);

	if (block == NULL || number_map_has(&r->closed, block->start))
		return;
	ARRAY_GROW(r->roots, r->count, r->capacity);
	r->roots[r->count++] = (struct c_root){d, block};
}

uint64_t
c_reach_scan(struct c_reach *r, struct datum *d, uint64_t address, uint64_t size)
{
	const uint64_t taken = MIN(size, C_MEMORY_BYTES_MAX), used = c_memory_used(r->memory, address, taken, NULL);

	r->reading->is_too_large |= taken < size;
	r->reading->work += taken / C_BYTES_PER_ITEM + used / (WORD * WORD);
	for (uint64_t at = roundup(address, WORD); at < address + used && at + WORD <= address + taken; at += WORD)
		c_reach_follow(r, d, c_memory_word(r->memory, at));
	return c_memory_digest(r->memory, address, taken);
}

/* Returns a digest of a block and of all that it leads to. The roots behind the present ones serve as its stack. */
static uint64_t
digest_from(struct c_reach *r, const struct c_block *block)
{
	const size_t count = r->count;
	struct number_map met = {0};
	uint64_t digest = 0;

	for (c_reach_follow(r, NULL, block->start); r->count > count;) {
		block = r->roots[--r->count].block;
		r->reading->is_too_large |= ++r->reading->work >= r->reading->limit;
		if (r->reading->work < r->reading->limit && (*number_map_add(&met, block->start, 0))++ == 0)
			digest += c_reach_scan(r, NULL, block->start, block->size);
	}
	number_map_free(&met);
	return digest;
}

/* Where the work ends depends on all other variables. So after that no digest is of use. */
void
c_reach_finish(struct c_reach *r)
{
	struct number_map digests = {0};

	r->reading->limit = r->reading->work + DATUM_ITEMS_MAX;
	for (size_t i = 0; i < r->count; i++) {
		const struct c_root root = r->roots[i];

		if (!number_map_has(&digests, root.block->start))
			number_map_add(&digests, root.block->start, (int64_t)digest_from(r, root.block));
		root.datum->hidden += (uint64_t)*number_map_add(&digests, root.block->start, 0);
		root.datum->is_partial |= r->reading->work >= r->reading->limit;
	}
	number_map_free(&digests);
	number_map_free(&r->closed);
	free(r->roots);
}
