/* The blocks of a program in C, as its own record lists them (common/checked/checked_journal.h), and its variables. */
#ifndef C_HEAP_H
#define C_HEAP_H

#include <sys/tree.h>

#include "c_memory.h"

struct c_block {
	RB_ENTRY(c_block) entry;
	uint64_t start, size;
	bool is_variable, is_freed;
	bool is_filled; /* its unwritten bytes are JOURNAL_FILLING. In any other block they are 0 */
	bool is_reused; /* a pointer into it may be left over from a freed block */

	/* What earlier readings have found. */
	uint64_t owner;      /* the address of the pointer under whose name it was shown; 0: it was not */
	uint64_t array_size; /* a pointer of another type leads to this offset, or else it is the size */
};

/* Zero-initialise it, and set `journal`. */
struct c_heap {
	uint64_t journal; /* the address of the struct checked_journal; 0: the program has none */

	enum { HEAP_UNKNOWN, HEAP_JSON, HEAP_ALL } extent; /* of the record */
	bool has_ended;                                    /* it was too long, so the extent is unknown again */
	RB_HEAD(c_blocks, c_block)
	blocks;
	size_t entry_count; /* that it has taken in */
	struct arena arena;
};

/* Takes in the new entries of the record. */
void c_heap_update(struct c_heap *, struct c_memory *);
/* Returns the block of a variable, and adds it if it is new. The size must not be 0. */
struct c_block *c_heap_variable(struct c_heap *, uint64_t start, uint64_t size);
/* Returns the block that has an address, or NULL. It may be freed. */
struct c_block *c_heap_find(struct c_heap *, uint64_t address);
/* Returns the block that begins there, if it is certain to be the live block that a pointer means. Otherwise NULL. */
struct c_block *c_heap_live(struct c_heap *, uint64_t start);
/* Forgets all blocks. */
void c_heap_free(struct c_heap *);

#endif
