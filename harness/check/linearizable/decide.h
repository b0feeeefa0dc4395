/*
 * Decides whether the operations on one object are linearizable. That is NP-complete, so it takes several algorithms:
 *
 * 1. The search through all configurations (register_search.h), for a short time. That settles ordinary histories.
 * 2. An algorithm without a search, where values are unique (zones.h, queue_order.h).
 * 3. The depth-first search for one linearization (depth_first.h). Where it gets stuck, it tries to prove that the
 *    last few events are impossible, whatever came before.
 * 4. Unless the history has been proved valid, the first search again, at length. It explains an invalid one best.
 *
 * Steps 2 and 3 call a history valid only with a linearization that linearization_verify() accepts.
 */
#ifndef DECIDE_H
#define DECIDE_H

#include "register_search.h"

#define BUDGET_EACH 1000 /* steps for each operation, beyond the budget, so that length alone makes no history hard */

/* What the objects of a history may still use, all together. Each gets a little even when it is used up. */
struct budget {
	int64_t millions; /* of steps, at first */
	uint64_t breadth; /* steps of the search through all configurations */
	uint64_t depth;   /* steps of the depth-first search */
	size_t bytes;     /* for each table of a search */
};

struct budget budget_of(const struct check_options *);

/*
 * Leaves the search as register_search() does, but its configurations may be partial. It must be freed in any case.
 * Takes the steps that it has used from the budget.
 */
enum verdict decide(struct register_search *, const struct operations *, struct budget *);

/* What steps 2 and 3 have found. Free the order with linearization_free(). */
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

/* Steps 2 and 3 alone. The order is not yet verified. */
struct decision decide_by_one_order(const struct operations *, struct budget *);

#endif
