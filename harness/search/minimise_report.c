/* Writes the minimised scenario to a file, and prints the outcome and the explanation of its run. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "brief.h"
#include "experiment.h"
#include "harness/child/in_child.h"
#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "harness/report/report.h"
#include "harness/run/budget.h"
#include "harness/run/workload.h"
#include "harness/shell/shell_words.h"
#include "minimise.h"
#include "observation.h"
#include "swarm.h"

/* The steps end at these shares of the time that is left when they begin. The screen gets the rest. */
#define SHRINK_SHARE     0.75
#define EXPERIMENT_SHARE 0.5

#define NO_TIME     "There was no time to shrink this run."
#define MORE_WORK_S 300 /* the least that the command for shrinking further gives */

struct retelling {
	const struct options *options;
	struct minimised *minimised;
	struct arena *arena;
	bool brief;
	const struct cause *cause;
	struct screen footer;
	FILE *lines; /* gets the screen from the child that retells the run */
};

static bool has_tried_saving; /* a scenario, during this command */

static bool
is_asked(const struct options *options)
{
	return options->minimise || options->sweep || options->explore.wanted || options->scenario != NULL;
}

/* Moves the deadline forward, to this share of the time that is left. Returns the old one, which the caller puts back.
 */
static double
ration_time(double share)
{
	const double deadline = budget_deadline(), left = budget_time_left();

	if (left > 0)
		budget_set_deadline(stopwatch_seconds() + left * share);
	return deadline;
}

/* ---- the scenario ------------------------------------------------------------------ */

/* Returns the path of the scenario's file: --scenario, or "scenario-broadcast-7" in the store or here. NULL: none. */
static const char *
name_file(const struct retelling *r)
{
	const struct options *o = r->options;
	const char *name = arena_printf(r->arena, "scenario-%s-%" PRIu64, o->test.workload->name, o->test.seed);

	if (o->scenario != NULL)
		return o->scenario;
	if (o->test.store != NULL)
		return arena_printf(r->arena, "%s/%s", o->test.store, name);
	if (is_asked(o))
		return name;
	if (!r->brief)
		return NULL;
	mkdir(BRIEF_STORE, 0777); /* if that fails, so does saving */
	return arena_printf(r->arena, BRIEF_STORE "/%s", name);
}

static bool
save(const struct minimised *minimised, const char *path)
{
	struct buffer error = {0};
	bool saved = scenario_save(path, &minimised->scenario, minimised->failure, &error);

	has_tried_saving = true;
	if (!saved)
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	return saved;
}

void
minimise_warn_of_no_file(const struct options *options, int status)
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
	const char *command;

	bare.test.cluster.node.args = NULL;
	if (path != NULL) {
		shell_words_quote(&line, os_arguments[0]);
		shell_words_quote_all(&line, (const char *const[]){"sim", "--replay", path, NULL});
	} else {
		options_command(&bare, options->test.seed, &line);
	}
	buffer_printf(&line, " --minimise --minimise-work %g", work_s);
	if (path == NULL && args != NULL && args[0] != NULL) {
		buffer_append_string(&line, " --");
		shell_words_quote_all(&line, (const char *const *)args);
	}
	command = arena_copy(arena, line.bytes, line.length);
	buffer_free(&line);
	return command;
}

static const char *
shrink_command(struct arena *arena, const struct options *options, const char *path)
{
	return minimise_command(arena, options, path, MAX(MORE_WORK_S, 2 * options->minimise_s));
}

/* Without a scenario file, only minimising again leads to the same rows. A budget by the clock does not repeat. */
static const char *
replay_command(struct arena *arena, const struct options *options)
{
	struct options whole = *options;

	whole.test.transcript = true;
	return options->minimise_by_clock ? NULL : minimise_command(arena, &whole, NULL, options->minimise_s);
}

/* ---- its size ---------------------------------------------------------------------- */

static void
print_sizes(const struct minimised *minimised)
{
	const struct minimised_size *before = &minimised->before, *after = &minimised->after;

	printf("minimised in %zu runs: %zu of %zu nodes, %zu of %zu operations, %zu of %zu faults", minimised->runs,
	    after->nodes, before->nodes, after->operations, before->operations, after->faults, before->faults);
	if (before->choices > 0)
		printf(", %zu of %zu choices", after->choices, before->choices);
	printf(": still %s%s\n", minimised->failure,
	    !minimised->ended         ? ""
	    : interrupt_signal() != 0 ? " (interrupted: it may be smaller)"
				      : " (out of time: it may be smaller)");
}

static const char *
size_words(struct arena *arena, const struct minimised *minimised)
{
	const struct minimised_size *before = &minimised->before, *after = &minimised->after;
	const char *sizes[] = {words_count(arena, after->nodes, "node"),
	    words_count(arena, after->operations, "operation"), words_count(arena, after->faults, "fault")};
	size_t count = after->faults > 0 ? 3 : 2;
	const char *size;

	if (after->operations == 0) /* those of the liveness phase are not counted */
		sizes[1] = sizes[--count];
	size = words_list(arena, sizes, count);
	if (after->nodes + after->operations + after->faults < before->nodes + before->operations + before->faults)
		return arena_printf(arena, "The run was shrunk to %s.", size);
	if (minimised->ended)
		return NO_TIME;
	return arena_printf(arena, "The run has %s, and cannot be shrunk.", size);
}

/* ---- its explanation --------------------------------------------------------------------- */

/* Runs in a child process. Returns 0 if it has printed the explanation. */
static int
retell_in_child(void *arg)
{
	const struct retelling *r = arg;
	struct options *options = &r->minimised->scenario.options;
	struct test_options *test = &options->test;
	struct screen screen = {0};
	struct run run;

	test->quiet = true;
	test->repeat = (struct test_command){0}; /* only the scenario repeats it */
	run_test(&run, test);
	if (run.cut == CUT_TIME) {
		run_free(&run);
		return 1;
	}
	run.cause = r->cause;
	run.footer = &r->footer;
	run.shows_source = true;
	run.scenario = scenario_text(r->arena, &r->minimised->scenario);
	if (!r->brief || !brief_report(options, &run)) {
		report_explain(&run, test, &screen);
		screen_print_apart(&screen);
		if (run.store_path.length > 0 && run.results != NULL)
			printf("diagram of the minimised run: %s/latest/report.html\n", test->store);
	}
	fputs(buffer_string(&screen_shown()->lines), r->lines);
	fflush(r->lines);
	screen_free(&screen);
	run_free(&run);
	return 0;
}

/* Prints the explanation. Returns false if there was no time to repeat the run. */
static bool
retell(struct retelling *r)
{
	struct test_options *test = &r->minimised->scenario.options.test;
	const char *store = r->options->test.store;
	bool told;

	test->store = store != NULL ? arena_printf(r->arena, "%s/" MINIMISE_STORE, store) : NULL;
	test->transcript = r->options->test.transcript;
	if (r->cause->hash == 0 && observation_explain_end(&r->footer, &r->minimised->scenario, r->cause)) {
		if (r->brief)
			brief_print_verdict(&r->options->test, SCREEN_BAD, "CRASHED", "");
		screen_print(&r->footer, stdout);
		return true;
	}
	if ((r->lines = tmpfile()) == NULL)
		trouble_err("a temporary file");
	told = in_child_run(retell_in_child, r, false) == 0;
	rewind(r->lines);
	screen_free(screen_shown());
	file_read_stream(&screen_shown()->lines, r->lines, FILE_READ_ALL);
	fclose(r->lines);
	return told;
}

/* A run that has stayed large may be too dear for other experiments. But the last fault that it needs is known. */
static void
tell_damage(struct retelling *r)
{
	if (r->minimised->damage_known && r->minimised->ended)
		screen_add(&r->footer, SCREEN_CAUSE,
		    arena_printf(r->arena, "The last fault that it needs begins at %s.",
			words_time(r->arena, r->minimised->damage_time)));
}

static void
find_cause(struct retelling *r)
{
	const double deadline = ration_time(EXPERIMENT_SHARE);

	r->cause = experiment_cause(r->arena, &r->minimised->scenario, r->minimised->failure,
	    interrupt_signal() != 0 ? 0 : r->options->minimise_s);
	budget_set_deadline(deadline);
}

/* Says how to go on with a run that was not shown any smaller. */
static void
offer_more(const struct options *options, const char *command, struct screen *screen)
{
	if (!brief_is_wanted(options))
		printf("to shrink the run further: %s\n", command);
	if (screen != NULL) {
		screen_add(screen, SCREEN_CAUSE, NO_TIME);
		screen_add(screen, SCREEN_SHRINK, command);
	}
}

/* Returns whether it has explained the failure. */
static bool
tell(const struct options *options, struct minimised *minimised, struct screen *screen)
{
	struct retelling r = {.options = options,
	    .minimised = minimised,
	    .arena = &minimised->scenario.arena,
	    .brief = brief_is_wanted(options)};
	const char *path = name_file(&r);
	const char *command = path != NULL && save(minimised, path) ? scenario_command(r.arena, path, NULL) : NULL;
	const char *more = shrink_command(r.arena, options, command != NULL ? path : NULL);
	const bool may_shrink =
	    minimised->ended && (minimised->limit == MINIMISE_LIMIT_CLOCK || minimised_is_large(minimised->after));
	bool told = false;

	if (!r.brief)
		print_sizes(minimised);
	screen_add(&r.footer, SCREEN_CAUSE, size_words(r.arena, minimised));
	screen_add(&r.footer, SCREEN_REPLAY, path != NULL ? command : replay_command(r.arena, options));
	screen_add(&r.footer, SCREEN_SHRINK, may_shrink ? more : NULL);
	find_cause(&r);
	tell_damage(&r);
	if (r.cause == NULL)
		puts("no cause: the run does not fail in the same way each time, so no experiment can be made");
	else if (!(told = retell(&r)))
		offer_more(options, more, screen);
	if (told && may_shrink)
		offer_more(options, more, NULL);
	if (path == NULL)
		puts("--minimise writes such a run to a scenario file");
	else if (command != NULL && (!r.brief || r.cause == NULL))
		printf("scenario %s; again with: %s\n", path, command);
	screen_free(&r.footer);
	return told;
}

/* Writes the scenario of a run that is not to be minimised. */
static void
save_whole(const struct options *options, struct minimised *minimised)
{
	const struct retelling r = {.options = options, .arena = &minimised->scenario.arena};
	const char *path = name_file(&r);

	if (path != NULL && save(minimised, path))
		printf("scenario %s; again with: %s\n", path, scenario_command(r.arena, path, NULL));
}

bool
minimise_report(const struct options *options, const struct choice_list *choices, const struct recorded_run *run,
    struct screen *screen)
{
	struct minimise_limits limits = minimise_limits_of(options);
	struct minimised minimised;
	struct swarm swarm = {0};
	struct buffer error = {0};
	bool recorded, told = false;
	double deadline;

	if (options->swarm && !swarm_draw(&swarm, options, options->test.seed))
		return false;
	interrupt_catch(true);
	interrupt_spare_runs(true);
	status_set(STATUS_STEP, "minimising the run");
	limits.gives_up = !is_asked(options);
	limits.only_records = options_forbid_minimising(options);
	deadline = ration_time(limits.only_records ? 1 : SHRINK_SHARE);
	recorded = minimise(&minimised, options->swarm ? &swarm.options : options, choices, run, limits, &error);
	budget_set_deadline(deadline);
	status_clear(STATUS_STEP);
	if (minimised.obstacle[0] != '\0')
		printf("while minimising, %s\n", minimised.obstacle);
	if (!recorded)
		fprintf(stderr, "eddy: the run could not be recorded: %s\n", buffer_string(&error));
	else if (minimised.gave_up)
		offer_more(options, shrink_command(&minimised.scenario.arena, options, NULL), screen);
	else if (minimised.failure[0] != '\0' && limits.only_records)
		save_whole(options, &minimised);
	else if (minimised.failure[0] != '\0')
		told = tell(options, &minimised, screen);
	else if (is_asked(options) && minimised.obstacle[0] == '\0' && !brief_is_wanted(options))
		printf("nothing to minimise: no checker but :stats complains, or there is too little to judge\n");
	fflush(stdout);
	interrupt_spare_runs(false);
	interrupt_catch(false);
	minimised_free(&minimised);
	swarm_free(&swarm);
	buffer_free(&error);
	return told;
}

/* Runs are named after their start. */
const char *
minimise_latest(struct arena *arena, const char *store)
{
	const char *links[] = {
	    arena_printf(arena, "%s/latest", store), arena_printf(arena, "%s/" MINIMISE_STORE "/latest", store)};
	char *whole = realpath(links[0], NULL), *small = realpath(links[1], NULL);
	const bool is_newer = small != NULL && (whole == NULL || strcmp(strrchr(small, '/'), strrchr(whole, '/')) > 0);

	free(whole);
	free(small);
	return links[is_newer];
}
