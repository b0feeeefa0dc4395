/* Forks a run, and makes a signature from its results or from its last words. */
#include "rerun.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <unistd.h>

#include "harness/os/file_read.h"
#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/workload/workload.h"

struct rerun *
rerun_new(struct buffer *error)
{
	FILE *output = tmpfile();
	struct rerun *rerun;

	if (output == NULL) {
		buffer_printf(error, "tmpfile: %s", strerror(errno));
		return NULL;
	}
	rerun = in_child_memory(sizeof(*rerun));
	rerun->output = output;
	return rerun;
}

void
rerun_free(struct rerun *rerun)
{
	if (rerun == NULL)
		return;
	fclose(rerun->output);
	in_child_free(rerun, sizeof(*rerun));
}

void
rerun_limit(struct rerun *rerun, double failing_work)
{
	rerun->work_limit = failing_work > 0 ? MAX(RERUN_WORK_FACTOR * failing_work, RERUN_WORK_LEAST) : 0;
}

/* Gives this process SHRINK_RUN_S more. */
static void
limit_processor_time(void)
{
	struct rusage usage;
	struct rlimit limit;

	if (getrusage(RUSAGE_SELF, &usage) == -1 || getrlimit(RLIMIT_CPU, &limit) == -1)
		return;
	limit.rlim_cur = (rlim_t)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec + SHRINK_RUN_S);
	setrlimit(RLIMIT_CPU, &limit);
}

void
rerun_forget(struct rerun *rerun)
{
	rerun->failure[0] = rerun->last_words[0] = '\0';
	rerun->valid = rerun->has_late_reply = rerun->is_cut = false;
	rerun->work = 0;
	rerun->hash = 0;
	rerun->witnesses.count = 0;
}

/* Returns false if there was an obstacle. */
static bool
run_here(struct rerun *rerun, const struct test_options *options)
{
	struct test_options test = *options;
	const char *obstacle;
	struct run run;

	limit_processor_time();
	rerun->finding = WATCHDOG_NOTHING;
	watchdog_report_to(&rerun->finding);
	test.work_limit = rerun->work_limit;
	test_silence(&test, TEST_NEEDS_VERDICT);
	run_test(&run, &test);
	if (test.messages != NULL)
		fflush(test.messages);
	if (test.journal != NULL)
		fflush(test.journal);
	rerun->valid = run_exit_status(&run) == 0;
	rerun->has_late_reply = failure_has_late_reply(&run);
	rerun->is_cut =
	    run.cut == CUT_TIME || run.cut == CUT_WORK || (run.cut == CUT_MESSAGES && run.verdict == VERDICT_UNKNOWN);
	rerun->hash = run.hash;
	rerun->work = run.work;
	if (test.schedule.recorder != NULL)
		rerun->witnesses = witnesses_of(&run, &test);
	obstacle = run.workload_failed ? workload_failure(test.workload) : run.crashed ? run.leak : NULL;
	failure_of_last_words(rerun->last_words, &run);
	if (obstacle == NULL)
		failure_of_run(rerun->failure, &run);
	else if (rerun->obstacle[0] == '\0')
		strlcpy(rerun->obstacle, obstacle, SHRINK_LINE_MAX);
	run_free(&run);
	return obstacle == NULL;
}

/* The test of some parts. It has pointers into itself. */
struct replay {
	struct test_options test;
	struct op_list operations;
	struct choice_list choices;
	struct controlled_scheduler scheduler;
};

static const struct test_options *
replay_of(struct replay *r, const struct parts *parts)
{
	r->test = parts->options.test;
	r->operations = parts->operations;
	r->operations.lists_finals = parts_list_finals(parts);
	r->choices = (struct choice_list){.items = parts->choices.items, .count = parts->choices.count};
	r->scheduler = (struct controlled_scheduler){choices_follow, &r->choices};
	r->test.schedule.operations = parts->drawn ? NULL : &r->operations;
	r->test.nemesis.list = parts->drawn ? NULL : &parts->faults;
	r->test.scheduler = r->choices.count > 0 ? &r->scheduler : NULL;
	return &r->test;
}

struct trial {
	struct rerun *rerun;
	const struct test_options *test;
};

static int
run_in_child(void *arg)
{
	const struct trial *trial = arg;

	if (dup2(fileno(trial->rerun->output), STDERR_FILENO) != -1)
		run_here(trial->rerun, trial->test);
	return 0;
}

void
rerun_note_end(struct rerun *rerun, int status, const char *output)
{
	rerun->is_cut |= status == IN_CHILD_LATE;
	if (status > 128)
		failure_of_end(rerun->failure, status, rerun->finding, output);
}

static void
run_apart(struct rerun *rerun, const struct test_options *test)
{
	struct buffer output = {0};
	int status;

	rewind(rerun->output);
	if (ftruncate(fileno(rerun->output), 0) == -1 || lseek(fileno(rerun->output), 0, SEEK_SET) == -1)
		trouble_err("the output of a run");
	if ((status = in_child_run(run_in_child, &(struct trial){rerun, test}, true)) > 128)
		file_read_stream_end(&output, rerun->output, RERUN_OUTPUT_MAX);
	rerun_note_end(rerun, status, buffer_string(&output));
	buffer_free(&output);
}

void
rerun_test(struct rerun *rerun, const struct test_options *test)
{
	rerun_forget(rerun);
	if (budget_time_left() > 0)
		run_apart(rerun, test);
	else
		rerun->is_cut = true;
}

void
rerun_parts(struct rerun *rerun, const struct parts *parts)
{
	struct replay replay;

	rerun_test(rerun, replay_of(&replay, parts));
}

void
rerun_traced(struct rerun *rerun, const struct parts *parts, struct trace *trace)
{
	struct parts logged = *parts;
	struct buffer error = {0};
	FILE *messages = logged.options.test.messages = tmpfile();

	rerun_parts(rerun, &logged);
	if (messages == NULL)
		return;
	rewind(messages);
	trace->brief = true;
	if (rerun->hash != 0)
		trace_read(trace, messages, &error);
	fclose(messages);
	buffer_free(&error);
}

bool
rerun_in_worker(struct rerun *rerun, const struct parts *parts)
{
	struct replay replay;
	const struct test_options *test = replay_of(&replay, parts);
	bool is_unhindered = true;

	if (test->cluster.node.simulator != NULL)
		is_unhindered = run_here(rerun, test);
	else
		run_apart(rerun, test);
	watchdog_report_to(NULL);
	return is_unhindered;
}
