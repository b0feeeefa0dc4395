/* Reads the records of eddy's runtime in the memory of a node. `node` is the address of its struct node, or 0. */
#ifndef C_RUNTIME_H
#define C_RUNTIME_H

#include "c_memory.h"

struct c_runtime {
	uint64_t program, state, size; /* the addresses of its struct program and of its state, and the size of that */
	bool awaits_init;
	size_t early_count; /* of the messages that it keeps until after init */
};

/* All is 0 if the struct cannot be read. */
struct c_runtime c_runtime_find(struct c_memory *, uint64_t node);
/* Returns whether the runtime has given out a number as the handle of a timer or an RPC. */
bool c_runtime_is_handle(struct c_memory *, uint64_t node, uint64_t number);

#endif
