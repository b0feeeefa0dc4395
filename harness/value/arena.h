/*
 * Memory that is freed all at once. Values, histories and results live in arenas, so nothing in
 * them is freed one by one.
 */
#ifndef ARENA_H
#define ARENA_H

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

struct arena_block;

/* Zero-initialise before use. */
struct arena {
	struct arena_block *blocks;
	char *free, *end; /* what is left of the first block */
	size_t used;      /* bytes handed out so far */
};

#define ARENA_ALIGNMENT sizeof(uint64_t)

void *arena_alloc_slowly(struct arena *, size_t); /* only for arena_alloc() */

/*
 * Memory aligned for pointers and numbers of 64 bits; its contents are undefined. Aborts when out of memory, as do all
 * functions below.
 */
static inline void *
arena_alloc(struct arena *arena, size_t size)
{
	char *taken = arena->free;
	size_t rounded = (size + (size == 0) + ARENA_ALIGNMENT - 1) / ARENA_ALIGNMENT * ARENA_ALIGNMENT;

	if (rounded < size || (size_t)(arena->end - taken) < rounded)
		return arena_alloc_slowly(arena, size);
	arena->free += rounded;
	arena->used += rounded;
	return taken;
}

/* The same, filled with zeros. */
void *arena_zero(struct arena *, size_t);
/* Copies the bytes and puts a NUL behind them, which `length` does not count. */
char *arena_copy(struct arena *, const void *bytes, size_t length);
/* Formatted text, ended with a NUL. */
char *arena_printf(struct arena *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
char *arena_vprintf(struct arena *, const char *fmt, va_list) __attribute__((format(printf, 2, 0)));
/* Frees everything; the arena is then empty and can be used again. */
void arena_free(struct arena *);
/* The same, but it keeps some memory for what comes next. */
void arena_clear(struct arena *);

#endif
