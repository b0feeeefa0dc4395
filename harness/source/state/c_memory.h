/* The memory of a stopped program. No address can do harm. */
#ifndef C_MEMORY_H
#define C_MEMORY_H

#include "harness/value/arena.h"
#include "harness/value/number_map.h"

#define C_MEMORY_PAGE      4096
#define C_MEMORY_PAGES_MAX 2048                /* further ones count as unreadable */
#define C_MEMORY_BYTES_MAX ((uint64_t)2 << 20) /* the rest of a larger array or block is not read */

/* Zero-initialise it, and set the first group. It keeps the pages that it has read, so the program must not run. */
struct c_memory {
	bool (*read_page)(const void *arg, uint64_t address, void *page); /* returns whether it could */
	bool (*is_constant)(const void *arg, uint64_t address);           /* NULL: no memory is known to be */
	const void *arg;

	struct arena arena;
	struct number_map pages;
	uint64_t last_address; /* of the page that was last used, if that could be read */
	char *last_page, *spare_page;
	size_t page_count; /* of those that could be read */
	bool is_exhausted; /* it has refused a page because of the limit */
};

/* Copies bytes. Returns false, with zeros in their place, unless all of them can be read. */
bool c_memory_read(struct c_memory *, uint64_t address, void *bytes, size_t length);
/* Returns the word at an address, or 0. */
uint64_t c_memory_word(struct c_memory *, uint64_t address);
/* Returns whether all bytes of some memory have this value. */
bool c_memory_is_all(struct c_memory *, unsigned char value, uint64_t address, uint64_t length);
/* Returns the length of some memory without the run of equal bytes at its end. `filling` gets that byte, or is NULL. */
uint64_t c_memory_used(struct c_memory *, uint64_t address, uint64_t length, unsigned char *filling);
/* Returns a digest of some memory. What cannot be read counts as zeros. */
uint64_t c_memory_digest(struct c_memory *, uint64_t address, uint64_t length);
/* Frees the pages. */
void c_memory_free(struct c_memory *);

#endif
