/* Which algorithm runs when, and for how many steps. */
#include "decide.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "depth_first.h"
#include "memory.h"
#include "zones.h"

#define STEPS_LEAST    ((uint64_t)100000)  /* for each search of each object, whatever others have used */
#define STEPS_ORDINARY ((uint64_t)1000000) /* for the first search, before the others get their turn */
#define STEPS_PATIENCE ((uint64_t)20000)   /* without progress, before the first attempt to refute */
#define BYTES_EACH     512                 /* for each operation, beyond the budget */
#define WINDOW_FIRST   8                   /* events */

static uint64_t
least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static uint64_t
at_least(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Takes steps from an account, as far as it has any. */
static void
charge(uint64_t *account, uint64_t steps)
{
	*account -= least(*account, steps);
}

struct budget
budget_of(const struct check_options *options)
{
	int64_t millions = options->search_budget > 0 ? options->search_budget : SEARCH_BUDGET_DEFAULT;
	uint64_t steps = (uint64_t)millions * 1000000;
	uint64_t bytes = (uint64_t)millions * REGISTER_BYTES_MAX / SEARCH_BUDGET_DEFAULT;

	return (struct budget){
	    .millions = millions, .breadth = steps, .depth = steps, .bytes = (size_t)least(bytes, SIZE_MAX / 4)};
}

/* The memory for a table that grows with the history. */
static size_t
bytes_for(const struct operations *all, const struct budget *budget)
{
	return 2 * budget->bytes + all->count * BYTES_EACH;
}

/* Gives the model's states new room. */
static void
renew(const struct operations *all, size_t bytes)
{
	if (all->model == NULL)
		return;
	all->model->forget(all->model);
	all->model->bytes_max = bytes;
}

/* ---- depth first ----------------------------------------------------------------------------- */

struct hunt {
	struct timeline line;
	uint64_t steps; /* that are left */
	size_t bytes;
};

/* Whether a window can begin anywhere, and crashed operations that repeat lead to no new states for ever. */
static bool
can_relax(const struct operations *all)
{
	return all->model == NULL || all->model->begins_unknown;
}

/*
 * Tries to prove that no search can get past a completion. It looks at ever longer windows of the history that end
 * there, and asks less of them than the history does.
 */
static bool
refute(struct hunt *h, size_t event, uint64_t steps)
{
	const struct register_op *op = &h->line.all.ops[h->line.events[event].op];
	struct depth_first_scope scope = {.begin = event,
	    .end = event + 1,
	    .is_relaxed = true,
	    .scarce = h->line.all.model == NULL && !op->differs ? op->from : REGISTER_ANY};
	enum verdict verdict = VERDICT_VALID;

	for (size_t length = WINDOW_FIRST; verdict == VERDICT_VALID && scope.begin > 0 && steps > 0; length *= 2) {
		struct depth_first window;

		scope.begin = event > length ? event - length : 0;
		depth_first_init(&window, &h->line, &scope);
		verdict = depth_first_run(&window, steps, h->bytes / 2);
		charge(&steps, depth_first_work(&window));
		charge(&h->steps, depth_first_work(&window));
		depth_first_free(&window);
	}
	return verdict == VERDICT_INVALID;
}

/* Runs a search. The longer it is stuck at one completion, the harder this tries to refute that. */
static enum verdict
pursue(struct hunt *h, struct depth_first *search)
{
	uint64_t patience = STEPS_PATIENCE;

	while (h->steps > 0) {
		size_t reach = depth_first_reach(search);
		uint64_t before = depth_first_work(search), steps = least(patience, h->steps);
		enum verdict verdict = depth_first_run(search, steps, h->bytes);
		uint64_t used = depth_first_work(search) - before;

		charge(&h->steps, used);
		if (verdict != VERDICT_UNKNOWN || used < steps)
			return verdict;
		if (depth_first_reach(search) > reach) {
			patience = STEPS_PATIENCE;
			continue;
		}
		if (can_relax(&h->line.all) && refute(h, reach, least(patience / 4, h->steps)))
			return VERDICT_INVALID;
		patience *= 2;
	}
	return VERDICT_UNKNOWN;
}

static struct decision
search_whole(struct hunt *h, bool is_relaxed)
{
	const struct depth_first_scope scope = {
	    .end = h->line.event_count, .is_relaxed = is_relaxed, .scarce = REGISTER_ANY};
	struct decision d = {.at = REGISTER_NEVER, .has_order = !is_relaxed};
	struct depth_first search;

	renew(&h->line.all, h->bytes);
	depth_first_init(&search, &h->line, &scope);
	d.verdict = pursue(h, &search);
	if (d.verdict != VERDICT_VALID)
		d.at = h->line.events[depth_first_reach(&search)].op;
	if (d.has_order)
		depth_first_order(&search, &d.order);
	depth_first_free(&search);
	return d;
}

/* A search that has run out of crashed operations may never come to a plain error. A relaxed one gets there. */
static struct decision
search_depth_first(const struct operations *all, struct budget *budget)
{
	uint64_t own = STEPS_LEAST + all->count * BUDGET_EACH, steps = budget->depth + own;
	struct hunt h = {.steps = steps, .bytes = bytes_for(all, budget)};
	uint64_t reserve;
	struct decision d;

	timeline_init(&h.line, all);
	reserve = can_relax(all) && h.line.kind_count > 0 ? steps / 4 : 0;
	h.steps -= reserve;
	d = search_whole(&h, false);
	h.steps += reserve;
	if (d.verdict == VERDICT_UNKNOWN && reserve > 0) {
		struct decision relaxed = search_whole(&h, true);

		if (relaxed.verdict == VERDICT_INVALID) {
			d.verdict = VERDICT_INVALID;
			d.has_order = relaxed.at == d.at;
			d.at = relaxed.at;
		}
	}
	budget->depth = least(budget->depth, h.steps);
	timeline_free(&h.line);
	return d;
}

/* ---- without a search -------------------------------------------------------------------------- */

static enum verdict
order_directly(const struct operations *all, struct linearization *order)
{
	if (all->model == NULL)
		return zones_order(all, order);
	return all->model->order != NULL ? all->model->order(all, order) : VERDICT_UNKNOWN;
}

/* Makes `part` the history before a position. What is open there counts as crashed. */
static void
cut(struct operations *part, const struct operations *all, size_t end)
{
	for (part->count = 0; part->count < all->count && all->ops[part->count].invoked < end; part->count++) {
		struct register_op *op = &part->ops[part->count];

		*op = all->ops[part->count];
		if (op->completed >= end)
			op->completed = REGISTER_NEVER;
	}
}

/* The operation that completes last before a position. There must be one. */
static size_t
last_before(const struct operations *all, size_t end)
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
find_first_refuted(const struct operations *all, struct operations *part)
{
	size_t low = 0, high = all->ops[last_before(all, REGISTER_NEVER)].completed + 1;

	while (high - low > 1) {
		struct linearization order = {0};
		size_t middle = low + (high - low) / 2;

		cut(part, all, middle);
		*(order_directly(part, &order) == VERDICT_INVALID ? &high : &low) = middle;
		linearization_free(&order);
	}
	return last_before(all, high);
}

/* Finds the first error of a history that order_directly() refutes, and an order of all before it. */
static struct decision
locate(const struct operations *all, struct budget *budget)
{
	struct operations part = {.model = all->model, .ops = memory_alloc(all->count * sizeof(*all->ops))};
	struct decision d = {.verdict = VERDICT_VALID};
	size_t at = find_first_refuted(all, &part);

	cut(&part, all, all->ops[at].completed);
	if (order_directly(&part, &d.order) != VERDICT_VALID)
		d = search_depth_first(&part, budget);
	free(part.ops);
	if (d.verdict != VERDICT_INVALID) {
		d.has_order = d.verdict == VERDICT_VALID;
		d.verdict = VERDICT_INVALID;
		d.at = at;
	}
	return d;
}

/* ---- all together --------------------------------------------------------------------------------- */

struct decision
decide_by_one_order(const struct operations *all, struct budget *budget)
{
	struct decision d = {.at = REGISTER_NEVER, .has_order = true};

	d.verdict = order_directly(all, &d.order);
	if (d.verdict == VERDICT_VALID)
		return d;
	return d.verdict == VERDICT_INVALID ? locate(all, budget) : search_depth_first(all, budget);
}

/* Frees the search unless it has a verdict. */
static enum verdict
search_breadth_first(
    struct register_search *search, const struct operations *all, struct budget *budget, uint64_t steps)
{
	enum verdict verdict;

	renew(all, bytes_for(all, budget));
	verdict = register_search_within(search, all, at_least(steps, STEPS_LEAST), budget->bytes);
	charge(&budget->breadth, register_search_work(search));
	if (verdict == VERDICT_UNKNOWN)
		register_search_free(search);
	return verdict;
}

static void
adopt(struct register_search *search, const struct operations *all, struct decision *d)
{
	size_t end = d->at != REGISTER_NEVER ? all->ops[d->at].completed : REGISTER_NEVER;

	renew(all, SIZE_MAX);
	if (d->has_order && !linearization_verify(&d->order, all, end))
		abort(); /* an algorithm is wrong, and no verdict is better than its verdict */
	register_search_adopt(search, all, d->at, d->has_order ? &d->order : NULL);
}

enum verdict
decide(struct register_search *search, const struct operations *all, struct budget *budget)
{
	uint64_t breadth = budget->breadth;
	enum verdict verdict = search_breadth_first(
	    search, all, budget, all->model == NULL ? least(breadth, STEPS_ORDINARY) : STEPS_LEAST);
	struct decision d;

	if (verdict != VERDICT_UNKNOWN)
		return verdict;
	d = decide_by_one_order(all, budget);
	if (d.verdict != VERDICT_VALID && breadth > STEPS_LEAST) {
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
