/* Observes a failed run, and renders its explanation as a screen. */
#include "present_internal.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/trouble.h"
#include "harness/report/page.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/stored_test.h"
#include "harness/shrink/cause/observation.h"

/* The user has not asked for this store, so it is no error if eddy cannot write it. */
static struct test_options
with_default_store(const struct test_options *test)
{
	struct test_options stored = *test;

	if (test->store == NULL) {
		stored.store = STORED_TEST_DEFAULT;
		stored.store_is_optional = true;
	}
	return stored;
}

static bool
blames_nodes(const struct run *run)
{
	return run_exit_status(run) != 0 && run->signal == 0 && !run->workload_failed;
}

/* Maelstrom's verdict is that of the original run, since shrinking may leave a failure that only eddy sees. */
void
present_set_heading(struct shown_run *shown, const struct run *run)
{
	const char *overlooked = results_overlooked(&shown->arena, (shown->has_run ? &shown->run : run)->results);

	shown->heading = (struct heading){.status = run_exit_status(run)};
	if (overlooked != NULL)
		snprintf(shown->heading.remark, sizeof(shown->heading.remark), " (%.*s, but this promise is broken)",
		    (int)strcspn(overlooked, ","), overlooked);
}

static enum rendered
render(struct shown_run *shown, const struct run *run, const struct test_options *test,
    const struct report_context *context)
{
	shown->store = test->store;
	present_set_heading(shown, run);
	return report_explain(run, test, context, &shown->screen) && blames_nodes(run) ? RENDERED_STORED
										       : RENDERED_PLAIN;
}

/* ---- in a child --------------------------------------------------------------------- */

/* What a child is to render, and its answer, in memory that it shares with its parent. */
struct render_job {
	struct shown_run *shown;
	struct test_options test;
	const struct report_context *context;

	enum rendered rendered;
	struct heading heading;
	FILE *lines; /* the lines of the screen */
};

/* Runs in the child. The run keeps its messages, in a store or in a scratch file, so one repetition is enough. */
static int
do_job(void *arg)
{
	struct render_job *job = arg;
	struct test_options *test = &job->test;
	struct run run;

	if (test->store == NULL)
		test->messages = trouble_tmpfile();
	run_test(&run, test);
	if (run.cut != CUT_TIME && (test->store == NULL || run.store_path.length > 0))
		job->rendered = render(job->shown, &run, test, job->context);
	job->heading = job->shown->heading;
	if (fputs(buffer_string(&job->shown->screen.lines), job->lines) == EOF || fflush(job->lines) == EOF)
		trouble_err("a temporary file");
	run_free(&run);
	return 0;
}

/* There is no screen if the child crashes, runs out of time, or cannot open the test's store. */
static enum rendered
render_in_child(struct shown_run *shown, struct test_options test, const struct report_context *context)
{
	struct render_job *job = in_child_memory(sizeof(*job));
	enum rendered rendered;

	*job = (struct render_job){.shown = shown, .test = test, .context = context, .lines = trouble_tmpfile()};
	rendered = in_child_run(do_job, job, false) == 0 ? job->rendered : RENDERED_NOTHING;
	screen_free(&shown->screen);
	if (rendered != RENDERED_NOTHING) {
		shown->store = test.store;
		shown->heading = job->heading;
		rewind(job->lines);
		file_read_stream(&shown->screen.lines, job->lines, FILE_READ_ALL);
	}
	fclose(job->lines);
	in_child_free(job, sizeof(*job));
	return rendered;
}

/* ---- the whole run ------------------------------------------------------------------ */

static enum rendered
store_and_render(struct shown_run *shown, const struct report_context *context)
{
	struct test_options again = shown->options->test;
	enum rendered rendered = RENDERED_NOTHING;
	struct run run;

	test_silence(&again, TEST_NEEDS_REPORT);
	again = with_default_store(&again);
	again.repeat = shown->options->test.repeat; /* the stored files name the command */
	run_test(&run, &again);
	if (run.store_path.length > 0 && run.hash == shown->run.hash)
		rendered = render(shown, &run, &again, context);
	run_free(&run);
	return rendered;
}

enum rendered
present_render_whole(struct shown_run *shown, const struct report_context *context)
{
	const struct test_options *test = &shown->options->test;
	const struct run *run = &shown->run;

	if (!shown->has_run && shown->origin == SHOWN_SWEEP && !shown->ends_process && budget_time_left() > 0)
		return render_in_child(shown, with_default_store(test), context);
	if (!shown->has_run || !blames_nodes(run))
		return RENDERED_NOTHING;
	if (run->store_path.length > 0)
		return render(shown, run, test, context);
	if (test->store == NULL && run->cut != CUT_TIME && budget_time_left() > 0)
		return store_and_render(shown, context);
	return RENDERED_NOTHING;
}

void
present_add_unsuccessful(struct screen *screen, const struct test_options *test, bool shows_source)
{
	struct test_options again = *test;
	struct run run;

	test_silence(&again, TEST_NEEDS_REPORT);
	again.messages = trouble_tmpfile();
	run_test(&run, &again);
	report_explain_unsuccessful(&run, &again, &(struct report_context){.shows_source = shows_source}, screen);
	fclose(again.messages);
	run_free(&run);
}

/* ---- the shrunk run ----------------------------------------------------------------- */

static enum rendered
render_end(struct shown_run *shown, const struct report_context *context)
{
	shown->heading = (struct heading){.status = EXIT_CRASH};
	screen_add_all(&shown->screen, context->footer);
	if (observation_explain_end(&shown->screen, &shown->shrunk.scenario, context->cause))
		return RENDERED_ENDED;
	screen_free(&shown->screen);
	return RENDERED_NOTHING;
}

enum rendered
present_render_shrunk(struct shown_run *shown, struct report_context context)
{
	const struct test_options *given = &shown->given->test;
	struct test_options *test = &shown->shrunk.scenario.options.test;
	enum rendered rendered = RENDERED_NOTHING;
	struct buffer ignored = {0};

	test_silence(test, TEST_NEEDS_REPORT);
	test->transcript = given->transcript;
	if (given->store != NULL)
		test->store = arena_printf(&shown->arena, "%s/" STORED_TEST_SHRUNK, given->store);
	context.scenario = scenario_text(&shown->arena, &shown->shrunk.scenario);
	context.original_seed = &given->seed;
	screen_free(&shown->screen);
	if (context.cause->hash == 0) /* the experiments have not seen the run come to its end */
		rendered = render_end(shown, &context);
	if (rendered == RENDERED_NOTHING && !given->quiet && test->store == NULL && budget_time_left() > 0)
		rendered = render_in_child(shown, with_default_store(test), &context);
	if (rendered == RENDERED_NOTHING)
		rendered = render_in_child(shown, *test, &context);
	if (shown->focused_status != 0) /* the shrunk run has a flag that the user's has not */
		shown->heading = (struct heading){.status = shown->focused_status};
	if (given->store != NULL) /* one that cannot be written has been reported with its run */
		index_write(given->store, &ignored);
	buffer_free(&ignored);
	return rendered;
}

/* Returns WORKLOAD/TIME of a store's latest run, or NULL if that run is not about this seed. */
static const char *
latest_run(struct shown_run *shown, const char *store, const char *seed_key)
{
	const struct test_options *test = &shown->given->test;
	const char *link = arena_printf(&shown->arena, "%s/%s/latest", store, test->workload->name);
	char name[STORE_NAME_MAX] = "";

	if (!value_is_string(value_get(index_entry_read(&shown->arena, link), seed_key),
		arena_printf(&shown->arena, "%" PRIu64, test->seed)) ||
	    readlink(link, name, sizeof(name) - 1) == -1)
		return NULL;
	return arena_printf(&shown->arena, "%s/%s", test->workload->name, name);
}

void
present_link_shrunk(struct shown_run *shown)
{
	const char *store = shown->given->test.store, *original, *shrunk;
	struct buffer error = {0};

	if (store == NULL || shown->store == NULL || (original = latest_run(shown, store, "seed")) == NULL ||
	    (shrunk = latest_run(shown, shown->store, "original-seed")) == NULL)
		return;
	if (!page_link_shrunk(store, original, shrunk, &error))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
}
