/*
 * The moves that the depth-first search has yet to try. Priorities are small numbers, and the highest one moves little
 * from one task to the next. So there is simply a stack for each priority.
 */
#ifndef AGENDA_H
#define AGENDA_H

#include <stddef.h>
#include <stdint.h>

/* Some of the moves from a visit. Only the search knows what the members mean. */
struct agenda_task {
	uint32_t visit;
	uint16_t moves, debt;
};

struct agenda_entry {
	struct agenda_task task;
	uint32_t below; /* in its stack, or in that of the free entries; 0: none */
};

struct agenda {
	struct agenda_entry *entries; /* entry 0 is not used */
	size_t count, capacity;
	uint32_t *stacks; /* by priority: the entry on top */
	uint32_t unused;  /* the same for free entries */
	size_t highest;   /* no task has a higher priority */
	uint64_t work;    /* empty stacks that were passed */
};

void agenda_init(struct agenda *, size_t priority_max);
void agenda_free(struct agenda *);
void agenda_add(struct agenda *, size_t priority, struct agenda_task);
/* Removes the latest task of those with the highest priority. Returns false if there is none. */
bool agenda_take(struct agenda *, struct agenda_task *);

#endif
