/* Starts the cluster, then the clients and faults, and runs the loop. */
#include "run_internal.h"

#include <inttypes.h>

#include "controlled_scheduler.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/placement.h"
#include "harness/cluster/watchdog.h"
#include "harness/network/flood.h"
#include "harness/network/storm.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/generator.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "node_data.h"
#include "progress.h"
#include "spectator.h"

static void
log_path(void *arg, const char *node, struct buffer *path)
{
	store_node_log(((struct test *)arg)->store, node, path);
}

static void
files_path(void *arg, const char *node, struct buffer *path)
{
	buffer_printf(path, "%s/node-files/%s", store_path(((struct test *)arg)->store), node);
}

static void
on_done(void *arg)
{
	loop_stop(((struct test *)arg)->loop);
}

static struct world
world_of(struct test *test)
{
	return (struct world){
	    test->loop, test->net, test->cluster, test->generator, &test->run->history, test->options, &test->ended};
}

static void
on_ready(void *arg)
{
	struct test *test = arg;
	const char *why = workload_refusal(&test->run->history.arena, test->options);

	if (why != NULL) {
		run_give_up(test, why);
		run_crash(test);
		return;
	}
	test->generator =
	    generator_start(&test->clients, test->cluster, test->options, &test->run->history, on_done, test);
	test->run->remarks.origin = generator_progress(test->generator)->started;
	net_message_log_begin(test->net, test->run->remarks.origin);
	test->states.origin = test->run->remarks.origin;
	test->states.begun = true;
	loop_trace(test->loop, "clock   operations begin: histories, explanations and scenarios count from here");
	progress_generator(test->progress, test->generator);
	storm_begin(test->net);
	flood_begin(test->net);
	jepsen_log_operations_begin(test->log, generator_progress(test->generator));
	if (!loop_is_virtual(test->loop))
		test->placement = placement_begin(test->loop);
	if (test->options->spectator != NULL) {
		const struct world world = world_of(test);

		test->options->spectator->ready(test->options->spectator->arg, &world);
	}
	if (test->options->scheduler != NULL) {
		generator_hold(test->generator);
		loop_stop(test->loop);
	}
}

/*
 * Lets the scheduler make its choices, once the nodes are set up and the generator waits. Then the run continues by
 * itself, unless it was abandoned.
 */
static void
run_scheduled(struct test *test)
{
	const struct world world = world_of(test);
	const struct controlled_scheduler *scheduler = test->options->scheduler;

	if (scheduler == NULL || test->ended || test->generator == NULL)
		return;
	net_hold(test->net);
	test->abandoned = !scheduler->schedule(scheduler->arg, &world);
	net_release(test->net);
	generator_release(test->generator);
	if (!test->ended && !test->abandoned)
		loop_run(test->loop);
}

/* Prepares the advice that is printed if a node crashes eddy. */
static void
advise(const struct test_options *o, struct buffer *again, struct buffer *sanitized)
{
	struct buffer command = {0};

	if (!test_repeat(o, REPEAT_SHOWN, &command))
		return;
	if (o->schedule.operations != NULL)
		buffer_printf(again, "the scenario comes from: %s\n", buffer_string(&command));
	else if (!o->is_short)
		buffer_printf(again, "again with: %s\n", buffer_string(&command));
	command.length = 0;
	if (o->schedule.operations == NULL && !o->quiet && test_repeat(o, REPEAT_SANITIZED, &command))
		buffer_printf(sanitized, "to see where, under AddressSanitizer: %s\n", buffer_string(&command));
	buffer_free(&command);
}

void
run_loop(struct test *test)
{
	struct buffer again = {0}, sanitized = {0};

	if (!loop_is_virtual(test->loop)) {
		loop_run(test->loop);
		return;
	}
	advise(test->options, &again, &sanitized);
	loop_poll(test->loop, run_poll_limits, test);
	watchdog_begin(
	    test->loop, WATCHDOG_S * 1000, &(struct watchdog_advice){buffer_string(&again), buffer_string(&sanitized)});
	loop_run(test->loop);
	if (test->options->spectator != NULL && test->options->spectator->has_left)
		test->ended = test->abandoned = true;
	run_scheduled(test);
	watchdog_end();
	buffer_free(&again);
	buffer_free(&sanitized);
}

/* Announces the run, with the node's arguments: a flag that was meant for eddy, but went to the node, shows there. */
static void
announce_run(const struct test *test)
{
	const struct test_options *o = test->options;
	struct buffer arguments = {0};

	shell_words_quote_all(&arguments, (const char *const *)o->cluster.node.args);
	progress_say(test->progress, "%s: %d node%s of %s%s, seed %" PRIu64 "%s%s", o->workload->name,
	    o->cluster.node_count, o->cluster.node_count == 1 ? "" : "s", o->program_name, buffer_string(&arguments),
	    o->seed, test->store != NULL ? ", in " : "", test->store != NULL ? store_path(test->store) : "");
	buffer_free(&arguments);
}

/*
 * The advice for crashed processes is prepared once, since crashes are rare and it takes a search for the source tree.
 */
static void
prepare_cluster(struct test *test, struct cluster_setup *setup)
{
	const struct test_options *o = test->options;
	struct arena *arena = &test->run->history.arena;
	struct buffer command = {0};

	test->cluster_options = o->cluster;
	test->cluster_options.node.log_stderr &= !jepsen_log_is_shown(o); /* that has the lines */
	test->cluster_options.node.slow_stores = o->nemesis.adversary != TACTIC_NONE;
	test->cluster_options.node.power_fails = test_has_power_failures(o);
	test->cluster_options.node.crashes = test_has_crashes(o);
	if (!server_is_simulated(&o->cluster.node) && test_repeat(o, REPEAT_SANITIZED, &command))
		test->cluster_options.node.advice =
		    arena_printf(arena, "to see where, under AddressSanitizer: %s\n", buffer_string(&command));
	buffer_free(&command);
	if (o->workload->client.setup != NULL)
		setup->body = o->workload->client.setup(arena, o, &setup->rpc);
}

void
run_start(struct test *test)
{
	const struct test_options *o = test->options;
	struct cluster_setup setup = {0};
	const struct cluster_events events = {
	    .ready = on_ready,
	    .failed = run_on_failed,
	    .log_path = test->store != NULL ? log_path : NULL,
	    .files_path = test->store != NULL ? files_path : NULL,
	    .arg = test,
	    .server = run_server_events(test),
	};
	bool real = !loop_is_virtual(test->loop);

	if (real)
		interrupt_begin(test->loop);
	else
		interrupt_catch(true);
	test->progress = progress_start(test->loop, test->net, o);
	announce_run(test);
	run_watch_limits(test);
	prepare_cluster(test, &setup);
	if (real) {
		test->cluster_options.node.directory = node_data_begin(test->run, &o->cluster);
		machine_stalls_begin(&test->meter, test->loop);
	}
	test->cluster =
	    cluster_start(&test->clients, &test->cluster_options, &setup, o->seed, &test->run->history.arena, &events);
}
