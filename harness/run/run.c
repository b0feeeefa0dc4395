/*
 * Runs one test. Each phase starts the next by a callback from the loop.
 * Whatever ends the run early (a node that dies, a failed set-up, a signal)
 * records why and stops the loop; the clean-up is the same in all cases.
 */
#include "run.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/exit.h"
#include "harness/os/shortcuts.h"
#include "harness/run/judge/judge.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "budget.h"
#include "controlled_scheduler.h"
#include "harness/cluster/checked_node.h"
#include "harness/cluster/cluster.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/crash.h"
#include "harness/cluster/process/placement.h"
#include "harness/cluster/process/program_file.h"
#include "harness/cluster/watchdog.h"
#include "harness/explain/silence.h"
#include "harness/explain/single_words.h"
#include "harness/os/trouble.h"
#include "harness/os/workdir.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/generator.h"
#include "harness/run/judge/budgets.h"
#include "harness/run/judge/failure.h"
#include "harness/run/judge/flood_result.h"
#include "harness/run/judge/inspection.h"
#include "harness/run/judge/no_reply.h"
#include "harness/run/judge/proof.h"
#include "harness/run/judge/reminders.h"
#include "harness/run/judge/retries.h"
#include "harness/run/judge/storm_probe.h"
#include "harness/run/judge/storm_result.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/store/state_log.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "judged_messages.h"
#include "memory.h"
#include "node_data.h"
#include "progress.h"
#include "rehearsal.h"
#include "spectator.h"

/* How many violations of the protocol are announced at once. */
#define ANNOUNCED_MAX 3
/* After an early violation for which Maelstrom cuts a node off, it has so long to answer after all, or to exit. */
#define LAST_CHANCE_NS S_NS
/* In Maelstrom's way a run goes on after a storm has been proved, but only for so many messages. */
#define STORM_MESSAGES 20000
/* A stall of the machine may explain a lack of progress if it is as long as the shortest time-out of a client. */
#define EXCUSING_STALL_MS 1000

struct test {
	struct run *run;
	const struct test_options *options;
	struct loop *loop;
	struct net *net;
	struct store *store;
	struct cluster *cluster;
	struct generator *generator;
	struct progress *progress;
	struct jepsen_log *log;      /* only of a run that is stored */
	struct placement *placement; /* for processes, once they are set up */
	struct stall_meter meter;    /* only in real time */
	struct clients clients;
	struct state_log states;
	struct cluster_options cluster_options;
	struct inspection inspection;
	struct reminders reminders;
	struct retries retries;
	struct judged_messages messages;
	size_t restarts, faults_counted; /* see work_so_far() */
	struct run *aside;     /* gets what happens in an inspection that is off the record; NULL: there is none */
	const char *why_cut;   /* how a budget has cut it short */
	const char *warning;   /* of a storm in real time, or a crash off the record; NULL: there is none */
	const char *full_disk; /* see find_full_disk(); it is looked for before the files of the nodes are removed */
	uint64_t storm_limit;  /* the messages at which a storm cuts the run short; 0: there is no storm */
	bool ended;            /* early: by a crash, a broken claim, a storm, a budget or a signal */
	bool is_refuted;       /* give_up_on_operations() has ended the run */
	bool probing;          /* the history is complete, and storm_probe() is at work */
	bool abandoned;        /* by the scheduler or the spectator: there is no verdict */
};

/* ---- failures ------------------------------------------------------------------- */

/* Times count from the moment when operations begin, as in the history. */
static int64_t
elapsed(const struct test *test)
{
	return test->generator != NULL ? loop_now(test->loop) - generator_progress(test->generator)->started : 0;
}

/* Keeps the first mishap of the run. `node` and `server` may be NULL. */
static void
keep_mishap(struct test *test, struct ending ending, const char *node, const struct server *server, const char *how)
{
	struct arena *arena = &test->run->history.arena;
	enum ending_kind before = test->run->mishap.ending.kind;

	if (before != ENDING_NONE && (before != ENDING_SILENT || ending.kind == ENDING_SILENT))
		return;
	test->run->mishap = (struct mishap){.ending = ending,
	    .node = node != NULL ? arena_printf(arena, "%s", node) : NULL,
	    .how = arena_printf(arena, "%s", how),
	    .time = server != NULL ? elapsed(test) : 0,
	    .at_work = server != NULL && test->generator != NULL,
	    .remains = server != NULL ? server_remains(server, arena)
				      : (struct remains){.errors = "", .last_error = "", .advice = "", .handling = ""}};
	test->run->mishap.ending.is_error_in_c =
	    ending.kind == ENDING_SIGNALLED && checked_node_has_error(test->run->mishap.remains.errors);
}

/* Notes that the test itself cannot go on. */
static void
give_up(struct test *test, const char *why)
{
	buffer_printf(&test->run->report, "%s\n", why);
	keep_mishap(test, (struct ending){.kind = ENDING_NO_NODE}, NULL, NULL, why);
	test->run->crashed = true;
}

static void
end_early(struct test *test)
{
	test->ended = true;
	loop_stop(test->loop);
}

static void
crash(struct test *test)
{
	test->run->crashed = true;
	end_early(test);
}

static void
on_failed(void *arg, int node, const char *why)
{
	struct test *test = arg;
	struct server *server = cluster_server(test->cluster, node);

	if (test->run->flood != NULL)
		return;
	buffer_printf(&test->run->report, "node %s %s\n", test->options->cluster.nodes[node], why);
	if (server != NULL)
		server_tail(server, &test->run->report);
	keep_mishap(test, cluster_ending(test->cluster), test->options->cluster.nodes[node], server, why);
	crash(test);
}

static void
on_died(void *arg, struct server *server, const char *how)
{
	struct test *test = arg;

	if (test->probing || test->run->flood != NULL)
		return;
	buffer_printf(&test->run->report, "node %s ended before the test did: %s\n", server_id(server), how);
	server_tail(server, &test->run->report);
	keep_mishap(test, server_ending(server), server_id(server), server, how);
	crash(test);
}

/* A workload that has broken down ends the run, and no result counts. An interrupt also stops its program. */
static void
note_workload_failure(struct test *test)
{
	const char *failure = workload_failure(test->options->workload);
	struct run *run = test->run;

	if (failure == NULL || run->workload_failed || interrupt_signal() != 0)
		return;
	give_up(test, failure);
	test->ended = run->workload_failed = true;
	run->results = NULL;
}

static void
on_breach(void *arg, struct server *server, const struct breach *breach)
{
	struct test *test = arg;
	struct breach told = *breach;

	if (test->probing)
		return;
	if (test->options->as_maelstrom && breach->cuts_off) {
		server_cut_off(server);
		told.cause = arena_printf(&test->run->history.arena,
		    "%s. From here on its messages are ignored, as in Maelstrom", breach->cause);
	}
	protocol_add(&test->run->protocol, server_id(server), &told);
}

static void
on_aftermath(void *arg, const char *text)
{
	const struct test *test = arg;

	if (test->generator != NULL)
		generator_note_aftermath(test->generator, text);
}

static void
on_leak(void *arg, const struct server *server, enum leak_kind kind, const char *path)
{
	struct run *run = ((struct test *)arg)->run;
	struct breach warning = {.rule = "leak", .line = "", .warning = true};

	if (run->leak != NULL)
		return;
	warning.cause = arena_printf(&run->history.arena,
	    kind == LEAK_FROM_REAL_RUN
		? "reads %s, which the real run wrote: move that file away, or keep data under a relative path"
		: "reads and writes %s, which is left from before this run: keep data under a relative path",
	    path);
	run->leak =
	    arena_printf(&run->history.arena, "data leaks between runs: %s %s", server_id(server), warning.cause);
	protocol_add(&run->protocol, server_id(server), &warning);
}

/* A run that began with the data of another may fail for that alone, so its failure does not count. */
static void
note_leak(struct run *run)
{
	if (run->leak == NULL || run->signal != 0 || run->cut != CUT_NONE || run_exit_status(run) == 0)
		return;
	buffer_printf(&run->report, "%s\nthe run has failed, but that may be the only reason\n", run->leak);
	run->crashed = true;
	run->results = NULL;
}

/* Returns the directory in which the nodes keep their files if its disk is full, and otherwise NULL. */
static const char *
find_full_disk(const struct node_options *node)
{
	const char *directory = server_is_traced(node) || node->directory != NULL ? workdir_parent() : NODE_DIRECTORY;

	if (node->program != NULL || node->no_files)
		return NULL;
	return trouble_disk_is_full(directory) ? directory : NULL;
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

/* The verdict is known, no finding can be more severe, and nothing works that the rest of the run could test. */
static void
give_up_on_operations(void *arg)
{
	struct test *test = arg;

	if (test->ended || generator_progress(test->generator)->ok > 0 ||
	    generator_progress(test->generator)->phase == PHASE_DONE)
		return;
	test->is_refuted = true;
	end_early(test);
}

static void
consider_giving_up(struct test *test, const struct protocol_entry *entry)
{
	if (entry->cuts_off && !entry->warning && strcmp(entry->rule, "late-reply") != 0 &&
	    test->options->spectator == NULL && test->generator != NULL &&
	    generator_progress(test->generator)->ok == 0 && shortcuts_are_allowed())
		loop_after(test->loop, LAST_CHANCE_NS, give_up_on_operations, test);
}

/* Announces a violation at once, since the run may take long. The report has all of them. */
static void
on_notice(void *arg, struct protocol_entry *entry)
{
	struct test *test = arg;

	entry->time = test->generator != NULL ? elapsed(test) : -1;
	jepsen_log_mistake(test->log, entry);
	if (test->run->protocol.entry_count <= ANNOUNCED_MAX)
		progress_say(test->progress, "%s: %s %s", entry->warning ? "warning" : "protocol error", entry->node,
		    entry->cause);
	consider_giving_up(test, entry);
}

static void
on_reply(void *arg, const char *client, const char *body, size_t length)
{
	struct test *test = arg;

	if (test->aside == NULL && !test->probing)
		clients_note_reply(&test->clients, client, body, length);
}

/*
 * Returns when a fault first had an effect, or INT64_MAX. A partition has none until it drops a message. A scheduler
 * may delay any message.
 */
static int64_t
first_fault(const struct test *test)
{
	const unsigned dropping = FAULT_BIT(FAULT_PARTITION) | FAULT_BIT(FAULT_LOSS) | FAULT_BIT(FAULT_DROP);
	const struct fault_list *done = &generator_nemesis(test->generator)->done;
	const struct net_stats *stats = net_stats(test->net);
	int64_t first = stats->dropped > 0 ? stats->first_drop_ns - test->run->remarks.origin : INT64_MAX;

	for (size_t i = 0; i < done->count; i++)
		if (fault_event_hits(&done->events[i]) && (FAULT_BIT(done->events[i].kind) & dropping) == 0)
			first = MIN(first, done->events[i].time);
	return test->options->scheduler != NULL ? 0 : first;
}

/*
 * Counts the late replies that a fault excuses. Maelstrom would ignore the node from here on, but few nodes can tell
 * that they were paused or killed.
 */
static bool
on_late(void *arg)
{
	struct test *test = arg;
	const struct fault_list *done = test->generator != NULL ? &generator_nemesis(test->generator)->done : NULL;
	bool has_stalled = test->options->cluster.node.races != RACES_NONE;

	for (size_t i = 0; done != NULL && !has_stalled && i < done->count; i++)
		has_stalled = faults[done->events[i].kind].stalls && fault_event_hits(&done->events[i]);
	test->run->late += has_stalled && !test->options->as_maelstrom;
	return has_stalled;
}

static bool
is_liar(const struct test *test, const struct server *server)
{
	for (int i = 0; test->generator != NULL && i < test->options->cluster.node_count; i++)
		if (generator_nemesis(test->generator)->liars[i] && cluster_server(test->cluster, i) == server)
			return true;
	return false;
}

static struct remark_origin
now_at(const struct test *test, const struct server *server)
{
	return (struct remark_origin){
	    .node = server_id(server), .time = loop_now(test->loop), .place = net_message_log_lines(test->net)};
}

static void
keep_remark(struct test *test, enum remark_kind kind, const struct server *server, const char *text, size_t length)
{
	const struct test_options *o = test->options;

	if (test->store != NULL || o->keeps_remarks || (o->messages != NULL && kind == REMARK_PRINT))
		remarks_add(&test->run->remarks, kind, now_at(test, server), text, length);
	if (o->spectator != NULL)
		o->spectator->remark(o->spectator->arg, kind, now_at(test, server), text, length);
}

/* A liar believes what it has sent, which is not what the others got. */
static void
on_claim(void *arg, struct server *server, const char *text, size_t length)
{
	struct test *test = arg;
	const struct claimant by = {
	    .node = server_id(server), .incarnation = server_incarnation(server), .time = elapsed(test)};

	if (is_liar(test, server) || test->options->as_maelstrom || test->probing)
		return;
	loop_trace(test->loop, "claim   %s  %.*s", server_id(server), (int)length, text);
	keep_remark(test, REMARK_CLAIM, server, text, length);
	switch (claims_take(&test->run->claims, by, text, length)) {
	case CLAIM_TAKEN:
		return;
	case CLAIM_MALFORMED:
		on_breach(test, server,
		    &(struct breach){.rule = "claim",
			.cause = claims_advice(text, length),
			.line = text,
			.length = length,
			.warning = true});
		return;
	case CLAIM_BROKEN:
		end_early(test);
	}
}

static bool
takes_remarks(const struct test *test)
{
	return test->store != NULL || test->options->keeps_remarks || test->options->spectator != NULL;
}

static void
on_print(void *arg, struct server *server, const char *line, size_t length)
{
	struct test *test = arg;

	node_warnings_take(&test->run->warnings, &test->run->history.arena, server_id(server), line, length);
	first_error_take(&test->run->first_error, server_id(server), line, length);
	if (!takes_remarks(test))
		return;
	keep_remark(test, REMARK_PRINT, server, line, length);
	if (test->options->cluster.node.log_stderr)
		jepsen_log_stderr(test->log, server_id(server), line, length);
}

static void
on_message_shown(void *arg, const char *line, size_t length)
{
	jepsen_log_message(((struct test *)arg)->log, line, length);
}

static void
on_state(void *arg, struct server *server, const char *json, size_t length)
{
	struct test *test = arg;
	const size_t before = test->states.bytes;

	keep_remark(test, REMARK_STATE, server, json, length);
	state_log_state(&test->states, now_at(test, server), json, length);
	test->states.is_cut = !net_stores(test->net, test->states.bytes - before);
}

static void
on_mark(void *arg, struct server *server, enum server_mark mark)
{
	struct test *test = arg;

	state_log_mark(&test->states, now_at(test, server), mark);
}

static void
on_node_timer(void *arg, const struct server *server, int64_t due)
{
	const struct test *test = arg;
	const struct spectator *spectator = test->options->spectator;

	spectator->timer(spectator->arg, server_id(server), loop_now(test->loop), due);
}

/*
 * Reports nodes that never answered a client although no fault stopped them. What the first one wrote may explain it,
 * and then the others as well. A partition that lasts (--core) can also keep a node from answering.
 */
static void
report_silence(struct test *test)
{
	bool first = true;

	if (test_has_core(test->options) && (test->options->nemesis.faults & FAULT_BIT(FAULT_PARTITION)) != 0)
		return;
	for (int i = 0; test->generator != NULL && !test->ended && i < test->options->cluster.node_count; i++) {
		struct generator_answers answers = generator_answers(test->generator, i);

		if (answers.answered > 0 || answers.unanswered == 0 || cluster_was_stopped(test->cluster, i))
			continue;
		buffer_printf(&test->run->report, "node %s answered no client (unanswered: %" PRIu64 ")\n",
		    test->options->cluster.nodes[i], answers.unanswered);
		if (first)
			server_tail(cluster_server(test->cluster, i), &test->run->report);
		keep_mishap(test, (struct ending){.kind = ENDING_SILENT, .number = (int)answers.unanswered},
		    test->options->cluster.nodes[i], cluster_server(test->cluster, i), "");
		first = false;
	}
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
log_path(void *arg, const char *node, struct buffer *path)
{
	store_node_log(((struct test *)arg)->store, node, path);
}

static void
files_path(void *arg, const char *node, struct buffer *path)
{
	buffer_printf(path, "%s/node-files/%s", store_path(((struct test *)arg)->store), node);
}

/* ---- storms and budgets ------------------------------------------------------------ */

static int64_t
fault_free_for(void *arg)
{
	const struct test *test = arg;

	return test->generator != NULL ? nemesis_fault_free_for(generator_nemesis(test->generator), elapsed(test)) : 0;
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
	if (!test->options->as_maelstrom)
		end_early(test);
}

/* What happens after the last operation is no part of the test, and is not counted or logged. */
static void
probe_for_storm(struct test *test)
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
static double
work_so_far(struct test *test)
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

static uint64_t
repeat_limit(void *arg, uint64_t usual)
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
		buffer_append_string(&text, ". A higher --message-limit gives it more room");
	test->why_cut = arena_copy(&test->run->history.arena, text.bytes, text.length);
	test->run->cut = cut;
	buffer_free(&text);
	end_early(test);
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

	test->run->flood = flood_result(&test->run->history.arena, flood, loop_now(test->loop) - elapsed(test));
	net_message_log(test->net, NULL);
	if (!test->ended && !test->probing)
		cut_short(test, CUT_MESSAGES);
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

static void
on_poll(void *arg)
{
	struct test *test = arg;

	if (interrupt_of_run() != 0 || test->run->flood != NULL)
		end_early(test);
	else if (net_stats(test->net)->all.received >= message_limit(test))
		cut_short(test, CUT_MESSAGES);
	else if (budget_time_left() < 0)
		cut_short(test, CUT_TIME);
	else if (test->options->work_limit > 0 && work_so_far(test) > test->options->work_limit)
		cut_short(test, CUT_WORK);
	progress_show(test->progress);
}

/* ---- phases ---------------------------------------------------------------------- */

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
		give_up(test, why);
		crash(test);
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

/* Runs the loop; in a simulation under the watchdog. */
static void
run_loop(struct test *test)
{
	struct buffer again = {0}, sanitized = {0};

	if (!loop_is_virtual(test->loop)) {
		loop_run(test->loop);
		return;
	}
	advise(test->options, &again, &sanitized);
	loop_poll(test->loop, on_poll, test);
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

/* Judges the test itself, unless that has been done. */
static void
check_test(struct test *test)
{
	struct run *run = test->run;
	struct trace trace = {0};
	bool has_trace;

	if (run->results != NULL)
		return;
	has_trace = test->options->workload->checker.needs_messages && judged_messages_read(&test->messages, &trace);
	run->final_from = generator_progress(test->generator)->final_from;
	run->first_fault_ns = first_fault(test);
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

/* Returns whether the inspection has questions. These depend on the verdict, so the test is judged then. */
static bool
prepare_inspection(struct test *test)
{
	if (test->generator == NULL || test->ended || test->probing || interrupt_of_run() != 0 ||
	    test_refusal(test->options) != NULL || !inspection_prepare(&test->inspection, test->generator, false))
		return false;
	test->run->net = *net_stats(test->net);
	check_test(test);
	return !judge_has_failure(test->run) || (workload_has_final(test->options->workload) &&
						    inspection_prepare(&test->inspection, test->generator, true));
}

static void
inspect_strictly(struct test *test)
{
	if (!judging_is_strict(&test->options->check) || !prepare_inspection(test) || judge_has_failure(test->run))
		return;
	inspection_begin(&test->inspection, test->generator, &test->run->history);
	run_loop(test);
}

/* Returns whether eddy may send requests of its own, to learn whether the nodes still serve. */
static bool
may_ask_again(const struct test *test)
{
	return judging_is_strict(&test->options->check) && test->generator != NULL && !test->ended &&
	       !test->abandoned && interrupt_of_run() == 0 && test_refusal(test->options) == NULL;
}

/* The figures of the test leave out what follows. */
static void
check_test_early(struct test *test)
{
	if (test->run->results == NULL)
		test->run->net = *net_stats(test->net);
	check_test(test);
}

static void
await_replies(struct test *test)
{
	struct run *run = test->run;

	if (!may_ask_again(test) || !silence_has_timeouts(&run->history) ||
	    !no_reply_may_prove(test->options, &run->history, first_fault(test)))
		return;
	check_test_early(test);
	if ((!judge_has_failure(run) || test->options->check.choice.fail_on != NULL) &&
	    reminders_begin(&test->reminders, &test->clients, test->generator, run, test->options))
		run_loop(test);
}

static void
retry_refusals(struct test *test)
{
	struct run *run = test->run;
	struct refusal_series *series;

	if (!may_ask_again(test) || test->options->as_maelstrom || first_fault(test) != INT64_MAX)
		return;
	run->final_from = generator_progress(test->generator)->final_from;
	run->first_fault_ns = INT64_MAX;
	series = judge_refusal_series(run, test->options);
	if (series->count == 0)
		return;
	check_test_early(test);
	if (judge_has_failure(run) || judge_never_succeeds(run, test->options))
		return;
	retries_begin(&test->retries, &test->clients, test->generator, run, test->options, series);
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
static void
inspect_off_record(struct test *test)
{
	struct run *run = test->run, *aside;

	if (test->options->only_decides || test->inspection.outcome != INSPECTION_NONE || !prepare_inspection(test))
		return;
	run->hash = loop_hash(test->loop);
	run->work = work_so_far(test);
	test->run = test->aside = aside = memory_zero(sizeof(*aside));
	for (size_t i = 0; i < run->history.count; i++)
		history_append(&aside->history, &run->history.ops[i]);
	aside->protocol.arena = &aside->history.arena;
	test->clients.protocol = &aside->protocol;
	net_message_log(test->net, NULL);
	test->states.file = NULL;
	net_log(test->net, false, false);
	loop_trace_to(test->loop, NULL);
	inspection_begin(&test->inspection, test->generator, &aside->history);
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

static void
run_phases(struct test *test)
{
	const struct test_options *o = test->options;
	struct cluster_setup setup = {0};
	const struct cluster_events events = {
	    .ready = on_ready,
	    .failed = on_failed,
	    .log_path = test->store != NULL ? log_path : NULL,
	    .files_path = test->store != NULL ? files_path : NULL,
	    .arg = test,
	    .server = {.breach = on_breach,
		.died = on_died,
		.arg = test,
		.late = on_late,
		.reports_all_late = o->as_maelstrom,
		.repeat_limit = repeat_limit,
		.reply = on_reply,
		.state = takes_remarks(test) ? on_state : NULL,
		.skips_states = o->spectator != NULL ? &o->spectator->looks_away : NULL,
		.mark = test->store != NULL ? on_mark : NULL,
		.timer = o->spectator != NULL ? on_node_timer : NULL,
		.print = on_print,
		.claim = on_claim,
		.leak = on_leak,
		.aftermath = on_aftermath,
		.tolerates_races = o->as_maelstrom,
		.keeps_surrogates = !o->as_maelstrom},
	};
	bool real = !loop_is_virtual(test->loop);

	if (real)
		interrupt_begin(test->loop);
	else
		interrupt_catch(true);
	test->progress = progress_start(test->loop, test->net, o);
	announce_run(test);
	if (o->scheduler == NULL)
		storm_watch(test->net, o->cluster.node_count, &(struct storm_events){fault_free_for, on_storm, test});
	flood_watch(test->net, o->cluster.node_count, &(struct flood_events){flood_limits, on_flood, test});
	prepare_cluster(test, &setup);
	if (real) {
		test->cluster_options.node.directory = node_data_begin(test->run, &o->cluster);
		machine_stalls_begin(&test->meter, test->loop);
	}
	test->cluster =
	    cluster_start(&test->clients, &test->cluster_options, &setup, o->seed, &test->run->history.arena, &events);
	run_loop(test);
	note_service_request(test);
	node_data_note_kills(test->run, test->cluster, &o->cluster);
	inspect_strictly(test);
	await_replies(test);
	retry_refusals(test);
	placement_end(test->placement);
	test->run->duration_ns = loop_now(test->loop);
	test->run->net = *net_stats(test->net);
	if (real) {
		test->run->stalls = machine_stalls_end(&test->meter);
		probe_for_storm(test);
	}
	storm_end(test->net);
	if (o->budgets != NULL)
		test->run->disks = cluster_disk_use(test->cluster);
	test->run->threaded = has_threads(test);
	test->run->raced = o->cluster.node.races != RACES_NONE;
	note_workload_failure(test);
	report_silence(test);
	if (test->generator != NULL) {
		keep_faults(test);
		count_left(test);
		test->run->final_from = generator_progress(test->generator)->final_from;
	}
	if (o->cluster.node.checked && !real)
		end_checked_nodes(test);
	else
		inspect_off_record(test);
	test->full_disk = find_full_disk(&test->cluster_options.node);
	cluster_stop(test->cluster);
	reminders_end(&test->reminders);
	retries_end(&test->retries);
	if (test->cluster_options.node.directory != NULL)
		workdir_remove(test->cluster_options.node.directory);
	jepsen_log_teardown(test->log);
	if (real)
		interrupt_end(test->loop);
	else
		interrupt_catch(false);
	note_interrupt(test, interrupt_of_run());
}

static const struct value *
result_of_cut(const struct test *test)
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

static void
judge(struct test *test)
{
	struct run *run = test->run;

	if (test->ended || run->crashed || run->signal != 0) { /* perhaps in the inspection, after check_test() */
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
		judge_ended(run, "budget", result_of_cut(test));
		judge_note_storm(run);
	} else if (!test->abandoned) {
		progress_checking(test->progress);
		check_test(test);
		judge_further(run, test->options, &test->inspection, &test->reminders, test->retries.proof);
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

/* ---- beginning and end ---------------------------------------------------------------- */

/* The store's functions leave errno as it was at their failure. */
static void
lose_store(struct test *test, const char *why)
{
	if (!test->options->store_is_optional && !trouble_is_excused(errno))
		trouble_note(0, "%s", why);
	give_up(test, why);
}

static bool
open_store(struct test *test)
{
	struct buffer error = {0};

	if (test->options->store == NULL || test->options->results_only) {
		net_message_log(test->net, judged_messages_unstored(&test->messages, test->options));
		return true;
	}
	test->store = store_open(test->options, &error);
	if (test->store == NULL) {
		lose_store(test, buffer_string(&error));
	} else {
		buffer_append_string(&test->run->store_path, store_path(test->store));
		net_message_log(test->net, store_messages(test->store));
		if (!judged_messages_stored(&test->messages, test->options, test->store))
			net_end_log_at_flood(test->net);
		test->states.file = store_states(test->store);
		test->states.simulated = loop_is_virtual(test->loop);
		test->log = jepsen_log_start(test->loop, test->options, &test->run->history,
		    store_jepsen_log(test->store), store_history_txt(test->store));
		if (jepsen_log_is_shown(test->options))
			net_log_to(test->net, on_message_shown, test);
	}
	buffer_free(&error);
	return test->store != NULL;
}

static void
finish_store(struct test *test)
{
	struct buffer error = {0};

	net_message_log(test->net, NULL);
	judged_messages_free(&test->messages);
	state_log_free(&test->states);
	if (test->options->store == NULL)
		return;
	if (test->options->results_only)
		test->store = store_open(test->options, &error);
	if (test->store == NULL || !store_finish(test->store, test->run, &error))
		lose_store(test, buffer_string(&error));
	else if (test->options->cluster.node.program != NULL && run_exit_status(test->run) == 0)
		store_distrust(test->store);
	buffer_free(&error);
	store_close(test->store);
}

void
run_test(struct run *run, const struct test_options *options)
{
	struct test test = {.run = run, .options = options};

	*run = (struct run){.history.journal = options->journal};
	history_reserve(&run->history);
	test.loop = loop_new(server_is_simulated(&options->cluster.node) ? CLOCK_VIRTUAL : CLOCK_WALL);
	test.net = net_new(test.loop, &options->latency, options->seed);
	net_look_on(test.net, options->onlooker);
	if (loop_is_virtual(test.loop) && options->scheduler == NULL)
		net_transit(test.net, options->transit_us);
	if (options->ordered_links)
		net_order_links(test.net, options->link_trial);
	if (options->maelstrom_queue || options->as_maelstrom)
		net_keep_for_down_nodes(test.net);
	test.clients = (struct clients){
	    .loop = test.loop, .net = test.net, .protocol = &run->protocol, .late = &run->history.arena};
	if (options->workload->client.replies_grow)
		test.clients.replies.arena = &run->history.arena;
	run->protocol = (struct protocol){.arena = &run->history.arena,
	    .notice = on_notice,
	    .arg = &test,
	    .lenient = options->as_maelstrom,
	    .choice = options->check.choice};
	loop_trace_to(test.loop, options->trace ? stdout : NULL);
	net_log(test.net, options->log_net_send, options->log_net_recv);
	if (open_store(&test)) {
		run_phases(&test);
		if (test.aside == NULL && !test.probing)
			run->net = *net_stats(test.net);
		if (test.aside == NULL) {
			run->hash = loop_hash(test.loop);
			run->work = work_so_far(&test);
		}
		judge(&test);
		inspection_free(&test.inspection);
		note_workload_failure(&test);
		note_leak(run);
		note_lack_of_room(&test);
		note_stalls(run, options);
		note_limits(run, options);
		note_missed_fault(run, options);
		progress_say(test.progress, "%s",
		    run->crashed       ? "crashed"
		    : run->signal != 0 ? "interrupted"
				       : "analysed");
		progress_stop(test.progress);
		jepsen_log_finish(test.log, run);
		test.log = NULL;
		generator_free(test.generator);
		finish_store(&test);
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
	run->protocol.arena = &run->history.arena;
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
