/* Shortens each part of a scenario in turn, and repeats that until nothing more can be left out. */
#include "minimise.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "ddmin.h"
#include "harness/cluster/interrupt.h"
#include "harness/os/stopwatch.h"
#include "harness/run/workload.h"
#include "memory.h"
#include "rerun.h"

#define REDRAW_FAULTS 12  /* a run with more faults is replaced by a shorter one, if one is found ... */
#define REDRAW_SEEDS  128 /* ... among so many seeds ... */
#define REDRAW_PART   4   /* ... with this part of its length */
#define TAIL_STEPS    6   /* halvings of the time at which the run is cut off */
#define CALM_SEEDS    24  /* that are tried without any fault, ... */
#define KIND_SEEDS    8   /* ... without a kind of fault, ... */
#define FAULT_SEEDS   4   /* ... and without a single one */
#define CALM_PART     0.2 /* of the time that is left, for each of these three */
#define KIND_PART     0.05
#define FAULT_PART    0.1
#define CHANCE_FAULTS 4 /* with more faults than this, another seed hardly ever meets them all */

struct minimiser {
	struct minimised *minimised;
	struct parts now;          /* the smallest scenario so far that fails */
	uint64_t hash;             /* of its run */
	char failure[FAILURE_MAX]; /* the signature of that run */
	struct rerun *rerun;
	double deadline;
};

/* ---- attempts -------------------------------------------------------------------- */

static bool
is_over(const struct minimiser *m)
{
	return m->minimised->runs >= MINIMISE_RUNS_MAX || stopwatch_seconds() >= m->deadline || interrupt_signal() != 0;
}

/* Runs a scenario. Returns whether it still has the same failure. */
static bool
still_fails(struct minimiser *m, const struct parts *parts)
{
	/* The attempts that one run needed to show a stall would be too few, or the wrong ones, for any other run. */
	if (failure_has(m->minimised->failure, "liveness") && parts_list_probes(parts))
		return false;
	if (is_over(m) || workload_refusal(&m->minimised->scenario.arena, &parts->options.test) != NULL)
		return false;
	m->minimised->runs++;
	rerun_parts(m->rerun, parts);
	if (!failure_is_same(m->minimised->failure, m->rerun->failure))
		return false;
	m->hash = m->rerun->hash;
	strlcpy(m->failure, m->rerun->failure, sizeof(m->failure));
	return true;
}

/* Continues with a smaller scenario if it still fails, and frees it otherwise. Returns whether it does. */
static bool
take(struct minimiser *m, struct parts parts)
{
	bool fails = still_fails(m, &parts);

	parts_free(fails ? &m->now : &parts);
	if (fails)
		m->now = parts;
	return fails;
}

/*
 * A fault may be needed only because it shifts the times of messages. Then the failure also shows without it, under
 * another seed. So this is take() for a scenario with fewer faults: it also tries so many further seeds, for at most a
 * part of the time that is left.
 */
static bool
take_by_chance(struct minimiser *m, struct parts parts, int seeds, double part)
{
	const double began = stopwatch_seconds(), deadline = began + (m->deadline - began) * part;

	for (int i = 0; !still_fails(m, &parts); i++, parts.options.test.seed++) {
		if (i == seeds || parts.choices.count > 0 || stopwatch_seconds() >= deadline) {
			parts_free(&parts);
			return false;
		}
	}
	parts_free(&m->now);
	m->now = parts;
	return true;
}

/* ---- making it smaller ------------------------------------------------------------ */

struct shrinking {
	struct minimiser *m;
	enum part part;
};

static bool
try_part(void *arg, const bool *keep, size_t count)
{
	const struct shrinking *s = arg;
	struct parts parts;
	bool fails;

	/* Each node keeps a worker. */
	if (s->part == PART_WORKERS && memchr(keep, 1, count) == NULL)
		return false;
	parts = parts_keep(&s->m->now, s->part, keep);
	fails = still_fails(s->m, &parts);
	parts_free(&parts);
	return fails;
}

/* Shortens one list. Returns whether anything could be left out. */
static bool
shrink(struct minimiser *m, enum part part)
{
	size_t count = parts_count(&m->now, part);
	bool *keep = memory_alloc(count);
	struct shrinking shrinking = {m, part};
	bool shrunk;

	memset(keep, true, count);
	shrunk = ddmin(keep, count, try_part, &shrinking) < count;
	if (shrunk) {
		struct parts before = m->now;

		m->now = parts_keep(&before, part, keep);
		parts_free(&before);
	}
	free(keep);
	return shrunk;
}

/*
 * Returns whether nodes and workers can be removed: every node has the same number of workers, and no choice names one.
 */
static bool
can_renumber(const struct parts *parts)
{
	return parts->options.test.concurrency % parts->options.test.cluster.node_count == 0 &&
	       parts->choices.count == 0;
}

/* With a third of liars a right node fails, too. So no node is removed if that leaves so many. */
static bool
can_remove(const struct parts *parts, int node)
{
	int left = parts->options.test.cluster.node_count - 1, liars = 0;

	for (int i = 0; i <= left; i++)
		liars += i != node && fault_list_lies(&parts->faults, i);
	return left > 3 * liars && left > parts->options.test.nemesis.liars;
}

static bool
shrink_nodes(struct minimiser *m)
{
	bool any = false;

	for (int node = m->now.options.test.cluster.node_count - 1; node >= 0; node--)
		if (can_remove(&m->now, node) && can_renumber(&m->now))
			any |= take(m, parts_without_node(&m->now, node));
	return any;
}

/*
 * Lets the main phase end with its last operation. Impossible with listed operations of the liveness phase, which only
 * their times tell from those of the main phase.
 */
static bool
shrink_end(struct minimiser *m)
{
	struct parts parts = m->now;

	parts.operations.end = -1;
	if (m->now.operations.end < 0 || parts.faults.count > 0 || parts_list_probes(&m->now) ||
	    !still_fails(m, &parts))
		return false;
	m->now = parts;
	return true;
}

/* Tries the run without each kind of fault. While it is long, it has many chances to fail anyway. */
static void
shrink_kinds(struct minimiser *m)
{
	for (int kind = 0; kind < FAULT_KINDS; kind++) {
		struct parts parts = parts_without_kinds(&m->now, FAULT_BIT(kind));

		if (parts.faults.count > 0 && parts.faults.count < m->now.faults.count &&
		    m->rerun->seconds < (m->deadline - stopwatch_seconds()) * KIND_PART)
			take_by_chance(m, parts, KIND_SEEDS, KIND_PART);
		else
			parts_free(&parts);
	}
}

/*
 * Cuts off what follows the failure. That leaves all before it as it was, so halving finds the place in few attempts,
 * and all later ones are shorter.
 */
static void
shrink_tail(struct minimiser *m)
{
	int64_t early = 0;

	for (int i = 0; i < TAIL_STEPS && m->now.operations.end > 0 && !parts_list_probes(&m->now); i++) {
		int64_t middle = early + (m->now.operations.end - early) / 2;

		if (!take(m, parts_until(&m->now, middle)))
			early = middle;
	}
}

/* Takes away the old values of services, as if they were a fault, if the run has any and fails without them. */
static void
shrink_services(struct minimiser *m)
{
	struct parts parts = m->now;
	uint64_t before = m->hash;

	parts.options.test.cluster.fresh_reads = true;
	if (still_fails(m, &parts) && m->hash != before)
		m->now = parts;
}

/* Takes away the switches between threads, and the losses of files, if the run fails without them. */
static void
shrink_machines(struct minimiser *m)
{
	struct parts parts = m->now;

	parts.options.test.cluster.node.races = RACES_NONE;
	if (m->now.options.test.cluster.node.races != RACES_NONE && still_fails(m, &parts))
		m->now = parts;
	parts = m->now;
	parts.options.test.cluster.node.keep_unsynced = true;
	if (test_has_power_failures(&m->now.options.test) && still_fails(m, &parts))
		m->now = parts;
}

/* Returns whether one of a few faults could be left out, under any seed. */
static bool
shrink_by_chance(struct minimiser *m)
{
	size_t count = parts_count(&m->now, PART_FAULTS);
	bool keep[CHANCE_FAULTS];

	for (size_t fault = 0; count <= CHANCE_FAULTS && fault < count; fault++) {
		for (size_t i = 0; i < count; i++)
			keep[i] = i != fault;
		if (take_by_chance(m, parts_keep(&m->now, PART_FAULTS, keep), FAULT_SEEDS, FAULT_PART))
			return true;
	}
	return false;
}

/* Faults come first: if time runs out, the cause is known, and only the operations are too many. */
static void
shrink_all(struct minimiser *m)
{
	/* Even a correct node may miss the required fraction of fewer operations, so all of them stay. */
	bool whole = m->now.options.test.check.availability == AVAILABILITY_FRACTION, any;

	shrink_machines(m);
	shrink_kinds(m);
	shrink_services(m);
	if (!whole)
		shrink_tail(m);
	do {
		any = shrink(m, PART_FAULTS);
		any |= shrink(m, PART_TARGETS);
		while (shrink_by_chance(m))
			any = true;
		any |= !whole && shrink_nodes(m);
		any |= shrink(m, PART_CHOICES);
		any |= !whole && shrink(m, PART_OPS);
		any |= !whole && can_renumber(&m->now) && shrink(m, PART_WORKERS);
		any |= parts_list_probes(&m->now) && take(m, parts_continuing(&m->now, false, false));
		any |= shrink_end(m);
	} while (any && !is_over(m));
	m->minimised->ended = is_over(m);
}

/* ---- making it fair -------------------------------------------------------------- */

#define RECOVERY_S 10 /* the seconds that Maelstrom gives nodes before the final operations */

/* Removes a liveness phase that the run has passed, so that only listed operations can fail. Returns whether it did. */
static bool
leave_liveness_out(struct minimiser *m, bool finals)
{
	struct parts parts = parts_continuing(&m->now, false, finals);

	parts.operations.continues = finals;
	parts.options.test.schedule.liveness_s = 0;
	if (parts.options.test.schedule.recovery_s < RECOVERY_S)
		parts.options.test.schedule.recovery_s = RECOVERY_S;
	return take(m, parts);
}

/*
 * Replaces the recorded operations after the main phase by the workload's own where a correct node would get others:
 * where they depend on answers, or where the run crashed.
 */
static void
make_fair(struct minimiser *m)
{
	const char *failure = m->minimised->failure;
	const struct workload *workload = m->now.options.test.workload;
	bool broke_off =
	    failure_has(failure, "crash") || failure_has(failure, "signal") || failure_has(failure, "claim");
	bool finals = workload->final.due != NULL || (workload->final.f != NULL && broke_off) ||
		      has_habit(&m->now.options.test, HABIT_AUDIT);
	bool liveness = m->now.options.test.schedule.liveness_s > 0;

	if (!failure_has(failure, "availability"))
		m->now.options.test.check.availability = AVAILABILITY_ANY;
	if (liveness && !failure_has(failure, "liveness") && leave_liveness_out(m, finals))
		return;
	if ((liveness || finals) && !take(m, parts_continuing(&m->now, true, finals)))
		take(m, parts_continuing(&m->now, false, finals));
}

/* ---- recording ------------------------------------------------------------------- */

/* Writes the scenario of a recorded run: its flags, the lines that were written while it ran, and its choices. */
static void
write_recording(struct buffer *text, const struct options *options, const struct choice_list *choices, FILE *lines)
{
	size_t got;

	scenario_write_run(text, options);
	rewind(lines);
	while ((got = fread(buffer_reserve(text, 65536), 1, 65536, lines)) > 0)
		text->length += got;
	for (size_t i = 0; choices != NULL && i < choices->count; i++)
		scenario_write_choice(text, &choices->items[i]);
}

/* A run that broke off has recorded no end of its main phase. That must last until the failure, with its faults. */
static void
outlast_events(struct scenario *scenario)
{
	const struct op_list *ops = &scenario->operations;
	const struct fault_list *events = &scenario->faults;
	int64_t last = ops->count > 0 ? ops->ops[ops->count - 1].time : 0;

	if (ops->end >= 0 || events->count == 0)
		return;
	if (last < events->events[events->count - 1].time)
		last = events->events[events->count - 1].time;
	scenario->operations.end = last + RECOVERY_S * S_NS;
}

static bool
record(struct minimiser *m, const struct options *options, const struct choice_list *choices, struct buffer *error)
{
	struct choice_list list = choices != NULL ? *choices : (struct choice_list){0};
	const struct controlled_scheduler scheduler = {choices_follow, &list};
	struct options one = *options;
	struct buffer text = {0};
	FILE *lines = tmpfile();
	struct recorder recorder;
	bool parsed;

	if (lines == NULL) {
		buffer_printf(error, "tmpfile: %s", strerror(errno));
		return false;
	}
	recorder = scenario_recorder(lines);
	one.test.brief = true;
	one.test.schedule.recorder = &recorder;
	if (choices != NULL)
		one.test.scheduler = &scheduler;
	rerun_test(m->rerun, &one.test);
	m->hash = m->rerun->hash;
	strlcpy(m->failure, m->rerun->failure, sizeof(m->failure));
	strlcpy(m->minimised->failure, m->rerun->failure, sizeof(m->minimised->failure));
	write_recording(&text, options, choices, lines);
	fclose(lines);
	parsed = scenario_parse(&m->minimised->scenario, text.bytes, text.length, NULL, error);
	if (parsed)
		outlast_events(&m->minimised->scenario);
	buffer_free(&text);
	return parsed;
}

static struct minimised_size
size_of(const struct parts *parts)
{
	return (struct minimised_size){(size_t)parts->options.test.cluster.node_count, parts->operations.count,
	    parts->faults.count, parts->choices.count};
}

/* Records a run, and continues with its parts if it fails. Returns false, with a line in `error`, as minimise() does.
 */
static bool
begin(struct minimiser *m, const struct options *options, const struct choice_list *choices, struct buffer *error)
{
	struct scenario *scenario = &m->minimised->scenario;

	parts_free(&m->now);
	m->now = (struct parts){0};
	scenario_free(scenario);
	if (!record(m, options, choices, error))
		return false;
	m->now = parts_of(scenario, &scenario->arena);
	if (m->minimised->before.nodes == 0)
		m->minimised->before = size_of(&m->now);
	if (m->minimised->failure[0] != '\0')
		make_fair(m);
	return true;
}

/*
 * Looks for a seed with which a much shorter run fails in the same way, for at most half of the time that is left, and
 * sets `options` to it. Leaving faults out does little for a long run: each one changes all that follows, and then the
 * later ones miss their moments. And a short run needs as few faults to fail as a long one.
 */
static bool
redraw(struct minimiser *m, struct options *options)
{
	const double deadline = (stopwatch_seconds() + m->deadline) / 2;
	const int64_t length_s = m->now.operations.end / REDRAW_PART / S_NS;
	struct test_options test = options->test;

	if (parts_count(&m->now, PART_FAULTS) <= REDRAW_FAULTS || length_s < 1 ||
	    test.check.availability == AVAILABILITY_FRACTION)
		return false;
	test.brief = true;
	test.schedule.time_limit_s = length_s;
	for (int i = 0; i < REDRAW_SEEDS && stopwatch_seconds() < deadline && !is_over(m); i++, test.seed++) {
		m->minimised->runs++;
		rerun_test(m->rerun, &test);
		if (failure_is_same(m->minimised->failure, m->rerun->failure)) {
			options->test = test;
			return true;
		}
	}
	return false;
}

/* Replaces the parts of a scenario, which then owns the new ones. */
static void
put_back(struct scenario *scenario, const struct parts *parts)
{
	op_list_free(&scenario->operations);
	free(scenario->faults.events);
	free(scenario->choices.items);
	scenario->options = parts->options;
	scenario->operations = parts->operations;
	scenario->operations.lists_finals = parts_list_finals(parts);
	scenario->faults = parts->faults;
	scenario->choices = parts->choices;
	if (parts->choices.count == 0)
		scenario->options.test.scheduler = NULL;
}

bool
minimise(struct minimised *minimised, const struct options *options, const struct choice_list *choices, double budget_s,
    struct buffer *error)
{
	struct minimiser m = {.minimised = minimised, .deadline = stopwatch_seconds() + budget_s};
	struct options shorter = *options;
	bool recorded;

	*minimised = (struct minimised){0};
	if ((m.rerun = rerun_new(error)) == NULL)
		return false;
	recorded = begin(&m, options, choices, error);
	if (recorded && minimised->failure[0] != '\0' && m.now.faults.count > 0 &&
	    !take_by_chance(&m, parts_without_kinds(&m.now, ~0u), CALM_SEEDS, CALM_PART))
		while (recorded && redraw(&m, &shorter))
			recorded = begin(&m, &shorter, NULL, error);
	if (recorded && minimised->failure[0] != '\0') {
		shrink_all(&m);
		strlcpy(minimised->failure, m.failure, sizeof(minimised->failure));
		minimised->after = size_of(&m.now);
		put_back(&minimised->scenario, &m.now);
	} else {
		parts_free(&m.now);
	}
	strlcpy(minimised->obstacle, m.rerun->obstacle, MINIMISE_LINE_MAX);
	rerun_free(m.rerun);
	return recorded;
}

void
minimised_free(struct minimised *minimised)
{
	scenario_free(&minimised->scenario);
}
