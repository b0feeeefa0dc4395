/* What eddy asks the nodes after the last operation: the inspection, reminders, and rechecks of refusals. */
#include "run_internal.h"

#include <string.h>

#include "controlled_scheduler.h"
#include "harness/check/fault_free.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/interrupt.h"
#include "harness/explain/silence.h"
#include "harness/run/generator/generator.h"
#include "harness/run/judge/judge.h"
#include "harness/run/workload/workload.h"
#include "memory.h"
#include "rehearsal.h"

/* Returns whether the inspection has questions. These depend on the verdict, so the test is judged then. */
static bool
prepare_inspection(struct test *test)
{
	if (test->generator == NULL || test->ended || test->probing || interrupt_of_run() != 0 ||
	    test_refusal(test->options) != NULL || !inspection_prepare(&test->inspection, test->generator, false))
		return false;
	test->run->net = *net_stats(test->net);
	run_check_test(test);
	return !judge_has_failure(test->run) || (workload_has_final(test->options->workload) &&
						    inspection_prepare(&test->inspection, test->generator, true));
}

static void
inspect_strictly(struct test *test)
{
	if (!judging_is_strict(&test->options->check) || !prepare_inspection(test) || judge_has_failure(test->run))
		return;
	inspection_begin(&test->inspection, &test->run->history);
	run_loop(test);
}

/* Returns whether eddy may send requests of its own, to learn whether the nodes still serve. */
static bool
may_ask_again(const struct test *test)
{
	return judging_is_strict(&test->options->check) && test->generator != NULL && !test->ended &&
	       test->options->scheduler == NULL && !test->abandoned && interrupt_of_run() == 0 &&
	       test_refusal(test->options) == NULL;
}

/* The figures of the test leave out what follows. */
static void
check_test_early(struct test *test)
{
	if (test->run->facts.parts == NULL)
		test->run->net = *net_stats(test->net);
	run_check_test(test);
}

/* Silence after a fault proves nothing if that was a lie, or if the test has no rules beyond Jepsen's. */
static void
await_replies(struct test *test)
{
	struct run *run = test->run;

	if (!may_ask_again(test) || !silence_has_timeouts(&run->history) ||
	    history_excuses(
		&run->history, test->options->schedule.inspects == INSPECTS_ALL ? EXCUSE_ANYTHING : EXCUSE_ERROR))
		return;
	check_test_early(test);
	if ((!judge_has_failure(run) || test->options->check.choice.fail_on != NULL) &&
	    reminders_begin(&test->reminders, test->generator))
		run_loop(test);
}

static void
recheck_refusals(struct test *test)
{
	struct run *run = test->run;
	struct refusal_series *series;

	if (!may_ask_again(test) || !test_conduct(test->options)->rechecks_refusals)
		return;
	run->final_from = generator_progress(test->generator)->final_from;
	series = judge_refusal_series(run, test->options);
	if (series->count == 0)
		return;
	check_test_early(test);
	if (judge_has_failure(run) || judge_never_succeeds(run))
		return;
	rechecks_begin(&test->rechecks, test->generator, series);
	run_loop(test);
}

static void
rehearse(void *test)
{
	run_loop(test);
}

/* Our own nodes are trusted as long as they have passed. */
static bool
may_end_eddy(const struct test_options *o, const struct run *run)
{
	return o->cluster.node.program != NULL &&
	       (judge_has_failure(run) || o->cluster.node.program == node_source_program ||
		   promise_find(o->workload, o->program_name) == &promise_unlisted);
}

/* The run is complete, and another one takes whatever the nodes do from here on, even a crash. */
void
run_inspect_off_record(struct test *test)
{
	struct run *run = test->run, *aside;

	if (test->options->only_decides || test->inspection.outcome != INSPECTION_NONE || !prepare_inspection(test))
		return;
	run->hash = loop_hash(test->loop);
	run->work = run_work_so_far(test);
	test->run = test->aside = aside = memory_zero(sizeof(*aside));
	for (size_t i = 0; i < run->history.count; i++)
		history_append(&aside->history, &run->history.ops[i]);
	aside->protocol.arena = &aside->history.arena;
	test->clients.protocol = &aside->protocol;
	net_message_log(test->net, NULL);
	test->states.file = NULL;
	net_log(test->net, false, false);
	loop_trace_to(test->loop, NULL);
	inspection_begin(&test->inspection, &aside->history);
	if (may_end_eddy(test->options, run) && rehearsal_fails(rehearse, test))
		test->warning = "a node crashed or hung while eddy asked for the final state";
	else
		run_loop(test);
	if (aside->crashed && aside->mishap.node != NULL)
		test->warning = arena_printf(&run->history.arena, "%s ended while eddy asked for its final state: %.*s",
		    aside->mishap.node, (int)strcspn(aside->mishap.how, "\n"), aside->mishap.how);
	test->run = run;
	test->ended = false;
}

void
run_ask_questions(struct test *test)
{
	inspect_strictly(test);
	await_replies(test);
	recheck_refusals(test);
}
