/* Leaves out one thing at a time, and says what came of it. */
#include "experiment.h"

#include <stdarg.h>
#include <string.h>

#include "fault_words.h"
#include "harness/explain/story.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/run/budget.h"
#include "runner.h"

#define LONG_RUN_OPS 50
#define CHOICES_TOLD 12
#define FAULTS_SHOWN 6

/* What became of the failure in a changed scenario. */
enum outcome {
	OUTCOME_UNTRIED, /* the time budget has ended */
	OUTCOME_SAME,
	OUTCOME_OTHER, /* the run fails in another way */
	OUTCOME_GONE,  /* no promise is broken, but the run is not valid: too little has succeeded, say */
	OUTCOME_VALID,
};

struct experiment {
	struct arena *arena;
	const struct scenario *scenario;
	const char *failure;
	struct runner runner;
	struct trace trace;              /* of the unchanged scenario; empty if that ends its process */
	int64_t stopped_ns[FAULT_KINDS]; /* in that run, as in struct rerun */
	struct buffer text;
	struct screen *screen;
	bool lacks_time; /* an outcome was OUTCOME_UNTRIED */
};

/* Adds a line to the cause. */
static void __attribute__((format(printf, 2, 3))) say(struct experiment *e, const char *fmt, ...)
{
	const char *line;
	va_list ap;

	va_start(ap, fmt);
	line = arena_vprintf(e->arena, fmt, ap);
	va_end(ap);
	buffer_printf(&e->text, "%s%s", e->text.length > 0 ? "\n" : "", line);
	screen_add(e->screen, SCREEN_CAUSE, line);
}

/* Runs a changed copy of the scenario, and frees it. */
static enum outcome
try_parts(struct experiment *e, struct parts parts)
{
	const struct rerun *rerun = e->runner.rerun;
	const bool has_time = budget_time_left() > 0;

	if (has_time) {
		runner_begin(&e->runner, &parts);
		runner_await(&e->runner);
	}
	parts_free(&parts);
	if (!has_time || rerun->is_cut) {
		e->lacks_time = true;
		return OUTCOME_UNTRIED;
	}
	if (rerun->valid)
		return OUTCOME_VALID;
	if (failure_is_same(e->failure, rerun->failure))
		return OUTCOME_SAME;
	return rerun->failure[0] == '\0' && rerun->obstacle[0] == '\0' ? OUTCOME_GONE : OUTCOME_OTHER;
}

static const char *
relief(enum outcome outcome)
{
	return outcome == OUTCOME_VALID ? "the run is valid" : "this failure is gone";
}

/* Runs the scenario as it is, to learn its messages. Returns whether it fails as it did. */
static bool
observe(struct experiment *e)
{
	struct parts parts = parts_of(e->scenario, e->arena);

	rerun_traced(e->runner.rerun, &parts, &e->trace);
	memcpy(e->stopped_ns, e->runner.rerun->stopped_ns, sizeof(e->stopped_ns));
	parts_free(&parts);
	e->lacks_time = e->runner.rerun->is_cut;
	return failure_is_same(e->failure, e->runner.rerun->failure);
}

/* ---- faults ------------------------------------------------------------------------- */

/* Only the start goes. Its stop ends other faults of the kind, too, and does nothing if there are none. */
static enum outcome
try_without(struct experiment *e, size_t event)
{
	struct parts parts = parts_of(e->scenario, e->arena);
	struct fault_event *events = parts.faults.events;

	memmove(&events[event], &events[event + 1], (--parts.faults.count - event) * sizeof(*events));
	return try_parts(e, parts);
}

/* The faults of a scenario, by what became of the failure without each. */
struct tally {
	size_t needed, needless, untried;
	enum outcome least;  /* of the needed ones */
	struct buffer lines; /* a sentence for each needed one */
};

static void
tell_fault(struct experiment *e, struct tally *tally, size_t event)
{
	const int64_t time = e->scenario->faults.events[event].time;
	const char *words = fault_words(e->arena, e->scenario, event, &e->trace, e->stopped_ns);

	buffer_printf(&tally->lines, "\nAt %s %s.", story_time(e->arena, time), words);
	screen_add_at(e->screen, SCREEN_FAULT, time, words);
}

static void
try_each(struct experiment *e, struct tally *tally, size_t starts, double deadline)
{
	const struct fault_list *list = &e->scenario->faults;

	for (size_t i = 0; i < list->count; i++) {
		enum outcome outcome = OUTCOME_UNTRIED;

		if (!list->events[i].start)
			continue;
		if (starts == 1 || (starts <= EXPERIMENT_FAULTS_MAX && stopwatch_seconds() < deadline))
			outcome = try_without(e, i);
		if (outcome == OUTCOME_UNTRIED) {
			tally->untried++;
		} else if (outcome < OUTCOME_GONE) {
			tally->needless++;
		} else {
			tally->needed++;
			tally->least = outcome < tally->least ? outcome : tally->least;
			tell_fault(e, tally, i);
		}
	}
}

static const char *
kinds_of(const struct experiment *e)
{
	const struct fault_list *list = &e->scenario->faults;
	const char *names[FAULT_ROWS];
	unsigned seen = 0;
	size_t count = 0;

	for (const struct fault_event *event = list->events; event < list->events + list->count; event++) {
		if (event->start && (seen & FAULT_BIT(event->kind)) == 0)
			names[count++] = faults[event->kind].name;
		seen |= event->start ? FAULT_BIT(event->kind) : 0;
	}
	return story_list(e->arena, names, count);
}

static void
tell_each(struct experiment *e, const struct tally *t, enum outcome without_all)
{
	if (t->needed == 0)
		say(e, "It needs faults: without them %s. The run has these kinds: %s.", relief(without_all),
		    kinds_of(e));
	else if (t->needed == 1)
		say(e, "It needs this fault: without it %s.", relief(t->least));
	else
		say(e, "It needs these %zu faults: without any one of them %s.", t->needed, relief(t->least));
	buffer_append(&e->text, t->lines.bytes, t->lines.length);
	if (t->needed > 0 && e->scenario->operations.count > LONG_RUN_OPS)
		say(e, "In a run this long, a fault may matter only because it shifts the times of later messages.");
	if (t->needless > 0)
		say(e, "Faults without which it still fails, one at a time: %zu.", t->needless);
	if (t->untried > 0)
		say(e, "Faults that were not tested by leaving out each one: %zu.", t->untried);
}

static void
blame_faults(struct experiment *e, double deadline)
{
	struct parts calm = parts_of(e->scenario, e->arena);
	struct tally tally = {.least = OUTCOME_VALID};
	enum outcome outcome;
	size_t starts = 0;

	for (size_t i = 0; i < calm.faults.count; i++)
		starts += calm.faults.events[i].start;
	calm.faults.count = 0;
	outcome = try_parts(e, calm);
	if (outcome == OUTCOME_SAME) {
		say(e, "It fails without any fault.");
	} else if (outcome == OUTCOME_OTHER) {
		say(e, "No fault is to blame: without any, the run fails in another way (%s).",
		    e->runner.rerun->failure);
	} else if (outcome != OUTCOME_UNTRIED) {
		try_each(e, &tally, starts, deadline);
		/* If no single fault is to blame, a few are told all the same, since the failure needs some of them. */
		for (size_t i = 0; tally.needed == 0 && starts <= FAULTS_SHOWN && i < e->scenario->faults.count; i++)
			if (e->scenario->faults.events[i].start)
				tell_fault(e, &tally, i);
		tell_each(e, &tally, outcome);
	}
	buffer_free(&tally.lines);
}

/* A search makes its faults by choices, which depend on each other. So they are blamed together. */
static void
blame_choices(struct experiment *e)
{
	const struct choice_list *choices = &e->scenario->choices;
	struct parts parts = parts_of(e->scenario, e->arena);
	struct buffer list = {0};
	enum outcome outcome;

	parts.choices.count = 0;
	if ((outcome = try_parts(e, parts)) == OUTCOME_UNTRIED)
		return;
	if (outcome < OUTCOME_GONE) {
		say(e, "The run fails without the choices of the search, too.");
		return;
	}
	for (size_t i = 0; i < choices->count && i < CHOICES_TOLD; i++) {
		buffer_append_string(&list, i > 0 ? ", " : "");
		choice_write(&choices->items[i], &list);
	}
	if (choices->count > CHOICES_TOLD)
		buffer_printf(&list, ", and %zu more", choices->count - CHOICES_TOLD);
	say(e, "It needs the choices of the search: without them %s.", relief(outcome));
	say(e, "They are: %s.", buffer_string(&list));
	buffer_free(&list);
}

/* ---- services ------------------------------------------------------------------------ */

static void
blame_service(struct experiment *e)
{
	bool sequential = trace_endpoint(&e->trace, "seq-kv") >= 0, eventual = trace_endpoint(&e->trace, "lww-kv") >= 0;
	struct parts parts;
	enum outcome outcome;

	if (!sequential && !eventual)
		return;
	parts = parts_of(e->scenario, e->arena);
	parts.options.test.cluster.fresh_reads = true;
	if ((outcome = try_parts(e, parts)) < OUTCOME_GONE)
		return;
	say(e, "It needs a stale answer of %s. With --fresh-reads, which rules that out, %s.",
	    !eventual    ? "seq-kv"
	    : sequential ? "seq-kv or lww-kv"
			 : "lww-kv",
	    relief(outcome));
	if (sequential)
		say(e, "seq-kv may show a node any state since the last one that this node has read or changed.");
}

/* ---- traced programs ------------------------------------------------------------------ */

static void
blame_races(struct experiment *e)
{
	struct parts parts;
	enum outcome outcome;

	if (e->scenario->options.test.cluster.node.races == RACES_NONE)
		return;
	parts = parts_of(e->scenario, e->arena);
	parts.options.test.cluster.node.races = RACES_NONE;
	if ((outcome = try_parts(e, parts)) >= OUTCOME_GONE)
		say(e, "It needs messages that reach a node together, or threads that stall. With --races none %s.",
		    relief(outcome));
}

static void
blame_power(struct experiment *e)
{
	struct parts parts;
	enum outcome outcome;

	if (!test_has_power_failures(&e->scenario->options.test))
		return;
	parts = parts_of(e->scenario, e->arena);
	parts.options.test.cluster.node.keep_unsynced = true;
	if ((outcome = try_parts(e, parts)) >= OUTCOME_GONE)
		say(e,
		    "It needs a power failure that loses what was not synced. With --keep-unsynced %s."
		    "\n--trace shows which file loses what.",
		    relief(outcome));
}

const char *
experiment_cause(
    struct arena *arena, const struct scenario *scenario, const char *failure, double budget_s, struct screen *screen)
{
	struct buffer error = {0};
	struct experiment e = {.arena = arena, .scenario = scenario, .failure = failure, .screen = screen};
	const char *cause = NULL;

	status_set(STATUS_STEP, "finding out which faults matter");
	if (runner_init(&e.runner, 0, 1, &error) && failure[0] != '\0' && observe(&e)) {
		if (scenario->choices.count > 0)
			blame_choices(&e);
		else
			blame_faults(&e, stopwatch_seconds() + budget_s);
		blame_service(&e);
		blame_races(&e);
		blame_power(&e);
	}
	if (e.lacks_time)
		say(&e, "The time ran out before the experiments for its cause were complete.");
	if (e.text.length > 0)
		cause = arena_copy(arena, e.text.bytes, e.text.length);
	status_clear(STATUS_STEP);
	runner_free(&e.runner);
	trace_free(&e.trace);
	buffer_free(&e.text);
	buffer_free(&error);
	return cause;
}
