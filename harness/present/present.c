/* Calls the steps in their order, and prints the outcome. Begin with present_run(), at the end. */
#include "present_internal.h"

#include <assert.h>
#include <stdio.h>

#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/silence.h"
#include "harness/report/last_failure.h"
#include "harness/report/summary.h"
#include "harness/run/budget.h"
#include "harness/screen/closing.h"
#include "harness/shrink/cause/experiment.h"
#include "harness/source/source.h"

#define AMPLE_TIME_S 3600 /* a deadline this far away leaves time to repeat the whole run after the shrinker */

/* ---- screens ------------------------------------------------------------------------ */

static struct screen_verdict
verdict_of_heading(struct shown_run *shown)
{
	const struct heading *heading = &shown->heading;
	const char *subject = summary_subject(&shown->arena, &shown->options->test);

	if (heading->status == verdict_exit_status(VERDICT_UNKNOWN))
		return (struct screen_verdict){subject, SCREEN_DOUBTFUL, "UNKNOWN", heading->remark};
	return (struct screen_verdict){
	    subject, SCREEN_BAD, heading->status == EXIT_CRASH ? "CRASHED" : "INVALID", heading->remark};
}

/* Prints all that a terminal gets. */
static void
print_alone(struct shown_run *shown, const struct screen *screen)
{
	const struct screen_verdict verdict = verdict_of_heading(shown);

	closing_print_verdict(&verdict);
	putchar('\n');
	closing_show(screen);
}

/* Prints the screen below a report. The last lines of -q and of the name `maelstrom` are not ours to choose. */
static void
print_after_report(struct shown_run *shown, bool is_noted)
{
	const struct test_options *test = &shown->given->test;
	const struct screen_verdict verdict = verdict_of_heading(shown);
	struct screen screen = {0};

	if (!closing_is_open() || test->quiet || test->called_maelstrom || !screen_has(&shown->screen, SCREEN_TITLE)) {
		screen_print_apart(&shown->screen);
		return;
	}
	screen_add_all(&screen, &shown->screen);
	if (is_noted)
		last_failure_add_next(&screen);
	closing_set_verdict(&verdict);
	putchar('\n');
	closing_show(&screen);
	screen_free(&screen);
}

/* Lists what else the whole run has found. A report has that among the results of the checkers. */
static void
add_other_findings(struct shown_run *shown, struct screen *screen)
{
	const struct ranked_list list = findings_beside_failure(
	    &shown->arena, shown->run.results, report_rule(&shown->arena, &shown->run, &shown->options->test));

	if (shown->origin == SHOWN_REPLAY || shown->options->test.check.choice.fail_on != NULL)
		return;
	for (size_t i = 0; i < list.count; i++) {
		struct buffer command = {0};

		options_strict_command(shown->given, list.items[i].kind, &command);
		screen_add(screen, SCREEN_HINT,
		    arena_printf(&shown->arena, "Also found: %s. Explain it: %s", list.items[i].title,
			words_take(&shown->arena, &command)));
	}
}

/* Whoever has asked for a scenario, or for many runs, still gets the command that repeats this one. */
static void
print_short(struct shown_run *shown, const char *folder)
{
	struct screen screen = {0};

	screen_add_all(&screen, &shown->screen);
	last_failure_shorten(&screen, folder);
	add_other_findings(shown, &screen);
	if (shown->is_asked && !screen_has(&screen, SCREEN_REPLAY))
		screen_add(&screen, SCREEN_REPLAY, screen_text(&shown->arena, &shown->screen, SCREEN_REPLAY));
	print_alone(shown, &screen);
	screen_free(&screen);
}

void
present_print(struct shown_run *shown, enum rendered rendered)
{
	const char *folder =
	    rendered == RENDERED_STORED ? arena_printf(&shown->arena, "%s/latest", shown->store) : NULL;
	const char *diagram = folder != NULL ? arena_printf(&shown->arena, "%s/report.html", folder) : NULL;
	bool is_noted;

	if (shown->only_screen && rendered != RENDERED_PLAIN) {
		screen_add(&shown->screen, SCREEN_DIAGRAM, diagram);
		print_short(shown, folder);
		return;
	}
	is_noted = last_failure_note(folder);
	if (shown->options->test.store ==
	    NULL) { /* the report of a seed is the same each time, so it names no new folder */
		screen_remove(&shown->screen, SCREEN_DEBUG);
		diagram = NULL;
	}
	print_after_report(shown, is_noted);
	if (diagram != NULL && shown->heading.status != EXIT_CRASH)
		closing_printf("diagram of the minimised run: %s\n", diagram);
}

/* ---- the report --------------------------------------------------------------------- */

static bool
wants_explanation(const struct test_options *test)
{
	return !test->quiet || test->transcript;
}

/* Makes `whole`, and writes the pages of a stored run. */
static void
explain_whole(struct shown_run *shown, bool shows_source)
{
	const struct run *run = &shown->run;
	const bool is_explicable = run->results != NULL || (run->crashed && run->mishap.node != NULL) ||
				   report_explains_interrupt(run, &shown->options->test);
	struct report_context context = shown->context;
	struct screen footer = {0};

	shown->is_explained = true;
	if (!is_explicable || (!wants_explanation(&shown->options->test) && run->store_path.length == 0))
		return;
	shown_run_add_command(shown, &footer);
	context.footer = &footer;
	context.shows_source = shows_source;
	screen_free(&shown->whole);
	report_explain(run, &shown->options->test, &context, &shown->whole);
	screen_free(&footer);
}

/* Adds what a report needs of `whole`. It has quoted a crashed node already, but a race without its source lines. */
static void
add_whole(const struct shown_run *shown, struct screen *screen)
{
	if (wants_explanation(&shown->options->test))
		screen_add_all(screen, &shown->whole);
	if (shown->run.crashed && shown->run.mishap.ending.kind != ENDING_RACE)
		screen_remove(screen, SCREEN_PRINTED);
}

/* `is_last`: no verdict of the report follows. */
static void
print_whole(struct shown_run *shown, bool is_last)
{
	const struct buffer *folder = &shown->run.store_path;
	bool is_noted = false;

	add_whole(shown, &shown->screen);
	if (screen_has(&shown->screen, SCREEN_TITLE) && shown->run.signal == 0)
		is_noted = last_failure_note(
		    folder->length > 0 ? arena_copy(&shown->arena, folder->bytes, folder->length) : NULL);
	if (is_last && run_exit_status(&shown->run) != 0 && shown->run.signal == 0) {
		present_set_heading(shown, &shown->run);
		print_after_report(shown, is_noted);
	} else {
		screen_print_apart(&shown->screen);
	}
}

/* If a valid run warns of a request without a reply, this prints its row and its handler. */
static void
print_unanswered(struct shown_run *shown)
{
	static const enum screen_kind kinds[] = {SCREEN_TITLE, SCREEN_SEEN, SCREEN_WITNESS, SCREEN_SOURCE};
	const struct run *run = &shown->run;
	const struct test_options *test = &shown->options->test;
	struct screen whole = {0}, brief = {0};

	if (run_exit_status(run) != 0 || test->quiet || test->transcript || test->called_maelstrom ||
	    value_get(value_get(run->results, "workload"), SILENCE_KEY) == NULL)
		return;
	report_explain_unsuccessful(run, test, &(struct report_context){.shows_source = shown->has_source}, &whole);
	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++)
		screen_add(&brief, kinds[i], screen_text(&shown->arena, &whole, kinds[i]));
	screen_print_apart(&brief);
	screen_free(&whole);
	screen_free(&brief);
}

/* Appends the verdict and the finding of `screen` as one line, unless the run has not failed. */
static void
write_sentence(struct buffer *to, struct shown_run *shown)
{
	struct screen_verdict verdict;

	if (run_exit_status(&shown->run) == 0 || shown->run.signal != 0 || !screen_has(&shown->screen, SCREEN_TITLE))
		return;
	present_set_heading(shown, &shown->run);
	verdict = verdict_of_heading(shown);
	closing_write_sentence(to, &verdict, &shown->screen);
}

/* A deferred explanation is made now only if the store needs its pages, or if there may be no time for it later. */
static void
print_report(struct shown_run *shown, bool defers)
{
	struct buffer sentence = {0};

	report_print_results(&shown->run, &shown->options->test);
	if (!defers) {
		explain_whole(shown, shown->has_source);
		print_whole(shown, false);
		write_sentence(&sentence, shown);
	} else if (!shown->is_explained && (shown->run.store_path.length > 0 || budget_time_left() < AMPLE_TIME_S)) {
		explain_whole(shown, false);
	}
	print_unanswered(shown);
	fputs(words_take(&shown->arena, &sentence), stdout);
	report_print_verdict(&shown->run, &shown->options->test);
	if (shown_run_is_drawn(shown))
		swarm_print(&shown->swarm);
	fflush(stdout);
}

void
present_report(struct shown_run *shown, struct buffer *deferred)
{
	assert(shown->has_run);
	present_plan(shown);
	if (shown->is_deferred) {
		explain_whole(shown, false);
		add_whole(shown, &shown->screen);
	}
	if (shown->screen.lines.length > 0) {
		buffer_append_char(deferred, '\n');
		screen_write(deferred, &shown->screen);
		buffer_append_char(deferred, '\n');
		write_sentence(deferred, shown);
	}
	print_report(shown, shown->is_deferred);
}

/* ---- the whole run ------------------------------------------------------------------ */

/* Adds the offer to the stored screen, which `eddy why` and `eddy glomers` print. */
static void
store_offer(struct shown_run *shown)
{
	const struct buffer *folder = &shown->run.store_path;
	struct buffer error = {0};

	if (folder->length == 0 || shown->whole.lines.length == 0 || shown->offer.lines.length == 0)
		return;
	screen_add_all(&shown->whole, &shown->offer);
	if (!screen_save(&shown->whole, arena_copy(&shown->arena, folder->bytes, folder->length), &error))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
}

/* Prints what the report has left out. Returns false for a run of another process, which has its explanation. */
static bool
complete_report(struct shown_run *shown)
{
	if (!shown->has_run)
		return false;
	if (shown->is_deferred) {
		if (!shown->is_explained || (shown->has_source && budget_time_left() > 0))
			explain_whole(shown, shown->has_source);
		else if (shown->has_source && source_is_observable(&shown->options->test) &&
			 shown->whole.lines.length > 0)
			screen_add(&shown->whole, SCREEN_SOURCE, SOURCE_TOO_LATE);
		print_whole(shown, true);
	}
	store_offer(shown);
	return true;
}

/* If there was no time to store the run, this prints what is known without it. Returns whether it has. */
static bool
print_in_haste(struct shown_run *shown)
{
	if (budget_time_left() > 0 || shown->run.cut != CUT_NONE || shown->run.signal != 0)
		return false;
	explain_whole(shown, false);
	if (!screen_has(&shown->whole, SCREEN_TITLE))
		return false;
	present_set_heading(shown, &shown->run);
	screen_add_all(&shown->screen, &shown->whole);
	screen_add_all(&shown->screen, &shown->offer);
	if (shown->has_source && source_is_observable(&shown->options->test))
		screen_add(&shown->screen, SCREEN_SOURCE, SOURCE_TOO_LATE);
	print_alone(shown, &shown->screen);
	last_failure_note(NULL);
	return true;
}

/* Any other failure without a diagram gets the report after all. Returns whether it has printed anything. */
static bool
print_whole_screen(struct shown_run *shown)
{
	struct screen footer = {0};
	struct report_context context = shown->context;
	bool is_stored;

	screen_add_all(&footer, &shown->offer);
	shown_run_add_command(shown, &footer);
	context.footer = &footer;
	context.shows_source = shown->has_source;
	if (!(is_stored = present_render_whole(shown, &context) == RENDERED_STORED))
		screen_free(&shown->screen);
	if (is_stored) {
		present_print(shown, RENDERED_STORED);
	} else if (shown->has_run && run_exit_status(&shown->run) == 0) {
		explain_whole(shown, shown->has_source);
		print_whole(shown, false);
		print_unanswered(shown);
		present_passed_run(shown);
	} else if (shown->has_run && !print_in_haste(shown)) {
		print_report(shown, false);
		if (screen_has(&footer, SCREEN_SHRINK))
			screen_print(&footer, stdout);
	}
	screen_free(&footer);
	return is_stored || shown->has_run;
}

/* ---- the way ------------------------------------------------------------------------ */

static struct report_context
context_of_replay(struct shown_run *shown)
{
	const struct scenario *scenario = shown->scenario;
	struct report_context context = {.scenario = scenario_text(&shown->arena, scenario)};
	char failure[FAILURE_MAX];

	failure_of_run(failure, &shown->run);
	if (shown->has_cause)
		context.cause = experiment_cause(&shown->arena, scenario, NULL, failure, shown->budget_s);
	return context;
}

enum presented
present_run(struct shown_run *shown, struct record *record)
{
	enum presented presented = PRESENTED_NOTHING;

	present_plan(shown);
	if (shown->given->command == COMMAND_SIM && (!shown->has_run || run_exit_status(&shown->run) != 0))
		present_set_deadline(shown->given);
	if (shown->origin == SHOWN_REPLAY)
		shown->context = context_of_replay(shown);
	if (shown->has_run && !shown->only_screen)
		print_report(shown, shown->is_deferred);
	if (shown->shrinks && present_shrunk(shown))
		presented = PRESENTED_SHRUNK;
	else if (shown->only_screen ? print_whole_screen(shown) : complete_report(shown))
		presented = PRESENTED_WHOLE;
	if (presented == PRESENTED_SHRUNK && shown->has_run && shown->only_screen) /* no report has written its pages */
		report_explain(&shown->run, &shown->options->test, &shown->context, NULL);
	if (presented == PRESENTED_SHRUNK)
		present_link_shrunk(shown);
	fflush(stdout);
	scenario_settle_copy(shown->path, &shown->older);
	present_ask_valgrind(shown);
	if (record != NULL && shown->has_run)
		record_of_run(record, &shown->run, &shown->options->test);
	if (record != NULL)
		screen_write(&record->explanation, presented == PRESENTED_NOTHING ? &shown->offer : &shown->screen);
	return presented;
}
