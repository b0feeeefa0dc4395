/* `eddy glomers` starts a command for each test. Here the same flags are run in this process. */
#include "exercise.h"

#include "costs_answer.h"
#include "failure_answer.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/glomers/glomers.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/run/judge/proof.h"
#include "harness/search/series/series.h"
#include "harness/shrink/cause/experiment.h"
#include "script.h"

/* An id is the index of the challenge times TESTS_MAX, plus that of the test. The short run has the last index. */
#define TESTS_MAX   (2 * GLOMERS_TESTS_MAX + 1)
#define SHORT_INDEX (TESTS_MAX - 1)
#define MINIMISE_S  8 /* see struct shrink_limits */

#define OWN_FLAGS   "--seed 1"
#define MARK_FLAGS  "--as-maelstrom " OWN_FLAGS
#define SHORT_FLAGS "--time-limit 2 --rate 20"
#define SLOW_FLAGS  "--seed 1 --rate 2 --latency 100" /* for a run that the eye can follow */

/* The words in `more` override the flags of the test. The options are in the arena, and need not be freed. */
static struct options *
options_of(struct arena *arena, const struct test_case *test, const char *more)
{
	struct options *options = arena_zero(arena, sizeof(*options));
	struct shell_words *words = shell_words_new(arena);
	struct buffer error = {0};

	shell_words_add_flag(words, "-w", test->workload);
	shell_words_add_list(words, test->flags);
	shell_words_add_all(words, more);
	shell_words_add_all(words, "--quiet --cooperative --bin " SCRIPT_BIN);
	if (options_parse(options, COMMAND_SIM, (int)words->count, words->items, &error) != PARSE_OK)
		trouble_errx("%s", buffer_string(&error));
	return options;
}

/* A scenario that has only flags stands for the run from their seed. */
static void
add_whole_run(struct answer_writer *a, const struct options *options)
{
	struct buffer text = {0};

	scenario_write_run(&text, options);
	answer_text(a, "scenario", words_take(&a->arena, &text));
}

/* ---- the list ------------------------------------------------------------ */

static const struct challenge_test *
test_of(const struct challenge *challenge, int index)
{
	return index < challenge->mark_count ? &challenge->marks[index]
					     : &challenge->searches[index - challenge->mark_count];
}

static void
list_test(struct answer_writer *a, const struct challenge *challenge, int id)
{
	const struct challenge_test *test = test_of(challenge, id % TESTS_MAX);
	struct buffer flags = {0};

	if (case_has_flag(test->run, "--race-detector"))
		return;
	shell_words_quote_all(&flags, (const char *const *)test->run->flags);
	answer_begin(a, "test");
	answer_number(a, "id", id);
	answer_text(a, "title", test->title);
	answer_text(a, "flags", words_take(&a->arena, &flags));
	answer_text(a, "bounds", glomers_bounds(&a->arena, test->run, NULL));
	answer_value(a, "isBeyond", value_bool(test->is_beyond));
	answer_value(a, "decides", value_bool(id % TESTS_MAX < challenge->mark_count));
	answer_end(a);
}

static void
list_short_run(struct answer_writer *a, int id)
{
	answer_begin(a, "test");
	answer_number(a, "id", id);
	answer_text(a, "title", "A short run");
	answer_text(a, "flags", SHORT_FLAGS);
	answer_value(a, "isShort", value_bool(true));
	answer_end(a);
}

void
exercise_list(struct answer_writer *a)
{
	struct arena arena = {0};
	const struct glomers *glomers = glomers_load(&arena, NULL);

	for (int i = 0; i < glomers->count; i++) {
		const struct challenge *challenge = &glomers->challenges[i];

		answer_begin(a, "challenge");
		answer_text(a, "name", challenge->name);
		answer_text(a, "title", challenge->title);
		answer_text(a, "workload", challenge->probe->workload);
		answer_text(a, "note", challenge->note);
		add_whole_run(a, options_of(&a->arena, challenge->marks[0].run, SLOW_FLAGS));
		answer_end(a);
		list_short_run(a, i * TESTS_MAX + SHORT_INDEX);
		for (int k = 0; k < challenge->mark_count + challenge->search_count; k++)
			list_test(a, challenge, i * TESTS_MAX + k);
	}
	arena_free(&arena);
}

/* ---- a failure ----------------------------------------------------------- */

/* `why` is a sentence about the original run, or NULL. Adds nothing, and returns false, unless a replay fails alike. */
static bool
add_shrunk_run(
    struct answer_writer *a, const struct shrunk *shrunk, const struct test_options *original, const char *why)
{
	const struct scenario *scenario = &shrunk->scenario;
	const struct cause *cause = experiment_cause(&a->arena, scenario, original, shrunk->failure, MINIMISE_S);
	struct test_options test = scenario->options.test;
	struct screen size = {0};
	struct run run;

	if (cause == NULL)
		return false;
	answer_text(a, "scenario", scenario_text(&a->arena, scenario));
	answer_value(a, "isShrunk", value_bool(true));
	screen_add(&size, SCREEN_CAUSE, why);
	shrunk_describe(shrunk, &size);
	test_silence(&test, TEST_NEEDS_REPORT);
	run_test(&run, &test);
	failure_answer(a, &run, &test, (struct report_context){.cause = cause, .footer = &size});
	run_free(&run);
	screen_free(&size);
	return true;
}

static void
preview(const struct answer_writer *a)
{
	struct buffer line = {0};

	json_write(&line, a->line);
	script_preview(line.bytes, line.length);
	buffer_free(&line);
}

/* A run stays whole if it has no failure signature, or costs too much. */
static void
add_failure(struct answer_writer *a, const struct run *run, const struct options *options)
{
	const struct shrink_limits limits = {.seconds = MINIMISE_S, .jobs = 1, .gives_up = true};
	struct shrunk shrunk = {0};
	struct buffer error = {0};
	const struct unanswered_focus focus = unanswered_focus_of(run, &options->test);
	struct options kept = *options;
	const bool is_focused = unanswered_focus_apply(&focus, &kept);
	char failure[FAILURE_MAX];

	failure_of_run(failure, run);
	answer_text(a, "signature", failure);
	answer_text(a, "found", report_title(&a->arena, run, &options->test));
	preview(a);
	status_set(STATUS_STEP, "shrinking a failing run");
	if ((failure[0] == '\0' && !is_focused) || !shrink(&shrunk, &kept, NULL, NULL, limits, &error) ||
	    shrunk.gave_up || shrunk.failure[0] == '\0' ||
	    !add_shrunk_run(a, &shrunk, &kept.test, unanswered_focus_words(&a->arena, &focus))) {
		add_whole_run(a, options);
		failure_answer(a, run, &options->test, (struct report_context){0});
	}
	shrunk_free(&shrunk);
	buffer_free(&error);
}

/* ---- tests --------------------------------------------------------------- */

static void
add_result(struct answer_writer *a, const char *result, const char *words)
{
	answer_text(a, "result", result);
	answer_text(a, "words", words);
}

static bool
is_unknown(int status)
{
	return status == verdict_exit_status(VERDICT_UNKNOWN);
}

/* Returns whether the run has a violation. It need not have enough operations for the bounds, or for a verdict. */
static bool
add_violation(struct answer_writer *a, const struct run *run, const struct options *options, const char *words)
{
	char failure[FAILURE_MAX];

	failure_of_run(failure, run);
	if (failure[0] == '\0' || run_exit_status(run) == 0 || is_unknown(run_exit_status(run)) ||
	    report_is_too_short(run))
		return false;
	add_result(a, "failed", words);
	answer_value(a, "isOverlooked", value_bool(test_way(&options->test) == WAY_EDDY));
	add_failure(a, run, options);
	return true;
}

/* What is only a warning in Maelstrom's way may be a violation in eddy's, which has rows and lines of code. */
static bool
add_overlooked(struct answer_writer *a, const struct run *passed, const struct test_case *test, bool is_short)
{
	struct options *options = options_of(&a->arena, test, is_short ? OWN_FLAGS " " SHORT_FLAGS : OWN_FLAGS);
	struct run run;
	bool fails;

	if (passed->verdict == VERDICT_VALID && record_warnings_of(&a->arena, passed->results) == NULL)
		return false;
	options->test.is_short = is_short;
	run_test(&run, &options->test);
	fails = add_violation(a, &run, options, is_short ? "it fails" : "it is valid for Maelstrom, but not for eddy");
	run_free(&run);
	return fails;
}

/* A short run need not have a success of each kind. But beside a warning, as of error 10, a lack is no chance. */
static bool
add_lack_of_success(struct answer_writer *a, const struct run *passed, const struct test_case *test)
{
	const struct options *options = options_of(&a->arena, test, MARK_FLAGS " " SHORT_FLAGS);
	struct run run;
	bool fails;

	if (record_warnings_of(&a->arena, passed->results) == NULL ||
	    verdict_of(value_get(passed->results, "stats")) != VERDICT_INVALID)
		return false;
	run_test(&run, &options->test);
	if ((fails = run.verdict == VERDICT_INVALID && !report_is_too_short(&run))) {
		add_result(a, "failed", "it fails");
		add_failure(a, &run, options);
	}
	run_free(&run);
	return fails;
}

static void
try_short_run(struct answer_writer *a, const struct test_case *test)
{
	struct options *options = options_of(&a->arena, test, MARK_FLAGS " " SHORT_FLAGS);
	struct run run;

	options->test.is_short = true;
	run_test(&run, &options->test);
	if (run.crashed && is_unknown(run_exit_status(&run))) {
		add_result(a, "unknown", arena_printf(&a->arena, "it has no verdict: %s", run.undecided));
		add_failure(a, &run, options);
	} else if (!add_violation(a, &run, options, "it fails") && !add_overlooked(a, &run, test, true) &&
		   !add_lack_of_success(a, &run, test)) {
		const char *warnings = record_warnings_of(&a->arena, run.results);

		add_result(a, "passed", warnings != NULL ? "it has a warning" : "nothing found");
		answer_text(a, "warnings", warnings);
	}
	run_free(&run);
}

static bool
fails_at_a_glance(struct answer_writer *a, const struct test_case *test, const char *seconds)
{
	const struct options *options =
	    options_of(&a->arena, test, arena_printf(&a->arena, MARK_FLAGS " --time-limit %s", seconds));
	struct run run;
	bool fails;

	run_test(&run, &options->test);
	if ((fails = run.results != NULL && proof_is_early(&run.history, options->test.workload, &options->test.check,
						options->test.schedule.time_limit_s * S_NS))) {
		add_result(a, "failed", arena_printf(&a->arena, "it fails in its first %s s", seconds));
		add_failure(a, &run, options);
	}
	run_free(&run);
	return fails;
}

static const char *
valid_words(struct arena *arena, const struct value *results)
{
	double messages;

	if (!results_number(results, GLOMERS_MESSAGES, &messages) || messages <= 0)
		return "it is valid";
	return arena_printf(arena, "it is valid, with %.4g messages between servers per operation", messages);
}

static void
mark(struct answer_writer *a, const struct test_case *test, bool shows_costs)
{
	const struct options *options = options_of(&a->arena, test, MARK_FLAGS);
	struct record record = {0};
	struct run run;

	if (shows_costs)
		costs_answer_run(a, &run, &options->test);
	else
		run_test(&run, &options->test);
	record_of_run(&record, &run, &options->test);
	if (run.cut == CUT_MESSAGES && glomers_lacks_verdict(test, &record)) /* the page cannot raise the limit */
		add_result(a, "unknown", "it has no verdict, since it reached the limit on messages");
	else if (glomers_is_unknown(&record))
		add_result(a, "unknown",
		    arena_printf(&a->arena, "it has no verdict: %s",
			run.crashed ? run.undecided : results_unknown_reason(run.results)));
	else if (run.mishap.ending.kind == ENDING_NO_ANSWER)
		add_result(a, "failed", report_title(&a->arena, &run, &options->test));
	else if (record.status != 0)
		add_result(
		    a, "failed", arena_printf(&a->arena, "it %s", glomers_verdict_words(&a->arena, test, &record)));
	else if (!glomers_passes(test, &record))
		add_result(a, "failed", "it is valid, but misses a bound");
	else if (!add_overlooked(a, &run, test, false))
		add_result(a, "passed", valid_words(&a->arena, run.results));
	if (record.status != 0) {
		add_failure(a, &run, options);
	} else {
		answer_text(a, "bounds", glomers_bounds(&a->arena, test, run.results));
		answer_text(a, "warnings", record_warnings(&a->arena, &record.findings));
	}
	record_free(&record);
	run_free(&run);
}

struct search {
	struct answer_writer *answer;
	struct series series;
};

static void
add_seed(struct answer_writer *a, const struct shown_run *shown, uint64_t number)
{
	const bool has_no_verdict = is_unknown(run_exit_status(&shown->run));

	add_result(a, has_no_verdict ? "unknown" : "failed",
	    arena_printf(&a->arena, "run %d %s", (int)number, has_no_verdict ? "has no verdict" : "fails"));
	add_failure(a, &shown->run, shown->options);
}

/* A failure goes into the answer. */
static void
try_seed(void *arg, struct shown_run *shown, struct record *record)
{
	const struct search *s = arg;

	shown_run_do(shown);
	record_of_run(record, &shown->run, &shown->options->test);
	if (record->status != 0 && record->cut == CUT_NONE && !record_is_unknown(record))
		add_seed(s->answer, shown, s->series.totals.taken + 1);
}

/* No seed has failed, so this repeats the first one that has no verdict. */
static void
add_unknown_seed(const struct search *s)
{
	const struct totals *totals = &s->series.totals;
	struct series_seed one;

	series_open(&s->series, totals->failed.first, SHOWN_SWEEP, &one);
	shown_run_do(&one.shown);
	add_seed(s->answer, &one.shown, totals->failed.first - totals->first_seed + 1);
	shown_run_free(&one.shown);
}

static void
conclude(struct answer_writer *a, const struct totals *totals, const struct workload *workload)
{
	const char *runs = words_count(&a->arena, (size_t)totals->taken, "run");
	struct buffer in_vain = {0};

	if (totals->cut.count > 0)
		add_result(a, "unknown",
		    arena_printf(&a->arena, "%d of %s had too many messages", (int)totals->cut.count, runs));
	else if (tried_in_vain(&totals->tried, workload, "any run", &in_vain))
		add_result(a, "unknown", words_take(&a->arena, &in_vain));
	else
		add_result(a, "passed", arena_printf(&a->arena, "nothing found in %s", runs));
	answer_text(a, "warnings", record_warnings(&a->arena, &totals->warnings));
}

static void
search(struct answer_writer *a, const struct test_case *test)
{
	struct options *o = options_of(&a->arena, test, "");
	struct search s = {.answer = a,
	    .series = {.options = o,
		.last_seed = o->last_seed,
		.jobs = 1,
		.run = try_seed,
		.arg = &s,
		.totals = {.first_seed = o->test.seed, .failures_max = 1}}};

	if (o->swarm)
		o->time_scale = swarm_time_scale(o);
	series_run(&s.series);
	if (s.series.totals.status == EXIT_ARGUMENTS)
		trouble_errx("the swarm cannot draw a run");
	if (s.series.totals.status == 0)
		conclude(a, &s.series.totals, o->test.workload);
	else if (is_unknown(s.series.totals.status))
		add_unknown_seed(&s);
	totals_free(&s.series.totals);
}

void
exercise_test(struct answer_writer *a, int id)
{
	const struct challenge *challenge = &glomers_load(&a->arena, NULL)->challenges[id / TESTS_MAX];
	const int index = id % TESTS_MAX;
	const struct challenge_test *test = test_of(challenge, index == SHORT_INDEX ? 0 : index);

	answer_begin(a, "outcome");
	if (index == SHORT_INDEX)
		try_short_run(a, test->run);
	else if (index >= challenge->mark_count)
		search(a, test->run);
	else if (index > 0 || challenge->glance_s == NULL || !fails_at_a_glance(a, test->run, challenge->glance_s))
		mark(a, test->run, index == 0 && challenge->shows_costs);
	answer_end(a);
}
