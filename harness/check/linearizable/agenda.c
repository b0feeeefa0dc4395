/* The stacks are lists through one array of entries. */
#include "agenda.h"

#include <stdlib.h>

#include "array.h"

void
agenda_init(struct agenda *a, size_t priority_max)
{
	*a = (struct agenda){.count = 1, .stacks = memory_zero((priority_max + 1) * sizeof(*a->stacks))};
}

void
agenda_free(struct agenda *a)
{
	free(a->entries);
	free(a->stacks);
}

void
agenda_add(struct agenda *a, size_t priority, struct agenda_task task)
{
	uint32_t entry = a->unused;

	if (entry != 0) {
		a->unused = a->entries[entry].below;
	} else {
		ARRAY_GROW(a->entries, a->count, a->capacity);
		entry = (uint32_t)a->count++;
	}
	a->entries[entry] = (struct agenda_entry){.task = task, .below = a->stacks[priority]};
	a->stacks[priority] = entry;
	if (priority > a->highest)
		a->highest = priority;
}

bool
agenda_take(struct agenda *a, struct agenda_task *task)
{
	uint32_t entry;

	for (; a->highest > 0 && a->stacks[a->highest] == 0; a->work++)
		a->highest--;
	if ((entry = a->stacks[a->highest]) == 0)
		return false;
	*task = a->entries[entry].task;
	a->stacks[a->highest] = a->entries[entry].below;
	a->entries[entry].below = a->unused;
	a->unused = entry;
	return true;
}
