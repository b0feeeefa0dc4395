/* Keeps the blocks in a tree, in which no two overlap. A freed block stays until its memory is used again. */
#include "c_heap.h"

#include <sys/param.h>

#include "common/checked/checked_journal.h"

#define PAGE_ENTRIES (C_MEMORY_PAGE / sizeof(struct journal_entry))

/* Blocks that overlap count as equal. */
static int
by_extent(const struct c_block *a, const struct c_block *b)
{
	if (a->start < b->start)
		return b->start - a->start < a->size ? 0 : -1;
	return a->start - b->start < MAX(b->size, 1) ? 0 : 1;
}

RB_PROTOTYPE(c_blocks, c_block, entry, by_extent)
RB_GENERATE(c_blocks, c_block, entry, by_extent)

struct c_block *
c_heap_find(struct c_heap *heap, uint64_t address)
{
	return RB_FIND(c_blocks, &heap->blocks, &((struct c_block){.start = address}));
}

struct c_block *
c_heap_live(struct c_heap *heap, uint64_t start)
{
	struct c_block *b = c_heap_find(heap, start);

	return b != NULL && b->start == start && !b->is_freed && !b->is_reused && !b->is_variable ? b : NULL;
}

static struct c_block *
add(struct c_heap *heap, uint64_t start, uint64_t size)
{
	struct c_block *block = arena_alloc(&heap->arena, sizeof(*block)), *old;

	*block = (struct c_block){.start = start, .size = size, .array_size = size};
	while ((old = RB_INSERT(c_blocks, &heap->blocks, block)) != NULL) {
		block->is_reused |= old->is_freed;
		RB_REMOVE(c_blocks, &heap->blocks, old);
	}
	return block;
}

struct c_block *
c_heap_variable(struct c_heap *heap, uint64_t start, uint64_t size)
{
	struct c_block *block = c_heap_find(heap, start);

	if (block == NULL || block->start != start || block->size != size || block->is_freed)
		block = add(heap, start, size);
	block->is_variable = true;
	return block;
}

static void
take_entry(struct c_heap *heap, const struct journal_entry *entry)
{
	struct c_block *block;

	if (entry->event != JOURNAL_FREED)
		add(heap, entry->start, entry->size)->is_filled = entry->event == JOURNAL_FILLED;
	else if ((block = c_heap_find(heap, entry->start)) != NULL && block->start == entry->start)
		block->is_freed = true;
}

/* The record may be far larger than what a struct c_memory keeps, so it is read past that. */
void
c_heap_update(struct c_heap *heap, struct c_memory *m)
{
	struct journal_entry page[PAGE_ENTRIES];
	struct checked_journal journal;

	if (heap->journal == 0 || heap->has_ended || !c_memory_read(m, heap->journal, &journal, sizeof(journal)) ||
	    journal.entries == NULL)
		return;
	if (journal.count > JOURNAL_ENTRIES_MAX) {
		c_heap_free(heap);
		heap->has_ended = true;
		return;
	}
	heap->extent = journal.has_all ? HEAP_ALL : HEAP_JSON;
	for (const size_t first = heap->entry_count; heap->entry_count < journal.count; heap->entry_count++) {
		const size_t i = heap->entry_count % PAGE_ENTRIES;
		const uint64_t address = (uintptr_t)journal.entries + (heap->entry_count - i) * sizeof(*page);

		if (((i == 0 || heap->entry_count == first) && !m->read_page(m->arg, address, page)) ||
		    page[i].start == 0)
			return;
		take_entry(heap, &page[i]);
	}
}

void
c_heap_free(struct c_heap *heap)
{
	arena_free(&heap->arena);
	*heap = (struct c_heap){0};
}
