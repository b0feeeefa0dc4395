/*
 * Runs one test, phase by phase. Whatever ends the run early (a node that dies, a failed set-up, a signal) records why
 * and stops the loop; the clean-up is the same in all cases. run_internal.h lists the files of the phases.
 */
#include "run_internal.h"

#include <stdlib.h>
#include <string.h>

#include "controlled_scheduler.h"
#include "harness/cluster/checked_node.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/placement.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/network/storm.h"
#include "harness/os/trouble.h"
#include "harness/os/workdir.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/generator.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/workload.h"
#include "node_data.h"
#include "progress.h"

/* Returns the directory in which the nodes keep their files if its disk is full, and otherwise NULL. */
static const char *
find_full_disk(const struct node_options *node)
{
	const char *directory = server_is_traced(node) || node->directory != NULL ? workdir_parent() : NODE_DIRECTORY;

	if (node->program != NULL || node->no_files)
		return NULL;
	return trouble_disk_is_full(directory) ? directory : NULL;
}

static bool
has_threads(const struct test *test)
{
	for (int i = 0; i < test->options->cluster.node_count; i++)
		if (cluster_server(test->cluster, i) != NULL && server_is_threaded(cluster_server(test->cluster, i)))
			return true;
	return false;
}

static void
note_interrupt(struct test *test, int signal)
{
	if ((test->run->signal = signal) == 0)
		return;
	buffer_append_string(&test->run->report, "the run was interrupted ");
	progress_describe(test->progress, &test->run->report);
	buffer_append_char(&test->run->report, '\n');
}

/* Maelstrom stops its nodes at this point, without an inspection, and its services still run then. */
static void
note_service_request(struct test *test)
{
	const struct generator_progress *progress =
	    test->generator != NULL ? generator_progress(test->generator) : NULL;
	const char *node = progress != NULL ? progress->asker : NULL,
		   *service = progress != NULL ? progress->service : NULL;

	if (!test->options->workload->maelstrom_lacks &&
	    (node != NULL || net_find_service_request(test->net, &node, &service)))
		test->run->in_flight = arena_printf(&test->run->history.arena,
		    "a request from %s to %s " RUN_IN_FLIGHT ", if the service answers a node that has been stopped",
		    node, service);
}

/* An error in stop() is one of the run. So nothing happens off the record before it, which a replay would lack. */
static void
end_checked_nodes(struct test *test)
{
	if (test->generator == NULL || test->abandoned || interrupt_of_run() != 0 ||
	    !checked_node_expects_end(&test->options->cluster.node))
		return;
	for (int i = 0; i < test->options->cluster.node_count && !test->run->crashed; i++)
		checked_node_end(cluster_server(test->cluster, i));
}

static void
keep_faults(struct test *test)
{
	const struct nemesis *nemesis = generator_nemesis(test->generator);
	size_t size = nemesis->done.count * sizeof(*nemesis->done.events);
	struct fault_event *kept = arena_alloc(&test->run->history.arena, size + 1);

	if (size > 0)
		memcpy(kept, nemesis->done.events, size);
	test->run->faults = kept;
	test->run->fault_count = nemesis->done.count;
	for (int kind = 0; kind < FAULT_ROWS; kind++)
		test->run->touching[kind] = touches_count(&nemesis->touches, &nemesis->world, (enum fault_kind)kind);
}

static void
count_left(struct test *test)
{
	const struct fault_list *listed = test->options->nemesis.list;

	if (generator_progress(test->generator)->phase != PHASE_DONE)
		return;
	test->run->ops_left = generator_ops_left(test->generator);
	test->run->faults_left = listed != NULL ? listed->count - generator_nemesis(test->generator)->next : 0;
}

static void
run_phases(struct test *test)
{
	const struct test_options *o = test->options;
	const bool real = !loop_is_virtual(test->loop);

	run_start(test);
	run_loop(test);
	note_service_request(test);
	node_data_note_kills(test->run, test->cluster, &o->cluster);
	run_ask_questions(test);
	placement_end(test->placement);
	test->run->duration_ns = loop_now(test->loop);
	test->run->net = *net_stats(test->net);
	if (real) {
		test->run->stalls = machine_stalls_end(&test->meter);
		run_probe_for_storm(test);
	}
	storm_end(test->net);
	if (o->budgets != NULL)
		test->run->disks = cluster_disk_use(test->cluster);
	test->run->threaded = has_threads(test);
	test->run->raced = o->cluster.node.races != RACES_NONE;
	run_note_workload_failure(test);
	if (test->generator != NULL) {
		keep_faults(test);
		test->run->administration = generator_administration(test->generator);
		count_left(test);
		test->run->final_from = generator_progress(test->generator)->final_from;
	}
	run_report_silence(test);
	if (o->cluster.node.checked && !real)
		end_checked_nodes(test);
	else
		run_inspect_off_record(test);
	test->full_disk = find_full_disk(&test->cluster_options.node);
	cluster_stop(test->cluster);
	if (test->cluster_options.node.directory != NULL)
		workdir_remove(test->cluster_options.node.directory);
	jepsen_log_teardown(test->log);
	if (real)
		interrupt_end(test->loop);
	else
		interrupt_catch(false);
	note_interrupt(test, interrupt_of_run());
}

void
run_test(struct run *run, const struct test_options *options)
{
	struct test test = {.run = run, .options = options};

	*run = (struct run){.history.journal = options->journal};
	run->facts.arena = &run->history.arena;
	history_reserve(&run->history);
	test.loop = loop_new(server_is_simulated(&options->cluster.node) ? CLOCK_VIRTUAL : CLOCK_WALL);
	test.net = net_new(test.loop, &options->latency, options->seed);
	net_look_on(test.net, options->onlooker);
	if (loop_is_virtual(test.loop) && options->scheduler == NULL)
		net_transit(test.net, options->transit_us);
	if (options->ordered_links)
		net_order_links(test.net, options->link_trial);
	if (options->maelstrom_queue || test_conduct(options)->keeps_queue)
		net_keep_for_down_nodes(test.net);
	test.clients = (struct clients){
	    .loop = test.loop, .net = test.net, .protocol = &run->protocol, .late = &run->history.arena};
	if (options->workload->client.replies_grow)
		test.clients.replies.arena = &run->history.arena;
	run->protocol = (struct protocol){.arena = &run->history.arena,
	    .notice = run_on_notice,
	    .arg = &test,
	    .lenient = test_weighs(options, FACT_VIOLATION) != WEIGHT_PROOF,
	    .choice = options->check.choice};
	loop_trace_to(test.loop, options->trace ? stdout : NULL);
	net_log(test.net, options->log_net_send, options->log_net_recv);
	if (run_open_store(&test)) {
		run_phases(&test);
		if (test.aside == NULL && !test.probing)
			run->net = *net_stats(test.net);
		if (test.aside == NULL) {
			run->hash = loop_hash(test.loop);
			run->work = run_work_so_far(&test);
		}
		run_judge(&test);
		progress_say(test.progress, "%s",
		    run->crashed       ? "crashed"
		    : run->signal != 0 ? "interrupted"
				       : "analysed");
		progress_stop(test.progress);
		jepsen_log_finish(test.log, run);
		test.log = NULL;
		generator_free(test.generator);
		run_finish_store(&test);
	}
	run->protocol.notice = NULL;
	clients_free(&test.clients);
	net_free(test.net);
	loop_free(test.loop);
	if (test.aside != NULL)
		run_free(test.aside);
	free(test.aside);
	trouble_check();
}

void
run_replace(struct run *run, const struct run *other)
{
	run_free(run);
	*run = *other;
	run->protocol.arena = run->facts.arena = &run->history.arena;
}

void
run_free(struct run *run)
{
	history_free(&run->history);
	first_error_free(&run->first_error);
	buffer_free(&run->report);
	buffer_free(&run->store_path);
	claims_free(&run->claims);
	remarks_free(&run->remarks);
	*run = (struct run){0};
}

int
run_exit_status(const struct run *run)
{
	if (run->signal != 0)
		return 128 + run->signal;
	return run->crashed && run->undecided == NULL ? EXIT_CRASH : verdict_exit_status(run->verdict);
}
