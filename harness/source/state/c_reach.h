/*
 * Notices changes in the blocks that the variables of a program in C lead to, but whose types are unknown. It shows
 * none of their values. It only adds a digest of them to the `hidden` of the datum that leads there.
 */
#ifndef C_REACH_H
#define C_REACH_H

#include "c_heap.h"
#include "datum.h"

#define C_BYTES_PER_ITEM 512 /* of memory that is only scanned, in the count of work */

/* Zero-initialise it, and set the first group. */
struct c_reach {
	struct state_reading *reading;
	struct c_memory *memory;
	struct c_heap *heap;

	struct c_root {
		struct datum *datum;
		const struct c_block *block;
	} * roots;
	size_t count, capacity;
	struct number_map closed; /* the starts of blocks */
};

/* Returns the live block of the heap into which a word points, also with a tag in its highest bits. Otherwise NULL. */
const struct c_block *c_reach_target(struct c_reach *, uint64_t word);
/* Notes that a block needs no scan: it is shown, or it is no part of the state. */
void c_reach_close(struct c_reach *, uint64_t start);
/* Notes that a word of a datum may be a pointer. */
void c_reach_follow(struct c_reach *, struct datum *, uint64_t word);
/* The same for each word of some memory. Returns a digest of that memory. */
uint64_t c_reach_scan(struct c_reach *, struct datum *, uint64_t address, uint64_t size);
/* Scans the blocks that are not closed, and frees what it has noted. */
void c_reach_finish(struct c_reach *);

#endif
