/* The memory of a stopped program, and the blocks of its heap. No address can do harm. */
#ifndef C_MEMORY_H
#define C_MEMORY_H

#include "harness/value/arena.h"
#include "harness/value/number_map.h"

#define C_MEMORY_PAGE      4096
#define C_MEMORY_PAGES_MAX 2048                /* further ones count as unreadable */
#define C_MEMORY_BYTES_MAX ((uint64_t)2 << 20) /* the rest of a larger array or block is not read */
#define C_MEMORY_UNSET     0xbe                /* AddressSanitizer fills a new block with it */
#define C_MEMORY_SLACK     40                  /* glibc rounds a block up by fewer bytes */

struct c_block {
	enum {
		BLOCK_UNKNOWN, /* no block, or none that eddy can find */
		BLOCK_EXACT, /* only AddressSanitizer tells this and the last two. It also knows variables on stacks */
		BLOCK_ROUNDED, /* one of glibc, which is found only from its beginning */
		BLOCK_FREED,
		BLOCK_OUTSIDE, /* the program must not touch this address, such as the one behind an array */
	} kind;
	uint64_t start, size;
};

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
/* Returns the length of some memory without the bytes at its end that have this value. */
uint64_t c_memory_without(struct c_memory *, unsigned char filling, uint64_t address, uint64_t length);
/* Returns a digest of some memory. What cannot be read counts as zeros. */
uint64_t c_memory_digest(struct c_memory *, uint64_t address, uint64_t length);
/* Lets these bytes read as zeros from now on. The program keeps its own. */
void c_memory_ignore(struct c_memory *, uint64_t address, uint64_t length);
/* Returns whether the program has AddressSanitizer, and these bytes look as if it had never written them. */
bool c_memory_looks_unset(struct c_memory *, uint64_t address, uint64_t length);
/* The same, if they are so many, or have such neighbours, that this is no chance. */
bool c_memory_is_unset(struct c_memory *, uint64_t address, uint64_t length);
/* Returns the block of malloc(3) that begins at an address. */
struct c_block c_memory_block(struct c_memory *, uint64_t address);
/* The same for the block that has this address anywhere in it. */
struct c_block c_memory_block_around(struct c_memory *, uint64_t address);
/* Frees the pages. */
void c_memory_free(struct c_memory *);

#endif
