/*
 * The configurations that the depth-first search has reached (Lowe's memoisation), and its agenda: the moves from them
 * that it has yet to try.
 */
#ifndef VISITS_H
#define VISITS_H

#include "spending.h"

#define VISIT_NONE UINT32_MAX

struct visit {
	uint32_t parent;  /* the visit that it was reached from; VISIT_NONE: the search began here */
	uint32_t op;      /* the operation that took effect on the way */
	uint32_t next;    /* in its bucket of the hash table */
	uint32_t spent;   /* the crashed operations that are used up */
	uint32_t covered; /* open writes with a lower number may count as overwritten */
	bool overwritten; /* `op` counts so, and has left the state as it was */
	uint32_t event;   /* all events before this one have happened */
	uint32_t state;
	uint32_t done[]; /* a bit for the slot of each open operation that has taken effect */
};

/* Some of the moves from a visit. */
struct visit_task {
	int64_t priority;
	uint32_t visit;
	uint16_t moves; /* which ones */
	uint16_t debt;  /* for the search */
};

struct visits {
	size_t words, size; /* of `done`; bytes of a visit */
	char *bytes;
	size_t count, capacity;
	uint32_t *buckets; /* as many as the capacity */
	struct spendings spendings;
	struct visit_task *agenda; /* a binary heap */
	size_t task_count, task_capacity;
	uint64_t work; /* visits compared so far */
};

void visits_init(struct visits *, size_t slots, size_t kinds);
void visits_free(struct visits *);
/* The memory in use. */
size_t visits_bytes(const struct visits *);

/*
 * Adds a copy of a visit, and returns its number. Returns VISIT_NONE if an earlier one can do all that this one can: it
 * has the same event, state and bits, and has covered no less and spent no more.
 */
uint32_t visits_add(struct visits *, const struct visit *);

/* The pointer is valid until the next visits_add(). */
static inline struct visit *
visits_get(const struct visits *v, uint32_t number)
{
	return (void *)(v->bytes + number * v->size);
}

void visits_plan(struct visits *, struct visit_task);
/* Removes the task with the highest priority, and among those that of the latest visit. There must be one. */
struct visit_task visits_next_task(struct visits *);

#endif
