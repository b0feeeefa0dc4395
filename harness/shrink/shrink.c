/* Puts the steps of shrinking in order, and gives each its share of the budget. */
#include "shrink.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "harness/run/judge/budgets.h"
#include "shrink_steps.h"

#define SMALL_OPS    12 /* a run with no more operations ... */
#define SMALL_FAULTS 4  /* ... and faults is not worth any luck */
#define FEW_SINGLES  6  /* faults that still fit on a screen, if each is about one message */
#define FAULT_WEIGHT 2  /* a fault is as much to read as so many operations */

/*
 * A long run is not worth leaving things out of, while there may be a shorter one. It costs so much work, or it lasts
 * so long and has very many faults.
 */
#define LONG_S           6
#define LONG_WORK        0.4
#define VERY_MANY_FAULTS 64

#define RUNS_MIN 8 /* that the budget must have room for, or leaving things out gets nowhere */

#define HEAVY       30 /* a run of more weight is compared with drawn ones before it is shrunk in earnest */
#define MANY_FAULTS 12 /* if leaving things out has left so many, few can go on their own */

#define ROUGH_CUT_STEPS 3 /* in place of CUT_STEPS, for a first impression */
#define CHEAP_WORK      0.1

#define HEAVY_DRAWS 1000 /* runs that are drawn in vain before a heavy run is kept, ... */
#define DRAWS       150  /* ... and before any other is */
#define SETBACKS    3    /* so many drawn runs may fail, and end up no smaller */
#define HEAVY_HITS  12   /* failing runs that are drawn for a heavy one */
#define SHAKES      200  /* random changes in vain */

/* Shares of the allowance that is left. */
#define LARGE_SHARE   0.25
#define LIGHTEN_SHARE 0.65
#define REDRAW_SHARE  0.6
#define SHRINK_SHARE  0.6 /* for one run, while there may be better ones */
#define SHAKE_SHARE   0.6

/* The last steps get these shares of the budget on top of it, but at least so many seconds, or all of it again. */
#define SINGLES_SHARE  0.5
#define CONCLUDE_SHARE 0.1
#define EXTRA_S        1.0

/* ---- sizes ------------------------------------------------------------------------ */

static struct shrunk_size
size_of(const struct parts *parts)
{
	return (struct shrunk_size){(size_t)parts->options.test.cluster.node_count, parts->operations.count,
	    parts_count(parts, PART_FAULTS), parts->choices.count};
}

static size_t
weight_of(const struct failing *run)
{
	return parts_count(&run->parts, PART_OPS) + FAULT_WEIGHT * parts_count(&run->parts, PART_FAULTS);
}

bool
shrunk_is_large(struct shrunk_size size)
{
	return size.operations > SMALL_OPS || size.faults > SMALL_FAULTS;
}

static bool
is_large(const struct failing *run)
{
	struct shrunk_size size = size_of(&run->parts);

	size.operations = parts_count(&run->parts, PART_OPS); /* without the final ones */
	return shrunk_is_large(size);
}

static bool
is_long(const struct failing *run)
{
	return run->work > LONG_WORK || (parts_last_event(&run->parts) >= LONG_S * S_NS &&
					    parts_count(&run->parts, PART_FAULTS) > VERY_MANY_FAULTS);
}

/* ---- steps ------------------------------------------------------------------------ */

/* Choices belong to their own run. */
static bool
needs_luck(const struct shrinker *m)
{
	return is_large(&m->now) && !shrinker_keeps_ops(m) && m->now.parts.choices.count == 0;
}

/* Changes a run at random until it weighs no more than so much, or luck ends. Returns whether it has shrunk. */
static bool
shake(struct shrinker *m, size_t weight)
{
	const struct allowance all = attempts_ration(&m->attempts, SHAKE_SHARE);
	bool any = false;

	while (needs_luck(m) && weight_of(&m->now) > weight && shrinker_shake(m, SHAKES))
		any = true;
	m->attempts.allowance = all;
	return any;
}

/*
 * Makes a run as small as a share of the allowance allows. Before it is cut off it has more chances to fail without a
 * kind of fault, but only a cheap run can afford them.
 */
static void
shrink_first(struct shrinker *m)
{
	const struct allowance all = attempts_ration(&m->attempts, SHRINK_SHARE);
	const bool cuts_first = m->now.work > CHEAP_WORK;

	shrinker_without_faults(m);
	if (cuts_first)
		shrinker_cut(m, CUT_STEPS);
	shrinker_simplify(m);
	if (!cuts_first)
		shrinker_cut(m, CUT_STEPS);
	shrinker_shrink(m);
	m->attempts.allowance = all;
}

/* Returns whether that has left a light run. */
static bool
cut_large(struct shrinker *m)
{
	const struct allowance all = attempts_ration(&m->attempts, LARGE_SHARE);
	const bool is_cut = needs_luck(m) && weight_of(&m->now) > HEAVY && shrinker_cut_large(m);

	m->attempts.allowance = all;
	return is_cut && weight_of(&m->now) <= HEAVY;
}

enum luck { LUCK_NONE, LUCK_SETBACK, LUCK_SMALLER };

/* Draws runs until one fails, and improves it. Continues with that run if it is smaller then. */
static enum luck
redraw(struct shrinker *m, const struct options *model, size_t draws, void (*improve)(struct shrinker *))
{
	struct failing best = m->now;

	if (!shrinker_redraw(m, model, draws))
		return LUCK_NONE;
	if (shrinker_make_fair(m) || shrinker_take(m, parts_copy(&m->now.parts))) {
		improve(m);
		if (weight_of(&m->now) < weight_of(&best)) {
			parts_free(&best.parts);
			return LUCK_SMALLER;
		}
	}
	shrinker_restore(m, best);
	return LUCK_SETBACK;
}

static void
shrink_roughly(struct shrinker *m)
{
	shrinker_cut(m, ROUGH_CUT_STEPS);
	if (!is_long(&m->now))
		shrinker_shrink_roughly(m);
}

/*
 * Replaces a heavy run by lighter ones. Some runs shrink much better than others, and a few attempts tell which do.
 * Returns whether it has found any.
 */
static bool
lighten(struct shrinker *m, const struct options *model)
{
	const struct allowance all = attempts_ration(&m->attempts, LIGHTEN_SHARE);
	enum luck luck = LUCK_SETBACK;
	bool any = false;

	if (!is_long(&m->now) && needs_luck(m)) {
		shrinker_make_fair(m);
		shrinker_without_faults(m);
		shrink_roughly(m);
	}
	for (int i = 0; i < HEAVY_HITS && luck != LUCK_NONE && weight_of(&m->now) > HEAVY && needs_luck(m); i++) {
		luck = redraw(m, model, HEAVY_DRAWS, shrink_roughly);
		any |= luck == LUCK_SMALLER;
	}
	m->attempts.allowance = all;
	return any;
}

/* A run that has stayed large gets rivals, which are shrunk as well as it was. */
static void
find_rivals(struct shrinker *m, const struct options *model)
{
	const struct allowance all = attempts_ration(&m->attempts, REDRAW_SHARE);
	enum luck luck = LUCK_SMALLER;

	for (int setbacks = 0; setbacks < SETBACKS && luck != LUCK_NONE && needs_luck(m);
	     setbacks += luck == LUCK_SETBACK)
		luck = redraw(m, model, DRAWS, shrink_first);
	m->attempts.allowance = all;
}

static int64_t
last_start(const struct fault_list *list)
{
	int64_t time = 0;

	for (size_t i = 0; i < list->count; i++)
		time = list->events[i].start ? list->events[i].time : time;
	return time;
}

static bool
is_affordable(const struct shrinker *m, struct shrink_limits limits)
{
	return m->now.work * RUNS_MIN <= attempts_work_of(limits.seconds);
}

/* Notes whether the last shrinking was complete, or which limit has ended it. */
static void
note_end(const struct shrinker *m, struct shrunk *minimised, bool complete)
{
	minimised->ended = !complete;
	minimised->limit = complete ? SHRINK_LIMIT_NONE : attempts_limit(&m->attempts);
}

static void
shrink_all(struct shrinker *m, struct shrunk *minimised, struct shrink_limits limits)
{
	/* Fewer nodes or workers may only do for the run that they were left out of, so drawn runs get these flags. */
	const struct options model = shrinker_fair_options(m);
	const bool is_easy = m->now.work <= CHEAP_WORK && !is_long(&m->now);
	const bool is_focused =
	    (shrinker_focus(m) && weight_of(&m->now) <= HEAVY) || (is_long(&m->now) && cut_large(m));
	bool complete;

	if (is_long(&m->now) && m->now.parts.faults.count > 0 && is_affordable(m, limits))
		shrinker_take(m, parts_without_kinds(&m->now.parts, ~0u));
	/* A cheap run can be shrunk in earnest at once, and a rival might need a fault that it does without. */
	if (is_focused) {
		shrinker_make_fair(m);
		shrinker_shrink_roughly(m);
		shrinker_shrink_nodes(m); /* by now, starting them is most of what an attempt costs */
	} else if (is_easy || !lighten(m, &model)) {
		if (m->is_costly)
			shrinker_cut_after_witnesses(m);
		if (limits.gives_up && !is_affordable(m, limits)) {
			minimised->ended = minimised->gave_up = true;
			return;
		}
		shrinker_make_fair(m);
	}
	shrink_first(m);
	if (!m->now.minimal && parts_count(&m->now.parts, PART_FAULTS) > MANY_FAULTS)
		shake(m, HEAVY);
	if (is_easy && shrinker_shrink(m) && weight_of(&m->now) > HEAVY)
		lighten(m, &model);
	if (shrinker_shrink(m))
		find_rivals(m, &model);
	do
		complete = shrinker_shrink(m);
	while (complete && shake(m, 0));
	note_end(m, minimised, complete);
}

static void
allow_extra(struct shrinker *m, struct shrink_limits limits, double share)
{
	limits.seconds = MAX(limits.seconds * share, MIN(limits.seconds, EXTRA_S));
	attempts_allow(&m->attempts, &limits);
}

/* Returns whether the run no longer fails at all without one of its faults, so that a cause can name that fault. */
static bool
has_decisive_fault(struct shrinker *m)
{
	const size_t count = parts_count(&m->now.parts, PART_FAULTS);
	bool found = false;

	for (size_t fault = 0; fault < count && !found; fault++) {
		struct parts fewer = parts_without_range(&m->now.parts, PART_FAULTS, fault, fault + 1);

		rerun_parts(m->attempts.rerun, &fewer);
		found = m->attempts.rerun->failure[0] == '\0' && !m->attempts.rerun->is_cut;
		parts_free(&fewer);
	}
	return found || count == 0;
}

/* A few faults for single messages say more than a random fault. Many say less, so then the run stays as it is. */
static void
single_out(struct shrinker *m, struct shrunk *minimised)
{
	struct failing before;

	if (parts_count(&m->now.parts, PART_FAULTS) > SMALL_FAULTS)
		return;
	before = shrinker_save(m);
	if (shrinker_single_out(m)) {
		const bool complete = shrinker_shrink(m);

		if (parts_count(&m->now.parts, PART_FAULTS) > FEW_SINGLES || !has_decisive_fault(m)) {
			shrinker_restore(m, before);
			return;
		}
		note_end(m, minimised, complete);
	}
	parts_free(&before.parts);
}

/* These few attempts are made even if the budget is used up. */
static void
conclude(struct shrinker *m, struct shrunk *minimised, struct shrink_limits limits)
{
	allow_extra(m, limits, SINGLES_SHARE);
	single_out(m, minimised);
	allow_extra(m, limits, CONCLUDE_SHARE);
	shrinker_unhurry(m);
	if (is_large(&m->now) && shrinker_cut_faults(m)) {
		minimised->damage_known = true;
		minimised->damage_time = last_start(&m->now.parts.faults);
	}
}

/* A recording may pass although its run has failed, for example if the program is not deterministic. */
static void
note_failure(struct shrinker *m, struct shrunk *minimised)
{
	if (shrinker_confirm(m))
		strlcpy(minimised->failure, m->now.failure, sizeof(minimised->failure));
	else if (m->attempts.rerun->is_cut)
		minimised->ended = minimised->gave_up = true;
	else if (m->attempts.obstacle[0] == '\0')
		strlcpy(m->attempts.obstacle, SHRUNK_PASSES, sizeof(m->attempts.obstacle));
}

/* ---- beginning and end ------------------------------------------------------------ */

static void
shrinker_free(struct shrinker *m)
{
	parts_free(&m->now.parts);
	for (struct recording *recording; (recording = SLIST_FIRST(&m->recordings)) != NULL; free(recording)) {
		SLIST_REMOVE_HEAD(&m->recordings, entry);
		scenario_free(&recording->scenario);
	}
	attempts_free(&m->attempts);
}

struct shrink_limits
shrink_limits_of(const struct options *options)
{
	return (struct shrink_limits){.seconds = options->minimise_s,
	    .is_given = options->minimise_s_given,
	    .by_clock = options->minimise_by_clock,
	    .jobs = (int)options->jobs};
}

bool
shrink(struct shrunk *minimised, const struct options *options, const struct choice_list *choices,
    const struct recorded_run *run, struct shrink_limits limits, struct buffer *error)
{
	struct shrinker m = {0};
	bool recorded =
	    attempts_init(&m.attempts, &limits, error) &&
	    (run != NULL ? shrinker_adopt(&m, options, run, error) : shrinker_record(&m, options, choices, error));

	*minimised = (struct shrunk){0};
	if (recorded)
		minimised->before = size_of(&m.now.parts);
	if (recorded && m.attempts.rerun->is_cut) {
		minimised->ended = minimised->gave_up = true;
	} else if (recorded && m.now.failure[0] != '\0') {
		strlcpy(m.attempts.wanted, m.now.failure, sizeof(m.attempts.wanted));
		attempts_limit_each(&m.attempts, m.now.hash != 0 ? m.now.work : 0);
		if (!limits.is_given && failure_is_flood(m.now.failure))
			limits.seconds = MIN(limits.seconds, SHRINK_FLOOD_S);
		m.is_costly = !is_affordable(&m, limits);
		m.now.parts.options.test.budgets =
		    budgets_of_failure(m.now.parts.arena, &m.now.parts.options.test, m.now.failure);
		limits.only_records |= failure_has(m.now.failure, BUDGETS_OF_WHOLE_RUN);
		if (!limits.only_records && (!m.is_costly || failure_ends_run(m.now.failure)))
			shrinker_confirm(&m);
		if (!limits.only_records)
			shrink_all(&m, minimised, limits);
		if (!limits.only_records && !minimised->gave_up)
			conclude(&m, minimised, limits);
		if (!minimised->gave_up)
			note_failure(&m, minimised);
		minimised->after = size_of(&m.now.parts);
	}
	recorded = recorded && parts_to_scenario(&m.now.parts, &minimised->scenario, error);
	minimised->runs = m.attempts.runs;
	strlcpy(minimised->obstacle, m.attempts.obstacle, sizeof(minimised->obstacle));
	shrinker_free(&m);
	return recorded;
}

void
shrunk_free(struct shrunk *minimised)
{
	scenario_free(&minimised->scenario);
}
