/* The library that a program links may lack debugging information, so the offsets are those of eddy's own runtime. */
#include "c_runtime.h"

#include "common/runtime/core.h"

const uint64_t c_runtime_size = sizeof(struct node);

struct c_runtime
c_runtime_find(struct c_memory *m, uint64_t node)
{
	const uint64_t program = node != 0 ? c_memory_word(m, node + offsetof(struct node, program)) : 0;

	if (program == 0)
		return (struct c_runtime){0};
	return (struct c_runtime){.program = program,
	    .state = c_memory_word(m, node + offsetof(struct node, state)),
	    .size = c_memory_word(m, program + offsetof(struct program, state_size))};
}
