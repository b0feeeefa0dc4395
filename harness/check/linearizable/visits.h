/* The configurations that the depth-first search has reached, so that it tries none twice (Lowe's memoisation). */
#ifndef VISITS_H
#define VISITS_H

#include "spending.h"

#define VISIT_NONE UINT32_MAX

struct visit {
	uint32_t parent;   /* the visit that it was reached from; VISIT_NONE: the search began here */
	uint32_t op;       /* the operation that took effect on the way */
	uint32_t below[2]; /* in the tree of its event */
	uint32_t spent;    /* the crashed operations that are used up */
	uint32_t covered;  /* open writes with a lower number may count as overwritten */
	bool overwritten;  /* `op` counts so, and has left the state as it was */
	uint32_t event;    /* all events before this one have happened */
	uint32_t state;
	uint32_t done[]; /* a bit for the slot of each open operation that has taken effect */
};

struct visits {
	size_t words, size; /* of `done`; bytes of a visit */
	char *bytes;
	size_t count, capacity;
	size_t first_event;
	uint32_t *roots; /* by event, from the first one on */
	struct spendings spendings;
	uint64_t work; /* visits compared so far */
};

/* For visits at the events from `first` to `last`. */
void visits_init(struct visits *, size_t first, size_t last, size_t slots, size_t kinds);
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

#endif
