/* Does one simulation for a stage: only to learn whether it passes, or to store it for the student. */
#include <err.h>
#include <errno.h>
#include <stdio.h>

#include "attempt.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/os/trouble.h"
#include "harness/report/report.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/scenario.h"
#include "harness/screen/screen.h"

#define REPLAY "replay.sh"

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

static const char *
read_trace(struct arena *arena, struct run *run, struct trace *trace)
{
	const char *path = folder_path(arena, buffer_string(&run->store_path), "messages.jsonl");
	struct buffer error = {0};
	FILE *file;

	if (run->net.all.sent > TRACE_MESSAGES_MAX)
		return arena_printf(arena, "the nodes sent more than %d messages", TRACE_MESSAGES_MAX);
	if ((file = fopen(path, "r")) == NULL)
		trouble_err("%s", path);
	trace_read(trace, file, &error);
	fclose(file);
	return error.length > 0 ? arena_printf(arena, "%s: %s", path, buffer_string(&error)) : NULL;
}

/* If a write failed long ago, errno no longer says why. One more byte meets the same error. */
static void
check_written(FILE *messages)
{
	if (ferror(messages))
		fputc('\n', messages);
	if (fflush(messages) == EOF || ferror(messages))
		trouble_note(errno, "a temporary file");
	trouble_check();
}

void
attempt_try(const struct test_case *line, struct test_options test, struct record *record)
{
	struct buffer error = {0};
	struct trace trace = {0};
	struct run run;
	bool passes;

	test_silence(&test, TEST_NEEDS_REPORT);
	if (attempt_needs_messages(line, test.workload) && (test.messages = tmpfile()) == NULL)
		trouble_err("a temporary file");
	run_test(&run, &test);
	record_of_run(record, &run, &test);
	record->cut = CUT_NONE; /* a run without a verdict fails a stage */
	passes = record->status == 0 && run.net.all.sent <= TRACE_MESSAGES_MAX;
	if (test.messages != NULL) {
		check_written(test.messages);
		rewind(test.messages);
		passes = passes && trace_read(&trace, test.messages, &error);
		fclose(test.messages);
		test.messages = NULL;
	}
	passes = passes && attempt_budgets(&(struct finding){.arena = &run.history.arena}, line, &test, &run, &trace);
	if (!passes && record->status == 0)
		record->status = verdict_exit_status(VERDICT_INVALID);
	buffer_free(&error);
	trace_free(&trace);
	run_free(&run);
}

/* The flags of a stage are too many for a screen, so they go into a script. A class gets no files, only the text. */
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
	if (s->confine == NULL) {
		folder_write(s->arena, s->out, REPLAY, arena_printf(s->arena, "%s\n", buffer_string(&text)));
		text.length = 0;
		buffer_append_string(&text, "sh ");
		shell_words_quote(&text, folder_path(s->arena, s->out, REPLAY));
	}
	screen_add(screen, SCREEN_REPLAY, buffer_string(&text));
	buffer_free(&text);
}

const char *
attempt_run(const struct submission *s, const struct stage *stage, const struct test_case *line,
    struct options *options, enum verdict *verdict)
{
	struct test_options *test = &options->test;
	struct screen footer = {0}, screen = {0};
	struct report_context context = {.footer = &footer};
	struct finding finding = {.arena = s->arena};
	struct trace trace = {0};
	const char *why;
	struct run run;

	test->quiet = true;
	test->store = folder_path(s->arena, s->out, ATTEMPT_RUNS);
	folder_remove(test->store);
	run_test(&run, test);
	attempt_check_workload(test->workload);
	offer_replay(s, stage, options, &footer);
	*verdict = run.crashed ? VERDICT_UNKNOWN : run.verdict;
	why = (run.crashed ? run.mishap.node != NULL : run.results != NULL) ? read_trace(s->arena, &run, &trace) : NULL;
	if (why == NULL) {
		if (run_exit_status(&run) != 0) {
			attempt_prepare_replay(s, stage);
			report_explain(&run, test, &context, &screen);
		} else if (!attempt_budgets(&finding, line, test, &run, &trace)) {
			context.shows_source = finding.misses != MISSES_NO_COST && s->confine == NULL;
			report_own_verdict(&run, test, &context, &trace, &finding, &screen);
		} else if (stage->task == TASK_BREAK || s->only > 0) {
			report_explain(&run, test, &context, NULL);
		}
		why = screen_text(s->arena, &screen, SCREEN_TITLE);
		if (why == NULL && run_exit_status(&run) != 0)
			why = report_verdict(s->arena, &run);
		screen_remove(&screen, SCREEN_REPLAY); /* the caller names the run */
		screen_print(&screen, stdout);
	}
	screen_free(&screen);
	trace_free(&trace);
	run_free(&run);
	screen_free(&footer);
	return why;
}
