/*
 * Decides whether the operations on one object are linearizable. That is NP-complete, so it takes several algorithms:
 *
 * 1. The search through all configurations (register_search.h), for a short time. That settles ordinary histories.
 * 2. An algorithm without a search, where values are unique (zones.h, queue_order.h). Several registers are judged
 *    one by one (projection.h).
 * 3. The depth-first search for one linearization (pursuit.h).
 * 4. Unless the history has been proved valid, the first search again, at length. It explains an invalid one best.
 *
 * Steps 2 and 3 call a history valid only with a linearization that linearization_verify() accepts.
 */
#ifndef DECIDE_H
#define DECIDE_H

#include "decision.h"
#include "register_search.h"

/* The budget that the options allow for one history. */
struct budget budget_of(const struct check_options *);

/*
 * Leaves the search as register_search() does, but its configurations may be partial. It must be freed in any case.
 * Takes the steps that it has used from the budget.
 */
enum verdict decide(struct register_search *, const struct register_ops *, struct budget *);

/* Steps 2 and 3 alone. The order is not yet verified. */
struct decision decide_by_one_order(const struct register_ops *, struct budget *);

#endif
