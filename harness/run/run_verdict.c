/* Gathers the facts about a finished run, and whatever else may explain them. Then it has the judge conclude. */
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
#include "harness/run/judge/storm_result.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"
#include "progress.h"

/* A stall of the machine may explain a lack of progress if it is as long as the shortest time-out of a client. */
#define EXCUSING_STALL_MS 1000

static void
add_doubt(struct run *run, enum fact_kind kind, const char *text)
{
	facts_add(&run->facts, (struct fact){.kind = kind, .text = text, .is_minor = true});
}

/* ---- what may explain a failure ----------------------------------------------------------- */

/* A run that began with the data of another may fail for that alone, so it gets no results. */
static void
note_leak(struct run *run)
{
	if (run->leak == NULL || run->cut != CUT_NONE)
		return;
	buffer_printf(&run->report, "%s\nthe run failed, but that may be the only reason\n", run->leak);
	run->crashed = true;
	run->facts.parts = NULL;
}

/* Nodes share the disk and the limit on the size of files with eddy. A failure does not count if they met either. */
static void
note_lack_of_room(const struct test *test)
{
	const struct ending *ending = &test->run->mishap.ending;

	if (test->full_disk != NULL)
		trouble_note(0, "the run has failed, but the disk of %s, where nodes keep their files, is full",
		    test->full_disk);
	if (ending->kind == ENDING_SIGNALLED && ending->number == SIGXFSZ && !test->options->cluster.node.no_files)
		trouble_note(EFBIG, "a file of node %s (see `ulimit -f`)", test->run->mishap.node);
}

/* Returns whether a long stall would explain all that is wrong with a run. */
static bool
is_only_slow(const struct run *run)
{
	struct judging stalled = run->judging;

	for (size_t i = 0; run->crashed && i < run->protocol.entry_count; i++)
		if (!run->protocol.entries[i].warning)
			return false;
	if (run->crashed) /* no checker has seen its history */
		return run->mishap.ending.kind == ENDING_NO_ANSWER && run->history.count == 0;
	stalled.way = WAY_EDDY;
	stalled.is_stalled = true;
	return run->workload != NULL && judging_verdict(&stalled, &run->facts) != VERDICT_INVALID;
}

static void
note_stalls(struct run *run, const struct test_options *options)
{
	if (run->stalls.count == 0)
		return;
	if (facts_workload(&run->facts) != NULL)
		failure_mark_slow(run);
	run->stalls.only_progress = is_only_slow(run);
	run->judging.is_stalled = run->stalls.longest_ms >= EXCUSING_STALL_MS;
	if (run->crashed && run->stalls.only_progress && run->judging.is_stalled &&
	    test_conduct(options)->excuses_stalls)
		add_doubt(run, FACT_UNTESTED, JUDGING_STALLED);
}

/* ---- what the run has not tested ---------------------------------------------------------- */

/* An edit of the program may have removed the message that a scenario drops. Then the run has not tested the fix. */
static void
note_untested(struct run *run, const struct test_options *options)
{
	const char *other_way = server_is_simulated(&options->cluster.node) ? ". `eddy test` runs it in real time" : "";
	struct arena *arena = &run->history.arena;
	const char *missed = options->needs_every_fault ? single_missed(arena, &run->history) : NULL;

	if (run->crashed && ending_is_undecided(run->mishap.ending.kind))
		add_doubt(run, FACT_UNTESTED,
		    arena_printf(arena, "eddy had to stop %s, which proves no bug%s", run->mishap.node, other_way));
	if (!run->crashed && options->unchecked != NULL)
		add_doubt(run, FACT_NO_CHECKED, options->unchecked);
	if (missed != NULL && run->facts.parts != NULL)
		add_doubt(run, FACT_INCOMPLETE, arena_printf(arena, "the fault %s", missed));
}

/* ---- the checks --------------------------------------------------------------------------- */

void
run_check_test(struct test *test)
{
	struct run *run = test->run;
	struct trace trace = {0};
	bool has_trace;

	if (run->facts.parts != NULL)
		return;
	has_trace = test->options->workload->checker.needs_messages && judged_messages_read(&test->messages, &trace);
	run->final_from = generator_progress(test->generator)->final_from;
	judge_run(
	    run, test->options, generator_liveness(test->generator, &run->history.arena), has_trace ? &trace : NULL);
	trace_free(&trace);
}

/* The figures of a run that has broken a promise mean nothing. */
static void
check_budgets(struct test *test)
{
	struct trace trace = {0};
	bool has_messages;

	if (test->options->budgets == NULL ||
	    judging_verdict(&test->run->judging, &test->run->facts) == VERDICT_INVALID)
		return;
	has_messages = !budgets_need_messages(test->options) || judged_messages_read(&test->messages, &trace);
	budgets_check(test->run, test->options, has_messages ? &trace : NULL);
	trace_free(&trace);
}

static void
check_storm(struct run *run)
{
	if (run->storm != NULL)
		facts_add(&run->facts, (struct fact){.kind = FACT_STORM,
					   .signature = "storm",
					   .text = storm_title(run->facts.arena, run->storm),
					   .evidence = run->storm});
}

static void
check_whole_run(struct test *test)
{
	struct run *run = test->run;

	progress_checking(test->progress);
	run_check_test(test);
	judge_further(run, test->options, &test->inspection, &test->reminders, test->rechecks.proof);
	membership_check(run, test->options);
	check_budgets(test);
	facts_warn(&run->facts, test->warning);
	facts_warn(&run->facts, run->in_flight);
	if (!net_stores(test->net, 0))
		facts_warn(&run->facts,
		    "the nodes sent a flood of messages, so eddy stored only the first messages, logs and states");
	check_storm(run);
}

/* Its history is not whole, so no checker sees it. */
static void
check_ended_run(struct test *test)
{
	struct run *run = test->run;

	if (run->claims.broken != NULL) {
		run->storm = NULL;
		claims_describe(&run->claims, &run->report);
		facts_put_part(&run->facts, "claims", claims_result(&run->claims, run->facts.arena));
		facts_add(&run->facts, (struct fact){.kind = FACT_CLAIM});
	} else if (run->cut != CUT_NONE && !test->is_refuted) {
		facts_put_part(&run->facts, "budget", run_result_of_cut(test));
	}
	judge_protocol(run, test->options);
	check_storm(run);
	add_doubt(run, FACT_UNTESTED, NULL);
}

/* Nothing in a run with an operation that is not valid proves anything. */
static void
refuse_scenario(struct run *run, const char *refusal)
{
	run->claims.broken = NULL;
	run->storm = NULL;
	run->facts.parts = value_collection(run->facts.arena, VALUE_MAP);
	add_doubt(run, FACT_UNTESTED,
	    arena_printf(run->facts.arena,
		SENTENCE("cannot-judge-operation refusal", "no checker can judge this scenario, because of %s"),
		refusal));
}

/* The run may have ended in the inspection, after run_check_test(). */
static void
forget_checkers(struct run *run)
{
	run->facts = (struct facts){.arena = run->facts.arena};
	run->checked_facts = 0;
	run->workload = NULL;
}

static void
gather_facts(struct test *test)
{
	struct run *run = test->run;
	const bool has_ended = run->claims.broken != NULL || test->is_refuted || run->cut != CUT_NONE ||
			       (run->storm != NULL && test_weighs(test->options, FACT_STORM) == WEIGHT_PROOF);

	run->judging = judge_terms(run, test->options).judging;
	if (test->ended || has_ended || test->abandoned || run->crashed || run->signal != 0)
		forget_checkers(run);
	if (run->crashed || run->signal != 0)
		return;
	if (test_refusal(test->options) != NULL)
		refuse_scenario(run, test_refusal(test->options));
	else if (has_ended)
		check_ended_run(test);
	else if (!test->abandoned)
		check_whole_run(test);
}

void
run_judge(struct test *test)
{
	struct run *run = test->run;

	gather_facts(test);
	inspection_free(&test->inspection);
	run_note_workload_failure(test);
	if (run->workload_failed)
		forget_checkers(run);
	if (run->signal == 0 && (run->crashed || judging_verdict(&run->judging, &run->facts) != VERDICT_VALID)) {
		note_leak(run);
		note_lack_of_room(test);
	}
	note_stalls(run, test->options);
	if (run->signal == 0)
		note_untested(run, test->options);
	judge_conclude(run);
	/* A failure gets the stalls on its screen. A valid run only needs them beside a warning of time-outs. */
	if (run->stalls.count > 0 && run_exit_status(run) == 0 && facts_find(&run->facts, FACT_SILENCE) != NULL)
		buffer_printf(&run->report, "%s\n", machine_stalls_words(run->facts.arena, run->stalls));
}
