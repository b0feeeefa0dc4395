/* Changes one thing at a time, and notes what came of it. */
#include "experiment.h"

#include <sys/param.h>

#include "harness/os/status_line.h"
#include "harness/run/budget.h"
#include "harness/shrink/rerun_workers.h"
#include "harness/value/bisect.h"
#include "observation.h"
#include "overtaking.h"

#define CHOICES_TOLD   12
#define BISECTION_RUNS (8 * CAUSE_FUTURES) /* about so many find the point of no return */
#define WORK_PER_S     2                   /* as in struct shrink_limits */

struct experiment {
	struct arena *arena;
	struct parts parts; /* of the unchanged scenario */
	struct observation failing;
	const char *failure;
	struct worker_pool workers; /* there is one */
	struct rerun *rerun;        /* its outcome, and that of the other runs */
	double work_left;           /* for single faults and operations; see budget_work() */
	struct cause *cause;
	size_t last_needed; /* the index of that fault */
};

/* Returns what has come of the last run. */
static enum cause_outcome
outcome_of(struct experiment *e, bool has_time)
{
	const struct rerun *rerun = e->rerun;

	if (!has_time || rerun->is_cut) {
		e->cause->lacks_time = true;
		return CAUSE_UNTRIED;
	}
	if (rerun->valid)
		return CAUSE_VALID;
	if (failure_is_same(e->failure, rerun->failure))
		return CAUSE_SAME;
	return rerun->failure[0] == '\0' && rerun->obstacle[0] == '\0' ? CAUSE_GONE : CAUSE_OTHER;
}

/* Runs a changed copy of the scenario, and frees it. */
static enum cause_outcome
try_parts(struct experiment *e, struct parts parts)
{
	const bool has_time = budget_time_left() > 0;

	if (has_time) {
		rerun_workers_give(e->workers.all, &parts);
		while (rerun_workers_wait(&e->workers) == NULL)
			continue;
		e->work_left -= e->rerun->work;
	}
	parts_free(&parts);
	return outcome_of(e, has_time);
}

/* ---- conditions --------------------------------------------------------------------------- */

/* A search makes its faults by choices, which depend on each other. So they are only tried together. */
static bool
has_condition(const struct experiment *e, enum cause_condition condition)
{
	switch (condition) {
	case CAUSE_FAULTS:
		return e->parts.choices.count == 0;
	case CAUSE_CHOICES:
		return e->parts.choices.count > 0;
	case CAUSE_STALE_READS:
		return trace_endpoint(&e->failing.trace, "seq-kv") >= 0 ||
		       trace_endpoint(&e->failing.trace, "lww-kv") >= 0;
	case CAUSE_RACES:
		return e->parts.options.test.cluster.node.races != RACES_NONE;
	case CAUSE_POWER:
		return test_has_power_failures(&e->parts.options.test);
	default: /* see try_order() */
		return false;
	}
}

/* For the conditions that a flag turns off. */
static void
turn_off(struct test_options *test, enum cause_condition condition)
{
	if (condition == CAUSE_STALE_READS)
		test->cluster.fresh_reads = true;
	else if (condition == CAUSE_RACES)
		test->cluster.node.races = RACES_NONE;
	else if (condition == CAUSE_POWER)
		test->cluster.node.keep_unsynced = true;
	else
		test->ordered_links = true;
}

static struct parts
without_condition(const struct experiment *e, enum cause_condition condition)
{
	struct parts parts = parts_copy(&e->parts);

	if (condition == CAUSE_FAULTS)
		parts.faults.count = 0;
	else if (condition == CAUSE_CHOICES)
		parts.choices.count = 0;
	else
		turn_off(&parts.options.test, condition);
	return parts;
}

/* Shrinking may have led to a run that needs a condition, although the mistake shows without it. */
static void
try_original(struct experiment *e, const struct test_options *original)
{
	memcpy(e->cause->originally, e->cause->without, sizeof(e->cause->without));
	rerun_limit(e->rerun, 0);
	for (enum cause_condition condition = CAUSE_STALE_READS; original != NULL && condition < CAUSE_CONDITIONS;
	     condition++) {
		const bool has_time = budget_time_left() > 0;
		struct test_options test = *original;

		if (e->cause->without[condition] < CAUSE_GONE)
			continue;
		turn_off(&test, condition);
		if (has_time)
			rerun_test(e->rerun, &test);
		e->cause->originally[condition] = outcome_of(e, has_time);
	}
}

static void
try_conditions(struct experiment *e)
{
	const struct choice_list *choices = &e->parts.choices;
	struct buffer list = {0};

	for (enum cause_condition condition = CAUSE_FAULTS; condition < CAUSE_CONDITIONS; condition++) {
		if (has_condition(e, condition))
			e->cause->without[condition] = try_parts(e, without_condition(e, condition));
		if (condition == CAUSE_FAULTS)
			e->cause->other_failure = arena_printf(e->arena, "%s", e->rerun->failure);
	}
	for (size_t i = 0; i < MIN(choices->count, CHOICES_TOLD); i++) {
		buffer_append_string(&list, i > 0 ? ", " : "");
		choice_write(&choices->items[i], &list);
	}
	if (choices->count > CHOICES_TOLD)
		buffer_printf(&list, ", and %zu more", choices->count - CHOICES_TOLD);
	e->cause->choices = words_take(e->arena, &list);
}

/* ---- the order of messages ------------------------------------------------------------------ */

/* Returns whether the failure stays if the links are ordered only in part. */
static bool
fails_with_order(struct experiment *e, struct link_trial trial)
{
	struct parts parts = without_condition(e, CAUSE_ORDER);

	parts.options.test.link_trial = trial;
	rerun_parts(e->rerun, &parts);
	parts_free(&parts);
	return outcome_of(e, true) == CAUSE_SAME;
}

static enum cause_outcome
try_ordered_links(struct experiment *e)
{
	struct parts parts = without_condition(e, CAUSE_ORDER);
	struct observation ordered;
	enum cause_outcome outcome;

	observation_make(&ordered, e->rerun, &parts);
	outcome = overtaking_has_resets(&ordered.trace) ? CAUSE_UNTRIED : outcome_of(e, true);
	observation_free(&ordered);
	parts_free(&parts);
	return outcome;
}

/*
 * Halving finds the overtaking that matters: the failure is gone if order begins with it, but not with the next one.
 * But order also delays a message, and any delay may end a failure by chance. So the failure must come back if the
 * message has that delay, and still arrives first.
 */
static void
try_order(struct experiment *e)
{
	const struct overtakings all = overtakings_find(e->arena, &e->failing.trace);
	const enum cause_outcome outcome = all.count > 0 ? try_ordered_links(e) : CAUSE_UNTRIED;
	struct overtaking pair;
	size_t next;

	if (outcome < CAUSE_GONE)
		return;
	BISECT(next, 1, all.count, fails_with_order(e, (struct link_trial){.first = all.items[next].first->id}));
	pair = all.items[next - 1];
	if (!fails_with_order(e, (struct link_trial){.first = pair.first->id, .first_yields = true}))
		return;
	e->cause->without[CAUSE_ORDER] = outcome;
	e->cause->overtaking = overtaking_tell(e->arena, &e->failing.explanation.transcript, pair);
}

/* ---- single faults and operations ----------------------------------------------------------- */

/* Of a fault only the start goes. Its stop ends other faults of the kind, too, and does nothing if there are none. */
static struct parts
without_item(const struct experiment *e, enum part part, size_t i)
{
	struct parts parts = parts_copy(&e->parts);
	struct fault_event *events = parts.faults.events;
	struct listed_op *ops = parts.operations.ops;

	if (part == PART_FAULTS)
		memmove(&events[i], &events[i + 1], (--parts.faults.count - i) * sizeof(*events));
	else
		memmove(&ops[i], &ops[i + 1], (--parts.operations.count - i) * sizeof(*ops));
	return parts;
}

/* Returns whether the failure needs the item. One without a row cannot be named, and is not tried. */
static bool
try_item(struct experiment *e, struct cause_needs *needs, enum part part, size_t index, bool may_try)
{
	const size_t row = may_try ? observation_row(&e->failing, &e->parts, part, index) : 0;
	const enum cause_outcome outcome = row != 0 ? try_parts(e, without_item(e, part, index)) : CAUSE_UNTRIED;

	if (outcome == CAUSE_UNTRIED)
		needs->untried++;
	else if (outcome < CAUSE_GONE)
		needs->needless++;
	else
		needs->rows[needs->count++] = row;
	return outcome >= CAUSE_GONE;
}

static void
try_each_fault(struct experiment *e)
{
	const struct fault_list *list = &e->parts.faults;
	size_t starts = 0;

	for (size_t i = 0; i < list->count; i++)
		starts += list->events[i].start;
	for (size_t i = 0; i < list->count; i++) {
		const bool may_try = starts == 1 || (starts <= CAUSE_TRIED_MAX && e->work_left > 0);

		if (list->events[i].start && try_item(e, &e->cause->faults, PART_FAULTS, i, may_try))
			e->last_needed = i;
	}
}

/* Among many operations, most matter only since they shift the times of the others. */
static void
try_each_operation(struct experiment *e)
{
	const size_t count = parts_count(&e->parts, PART_OPS);
	const bool are_few = !shrunk_is_large((struct shrunk_size){.operations = count});

	for (size_t i = 0; i < count; i++)
		try_item(e, &e->cause->operations, PART_OPS, i, are_few && e->work_left > 0);
}

/* ---- the nearest run without the failure ------------------------------------------------------ */

/* A flag changes less than a fault does, and of the faults the last one leaves most of the run as it is. */
static void
find_parting(struct experiment *e)
{
	enum cause_condition condition = CAUSE_POWER; /* the order has its own two rows */
	struct observation passing;
	struct parts parts;

	while (condition > CAUSE_FAULTS && e->cause->without[condition] < CAUSE_GONE)
		condition--;
	if (e->cause->without[condition] < CAUSE_GONE)
		return;
	if (condition == CAUSE_FAULTS && e->cause->faults.count > 0)
		parts = without_item(e, PART_FAULTS, e->last_needed);
	else
		parts = without_condition(e, condition);
	observation_make(&passing, e->rerun, &parts);
	e->cause->parting = observation_parting(e->arena, &e->failing, &passing);
	if (transcript_is_background(&e->failing.explanation.transcript, e->cause->parting.row))
		e->cause->parting = (struct cause_parting){0};
	e->cause->parting.condition = condition;
	observation_free(&passing);
	parts_free(&parts);
}

/* ---- the point of no return ------------------------------------------------------------------- */

/* An operation of the main phase, or the start of a fault. */
struct step {
	enum part part;
	size_t index;
	size_t ops, faults; /* how much of each list lies before it */
};

/* Returns the steps in the order of time. One more stands for the end. */
static struct step *
list_steps(const struct experiment *e, size_t *count)
{
	const struct fault_list *list = &e->parts.faults;
	const size_t ops = parts_count(&e->parts, PART_OPS);
	struct step *steps = arena_alloc(e->arena, (ops + list->count + 1) * sizeof(*steps)), at = {0};

	for (*count = 0; at.ops < ops || at.faults < list->count;) {
		const bool is_op = at.faults == list->count || (at.ops < ops && e->parts.operations.ops[at.ops].time <
										    list->events[at.faults].time);

		at.part = is_op ? PART_OPS : PART_FAULTS;
		at.index = is_op ? at.ops : at.faults;
		if (is_op || list->events[at.faults].start)
			steps[(*count)++] = at;
		at.ops += is_op;
		at.faults += !is_op;
	}
	steps[*count] = at;
	return steps;
}

/* From this step on, half of the faults do not happen, and each operation comes at any time before the next one. */
static struct parts
other_future(const struct experiment *e, const struct step *from, int number)
{
	struct parts parts = parts_copy(&e->parts);
	struct listed_op *ops = parts.operations.ops;
	struct random random;

	random_seed(&random, parts.options.test.seed, "future", (uint64_t)number);
	parts.faults.count = from->faults;
	for (size_t i = from->faults; i < e->parts.faults.count; i++)
		if (!e->parts.faults.events[i].start || random_below(&random, 2) == 0)
			fault_list_add(&parts.faults, &e->parts.faults.events[i]);
	for (size_t i = parts_count(&parts, PART_OPS); i > from->ops + 1; i--)
		ops[i - 2].time += (int64_t)random_below(&random, (uint64_t)MAX(ops[i - 1].time - ops[i - 2].time, 1));
	return parts;
}

static int
failing_futures(struct experiment *e, const struct step *from)
{
	int count = 0;

	for (int i = 0; i < CAUSE_FUTURES; i++)
		count += try_parts(e, other_future(e, from, i)) == CAUSE_SAME;
	return count;
}

/* It cannot lie before a fault that the failure needs. There is none if nearly all futures fail from the start. */
static void
find_no_return(struct experiment *e)
{
	size_t count, first = 0, doomed;
	const struct step *steps = list_steps(e, &count);
	int *failing = arena_zero(e->arena, (count + 1) * sizeof(*failing));

	if (e->cause->faults.count > 0)
		while (steps[first].part != PART_FAULTS || steps[first].index != e->last_needed)
			first++;
	BISECT(doomed, first, count + 1, (failing[doomed] = failing_futures(e, &steps[doomed])) >= CAUSE_FUTURES - 1);
	if (doomed > first && doomed <= count && !e->cause->lacks_time)
		e->cause->no_return = (struct cause_no_return){
		    .row = observation_row(&e->failing, &e->parts, steps[doomed - 1].part, steps[doomed - 1].index),
		    .before = failing[doomed - 1],
		    .after = failing[doomed]};
}

/* ---- all of them ------------------------------------------------------------------------------ */

static void
try_all(struct experiment *e, double budget_s)
{
	const double work = e->rerun->work;
	const bool is_long = shrunk_is_large((struct shrunk_size){
	    .operations = parts_count(&e->parts, PART_OPS), .faults = parts_count(&e->parts, PART_FAULTS)});

	e->work_left = budget_s * WORK_PER_S;
	rerun_limit(e->rerun, work);
	try_conditions(e);
	if (e->cause->without[CAUSE_FAULTS] >= CAUSE_GONE)
		try_each_fault(e);
	find_parting(e);
	if (e->parts.choices.count > 0)
		return;
	try_each_operation(e);
	try_order(e);
	if (is_long && work * BISECTION_RUNS < budget_s * WORK_PER_S)
		find_no_return(e);
}

const struct cause *
experiment_cause(struct arena *arena, const struct scenario *scenario, const struct test_options *original,
    const char *failure, double budget_s)
{
	struct experiment e = {.arena = arena, .parts = parts_of(scenario, arena), .failure = failure};
	struct buffer error = {0};

	status_set(STATUS_STEP, "finding out which faults matter");
	if (rerun_workers_open(&e.workers, 1, &error) && failure[0] != '\0') {
		const struct rerun *rerun = e.rerun = e.workers.all->arg;

		observation_make(&e.failing, e.rerun, &e.parts);
		e.cause = arena_alloc(arena, sizeof(*e.cause));
		*e.cause = (struct cause){.hash = rerun->hash, .lacks_time = rerun->is_cut};
		if (failure_is_same(failure, rerun->failure)) {
			try_all(&e, budget_s);
			try_original(&e, original);
		} else if (!rerun->is_cut) {
			e.cause = NULL;
		}
		observation_free(&e.failing);
	}
	status_clear(STATUS_STEP);
	rerun_workers_close(&e.workers);
	parts_free(&e.parts);
	buffer_free(&error);
	return e.cause;
}
