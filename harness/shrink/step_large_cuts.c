/*
 * Tries a few cuts that leave almost nothing of a run: only its last operations, or only the failing key, with and
 * without faults. Halving needs dozens of runs to get so far, and the budget may have room for no more than that.
 */
#include <stdlib.h>

#include "memory.h"
#include "shrink_steps.h"

#define FEW_OPS 12
#define LEAD_NS (5 * S_NS) /* before the first operation that stays, for the nodes to start */
#define TAIL_NS (5 * S_NS) /* behind the last one: the longest that its client waits */

/* The runs that begin late are short, and so come first. */
static const struct cut {
	size_t last;      /* so many operations stay, up to the one that fails; 0: all those with a failing key */
	bool has_faults;  /* otherwise they all go */
	bool begins_late; /* the time before those operations goes, too */
} cuts[] = {
    {.last = FEW_OPS, .begins_late = true},
    {.last = FEW_OPS, .has_faults = true, .begins_late = true},
    {.begins_late = true},
    {.has_faults = true, .begins_late = true},
    {.last = FEW_OPS},
    {.last = FEW_OPS, .has_faults = true},
    {.has_faults = true},
};

#define CUTS (sizeof(cuts) / sizeof(cuts[0]))

struct cutting {
	struct parts whole;
	size_t count;    /* operations of its main phase */
	bool *failing;   /* of each: it is a witness, or the last one before a crash */
	bool *of_key;    /* it has the key of such an operation, or of a later witness */
	size_t last_end; /* the index behind the last failing one; 0: there is none */
};

/* ---- where the run fails ------------------------------------------------------------ */

static void
mark_key(struct cutting *c, const struct parts *parts, size_t index)
{
	struct arena arena = {0};
	const struct value *key = parts_key(&arena, parts, index);

	for (size_t i = 0; key != NULL && i < c->count; i++) {
		const struct value *other = parts_key(&arena, parts, i);

		c->of_key[i] |= other != NULL && value_equal(key, other);
	}
	arena_free(&arena);
}

static void
mark_failing(struct cutting *c, const struct shrinker *m)
{
	const struct op_list *list = &m->now.parts.operations;
	const bool has_crashed = failure_ends_run(m->attempts.wanted);

	for (size_t i = 0; i < list->count; i++) {
		if (has_crashed ? i + 1 < list->count : !witnesses_have(&m->now.witnesses, &list->ops[i]))
			continue;
		mark_key(c, &m->now.parts, i);
		if (i < c->count) {
			c->failing[i] = true;
			c->last_end = i + 1;
		}
	}
}

/* ---- the cuts ----------------------------------------------------------------------- */

static bool
stays(const struct cutting *c, struct cut cut, size_t i)
{
	return c->failing[i] || (cut.last > 0 ? i < c->last_end && i + cut.last >= c->last_end : c->of_key[i]);
}

static void
replace(struct parts *parts, struct parts next)
{
	parts_free(parts);
	*parts = next;
}

/* Cuts off the time around the operations that are left. Returns false if another cut has the same result. */
static bool
trim(struct parts *parts, struct cut cut)
{
	const int64_t first = parts->operations.ops[0].time;
	const int64_t last = parts->operations.ops[parts_count(parts, PART_OPS) - 1].time;

	if (parts->operations.end < 0 || parts->operations.end > last + TAIL_NS)
		replace(parts, parts_until(parts, last + TAIL_NS));
	if (cut.begins_late && first > LEAD_NS)
		replace(parts, parts_from(parts, 0, first - LEAD_NS));
	return cut.begins_late || first > LEAD_NS;
}

static bool
make_cut(void *arg, size_t number, struct parts *parts)
{
	const struct cutting *c = arg;
	const struct cut cut = cuts[number];
	bool *keep = memory_alloc(c->count), is_new;
	size_t kept = 0;

	for (size_t i = 0; i < c->count; i++)
		kept += keep[i] = stays(c, cut, i);
	is_new = kept > 0 && kept <= c->count / 2 && (!cut.has_faults || c->whole.faults.count > 0);
	if (is_new) {
		*parts = parts_keep(&c->whole, PART_OPS, keep);
		parts->faults.count = cut.has_faults ? parts->faults.count : 0;
		if (!(is_new = trim(parts, cut)))
			parts_free(parts);
	}
	free(keep);
	return is_new;
}

bool
shrinker_cut_large(struct shrinker *m)
{
	struct cutting c = {.whole = shrinker_fair_parts(m), .count = parts_count(&m->now.parts, PART_OPS)};
	bool fails;

	c.failing = memory_zero(c.count);
	c.of_key = memory_zero(c.count);
	mark_failing(&c, m);
	if ((fails = shrinker_take_first(m, CUTS, make_cut, &c) < CUTS))
		m->now.witnesses.count = 0; /* their times may have changed */
	parts_free(&c.whole);
	free(c.failing);
	free(c.of_key);
	return fails;
}
