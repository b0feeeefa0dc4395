/* What the algorithms behind decide.h may use, and what those return that look for one linearization. */
#ifndef DECISION_H
#define DECISION_H

#include "linearization.h"

#define BUDGET_LEAST      ((uint64_t)100000) /* steps for each search, whatever others have used */
#define BUDGET_EACH       1000               /* more steps for each operation: length alone is not hard */
#define BUDGET_BYTES_EACH 512                /* the same for memory */

/* What the objects of a history may still use, all together. */
struct budget {
	int64_t millions; /* of steps, at first */
	uint64_t breadth; /* steps of the search through all configurations */
	uint64_t depth;   /* steps of the depth-first search */
	size_t bytes;     /* for each set of configurations */
};

/* Free its order with linearization_free(). */
struct decision {
	enum verdict verdict;
	/*
	 * REGISTER_NEVER if valid. Invalid: the history is so once this operation has completed. Unknown: the search
	 * did not get past it.
	 */
	size_t at;
	bool has_order; /* the order explains all before that completion, so there is no earlier error */
	struct linearization order;
};

static inline uint64_t
budget_min(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* Takes steps from an account, as far as it has any. */
static inline void
budget_charge(uint64_t *account, uint64_t steps)
{
	*account -= budget_min(*account, steps);
}

/* The memory for a table that grows with the history: the visits of a search, or the states of a model. */
static inline size_t
budget_bytes(const struct budget *budget, const struct register_ops *all)
{
	return 2 * budget->bytes + all->count * BUDGET_BYTES_EACH;
}

#endif
