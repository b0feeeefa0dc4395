/* Watches a run for storms and floods, and cuts it short at its limits on messages, time and work. */
#include "run_internal.h"

#include <inttypes.h>
#include <sys/param.h>

#include "budget.h"
#include "harness/cluster/interrupt.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/generator.h"
#include "harness/run/judge/flood_result.h"
#include "harness/run/judge/storm_probe.h"
#include "harness/run/judge/storm_result.h"
#include "progress.h"

/* In Maelstrom's way a run goes on after a storm has been proved, but only for so many messages. */
#define STORM_MESSAGES 20000

static int64_t
fault_free_for(void *arg)
{
	const struct test *test = arg;

	return test->generator != NULL ? nemesis_fault_free_for(generator_nemesis(test->generator), run_elapsed(test))
				       : 0;
}

/* Jepsen knows no storms. But a simulation cannot follow one that multiplies. */
static void
on_storm(void *arg, const struct storm *storm)
{
	struct test *test = arg;

	if (test->ended)
		return;
	test->run->storm = storm_result(&test->run->history.arena, storm, generator_progress(test->generator)->started);
	test->storm_limit = net_stats(test->net)->all.received + (storm->multiplies ? 0 : STORM_MESSAGES);
	if (test_weighs(test->options, FACT_STORM) == WEIGHT_PROOF)
		run_end_early(test);
}

/* What happens after the last operation is no part of the test, and is not counted or logged. */
void
run_probe_for_storm(struct test *test)
{
	struct storm storm;

	if (test->ended || test->generator == NULL || interrupt_signal() != 0 || !storm_is_possible(test->net))
		return;
	net_message_log(test->net, NULL);
	test->probing = true;
	if (storm_probe(test->loop, test->net, test->options, &storm))
		test->warning = storm_warning(&test->run->history.arena, &storm);
}

/* Each node that is killed counts as one more start. */
double
run_work_so_far(struct test *test)
{
	const struct fault_list *done = test->generator != NULL ? &generator_nemesis(test->generator)->done : NULL;

	while (done != NULL && test->faults_counted < done->count) {
		const struct fault_event *event = &done->events[test->faults_counted++];

		if (event->kind == FAULT_KILL && event->start)
			test->restarts += (size_t)event->target_count;
	}
	return budget_work(
	    test->options, loop_events_set(test->loop), (size_t)test->options->cluster.node_count + test->restarts);
}

static uint64_t
operations_so_far(const struct test *test)
{
	return test->generator != NULL ? generator_progress(test->generator)->invoked : 0;
}

static uint64_t
message_limit(const struct test *test)
{
	const uint64_t limit = budget_message_limit(test->options, operations_so_far(test), loop_now(test->loop));

	return test->storm_limit > 0 && test->options->schedule.message_limit == 0 ? MIN(limit, test->storm_limit)
										   : limit;
}

uint64_t
run_repeat_limit(void *arg, uint64_t usual)
{
	const struct test *test = arg;

	return budget_repeat_limit(test->options, usual, operations_so_far(test), loop_now(test->loop));
}

static void
cut_short(struct test *test, enum run_cut cut)
{
	struct buffer text = {0};

	if (cut == CUT_TIME)
		buffer_append_string(&text, "--time-budget cut the run short ");
	else if (cut == CUT_WORK)
		buffer_append_string(&text, "the limit on its work cut the run short ");
	else if (test->run->flood != NULL)
		buffer_printf(
		    &text, "%s cut the run short ", flood_subject(&test->run->history.arena, test->run->flood));
	else
		buffer_printf(&text, "the limit of %" PRIu64 " messages (--message-limit) cut the run short ",
		    message_limit(test));
	progress_describe(test->progress, &text);
	if (cut == CUT_MESSAGES && test->run->flood == NULL)
		buffer_append_string(&text, ". `eddy test` has no such limit");
	else if (cut == CUT_MESSAGES && loop_is_virtual(test->loop))
		buffer_append_string(&text, ". A higher --message-limit lets it run longer");
	test->why_cut = arena_copy(&test->run->history.arena, text.bytes, text.length);
	test->run->cut = cut;
	buffer_free(&text);
	run_end_early(test);
}

static struct flood_limits
flood_limits(void *arg)
{
	const struct test *test = arg;

	return budget_flood_limits(test->options, operations_so_far(test), loop_now(test->loop));
}

/* Nodes that send any more are killed. That is no crash of theirs, and no part of the run. */
static void
on_flood(void *arg, const struct flood *flood)
{
	struct test *test = arg;

	test->run->flood = flood_result(&test->run->history.arena, flood, loop_now(test->loop) - run_elapsed(test));
	net_message_log(test->net, NULL);
	if (!test->ended && !test->probing)
		cut_short(test, CUT_MESSAGES);
}

void
run_poll_limits(void *arg)
{
	struct test *test = arg;

	if (interrupt_of_run() != 0 || test->run->flood != NULL)
		run_end_early(test);
	else if (net_stats(test->net)->all.received >= message_limit(test))
		cut_short(test, CUT_MESSAGES);
	else if (budget_time_left() < 0)
		cut_short(test, CUT_TIME);
	else if (test->options->work_limit > 0 && run_work_so_far(test) > test->options->work_limit)
		cut_short(test, CUT_WORK);
	progress_show(test->progress);
}

const struct value *
run_result_of_cut(const struct test *test)
{
	struct arena *arena = &test->run->history.arena;
	const bool too_many = test->run->cut == CUT_MESSAGES;
	const struct value *result =
	    check_with(arena, check_failed(arena, "%s", test->why_cut), "too-many-messages?", value_bool(too_many));
	const uint64_t operations = operations_so_far(test);

	if (too_many && operations > 0)
		result = check_with(arena, result, "msgs-per-op",
		    value_int(arena, (int64_t)(test->run->net.servers.sent / operations)));
	if (too_many && test->run->flood != NULL)
		return check_with(arena, result, "flood", test->run->flood);
	return too_many ? check_with(arena, result, "limit", value_int(arena, (int64_t)message_limit(test))) : result;
}

void
run_watch_limits(struct test *test)
{
	const struct test_options *o = test->options;

	if (o->scheduler == NULL)
		storm_watch(test->net, o->cluster.node_count, &(struct storm_events){fault_free_for, on_storm, test});
	flood_watch(test->net, o->cluster.node_count, &(struct flood_events){flood_limits, on_flood, test});
}
