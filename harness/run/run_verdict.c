/* Has a finished run judged, and weighs whatever else may explain its result. */
#include "run_internal.h"

#include <errno.h>
#include <signal.h>
#include <sys/param.h>

#include "harness/explain/single_words.h"
#include "harness/os/trouble.h"
#include "harness/run/generator/generator.h"
#include "harness/run/judge/budgets.h"
#include "harness/run/judge/failure.h"
#include "harness/run/judge/judge.h"
#include "harness/run/judge/membership_result.h"
#include "harness/run/workload/workload.h"
#include "progress.h"

/* A stall of the machine may explain a lack of progress if it is as long as the shortest time-out of a client. */
#define EXCUSING_STALL_MS 1000

/* A run that began with the data of another may fail for that alone, so its failure does not count. */
static void
note_leak(struct run *run)
{
	if (run->leak == NULL || run->signal != 0 || run->cut != CUT_NONE || run_exit_status(run) == 0)
		return;
	buffer_printf(&run->report, "%s\nthe run failed, but that may be the only reason\n", run->leak);
	run->crashed = true;
	run->results = NULL;
}

/* Nodes share the disk and the limit on the size of files with eddy. A failure does not count if they may have met one.
 */
static void
note_lack_of_room(const struct test *test)
{
	const struct ending *ending = &test->run->mishap.ending;

	if (test->full_disk != NULL && test->run->signal == 0 && run_exit_status(test->run) != 0)
		trouble_note(0, "the run has failed, but the disk of %s, where nodes keep their files, is full",
		    test->full_disk);
	if (ending->kind == ENDING_SIGNALLED && ending->number == SIGXFSZ && !test->options->cluster.node.no_files)
		trouble_note(EFBIG, "a file of node %s (see `ulimit -f`)", test->run->mishap.node);
}

/* A failure gets the stalls on its screen. A valid run only needs them beside a warning of time-outs. */
static void
note_stalls(struct run *run, const struct test_options *options)
{
	struct arena *arena = &run->history.arena;

	if (run->stalls.count == 0)
		return;
	run->stalls.only_progress = failure_is_of_progress(run) && !judge_has_wrong_answer(run, options);
	if (run_exit_status(run) == 0 && ranks_warning(value_get(run->results, "workload"), RANKS_UNANSWERED) != NULL)
		buffer_printf(&run->report, "%s\n", machine_stalls_words(arena, run->stalls));
	if (run->stalls.only_progress && run->stalls.longest_ms >= EXCUSING_STALL_MS && !options->as_maelstrom &&
	    (run->crashed || run->verdict == VERDICT_INVALID))
		judge_doubt(run, "the nodes were too slow, but the machine stalled. Repeat the run, or simulate it");
}

/* A run that eddy had to end, or could not check, has proved nothing. */
static void
note_limits(struct run *run, const struct test_options *options)
{
	const char *other_way = server_is_simulated(&options->cluster.node) ? ". `eddy test` runs it in real time" : "";

	if (run->crashed && run->leak == NULL && ending_is_undecided(run->mishap.ending.kind))
		judge_doubt(run, arena_printf(&run->history.arena, "eddy had to stop %s, which proves no bug%s",
				     run->mishap.node, other_way));
	else if (options->unchecked != NULL && run_exit_status(run) == 0 && !options->as_maelstrom)
		judge_doubt(run, options->unchecked);
}

/* An edit of the program may have removed the message that a scenario drops. Then the run has not tested the fix. */
static void
note_missed_fault(struct run *run, const struct test_options *options)
{
	struct arena *arena = &run->history.arena;
	const char *missed = options->needs_every_fault ? single_missed(arena, &run->history) : NULL;

	if (missed == NULL || run_exit_status(run) != 0 || run->results == NULL)
		return;
	missed = arena_printf(arena, "the fault %s", missed);
	if (options->as_maelstrom)
		judge_warn(run, missed);
	else
		judge_doubt(run, missed);
}

void
run_check_test(struct test *test)
{
	struct run *run = test->run;
	struct trace trace = {0};
	bool has_trace;

	if (run->results != NULL)
		return;
	has_trace = test->options->workload->checker.needs_messages && judged_messages_read(&test->messages, &trace);
	run->final_from = generator_progress(test->generator)->final_from;
	judge_run(
	    run, test->options, generator_liveness(test->generator, &run->history.arena), has_trace ? &trace : NULL);
	trace_free(&trace);
}

static void
check_budgets(struct test *test)
{
	struct trace trace = {0};
	bool has_messages;

	if (test->options->budgets == NULL || !budgets_apply(test->run))
		return;
	has_messages = !budgets_need_messages(test->options) || judged_messages_read(&test->messages, &trace);
	budgets_judge(test->run, test->options, has_messages ? &trace : NULL);
	trace_free(&trace);
}

static void
judge(struct test *test)
{
	struct run *run = test->run;

	if (test->ended || run->crashed || run->signal != 0) { /* perhaps in the inspection, after run_check_test() */
		run->results = NULL;
		run->workload = NULL;
	}
	if (run->crashed || run->signal != 0)
		return;
	if (test_refusal(test->options) != NULL) {
		judge_refused(run, test_refusal(test->options));
	} else if (run->claims.broken != NULL) {
		run->storm = NULL;
		judge_claims(run);
	} else if (run->storm != NULL && !test->options->as_maelstrom) {
		judge_ended(run, "storm", run->storm);
	} else if (test->is_refuted) {
		judge_ended(run, NULL, NULL);
	} else if (run->cut != CUT_NONE) {
		judge_ended(run, "budget", run_result_of_cut(test));
		judge_note_storm(run);
	} else if (!test->abandoned) {
		progress_checking(test->progress);
		run_check_test(test);
		judge_further(run, test->options, &test->inspection, &test->reminders, test->rechecks.proof);
		membership_judge(run, test->options);
		check_budgets(test);
		if (test->warning != NULL)
			judge_warn(run, test->warning);
		if (run->in_flight != NULL)
			judge_warn(run, run->in_flight);
		if (!net_stores(test->net, 0))
			judge_warn(run, "the nodes sent a flood of messages, so eddy stored only the first messages, "
					"logs and states");
		judge_note_storm(run);
	}
}

void
run_judge(struct test *test)
{
	struct run *run = test->run;

	judge(test);
	inspection_free(&test->inspection);
	run_note_workload_failure(test);
	note_leak(run);
	note_lack_of_room(test);
	note_stalls(run, test->options);
	note_limits(run, test->options);
	note_missed_fault(run, test->options);
}
