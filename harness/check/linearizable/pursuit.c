/* The search of the whole history takes turns with searches of windows. */
#include "pursuit.h"

#include "depth_first.h"

#define STEPS_PATIENCE ((uint64_t)20000) /* without progress, before the first attempt to refute */
#define WINDOW_FIRST   8                 /* events */

struct pursuit {
	struct chronology line;
	uint64_t steps; /* that are left */
	size_t bytes;
};

/* Whether a window can begin anywhere, and crashed operations that repeat lead to no new states for ever. */
static bool
can_relax(const struct register_ops *all)
{
	return all->model == NULL || all->model->begins_unknown;
}

/*
 * Tries to prove that no search can get past a completion. It looks at ever longer windows of the history that end
 * there, and asks less of them than the history does.
 */
static bool
refute(struct pursuit *p, size_t event, uint64_t steps)
{
	const struct register_op *op = &p->line.all.ops[p->line.events[event].op];
	struct depth_first_scope scope = {.begin = event,
	    .end = event + 1,
	    .is_relaxed = true,
	    .scarce = p->line.all.model == NULL && !op->differs ? op->from : REGISTER_ANY};
	enum verdict verdict = VERDICT_VALID;

	for (size_t length = WINDOW_FIRST; verdict == VERDICT_VALID && scope.begin > 0 && steps > 0; length *= 2) {
		struct depth_first window;

		scope.begin = event > length ? event - length : 0;
		depth_first_init(&window, &p->line, &scope);
		verdict = depth_first_run(&window, steps, p->bytes / 2);
		budget_charge(&steps, depth_first_work(&window));
		budget_charge(&p->steps, depth_first_work(&window));
		depth_first_free(&window);
	}
	return verdict == VERDICT_INVALID;
}

/* Runs a search. The longer it is stuck at one completion, the harder this tries to refute that. */
static enum verdict
pursue(struct pursuit *p, struct depth_first *search)
{
	uint64_t patience = STEPS_PATIENCE;

	while (p->steps > 0) {
		size_t reach = depth_first_reach(search);
		uint64_t before = depth_first_work(search), steps = budget_min(patience, p->steps);
		enum verdict verdict = depth_first_run(search, steps, p->bytes);
		uint64_t used = depth_first_work(search) - before;

		budget_charge(&p->steps, used);
		if (verdict != VERDICT_UNKNOWN || used < steps)
			return verdict;
		if (depth_first_reach(search) > reach) {
			patience = STEPS_PATIENCE;
			continue;
		}
		if (can_relax(&p->line.all) && refute(p, reach, budget_min(patience / 4, p->steps)))
			return VERDICT_INVALID;
		patience *= 2;
	}
	return VERDICT_UNKNOWN;
}

static struct decision
search_whole(struct pursuit *p, bool is_relaxed)
{
	const struct depth_first_scope scope = {
	    .end = p->line.event_count, .is_relaxed = is_relaxed, .scarce = REGISTER_ANY};
	struct decision d = {.at = REGISTER_NEVER, .has_order = !is_relaxed};
	struct depth_first search;

	operations_renew(&p->line.all, p->bytes);
	depth_first_init(&search, &p->line, &scope);
	d.verdict = pursue(p, &search);
	if (d.verdict != VERDICT_VALID)
		d.at = p->line.events[depth_first_reach(&search)].op;
	if (d.has_order)
		depth_first_order(&search, &d.order);
	depth_first_free(&search);
	return d;
}

/* A search that has run out of crashed operations may never come to a plain error. A relaxed one gets there. */
struct decision
pursuit_decide(const struct register_ops *all, struct budget *budget)
{
	uint64_t own = BUDGET_LEAST + all->count * BUDGET_EACH, steps = budget->depth + own;
	struct pursuit p = {.steps = steps, .bytes = budget_bytes(budget, all)};
	uint64_t reserve;
	struct decision d;

	chronology_init(&p.line, all);
	reserve = can_relax(all) && p.line.kind_count > 0 ? steps / 4 : 0;
	p.steps -= reserve;
	d = search_whole(&p, false);
	p.steps += reserve;
	if (d.verdict == VERDICT_UNKNOWN && reserve > 0) {
		struct decision relaxed = search_whole(&p, true);

		if (relaxed.verdict == VERDICT_INVALID) {
			d.verdict = VERDICT_INVALID;
			d.has_order = relaxed.at == d.at;
			d.at = relaxed.at;
		}
	}
	budget->depth = budget_min(budget->depth, p.steps);
	chronology_free(&p.line);
	return d;
}
