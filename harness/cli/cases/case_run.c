/* Reads what a run left, judges it, and takes a sweep through its steps. */
#include "case_run.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "case_judge.h"
#include "harness/os/file_read.h"
#include "harness/report/side_by_side.h"
#include "harness/run/machine_stalls.h"

#define TAIL_LINES  15
#define OUTPUT_MAX  ((size_t)1 << 20)
#define RESULTS_MAX ((size_t)64 << 20)

struct case_run *
case_run_new(struct arena *arena, const struct case_run_options *options, const struct test_case *c, enum engine engine,
    const char *directory)
{
	struct case_run *run = arena_zero(arena, sizeof(*run));

	run->options = options;
	run->test = c;
	run->engine = engine;
	run->arena = arena;
	run->directory = directory;
	run->job.directory = engine == ENGINE_MAELSTROM ? directory : NULL;
	run->job.output = arena_printf(arena, "%s/output", directory);
	run->job.weight = case_run_weight(run);
	run->job.limit_ms = case_run_limit_ms(run);
	run->job.arg = run;
	case_run_build(run);
	return run;
}

/* ---- reading its files ---------------------------------------------------- */

const struct value *
case_read_map(struct arena *arena, const char *path, read_fn *read)
{
	struct buffer text = {0};
	const struct value *map = NULL;
	const char *cursor, *error = NULL;

	if (file_read_end(&text, path, RESULTS_MAX)) {
		cursor = buffer_string(&text);
		map = read(arena, &cursor, text.bytes + text.length, &error);
	}
	buffer_free(&text);
	return map != NULL && map->type == VALUE_MAP ? map : NULL;
}

static const struct value *
read_results(const struct case_run *run)
{
	const char *store = run->engine == ENGINE_MAELSTROM ? "/store" : "";

	return case_read_map(
	    run->arena, arena_printf(run->arena, "%s%s/latest/results.edn", run->directory, store), edn_read);
}

static uint64_t
summary_number(const struct value *summary, const char *key)
{
	const struct value *number = summary != NULL ? value_get(summary, key) : NULL;

	return number != NULL && number->type == VALUE_INT ? (uint64_t)number->integer : 0;
}

/* Reads and removes the summary of a sweep's step. There is none if no seed could run; then `seed_found` becomes 0. */
static void
read_summary(struct case_run *run)
{
	const struct value *summary = case_read_map(run->arena, case_run_summary(run), json_read);

	run->seeds_run += summary_number(summary, "runs");
	run->seed_found = summary_number(summary, "first_failing_seed");
	run->seed_late = summary_number(summary, "first_late_seed");
	remove(case_run_summary(run));
}

/* ---- judging it ----------------------------------------------------------- */

static void fail(struct case_run *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Sets the reason why the run has not passed. */
static void
fail(struct case_run *run, const char *fmt, ...)
{
	struct buffer why = {0};
	va_list args;

	va_start(args, fmt);
	buffer_vprintf(&why, fmt, args);
	va_end(args);
	run->why = arena_copy(run->arena, buffer_string(&why), why.length);
	buffer_free(&why);
}

static bool
is_real_time(const struct case_run *run)
{
	return run->engine == ENGINE_TEST || run->engine == ENGINE_MAELSTROM;
}

static void
judge(struct case_run *run)
{
	struct buffer why = {0};

	run->passed = case_judge(run->test, run->outcome, run->results, &why);
	if (run->passed && run->outcome != OUTCOME_CRASH && run->engine != ENGINE_SWEEP &&
	    !case_figures(run->test, run->results, &why)) {
		if (is_real_time(run))
			run->missed = arena_copy(run->arena, buffer_string(&why), why.length);
		else
			run->passed = false;
	}
	if (!run->passed)
		fail(run, "%s", buffer_string(&why));
	buffer_free(&why);
}

static void
compare_checkers(struct case_run *run)
{
	const char *folder = arena_printf(run->arena, "%s/store/latest", run->directory);
	struct comparison comparison = {0};
	struct buffer text = {0};
	struct maelstrom_run m;

	if (!maelstrom_run_is_in(folder))
		return;
	if (!maelstrom_run_read(&m, folder, NULL, &text)) {
		buffer_append_char(&text, '\n');
	} else if (m.theirs != NULL) {
		maelstrom_run_judge(&m);
		comparison = comparison_of(&m);
	}
	if (comparison.worst == DIFFERENCE_REAL)
		side_by_side_differences(&text, &comparison, false);
	if (text.length > 0)
		run->disagreement =
		    arena_printf(run->arena, "the checkers disagree about %s\n%s", folder, buffer_string(&text));
	comparison_free(&comparison);
	maelstrom_run_free(&m);
	buffer_free(&text);
}

/*
 * Returns whether to try again, since a planted bug shows in real time only if messages cross by chance. Its last run
 * is alone: on a busy machine, clients may fall short of their rate without any stall.
 */
static bool
tries_luck_again(struct case_run *run)
{
	if (!is_real_time(run) || run->test->expected != OUTCOME_INVALID || run->outcome == OUTCOME_CRASH ||
	    run->attempts >= REAL_TIME_RUNS)
		return false;
	run->job.is_alone = run->attempts == REAL_TIME_RUNS - 1;
	return true;
}

/* Returns whether the machine may be to blame for a failure. Then the job's next run is alone. */
static bool
repeats_alone(struct case_run *run)
{
	const struct machine_stalls stalls = machine_stalls_read(arena_printf(run->arena, "%s/latest", run->directory));

	if (run->repeated != NULL || !stalls.only_progress)
		return false;
	run->repeated =
	    arena_printf(run->arena, "the machine stalled for %.1f s (%s)", (double)stalls.total_ms / 1000, run->why);
	run->job.is_alone = true;
	return true;
}

static bool
ended_badly(struct case_run *run)
{
	if (run->job.timed_out)
		fail(run, "ended after %lld s without a result", (long long)run->job.limit_ms / 1000);
	else if (run->outcome == OUTCOME_FAILED)
		fail(run, "exit status %d", run->job.status);
	return run->why != NULL;
}

/* Prepares the next step of a sweep. */
static bool
continue_with(struct case_run *run, int step)
{
	run->step = step;
	case_run_build(run);
	return true;
}

/* Returns whether the sweep has a further step. */
static bool
sweep_ended(struct case_run *run)
{
	bool valid = run->test->expected == OUTCOME_VALID;
	const uint64_t seeds_before = run->seeds_run;

	if (run->step != STEP_REPLAY)
		read_summary(run);
	/* The time for further seeds may be too short for a single one. */
	if (run->step == STEP_REST && run->outcome == OUTCOME_UNKNOWN && run->seeds_run == seeds_before)
		run->outcome = OUTCOME_VALID;
	if (run->step == STEP_REPLAY)
		judge(run);
	else if (run->outcome != OUTCOME_VALID && valid)
		fail(run, "%s at seed %llu", outcome_name(run->outcome), (unsigned long long)run->seed_found);
	else if (run->seed_late != 0 && valid)
		fail(run, CASE_LATE_REPLY " at seed %llu", (unsigned long long)run->seed_late);
	else if (run->outcome != OUTCOME_VALID)
		return continue_with(run, STEP_REPLAY);
	else if (run->step == STEP_FIRST && run->options->sweep_s > 0)
		return continue_with(run, STEP_REST);
	else if (valid)
		run->passed = true;
	else
		fail(run, "valid for all of %llu seeds", (unsigned long long)run->seeds_run);
	return false;
}

bool
case_run_ended(struct case_run *run)
{
	run->outcome = outcome_of_status(run->job.status);
	run->attempts++;
	run->why = run->missed = NULL;
	run->results = NULL;
	if (ended_badly(run))
		return false;
	if (run->outcome != OUTCOME_CRASH && (run->engine != ENGINE_SWEEP || run->step == STEP_REPLAY))
		run->results = read_results(run);
	if (run->engine == ENGINE_SWEEP)
		return sweep_ended(run);
	judge(run);
	if (run->engine == ENGINE_MAELSTROM && run->options->compares)
		compare_checkers(run);
	if (run->passed || run->disagreement != NULL || !(tries_luck_again(run) || repeats_alone(run)))
		return false;
	case_run_build(run);
	return true;
}

/* ---- its output ------------------------------------------------------------ */

/* Appends the last `count` lines of the last `max` bytes of output. */
static void
last_lines(const struct case_run *run, size_t count, size_t max, struct buffer *out)
{
	struct buffer text = {0};
	size_t from, lines = 0;

	if (file_read_end(&text, run->job.output, max)) {
		while (text.length > 0 && text.bytes[text.length - 1] == '\n')
			text.length--;
		for (from = text.length; from > 0; from--)
			if (text.bytes[from - 1] == '\n' && ++lines == count)
				break;
		buffer_append(out, text.bytes + from, text.length - from);
	}
	buffer_free(&text);
}

void
case_run_tail(const struct case_run *run, struct buffer *out)
{
	last_lines(run, TAIL_LINES, OUTPUT_MAX, out);
}

void
case_run_last_line(const struct case_run *run, struct buffer *out)
{
	last_lines(run, 1, 1000, out);
}
