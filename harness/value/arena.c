/*
 * An arena is a list of blocks, each twice as large as the one before, up to a limit. A large piece
 * gets a block of its own.
 */
#include "arena.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "buffer.h"
#include "memory.h"

#define BLOCK_FIRST 4096
#define BLOCK_MAX   (1 << 24)
#define BLOCK_KEPT  (1 << 20) /* the largest one that arena_clear() keeps */

struct arena_block {
	struct arena_block *next;
	size_t size;
	uint64_t bytes[];
};

static struct arena_block *
block_new(size_t size)
{
	struct arena_block *block = memory_alloc(sizeof(*block) + size);

	block->size = size;
	return block;
}

/* Makes all of the first block available. */
static void
start_first(struct arena *arena)
{
	arena->free = (char *)arena->blocks->bytes;
	arena->end = arena->free + arena->blocks->size;
}

/*
 * A large piece gets a block of its own behind the first, so that the rest of the first can still be used. So does
 * every piece if the memory is watched: then nothing is left of the first block.
 */
void *
arena_alloc_slowly(struct arena *arena, size_t size)
{
	struct arena_block *first = arena->blocks, *block;
	size_t next = first == NULL || first->size < BLOCK_FIRST / 2 ? BLOCK_FIRST : first->size * 2;

	if (size > SIZE_MAX / 2)
		memory_exhausted();
	if (!MEMORY_WATCHED || size == 0)
		size = size == 0 ? ARENA_ALIGNMENT : (size + ARENA_ALIGNMENT - 1) / ARENA_ALIGNMENT * ARENA_ALIGNMENT;
	if (next > BLOCK_MAX)
		next = BLOCK_MAX;
	if (MEMORY_WATCHED || size > next / 4) {
		block = block_new(size);
		block->next = first != NULL ? first->next : NULL;
		if (first != NULL)
			first->next = block;
		else
			arena->blocks = block;
		arena->used += size;
		return block->bytes;
	}
	block = block_new(next);
	block->next = first;
	arena->blocks = block;
	start_first(arena);
	return arena_alloc(arena, size);
}

void *
arena_zero(struct arena *arena, size_t size)
{
	return memset(arena_alloc(arena, size), 0, size);
}

char *
arena_copy(struct arena *arena, const void *bytes, size_t length)
{
	char *copy = arena_alloc(arena, length + 1);

	if (length > 0)
		memcpy(copy, bytes, length);
	copy[length] = '\0';
	return copy;
}

char *
arena_printf(struct arena *arena, const char *fmt, ...)
{
	va_list ap;
	char *text;

	va_start(ap, fmt);
	text = arena_vprintf(arena, fmt, ap);
	va_end(ap);
	return text;
}

char *
arena_vprintf(struct arena *arena, const char *fmt, va_list ap)
{
	struct buffer text = {0};
	char *copy;

	buffer_vprintf(&text, fmt, ap);
	copy = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return copy;
}

static void
free_blocks(struct arena_block *block)
{
	struct arena_block *next;

	for (; block != NULL; block = next) {
		next = block->next;
		free(block);
	}
}

void
arena_free(struct arena *arena)
{
	free_blocks(arena->blocks);
	*arena = (struct arena){0};
}

void
arena_clear(struct arena *arena)
{
	struct arena_block *first = arena->blocks;

	if (MEMORY_WATCHED || first == NULL || first->size > BLOCK_KEPT) {
		arena_free(arena);
		return;
	}
	free_blocks(first->next);
	first->next = NULL;
	start_first(arena);
	arena->used = 0;
}
