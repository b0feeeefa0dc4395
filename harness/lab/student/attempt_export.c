/* Gives a student the failure that a grader has found, in a form that works on another machine. */
#include <inttypes.h>
#include <stdio.h>

#include "attempt.h"
#include "handout.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/os/trouble.h"
#include "harness/report/report.h"
#include "harness/report/stored_run.h"
#include "harness/run/judge/failure.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/stored_test.h"
#include "harness/shrink/cause/experiment.h"
#include "harness/value/value_file.h"

/* The same seed and date give the same run there, and shrinking does not depend on the machine. */
const char *
attempt_repeat_command(const struct submission *s, const struct stage *stage, const struct stage_run *run)
{
	struct buffer command = {0};

	buffer_printf(&command, "eddy lab --stage %d", stage->number);
	if (run->stage != NULL) {
		buffer_printf(&command, " --run %d --with-seed %" PRIu64 " --date ",
		    (int)(run->line - stage->lines) + 1, run->seed);
		shell_words_quote(&command, s->date);
	}
	return words_take(s->arena, &command);
}

/* The copy names the program as `eddy lab` builds it in the student's folder, and the workload that is handed out. */
static void
write_scenario(const struct submission *s, const char *stem, struct scenario scenario, const char *failure)
{
	struct test_options *test = &scenario.options.test;
	struct node_options *node = &test->cluster.node;
	struct workload workload = *test->workload;
	const size_t base = strlen(s->lab->folder);
	struct buffer error = {0};

	node->bin = arena_printf(
	    s->arena, SUBMISSION_RESULTS "/" ATTEMPT_BUILDS "/%s%s/program", stem, node->checked ? KIT_CHECKED : "");
	node->args += KIT_CONFINE_ARGUMENTS;
	node->no_files = true;
	if (workload.folder != NULL && strncmp(workload.folder, s->lab->folder, base) == 0) {
		workload.folder =
		    arena_printf(s->arena, "%s%s", handout_place(s->lab, s->arena), workload.folder + base);
		test->workload = &workload;
	}
	if (!scenario_save(folder_path(s->arena, s->out, SUBMISSION_SCENARIO), &scenario, failure, &error))
		trouble_errx("%s", buffer_string(&error));
}

const char *
attempt_export(const struct submission *s, const struct stage *stage)
{
	const char *stem = stage->task == TASK_REPAIR ? "repair" : "node",
		   *path = folder_path(s->arena, s->out, SUBMISSION_PAGE);
	struct buffer error = {0};
	const struct value *replay = value_file_map(s->arena, s->shared->shown_folder, STORED_REPLAY);
	struct scenario scenario = {0};
	struct test_options test;
	struct screen footer = {0};
	struct report_context context = {.footer = &footer};
	char failure[FAILURE_MAX];
	struct run run;
	FILE *page;

	if (replay == NULL || !stored_test_read(&scenario, replay, &error))
		return "the run cannot be repeated";
	test = scenario.options.test;
	test_silence(&test, TEST_NEEDS_REPORT);
	test.program_name = stem;
	test.keeps_remarks = true;
	test.messages = trouble_tmpfile();
	run_test(&run, &test);
	failure_of_run(failure, &run);
	if (run_exit_status(&run) == 0)
		return "the run does not fail again";
	if (value_get(replay, "scenario") != NULL) {
		context.cause = experiment_cause(s->arena, &scenario, NULL, failure, s->minimise_s);
		write_scenario(s, stem, scenario, failure);
	}
	screen_add(&footer, SCREEN_REPLAY, attempt_repeat_command(s, stage, &s->shared->shown));
	if ((page = fopen(path, "w")) == NULL)
		trouble_err("%s", path);
	report_page(&run, &test, &context, NULL, page);
	if (fclose(page) == EOF)
		trouble_err("%s", path);
	return NULL;
}
