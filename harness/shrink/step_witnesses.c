/*
 * Shrinks a run to the witnesses of its failure. A traced program may cost about as much to start as to run, so short
 * runs save little, and a budget has room for few attempts. Halving would use them up. But the checker has already said
 * which operations show the failure.
 */
#include <stdlib.h>

#include "harness/explain/explanation.h"
#include "harness/explain/finding_run.h"
#include "harness/run/run.h"
#include "harness/run/workload/workload.h"
#include "memory.h"
#include "shrink_steps.h"

/* What the attempts keep beside the witnesses. The last one is that of shrinker_cut_after_witnesses(). */
static const struct company {
	size_t before, after; /* so many operations on these sides of each witness, ... */
	bool same_key;        /* ... of all, or of those with its key */
} companies[] = {
    {.before = 0, .after = 0},
    {.before = 2, .after = 2, .same_key = true},
    {.before = 8, .after = 8},
    {.before = 32, .after = 32, .same_key = true},
    {.before = SIZE_MAX, .after = 16},
};

#define COMPANIES (sizeof(companies) / sizeof(companies[0]))

/* Returns the kind of error with which the signature begins. Each smaller run must have that one. */
static const char *
gravest_kind(struct arena *arena, const struct run *run)
{
	char *failure = arena_alloc(arena, FAILURE_MAX);

	failure_of_run(failure, run);
	strsep(&failure, ":");
	return strsep(&failure, " ");
}

struct witnesses
witnesses_of(const struct run *run, const struct test_options *test)
{
	struct evidence evidence = {.explainer = &test->workload->checker.explain,
	    .history = &run->history,
	    .results = run->results,
	    .refusals = test->workload->liveness.answers,
	    .check = &test->check,
	    .ignores_stats = true};
	struct witnesses witnesses = {0};
	struct explanation e;

	if (run->results == NULL || !evidence_is_invalid(&evidence, "workload"))
		return witnesses;
	explanation_begin(&e, &run->history, &(struct trace){0});
	evidence.anomaly = gravest_kind(&e.arena, run);
	finding_of_run(&e.finding, &evidence);
	for (size_t i = 0; i < e.finding.op_count; i++)
		witnesses.times[witnesses.count++] = evidence_began(&evidence, e.finding.ops[i]);
	explanation_free(&e);
	return witnesses;
}

bool
witnesses_have(const struct witnesses *witnesses, const struct listed_op *op)
{
	for (size_t i = 0; i < witnesses->count; i++)
		if (witnesses->times[i] == op->time)
			return true;
	return false;
}

/* Marks the company on one side of a witness. The direction is 1 or -1. */
static void
keep_company(const struct parts *parts, ptrdiff_t witness, int direction, struct company company, bool *keep)
{
	const ptrdiff_t count = (ptrdiff_t)parts_count(parts, PART_OPS);
	size_t left = direction < 0 ? company.before : company.after;
	struct arena arena = {0};
	const struct value *key = company.same_key ? parts_key(&arena, parts, (size_t)witness) : NULL;

	for (ptrdiff_t i = witness + direction; i >= 0 && i < count && left > 0; i += direction) {
		const struct value *other = parts_key(&arena, parts, (size_t)i);

		if (key == NULL || other == NULL || value_equal(key, other)) {
			keep[i] = true;
			left--;
		}
	}
	arena_free(&arena);
}

static bool
make_focused(void *arg, size_t number, struct parts *parts)
{
	const struct failing *now = arg;
	const size_t count = parts_count(&now->parts, PART_OPS);
	bool *keep = memory_zero(count), is_useful;

	for (size_t i = 0; i < count; i++) {
		if (!witnesses_have(&now->witnesses, &now->parts.operations.ops[i]))
			continue;
		keep[i] = true;
		keep_company(&now->parts, (ptrdiff_t)i, -1, companies[number], keep);
		keep_company(&now->parts, (ptrdiff_t)i, 1, companies[number], keep);
	}
	is_useful = memchr(keep, 1, count) != NULL && memchr(keep, 0, count) != NULL;
	if (is_useful)
		*parts = parts_keep(&now->parts, PART_OPS, keep);
	free(keep);
	return is_useful;
}

static bool
has_witnesses(const struct shrinker *m)
{
	return m->now.witnesses.count > 0 && server_is_traced(&m->now.parts.options.test.cluster.node) &&
	       !shrinker_keeps_ops(m);
}

bool
shrinker_focus(struct shrinker *m)
{
	const size_t count = m->is_costly ? COMPANIES - 1 : COMPANIES;

	return has_witnesses(m) && shrinker_take_first(m, count, make_focused, &m->now) < count;
}

bool
shrinker_cut_after_witnesses(struct shrinker *m)
{
	struct parts parts;

	return has_witnesses(m) && make_focused(&m->now, COMPANIES - 1, &parts) && shrinker_take(m, parts);
}
