/* Leaves things out of a scenario, one list after the other. */
#include <stdlib.h>
#include <string.h>

#include "ddmin.h"
#include "harness/run/judge/budgets.h"
#include "harness/run/judge/no_reply.h"
#include "harness/run/workload/workload.h"
#include "memory.h"
#include "shrink_steps.h"

#define MANY_OPS       12   /* with more, whole keys are left out first */
#define ROUGH_PARTS    8    /* into which a list is cut at most, for a first impression */
#define NO_FAULT_SEEDS 24   /* that are tried without any fault, ... */
#define KIND_SEEDS     8    /* ... without a kind of fault, ... */
#define FAULT_SEEDS    4    /* ... and without a single one */
#define NO_FAULT_SHARE 0.05 /* of the allowance that is left, for each of these three */
#define KIND_SHARE     0.03
#define FAULT_SHARE    0.1
#define CHANCE_FAULTS  4 /* with more faults than this, another seed hardly ever meets them all */

#define WAIT_NS (5 * S_NS) /* the longest that a client waits for an answer */

/* ---- attempts -------------------------------------------------------------------- */

struct series {
	const struct shrinker *m;
	attempt_fn *make;
	void *arg;
};

static bool
make_allowed(void *arg, size_t number, struct parts *parts)
{
	const struct series *s = arg;

	if (!s->make(s->arg, number, parts))
		return false;
	/* The attempts that one run needed to show a stall would be too few, or the wrong ones, for any other run. */
	if (!(failure_is_stall(s->m->attempts.wanted) && parts_list_probes(parts)) &&
	    workload_refusal(parts->arena, &parts->options.test) == NULL)
		return true;
	parts_free(parts);
	return false;
}

size_t
shrinker_take_first(struct shrinker *m, size_t count, attempt_fn *make, void *arg)
{
	size_t number = attempts_first(&m->attempts, count, make_allowed, &(struct series){m, make, arg});
	struct parts parts;

	if (number == count || !make(arg, number, &parts))
		return count;
	parts_free(&m->now.parts);
	m->now.parts = parts;
	m->now.hash = m->attempts.hash;
	m->now.is_confirmed = true;
	m->now.minimal = false;
	m->now.work = m->attempts.last_work;
	strlcpy(m->now.failure, m->attempts.failure, sizeof(m->now.failure));
	return number;
}

static bool
make_reseeded(void *arg, size_t number, struct parts *parts)
{
	*parts = parts_copy(arg);
	parts->options.test.seed += number;
	return true;
}

/*
 * A fault may be needed only because it shifts the times of messages. Then the failure also shows without it, under
 * another seed. So a scenario with fewer faults also gets so many further seeds, for a share of the allowance.
 */
static bool
take_by_chance(struct shrinker *m, struct parts parts, size_t seeds, double share)
{
	const struct allowance all = attempts_ration(&m->attempts, share);
	const size_t count = parts.choices.count > 0 ? 1 : 1 + seeds;
	bool fails = shrinker_take_first(m, count, make_reseeded, &parts) < count;

	m->attempts.allowance = all;
	parts_free(&parts);
	return fails;
}

bool
shrinker_take(struct shrinker *m, struct parts parts)
{
	return take_by_chance(m, parts, 0, 1);
}

struct failing
shrinker_save(const struct shrinker *m)
{
	struct failing saved = m->now;

	saved.parts = parts_copy(&m->now.parts);
	return saved;
}

void
shrinker_restore(struct shrinker *m, struct failing saved)
{
	parts_free(&m->now.parts);
	m->now = saved;
}

/* ---- lists ------------------------------------------------------------------------ */

struct shrinking {
	struct shrinker *m;
	struct parts whole; /* what `keep` is about */
	enum part part;
	const struct ddmin_step *step;
};

static bool
make_shorter(void *arg, size_t number, struct parts *parts)
{
	const struct shrinking *s = arg;
	bool *keep = memory_alloc(s->step->count), possible;

	ddmin_list(s->step, number, keep);
	possible = s->part != PART_WORKERS || memchr(keep, 1, s->step->count) != NULL; /* each node keeps a worker */
	if (possible)
		*parts = parts_keep(&s->whole, s->part, keep);
	free(keep);
	return possible;
}

static size_t
try_step(void *arg, const struct ddmin_step *step)
{
	struct shrinking *s = arg;

	s->step = step;
	return shrinker_take_first(s->m, step->lists, make_shorter, s);
}

/* Shortens one list. Returns whether anything could be left out. */
static bool
shrink_in_parts(struct shrinker *m, enum part part, size_t most_parts)
{
	struct shrinking shrinking = {.m = m, .whole = parts_copy(&m->now.parts), .part = part};
	size_t count = parts_count(&m->now.parts, part);
	bool *keep = memory_alloc(count);
	bool shrunk;

	memset(keep, true, count);
	shrunk = ddmin(keep, count, most_parts, try_step, &shrinking) < count;
	parts_free(&shrinking.whole);
	free(keep);
	return shrunk;
}

static bool
shrink_list(struct shrinker *m, enum part part)
{
	return shrink_in_parts(m, part, SIZE_MAX);
}

void
shrinker_shrink_roughly(struct shrinker *m)
{
	const struct parts *now = &m->now.parts;
	bool any = true;

	shrink_in_parts(m, PART_FAULTS, ROUGH_PARTS);
	while (any && !shrinker_keeps_ops(m)) {
		any = parts_count(now, PART_OPS) > MANY_OPS && shrink_in_parts(m, PART_KEYS, ROUGH_PARTS);
		any |= shrink_in_parts(m, PART_OPS, ROUGH_PARTS);
		any = any && shrink_in_parts(m, PART_FAULTS, ROUGH_PARTS);
	}
}

/* Returns whether one of a few faults could be left out, under any seed. */
static bool
shrink_by_chance(struct shrinker *m)
{
	size_t count = parts_count(&m->now.parts, PART_FAULTS);

	for (size_t i = 0; count <= CHANCE_FAULTS && i < count; i++)
		if (take_by_chance(
			m, parts_without_range(&m->now.parts, PART_FAULTS, i, i + 1), FAULT_SEEDS, FAULT_SHARE))
			return true;
	return false;
}

/* ---- nodes ------------------------------------------------------------------------ */

/*
 * Returns whether nodes and workers can be removed: every node has the same number of workers, and no choice names one.
 */
static bool
can_renumber(const struct parts *parts)
{
	return parts->options.test.concurrency % parts->options.test.cluster.node_count == 0 &&
	       parts->choices.count == 0;
}

/*
 * With a third of liars a right node fails, too. So no node is removed if that leaves so many. A spared node stays,
 * since the program depends on it. And --max-down promises that some other node stays up.
 */
bool
shrinker_can_remove(const struct parts *parts, int node)
{
	const struct fault_limits *limits = &parts->options.test.nemesis.limits;
	int left = parts->options.test.cluster.node_count - 1, liars = 0;
	int spared = 0;

	for (int i = 0; i <= left; i++)
		liars += i != node && fault_list_lies(&parts->faults, i);
	for (; limits->spared != NULL && limits->spared[spared] != NULL; spared++)
		if (strcmp(limits->spared[spared], parts->options.test.cluster.nodes[node]) == 0)
			return false;
	if (limits->max_down > 0 && left - spared <= limits->max_down)
		return false;
	return left > 3 * liars && left > parts->options.test.nemesis.liars && can_renumber(parts);
}

/* Returns whether the run has no faults, or is known to need some. The allowance may have no room to find out. */
static bool
needs_its_faults(struct shrinker *m)
{
	struct parts fault_free = parts_without_kinds(&m->now.parts, ~0u);
	const size_t runs = m->attempts.runs;
	const bool needs =
	    m->now.parts.faults.count == 0 ||
	    (attempts_first(&m->attempts, 1, make_reseeded, &fault_free) == 1 && m->attempts.runs > runs);

	parts_free(&fault_free);
	return needs;
}

/*
 * Many programs do not work with fewer nodes than they were written for: a primary waits for a backup that is not
 * there. That is another bug, although its signature may be the same. It shows in that the faults no longer matter.
 */
static bool
remove_node(struct shrinker *m, int node)
{
	struct failing before = shrinker_save(m);
	const bool is_removed = shrinker_take(m, parts_without_node(&m->now.parts, node));

	if (is_removed && !needs_its_faults(m)) {
		shrinker_restore(m, before);
		return false;
	}
	parts_free(&before.parts);
	return is_removed;
}

/* A stall keeps two nodes. Without any fault nothing would tell it from that of a lone node which waits for peers. */
bool
shrinker_shrink_nodes(struct shrinker *m)
{
	const int *count = &m->now.parts.options.test.cluster.node_count;
	const char *wanted = m->attempts.wanted;
	const bool is_stall = failure_has(wanted, "liveness") || failure_has(wanted, "availability") ||
			      failure_has(wanted, NO_REPLY_SIGNATURE);
	const int least = is_stall ? 2 : 1;
	bool any = false;

	for (int node = *count - 1; node >= 0 && *count > least; node--)
		if (shrinker_can_remove(&m->now.parts, node))
			any |= remove_node(m, node);
	return any;
}

/* ---- the end ---------------------------------------------------------------------- */

bool
shrinker_keeps_ops(const struct shrinker *m)
{
	return failure_has(m->attempts.wanted, BUDGETS_OF_ALL_OPERATIONS) ||
	       (failure_has(m->attempts.wanted, "availability") &&
		   m->now.parts.options.test.check.availability == AVAILABILITY_FRACTION);
}

/*
 * Lets the main phase end with its last operation. Impossible with listed operations of the liveness phase, which only
 * their times tell from those of the main phase.
 */
static bool
shrink_end(struct shrinker *m)
{
	const struct parts *now = &m->now.parts;
	struct parts parts;

	if (now->operations.end < 0 || now->faults.count > 0 || parts_list_probes(now))
		return false;
	parts = parts_copy(now);
	parts.operations.end = -1;
	return shrinker_take(m, parts);
}

void
shrinker_cut(struct shrinker *m, int steps)
{
	const struct parts *now = &m->now.parts;
	int64_t early = 0;

	if (shrinker_keeps_ops(m) || parts_list_probes(now))
		return;
	if (now->operations.end > parts_last_event(now) + 2 * S_NS)
		shrinker_take(m, parts_until(now, parts_last_event(now) + S_NS));
	for (int i = 0; i < steps && now->operations.end > 0; i++) {
		int64_t middle = early + (now->operations.end - early) / 2;

		if (!shrinker_take(m, parts_until(now, middle)))
			early = middle;
	}
}

/*
 * Faults end with the main phase, which waits for its operations. So the last operation may be needed only because it
 * keeps a fault going until its client gives up. This tries a longer main phase in its place.
 */
static bool
shrink_waiting(struct shrinker *m)
{
	const struct parts *now = &m->now.parts;
	const size_t count = parts_count(now, PART_OPS);
	struct parts fewer;
	bool fails;

	if (count == 0 || now->faults.count == 0 || now->operations.end < 0 || parts_list_probes(now))
		return false;
	fewer = parts_without_range(now, PART_OPS, count - 1, count);
	fails = shrinker_take(m, parts_until(&fewer, fewer.operations.end + WAIT_NS));
	if (fails)
		shrinker_cut(m, CUT_STEPS);
	parts_free(&fewer);
	return fails;
}

/* The first attempt is without the last fault alone, which is mostly needed if the run has been cut. */
bool
shrinker_cut_faults(struct shrinker *m)
{
	size_t count = parts_count(&m->now.parts, PART_FAULTS), least = 0;

	for (size_t fewer = count - 1; least < count; fewer = least + (count - least) / 2) {
		const size_t runs = m->attempts.runs;

		if (shrinker_take(m, parts_without_range(&m->now.parts, PART_FAULTS, fewer, count)))
			count = fewer;
		else if (m->attempts.runs > runs)
			least = fewer + 1;
		else
			return false;
	}
	return count > 0;
}

/* ---- kinds of trouble ------------------------------------------------------------- */

void
shrinker_without_faults(struct shrinker *m)
{
	if (m->now.parts.faults.count > 0)
		take_by_chance(m, parts_without_kinds(&m->now.parts, ~0u), NO_FAULT_SEEDS, NO_FAULT_SHARE);
}

/* Tries the run without each kind of fault. While it is long, it has many chances to fail anyway. */
static void
shrink_kinds(struct shrinker *m)
{
	for (int kind = 0; kind < FAULT_ROWS; kind++) {
		struct parts parts = parts_without_kinds(&m->now.parts, FAULT_BIT(kind));

		if (parts.faults.count > 0 && parts.faults.count < m->now.parts.faults.count)
			take_by_chance(m, parts, kind < FAULT_KINDS ? KIND_SEEDS : 0, KIND_SHARE);
		else
			parts_free(&parts);
	}
}

/* Takes away the old values of services, as if they were a fault, if the run has any and fails without them. */
static void
shrink_services(struct shrinker *m)
{
	struct parts parts = parts_copy(&m->now.parts);
	const bool fresh = parts.options.test.cluster.fresh_reads;
	const uint64_t before = m->now.hash;

	parts.options.test.cluster.fresh_reads = true;
	if (shrinker_take(m, parts) && m->now.hash == before)
		m->now.parts.options.test.cluster.fresh_reads = fresh;
}

/* Takes away the switches between threads, and the losses of files, if the run fails without them. */
static void
shrink_machines(struct shrinker *m)
{
	const struct test_options *test = &m->now.parts.options.test;
	struct parts parts;

	if (test->cluster.node.races != RACES_NONE) {
		parts = parts_copy(&m->now.parts);
		parts.options.test.cluster.node.races = RACES_NONE;
		take_by_chance(m, parts, KIND_SEEDS, KIND_SHARE);
	}
	if (test_has_power_failures(test)) {
		parts = parts_copy(&m->now.parts);
		parts.options.test.cluster.node.keep_unsynced = true;
		shrinker_take(m, parts);
	}
}

void
shrinker_simplify(struct shrinker *m)
{
	shrink_machines(m);
	shrink_kinds(m);
	shrink_services(m);
}

/* ---- all lists -------------------------------------------------------------------- */

/* Faults come first: if the allowance runs out, the cause is known, and only the operations are too many. */
bool
shrinker_shrink(struct shrinker *m)
{
	const struct parts *now = &m->now.parts;
	const bool whole = shrinker_keeps_ops(m);

	while (!m->now.minimal) {
		bool any = shrink_list(m, PART_FAULTS);

		any |= shrink_list(m, PART_TARGETS);
		any |= !whole && shrinker_shrink_nodes(m);
		any |= shrink_list(m, PART_CHOICES);
		any |= !whole && parts_count(now, PART_OPS) > MANY_OPS && shrink_list(m, PART_KEYS);
		any |= !whole && shrink_list(m, PART_OPS);
		any |= !whole && can_renumber(now) && shrink_list(m, PART_WORKERS);
		any |= parts_list_probes(now) && shrinker_take(m, parts_continuing(now, true, false));
		any |= shrink_end(m);
		any = any || (!whole && shrink_waiting(m)) || shrink_by_chance(m);
		if (attempts_limit(&m->attempts) != SHRINK_LIMIT_NONE)
			return false;
		m->now.minimal = !any;
	}
	return true;
}
