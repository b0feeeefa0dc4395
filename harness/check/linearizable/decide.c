/* Which algorithm runs when, and for how many steps. */
#include "decide.h"

#include <assert.h>
#include <stdlib.h>

#include "memory.h"
#include "projection.h"
#include "pursuit.h"
#include "zones.h"

#define STEPS_ORDINARY ((uint64_t)1000000) /* of the first search of a register, before the others get their turn */

struct budget
budget_of(const struct check_options *options)
{
	int64_t millions = options->search_budget > 0 ? options->search_budget : SEARCH_BUDGET_DEFAULT;
	uint64_t steps = (uint64_t)millions * 1000000;
	uint64_t bytes = (uint64_t)millions * REGISTER_BYTES_MAX / SEARCH_BUDGET_DEFAULT;

	return (struct budget){
	    .millions = millions, .breadth = steps, .depth = steps, .bytes = (size_t)budget_min(bytes, SIZE_MAX / 4)};
}

/* ---- one order --------------------------------------------------------------------------------- */

static enum verdict
order_directly(const struct register_ops *all, struct linearization *order)
{
	if (all->model == NULL)
		return zones_order(all, order);
	return all->model->order != NULL ? all->model->order(all, order) : VERDICT_UNKNOWN;
}

/* The history before a position. What is open there counts as crashed. Free its operations. */
static struct register_ops
cut(const struct register_ops *all, size_t end)
{
	struct register_ops part = {.model = all->model, .ops = memory_alloc(all->count * sizeof(*all->ops))};

	for (; part.count < all->count && all->ops[part.count].invoked < end; part.count++) {
		struct register_op *op = &part.ops[part.count];

		*op = all->ops[part.count];
		if (op->completed >= end)
			op->completed = REGISTER_NEVER;
	}
	return part;
}

/* The operation that completes last before a position. There must be one. */
static size_t
last_before(const struct register_ops *all, size_t end)
{
	size_t last = REGISTER_NEVER;

	for (size_t i = 0; i < all->count; i++)
		if (all->ops[i].completed < end &&
		    (last == REGISTER_NEVER || all->ops[i].completed > all->ops[last].completed))
			last = i;
	assert(last != REGISTER_NEVER);
	return last;
}

/* Bisects a history that order_directly() refutes, for the completion from which on it does. */
static size_t
find_first_refuted(const struct register_ops *all)
{
	size_t low = 0, high = all->ops[last_before(all, REGISTER_NEVER)].completed + 1;

	while (high - low > 1) {
		size_t middle = low + (high - low) / 2;
		struct register_ops part = cut(all, middle);
		struct linearization order = {0};

		if (order_directly(&part, &order) == VERDICT_INVALID)
			high = middle;
		else
			low = middle;
		linearization_free(&order);
		free(part.ops);
	}
	return last_before(all, high);
}

/* For a history that is invalid once an operation has completed: finds an order of all before, or an earlier error. */
static struct decision
confirm(const struct register_ops *all, size_t at, struct budget *budget)
{
	struct register_ops part = cut(all, all->ops[at].completed);
	struct decision d = decide_by_one_order(&part, budget);

	free(part.ops);
	if (d.verdict != VERDICT_INVALID) {
		d.has_order = d.verdict == VERDICT_VALID;
		d.verdict = VERDICT_INVALID;
		d.at = at;
	}
	return d;
}

struct decision
decide_by_one_order(const struct register_ops *all, struct budget *budget)
{
	struct decision d = {.at = REGISTER_NEVER, .has_order = true};

	if (all->model != NULL && all->model->project != NULL)
		d = projection_decide(all, budget, decide_by_one_order);
	else if ((d.verdict = order_directly(all, &d.order)) == VERDICT_INVALID)
		d.at = find_first_refuted(all);
	if (d.verdict == VERDICT_INVALID)
		return confirm(all, d.at, budget);
	return d.verdict == VERDICT_VALID ? d : pursuit_decide(all, budget);
}

/* ---- all together --------------------------------------------------------------------------------- */

/* Frees the search unless it has a verdict. */
static enum verdict
search_breadth_first(
    struct register_search *search, const struct register_ops *all, struct budget *budget, uint64_t steps)
{
	enum verdict verdict;

	operations_renew(all, budget_bytes(budget, all));
	verdict = register_search_within(search, all, steps > BUDGET_LEAST ? steps : BUDGET_LEAST, budget->bytes);
	budget_charge(&budget->breadth, register_search_work(search));
	if (verdict == VERDICT_UNKNOWN)
		register_search_free(search);
	return verdict;
}

/*
 * Whether the search through all configurations may find more than this. Of an error, it shows every state that the
 * object can have been in. But where states must be blurred, they are too many.
 */
static bool
may_tell_more(const struct register_ops *all, const struct decision *d)
{
	if (d->verdict == VERDICT_INVALID && d->has_order)
		return all->model == NULL || all->model->blur == NULL;
	return d->verdict != VERDICT_VALID;
}

static void
adopt(struct register_search *search, const struct register_ops *all, struct decision *d)
{
	size_t end = d->at != REGISTER_NEVER ? all->ops[d->at].completed : REGISTER_NEVER;

	operations_renew(all, SIZE_MAX);
	if (d->has_order && !linearization_verify(&d->order, all, end))
		abort(); /* an algorithm is wrong, and no verdict is better than its verdict */
	register_search_adopt(search, all, d->at, d->has_order ? &d->order : NULL);
}

enum verdict
decide(struct register_search *search, const struct register_ops *all, struct budget *budget)
{
	uint64_t breadth = budget->breadth;
	enum verdict verdict = search_breadth_first(
	    search, all, budget, all->model == NULL ? budget_min(breadth, STEPS_ORDINARY) : BUDGET_LEAST);
	struct decision d;

	if (verdict != VERDICT_UNKNOWN)
		return verdict;
	d = decide_by_one_order(all, budget);
	if (breadth > BUDGET_LEAST && may_tell_more(all, &d)) {
		budget->breadth = breadth;
		verdict = search_breadth_first(search, all, budget, breadth);
	}
	if (verdict == VERDICT_UNKNOWN) {
		verdict = d.verdict;
		adopt(search, all, &d);
	}
	linearization_free(&d.order);
	return verdict;
}
