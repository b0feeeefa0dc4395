/*
 * Reads the variables of a program in C. It prints a value only where the debugging information and the record of
 * allocations (c_heap.h) say what the bytes are.
 *
 * It follows a pointer only to the start of a live block, and shows each block under one name. Linked structs become
 * one list (c_links.h). Any other pointer gets the name of its place, as "&peers[1]", or else no value. Neither does a
 * union. What these lead to is only compared as bytes (c_reach.h).
 */
#ifndef C_READER_H
#define C_READER_H

#include "c_heap.h"
#include "c_type.h"
#include "datum.h"

struct c_program_state {
	struct c_memory *memory;
	struct c_heap *heap;
	struct c_variable state;      /* without a type: the node has none */
	const struct c_type *globals; /* a struct at the address 0. A member with the offset 0 cannot be read */
	uint64_t node;                /* as in c_runtime.h */
};

/* Returns a new reading. */
struct state_reading *c_reader_read(const struct c_program_state *);

#endif
