/* The memory of a stopped program, and the blocks of its heap. No address can do harm. */
#ifndef C_MEMORY_H
#define C_MEMORY_H

#include "harness/value/arena.h"
#include "harness/value/number_map.h"

#define C_MEMORY_PAGE      4096
#define C_MEMORY_PAGES_MAX 2048 /* further ones count as unreadable */
#define C_MEMORY_FREED     UINT64_MAX

/* Zero-initialise it, and set the first group. It keeps the pages that it has read, so the program must not run. */
struct c_memory {
	bool (*read_page)(const void *arg, uint64_t address, void *page); /* returns whether it could */
	const void *arg;

	struct arena arena;
	struct number_map pages;
	uint64_t last_address; /* of the page that was last used, if that could be read */
	const char *last_page;
	bool is_exhausted; /* it has refused a page because of the limit */
};

/* Copies bytes. Returns false, with zeros in their place, unless all of them can be read. */
bool c_memory_read(struct c_memory *, uint64_t address, void *bytes, size_t length);
/* Returns the word at an address, or 0. */
uint64_t c_memory_word(struct c_memory *, uint64_t address);
/*
 * Returns the size of the block of malloc(3) that begins at an address, or 0 if none does. glibc rounds the size up by
 * less than 24 bytes. AddressSanitizer does not, and only it tells C_MEMORY_FREED.
 */
uint64_t c_memory_block(struct c_memory *, uint64_t address);
/* Frees the pages. */
void c_memory_free(struct c_memory *);

#endif
