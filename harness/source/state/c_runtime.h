/* Finds the state of a node on eddy's runtime, in the memory of its program. */
#ifndef C_RUNTIME_H
#define C_RUNTIME_H

#include "c_memory.h"

/* The addresses of its struct program and of its state, and the size of that. */
struct c_runtime {
	uint64_t program, state, size;
};

extern const uint64_t c_runtime_size; /* that of a struct node */

/* `node` is the address of its struct node. All is 0 if that cannot be read. */
struct c_runtime c_runtime_find(struct c_memory *, uint64_t node);

#endif
