/* Reads what a run left, judges it, and takes a sweep through its steps. */
#include "case_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "case_judge.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/os/file_read.h"
#include "harness/report/side_by_side.h"
#include "harness/run/machine_stalls.h"

#define TAIL_LINES 15
#define OUTPUT_MAX ((size_t)1 << 20)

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
	run->job.arg = run;
	case_run_build(run);
	return run;
}

/* ---- judging it ----------------------------------------------------------- */

static bool
is_real_time(const struct case_run *run)
{
	return run->engine == ENGINE_TEST || run->engine == ENGINE_MAELSTROM;
}

static void
judge(struct case_run *run)
{
	struct buffer why = {0};

	run->passed = case_judge(run->test, run->outcome, run->record.results, &why);
	if (run->passed && run->outcome != OUTCOME_CRASH && run->engine != ENGINE_SWEEP &&
	    !case_figures(run->test, run->record.results, &why)) {
		if (is_real_time(run))
			run->missed = words_take(run->arena, &why);
		else
			run->passed = false;
	}
	if (!run->passed)
		run->why = words_take(run->arena, &why);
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
	if (comparison.disagrees)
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
		run->why = arena_printf(
		    run->arena, "ended after %lld s without a result", (long long)run->job.limit_ms / 1000);
	else if (run->outcome == OUTCOME_FAILED)
		run->why = arena_printf(run->arena, "exit status %d", run->job.status);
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
	const struct value *summary = run->record.summary; /* there is none if no seed could run */

	if (run->step != STEP_REPLAY) {
		run->seeds_run += (uint64_t)evidence_number(summary, "runs");
		run->seed_found = (uint64_t)evidence_number(summary, "first_failing_seed");
		run->seed_late = (uint64_t)evidence_number(summary, "first_late_seed");
		remove(arena_printf(run->arena, "%s/" RECORD_SUMMARY, run->directory));
	}
	/* The time for further seeds may be too short for a single one. */
	if (run->step == STEP_REST && run->outcome == OUTCOME_UNKNOWN && evidence_number(summary, "runs") == 0)
		run->outcome = OUTCOME_VALID;
	if (run->step == STEP_REPLAY)
		judge(run);
	else if (run->outcome != OUTCOME_VALID && valid)
		run->why = arena_printf(
		    run->arena, "%s at seed %llu", outcome_name(run->outcome), (unsigned long long)run->seed_found);
	else if (run->seed_late != 0 && valid)
		run->why =
		    arena_printf(run->arena, CASE_LATE_REPLY " at seed %llu", (unsigned long long)run->seed_late);
	else if (run->outcome != OUTCOME_VALID)
		return continue_with(run, STEP_REPLAY);
	else if (run->step == STEP_FIRST && run->options->sweep_s > 0)
		return continue_with(run, STEP_REST);
	else if (valid)
		run->passed = true;
	else
		run->why = arena_printf(run->arena, "valid for all of %llu seeds", (unsigned long long)run->seeds_run);
	return false;
}

bool
case_run_ended(struct case_run *run)
{
	run->record = record_of_job(run->arena, &run->job,
	    arena_printf(run->arena, "%s%s", run->directory, run->engine == ENGINE_MAELSTROM ? "/store" : ""));
	run->outcome = outcome_of_status(run->job.status);
	run->attempts++;
	run->why = run->missed = NULL;
	if (ended_badly(run))
		return false;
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
