/* The library that a program links may lack debugging information, so the offsets are those of eddy's own runtime. */
#include "c_runtime.h"

#include "common/runtime/core.h"

struct c_runtime
c_runtime_find(struct c_memory *m, uint64_t node)
{
	const uint64_t program = node != 0 ? c_memory_word(m, node + offsetof(struct node, program)) : 0;
	enum phase phase;

	if (program == 0 || !c_memory_read(m, node + offsetof(struct node, phase), &phase, sizeof(phase)))
		return (struct c_runtime){0};
	return (struct c_runtime){.program = program,
	    .state = c_memory_word(m, node + offsetof(struct node, state)),
	    .size = c_memory_word(m, program + offsetof(struct program, state_size)),
	    .early_count = (size_t)c_memory_word(m, node + offsetof(struct node, early_count)),
	    .awaits_init = phase == PHASE_NEW};
}

bool
c_runtime_is_handle(struct c_memory *m, uint64_t node, uint64_t number)
{
	const uint64_t generation = number >> HANDLE_SLOT_BITS, index = number - (generation << HANDLE_SLOT_BITS);
	struct handles handles;
	struct handle_slot slot;

	return node != 0 && generation > 0 &&
	       c_memory_read(m, node + offsetof(struct node, handles), &handles, sizeof(handles)) &&
	       index < handles.count &&
	       c_memory_read(m, (uintptr_t)handles.slots + index * sizeof(slot), &slot, sizeof(slot)) &&
	       generation <= slot.generation;
}
