/*
 * An order in which operations may have taken effect. It is the proof that a history is linearizable: however it was
 * found, linearization_verify() checks it against the definition.
 */
#ifndef LINEARIZATION_H
#define LINEARIZATION_H

#include "operations.h"

struct linearization_point {
	uint32_t op;
	uint32_t number; /* this and the moment are only to sort by */
	size_t moment;
};

/* Zero-initialise before use. */
struct linearization {
	struct linearization_point *points;
	size_t count, capacity;
	uint32_t state; /* after the last operation; linearization_verify() sets it */
};

void linearization_add(struct linearization *, size_t op, size_t moment);
/* Adds an operation without a moment, so that it has this index. */
void linearization_insert(struct linearization *, size_t index, size_t op);
/* Sorts by moment. Operations with the same moment stay in the order in which they were added. */
void linearization_sort(struct linearization *);
/* Frees it, and leaves it empty. */
void linearization_free(struct linearization *);

/*
 * Whether the order explains the history before the position `end` (REGISTER_NEVER: all of it). It must have each
 * operation that completed before `end`, and may have others that were invoked before it, but none twice. No operation
 * may follow one that was invoked after its completion, and the model must allow each in its turn.
 */
bool linearization_verify(struct linearization *, const struct register_ops *, size_t end);

#endif
