/* Shrinks a failed run, saves its scenario, finds its cause, and prints the outcome. */
#include "present_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/run/budget.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/stored_test.h"
#include "harness/screen/closing.h"
#include "harness/shell/shell_words.h"
#include "harness/shrink/cause/experiment.h"

/* The steps end at these shares of the time that is left when they begin. The source lines get the rest. */
#define SHRINK_SHARE     0.65
#define EXPERIMENT_SHARE 0.35
#define CODE_SHARE       ((1 - SHRINK_SHARE) * (1 - EXPERIMENT_SHARE))

#define MORE_WORK_S 300 /* the least that the command for shrinking further gives */

static bool has_tried_saving; /* a scenario, during this command */

/* Moves the deadline to this share of the time that is left. Returns the old one, which the caller puts back. */
static double
ration_time(double share)
{
	const double deadline = budget_deadline(), left = budget_time_left();

	if (left > 0)
		budget_set_deadline(stopwatch_seconds() + left * share);
	return deadline;
}

/* A slow run overshoots its share. That must not be at the cost of the screen. */
static void
keep_time_for_code(const struct shown_run *shown)
{
	if (budget_time_left() < shown->code_s)
		budget_set_deadline(stopwatch_seconds() + shown->code_s);
}

/* ---- the scenario ------------------------------------------------------------------ */

/* Returns the path of the scenario's file: --scenario, or "scenario-broadcast-7" in the store or here. NULL: none. */
static const char *
name_file(struct arena *arena, const struct shown_run *shown)
{
	const struct options *o = shown->given;
	const char *name = arena_printf(arena, "scenario-%s-%" PRIu64, o->test.workload->name, o->test.seed);

	if (o->scenario != NULL)
		return o->scenario;
	if (o->test.store != NULL)
		return arena_printf(arena, "%s/%s", o->test.store, name);
	if (shown->is_asked)
		return name;
	if (!shown->only_screen)
		return NULL;
	mkdir(STORED_TEST_DEFAULT, 0777); /* if that fails, so does saving */
	return arena_printf(arena, STORED_TEST_DEFAULT "/%s", name);
}

static bool
save(const struct shrunk *minimised, const char *path, struct buffer *copy)
{
	struct buffer error = {0};
	bool saved = scenario_copy_old(path, copy, &error) &&
		     scenario_save(path, &minimised->scenario, minimised->failure, &error);

	has_tried_saving = true;
	if (!saved)
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	return saved;
}

void
present_warn_of_no_file(const struct options *options, int status)
{
	if (options->scenario != NULL && !has_tried_saving && status != EXIT_ARGUMENTS)
		fprintf(stderr, "eddy: %s was not written, since %s\n", options->scenario,
		    status == 0 ? "no run has failed" : "no failure was recorded");
}

/* Returns a command that minimises with so much work: the scenario in this file, or without one the run itself. */
static const char *
minimise_command(struct arena *arena, const struct options *options, const char *path, double work_s)
{
	char *const *args = options->test.cluster.node.args;
	struct options bare = *options;
	struct buffer line = {0};

	bare.test.cluster.node.args = NULL;
	if (path != NULL)
		options_scenario_command(path, NULL, &line);
	else
		options_command(&bare, options->test.seed, &line);
	buffer_printf(&line, " --minimise --minimise-work %g", work_s);
	if (path == NULL && args != NULL && args[0] != NULL) {
		buffer_append_string(&line, " --");
		shell_words_quote_all(&line, (const char *const *)args);
	}
	return words_take(arena, &line);
}

/* Without a scenario file, only minimising again leads to the same rows. A budget by the clock does not repeat. */
static const char *
replay_command(struct shown_run *shown)
{
	struct options whole = *shown->given;

	whole.test.transcript = true;
	if (shown->is_saved)
		return scenario_command(&shown->arena, shown->path, NULL);
	if (shown->path != NULL || whole.minimise_by_clock)
		return NULL;
	return minimise_command(&shown->arena, &whole, NULL, shown->budget_s);
}

static const char *
further_command(struct shown_run *shown)
{
	return minimise_command(
	    &shown->arena, shown->given, shown->is_saved ? shown->path : NULL, MAX(MORE_WORK_S, 2 * shown->budget_s));
}

static void
print_scenario(struct shown_run *shown)
{
	if (shown->is_saved)
		closing_printf("scenario %s; again with: %s\n", shown->path, replay_command(shown));
}

/* A pipe gets the command at once. A terminal finds it on the screen. */
static void
print_further(struct shown_run *shown)
{
	if (!shown->only_screen)
		closing_printf("to shrink the run further: %s\n", further_command(shown));
}

/* Says how to go on with a run that will be shown whole, for lack of time. */
static void
offer_shrinking(struct shown_run *shown)
{
	print_further(shown);
	screen_add(&shown->offer, SCREEN_CAUSE, SHRUNK_NO_TIME);
	screen_add(&shown->offer, SCREEN_SHRINK, further_command(shown));
}

/* ---- the steps --------------------------------------------------------------------- */

/* Returns whether there is a scenario that fails. Otherwise it says why not. */
static bool
try_shrinking(struct shown_run *shown, bool only_records)
{
	const double deadline = ration_time(only_records ? 1 : SHRINK_SHARE);
	struct shrink_limits limits = shrink_limits_of(shown->given);
	struct shrunk *shrunk = &shown->shrunk;
	struct buffer error = {0};
	bool is_recorded;

	limits.seconds = shown->budget_s;
	limits.gives_up = !shown->is_asked;
	limits.only_records = only_records;
	status_set(STATUS_STEP, "shrinking the run");
	is_recorded = present_call_shrinker(shown, limits, &error);
	status_clear(STATUS_STEP);
	budget_set_deadline(deadline);
	if (shrunk->obstacle[0] != '\0')
		printf("while shrinking, %s\n", shrunk->obstacle);
	if (!is_recorded)
		fprintf(stderr, "eddy: the run could not be recorded: %s\n", buffer_string(&error));
	else if (shrunk->gave_up)
		offer_shrinking(shown);
	else if (shrunk->failure[0] == '\0' && shown->is_asked && shrunk->obstacle[0] == '\0' && !shown->only_screen)
		puts("nothing to shrink: no checker but :stats complains, or there is too little to judge");
	buffer_free(&error);
	return is_recorded && !shrunk->gave_up && shrunk->failure[0] != '\0';
}

static const struct cause *
find_cause(struct shown_run *shown)
{
	const struct options *original = shown->focused_status != 0 ? &shown->focused : shown->options;
	const double deadline = ration_time(EXPERIMENT_SHARE);
	const struct cause *cause =
	    experiment_cause(&shown->arena, &shown->shrunk.scenario, shown->choices == NULL ? &original->test : NULL,
		shown->shrunk.failure, interrupt_signal() != 0 ? 0 : shown->budget_s);

	budget_set_deadline(deadline);
	keep_time_for_code(shown);
	return cause;
}

/* Returns whether it has printed a screen. */
static bool
explain(struct shown_run *shown)
{
	const struct shrunk *shrunk = &shown->shrunk;
	const bool is_unfinished =
	    shrunk->ended && (shrunk->limit == SHRINK_LIMIT_CLOCK || shrunk_is_large(shrunk->after));
	struct screen footer = {0};
	struct report_context context = {.footer = &footer, .shows_source = true};
	enum rendered rendered = RENDERED_NOTHING;

	if (!shown->only_screen)
		shrunk_print_sizes(shrunk);
	if (shown->focused_status != 0)
		screen_add(&footer, SCREEN_CAUSE, unanswered_focus_words(&shown->arena, &shown->focus));
	shrunk_describe(shrunk, &footer);
	screen_add(&footer, SCREEN_REPLAY, replay_command(shown));
	screen_add(&footer, SCREEN_SHRINK, is_unfinished ? further_command(shown) : NULL);
	if ((context.cause = find_cause(shown)) == NULL) {
		puts("no cause: the run does not fail in the same way each time, so eddy cannot experiment with it");
	} else if ((rendered = present_render_shrunk(shown, context)) == RENDERED_NOTHING) {
		offer_shrinking(shown);
	} else {
		present_print(shown, rendered);
		if (is_unfinished)
			print_further(shown);
	}
	if (shown->path == NULL)
		closing_printf("--minimise writes such a run to a scenario file\n");
	else if (!shown->only_screen || context.cause == NULL)
		print_scenario(shown);
	screen_free(&footer);
	return rendered != RENDERED_NOTHING;
}

/* An interrupt ends the shrinking, but the user still gets the screen. */
bool
present_shrunk(struct shown_run *shown)
{
	const bool only_records = options_forbid_minimising(shown->given);
	bool is_explained = false;

	shown->code_s = budget_time_left() * CODE_SHARE;
	interrupt_catch(true);
	interrupt_spare_runs(true);
	if (try_shrinking(shown, only_records)) {
		shown->path = name_file(&shown->arena, shown);
		shown->is_saved = shown->path != NULL && save(&shown->shrunk, shown->path, &shown->older);
		if (only_records)
			print_scenario(shown);
		else
			is_explained = explain(shown);
	}
	fflush(stdout);
	if (!is_explained)
		keep_time_for_code(shown);
	interrupt_spare_runs(false);
	interrupt_catch(false);
	return is_explained;
}
