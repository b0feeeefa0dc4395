/* Does one simulation for a stage: only to learn whether it passes, or to store it for the student. */
#include <err.h>
#include <stdio.h>

#include "attempt.h"
#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/lab/folder.h"
#include "harness/report/report.h"
#include "harness/run/judge/budgets.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/scenario.h"
#include "harness/screen/screen.h"

#define REPLAY "replay.sh"

static bool
has_budget(const struct test_case *line, const char *name)
{
	for (size_t i = 0; i < line->figure_count; i++)
		if (strcmp(line->figures[i].name, name) == 0)
			return true;
	return false;
}

/* Returns the budgets that forbid the services for which a line has none, each before a comma. */
static const char *
service_budgets(struct arena *arena, const struct test_case *line)
{
	static const char *const services[] = {"seq-kv-messages", "lin-kv-messages", "other-service-messages", NULL};
	const char *budgets = "";
	bool allows_any = false;

	if (has_budget(line, "service-messages"))
		return "";
	for (const char *const *name = services; *name != NULL; name++)
		if (has_budget(line, *name))
			allows_any = true;
		else
			budgets = arena_printf(arena, "%s%s<=0,", budgets, *name);
	return allows_any ? budgets : "service-messages<=0,";
}

void
attempt_add_flags(struct shell_words *words, const struct test_case *line)
{
	const char *budgets = service_budgets(words->arena, line);

	for (size_t i = 0; i < line->figure_count; i++)
		budgets = arena_printf(words->arena, "%s%s,", budgets, line->figures[i].text);
	shell_words_add_list(words, line->flags);
	shell_words_add_flag(words, "--budgets", budgets);
}

void
attempt_options(struct options *options, enum command command, struct shell_words *words)
{
	struct buffer error = {0};

	if (options_parse(options, command, words->count, words->items, &error) != PARSE_OK)
		errx(EXIT_ARGUMENTS, "the flags of this stage: %s", buffer_string(&error));
}

void
attempt_check_workload(const struct workload *workload)
{
	if (workload != NULL && workload_failure(workload) != NULL)
		errx(EXIT_ARGUMENTS, "%s", workload_failure(workload));
}

void
attempt_try(struct test_options test, struct record *record)
{
	struct run run;

	test_silence(&test, TEST_NEEDS_REPORT);
	run_test(&run, &test);
	record_of_run(record, &run, &test);
	record->cut = CUT_NONE; /* a run without a verdict fails a stage */
	if (record->status == 0 && run.net.all.sent > TRACE_MESSAGES_MAX)
		record->status = verdict_exit_status(VERDICT_INVALID);
	run_free(&run);
}

/* The flags of a stage are too many for a screen, so they go into a script. */
static void
offer_replay(
    const struct submission *s, const struct stage *stage, const struct options *options, struct screen *screen)
{
	struct options whole = *options;
	struct buffer text = {0};

	if (stage->task == TASK_BREAK) {
		screen_add(
		    screen, SCREEN_REPLAY, scenario_command(s->arena, folder_path(s->arena, s->out, "scenario"), NULL));
		return;
	}
	whole.test.transcript = true;
	options_command(&whole, options->test.seed, &text);
	folder_write(s->arena, s->out, REPLAY, arena_printf(s->arena, "%s\n", buffer_string(&text)));
	text.length = 0;
	buffer_append_string(&text, "sh ");
	shell_words_quote(&text, folder_path(s->arena, s->out, REPLAY));
	screen_add(screen, SCREEN_REPLAY, buffer_string(&text));
	buffer_free(&text);
}

const char *
attempt_run(const struct submission *s, const struct stage *stage, struct options *options, enum verdict *verdict)
{
	struct test_options *test = &options->test;
	struct screen footer = {0}, screen = {0};
	struct report_context context = {.footer = &footer};
	const char *why = NULL;
	struct run run;

	test->quiet = true;
	test->store = folder_path(s->arena, s->out, ATTEMPT_RUNS);
	folder_remove(test->store);
	run_test(&run, test);
	attempt_check_workload(test->workload);
	if (s->confine == NULL) /* a class cannot use a command with this machine's paths */
		offer_replay(s, stage, options, &footer);
	s->shared->is_smallest = budgets_need_all(&run);
	*verdict = run.crashed ? VERDICT_UNKNOWN : run.verdict;
	if (run.net.all.sent > TRACE_MESSAGES_MAX) {
		why = arena_printf(s->arena, "the nodes sent more than %d messages", TRACE_MESSAGES_MAX);
	} else if (run_exit_status(&run) != 0) {
		context.shows_source = s->confine == NULL && value_get(run.results, FINDING_BUDGETS_KEY) != NULL;
		attempt_prepare_replay(s, stage);
		report_explain(&run, test, &context, &screen);
		if ((why = screen_text(s->arena, &screen, SCREEN_TITLE)) == NULL)
			why = report_verdict(s->arena, &run);
		screen_remove(&screen, SCREEN_REPLAY); /* the caller names the run */
		screen_print(&screen, stdout);
	} else if (stage->task == TASK_BREAK || s->only > 0) {
		report_explain(&run, test, &context, NULL);
	}
	screen_free(&screen);
	run_free(&run);
	screen_free(&footer);
	return why;
}
