/* Records what the nodes do during a run: crashes, protocol violations, claims, logs and states. */
#include "run_internal.h"

#include <inttypes.h>
#include <string.h>

#include "harness/cluster/checked_node.h"
#include "harness/cluster/interrupt.h"
#include "harness/os/shortcuts.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/generator.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/workload/workload.h"
#include "progress.h"
#include "spectator.h"

/* How many violations of the protocol are announced at once. */
#define ANNOUNCED_MAX 3
/* After an early violation for which Maelstrom cuts a node off, it has so long to answer after all, or to exit. */
#define LAST_CHANCE_NS S_NS

int64_t
run_elapsed(const struct test *test)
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
	    .time = server != NULL ? run_elapsed(test) : 0,
	    .at_work = server != NULL && test->generator != NULL,
	    .remains = server != NULL ? server_remains(server, arena)
				      : (struct remains){.errors = "", .last_error = "", .advice = "", .handling = ""}};
	test->run->mishap.ending.is_error_in_c =
	    ending.kind == ENDING_SIGNALLED && checked_node_has_error(test->run->mishap.remains.errors);
}

void
run_give_up(struct test *test, const char *why)
{
	buffer_printf(&test->run->report, "%s\n", why);
	keep_mishap(test, (struct ending){.kind = ENDING_NO_NODE}, NULL, NULL, why);
	test->run->crashed = true;
}

void
run_end_early(struct test *test)
{
	test->ended = true;
	loop_stop(test->loop);
}

void
run_crash(struct test *test)
{
	test->run->crashed = true;
	run_end_early(test);
}

void
run_on_failed(void *arg, int node, const char *why)
{
	struct test *test = arg;
	struct server *server = cluster_server(test->cluster, node);

	if (test->run->flood != NULL)
		return;
	buffer_printf(&test->run->report, "node %s %s\n", test->options->cluster.nodes[node], why);
	if (server != NULL)
		server_tail(server, &test->run->report);
	keep_mishap(test, cluster_ending(test->cluster), test->options->cluster.nodes[node], server, why);
	run_crash(test);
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
	run_crash(test);
}

/* A workload that has broken down ends the run, and no result counts. An interrupt also stops its program. */
void
run_note_workload_failure(struct test *test)
{
	const char *failure = workload_failure(test->options->workload);
	struct run *run = test->run;

	if (failure == NULL || run->workload_failed || interrupt_signal() != 0)
		return;
	run_give_up(test, failure);
	test->ended = run->workload_failed = true;
}

static void
on_breach(void *arg, struct server *server, const struct breach *breach)
{
	struct test *test = arg;
	struct breach told = *breach;

	if (test->probing)
		return;
	if (test_conduct(test->options)->cuts_nodes_off && breach->cuts_off) {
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

/* The verdict is known, no finding can be more severe, and nothing works that the rest of the run could test. */
static void
give_up_on_operations(void *arg)
{
	struct test *test = arg;

	if (test->ended || generator_progress(test->generator)->ok > 0 ||
	    generator_progress(test->generator)->phase == PHASE_DONE)
		return;
	test->is_refuted = true;
	run_end_early(test);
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
void
run_on_notice(void *arg, struct protocol_entry *entry)
{
	struct test *test = arg;

	entry->time = test->generator != NULL ? run_elapsed(test) : -1;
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
 * Counts the late replies that a fault excuses. Maelstrom would ignore the node from here on, but few nodes can tell
 * that they were paused or killed.
 */
static bool
on_late(void *arg)
{
	struct test *test = arg;
	const bool has_stalled = test->options->cluster.node.races != RACES_NONE ||
				 (test->generator != NULL && generator_excuses(test->generator, EXCUSE_LATE_REPLY));

	test->run->late += has_stalled && test_conduct(test->options)->excuses_late;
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
	    .node = server_id(server), .incarnation = server_incarnation(server), .time = run_elapsed(test)};

	if (is_liar(test, server) || test_weighs(test->options, FACT_CLAIM) == WEIGHT_NONE || test->probing)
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
		run_end_early(test);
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
on_state(void *arg, struct server *server, const char *json, size_t length)
{
	struct test *test = arg;
	const struct test_options *o = test->options;
	const struct remark_origin at = now_at(test, server);
	const size_t before = test->states.bytes;
	struct state_text state;

	remarks_scan_state(&state, json, length);
	if (test->store != NULL || o->keeps_remarks)
		remarks_add_state(&test->run->remarks, at, &state);
	if (o->spectator != NULL)
		o->spectator->remark(o->spectator->arg, REMARK_STATE, at, json, length);
	state_log_state(&test->states, at, &state);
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
 * What the first silent node wrote may explain its silence, and then that of the others as well. A partition that lasts
 * (--core) can also keep a node from answering.
 */
void
run_report_silence(struct test *test)
{
	bool first = true;

	if (test_has_core(test->options) && test->run->touching[FAULT_PARTITION] > 0)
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

struct server_events
run_server_events(struct test *test)
{
	const struct test_options *o = test->options;

	return (struct server_events){.breach = on_breach,
	    .died = on_died,
	    .arg = test,
	    .late = on_late,
	    .reports_all_late = !test_conduct(o)->excuses_late,
	    .repeat_limit = run_repeat_limit,
	    .reply = on_reply,
	    .state = takes_remarks(test) ? on_state : NULL,
	    .skips_states = o->spectator != NULL ? &o->spectator->looks_away : NULL,
	    .mark = test->store != NULL ? on_mark : NULL,
	    .timer = o->spectator != NULL ? on_node_timer : NULL,
	    .print = on_print,
	    .claim = on_claim,
	    .leak = on_leak,
	    .aftermath = on_aftermath,
	    .delivers_unswapped = test_conduct(o)->delivers_unswapped,
	    .tolerates_races = test_conduct(o)->tolerates_bugs_in_c,
	    .keeps_surrogates = test_conduct(o)->keeps_surrogates};
}
