/* Observes a replay. It gives each stop of a thread to native.c, to probe.c or to the debugger. */
#include "source_replay.h"

#include <stdlib.h>
#include <unistd.h>

#include "common/checked/checked_journal.h"
#include "debugger_launch.h"
#include "harness/cluster/claims.h"
#include "harness/exit.h"
#include "harness/run/child/in_child.h"
#include "harness/run/judge/failure.h"
#include "harness/source/state/c_watch.h"
#include "harness/source/state/state_steps.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/shim/shim_host.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/vtime.h"
#include "native.h"
#include "node_limits.h"
#include "probe.h"

static struct source_replay *replay; /* the callbacks of an observer have no argument */

#if TRACER
static struct execution *x;
static int running;                    /* the node whose turn it is */
static struct machine *stuck;          /* it has received `unanswered`, and eddy has not looked at it yet */
static const struct machine *debugged; /* NULL: no debugger has taken over */
static int debugged_node;              /* linked nodes share a machine */
static struct debugger *debugger;      /* NULL also if that is pdb */

/* ---- the run ---------------------------------------------------------------------- */

static int
node_of(const struct machine *m)
{
	return trace_endpoint(x->trace, m->guest->server.id);
}

static void
note_waits(int64_t time_ns)
{
	const struct thread *t;

	if (stuck == NULL)
		return;
	for (struct strand *strand = x->strands; strand != NULL; strand = strand->next)
		if (strand->node == node_of(stuck) && !TAILQ_EMPTY(&stuck->threads))
			strand->wait = strand->stack;
	x->awaits_input = TAILQ_EMPTY(&stuck->threads); /* nothing is known of a process that has ended */
	TAILQ_FOREACH (t, &stuck->threads, link) {
		native_note_waits(x, t, node_of(stuck));
		x->awaits_input |= t->state == THREAD_HELD && t->hold.awaits_input;
	}
	x->waits_ns = time_ns;
	x->awaited = replay->unanswered;
	replay->unanswered = NULL;
	stuck = NULL;
}

static void
end_step(int node)
{
	c_watch_settle(x, node);
	state_steps_end(x, node);
}

static void
begin_step(int node, const struct state_inputs *inputs)
{
	if (x->nodes[node].turn.is_watched && x->detail == WATCH_ALL) {
		state_steps_begin(x, node, inputs);
		c_watch_begin(x, node);
	}
}

/* The steps of a process begin in on_turn(), since its threads may need several turns for one message. */
static void
begin_turn(int node, struct code_turn turn)
{
	const struct code_turn *last = &x->nodes[node].turn;

	turn.is_watched &= debugged == NULL;
	if (x->linked != NULL || !turn.is_watched || !last->is_watched || turn.is_start != last->is_start)
		end_step(node);
	execution_turn(x, running = node, turn);
	if (x->linked != NULL)
		begin_step(node, &(struct state_inputs){.messages = {turn.after}, .count = turn.after != NULL});
}

static _Noreturn void
finish(void)
{
	if (debugged == NULL) {
		if (replay->image != NULL && replay->image->language != NULL)
			x->lacks_debugger |= !debugger_launch_is_possible(replay->image->language->debugger);
		note_waits(replay->waits_ns);
		for (size_t node = 0; node < x->trace->endpoint_count; node++)
			end_step((int)node);
		replay->finish(replay);
		in_child_exit(0);
	}
	printf("eddy: the node has ended, and %s\n",
	    replay->difference == NULL ? "all messages so far matched the run" : "has diverged from the run");
	fflush(stdout);
	if (debugger != NULL)
		debugger_close(debugger);
	in_child_exit(0);
}

/* Returns whether the message is in the endless turn that has ended the run, behind the part that was watched. */
static bool
is_flood(const struct trace_message *m)
{
	return replay->follower.may_be_longer && x->nodes[m->src].turn.visits >= EXECUTION_TURN_VISITS &&
	       execution_sending(x, m) == NULL && m->sent_ns == x->trace->messages[x->trace->message_count - 1].sent_ns;
}

static void
note_difference(const struct news *news)
{
	if (replay->difference == NULL)
		replay->difference = arena_printf(&x->arena, "%s", news->text);
	replay->has_departed = news->kind == NEWS_DEPARTURE;
	if (replay->has_departed && debugged == NULL)
		finish();
	printf("eddy: this is no longer the stored run: %s\n", news->text);
	fflush(stdout);
}

static void
take_news(const struct news *news)
{
	switch (news->kind) {
	case NEWS_TURN:
		if (x->visit_count > EXECUTION_VISITS && debugged == NULL) {
			replay->obstacle = "the program runs too many lines for eddy to watch";
			finish();
		}
		if (news->turn.time_ns > replay->waits_ns)
			note_waits(replay->waits_ns);
		begin_turn(news->node, news->turn);
		break;
	case NEWS_DONE:
		end_step(news->node);
		x->nodes[news->node].turn.is_watched = false;
		break;
	case NEWS_SENT:
		execution_sent(x, news->message, news->content);
		if (debugged == NULL && is_flood(news->message))
			finish();
		break;
	case NEWS_DIFFERENCE:
	case NEWS_DEPARTURE:
		note_difference(news);
		break;
	case NEWS_END:
		finish();
	}
}

static void
simulate(void)
{
	char failure[FAILURE_MAX];
	struct run run;

	if (x->linked != NULL)
		checked_journal_begin_json();
	run_test(&run, &replay->test);
	failure_of_run(failure, &run);
	follower_end(&replay->follower, failure);
}

/* ---- the observer ----------------------------------------------------------------- */

/* eddy reads the files that a program names. It must not do that for one with fewer rights. */
static void
on_executed(struct thread *t)
{
	struct image *image;
	struct stat process;

	if (stat(arena_printf(&x->arena, "/proc/%d", t->tid), &process) == 0 && process.st_uid != geteuid()) {
		replay->obstacle = "the program runs as another user";
		finish();
	}
	probe_forget(x, t);
	if ((image = native_begin(x, t)) == NULL)
		return;
	if (x->detail == WATCH_ALL)
		c_watch_executed(image, t);
	if (image->language != NULL && image->language->interpreter != NULL)
		probe_load(t, image->language);
	else if (replay->image == NULL || image->count > 0)
		replay->image = image;
	if (image->language != NULL && image->language->strand_word != NULL)
		x->strand_word = image->language->strand_word;
}

static void
on_turn(struct machine *m)
{
	if (node_of(m) >= 0) {
		const struct state_inputs inputs = state_inputs_of_turn(x, running = node_of(m), m);

		if (!inputs.goes_on || !state_steps_is_open(x, running)) {
			end_step(running);
			begin_step(running, &inputs);
		}
	}
	if (replay->unanswered != NULL && x->nodes[running].turn.after == replay->unanswered)
		stuck = m;
}

static void
on_ending(struct machine *m)
{
	if (m == debugged)
		finish();
	if (m == stuck)
		note_waits(loop_now(m->guest->server.loop) - replay->follower.origin_ns);
	if (node_of(m) < 0)
		return;
	end_step(node_of(m));
	state_steps_kill(x, node_of(m));
	c_watch_forget(x, node_of(m));
	execution_kill(x, node_of(m));
}

static void
hide(const struct thread *t, uint64_t address, void *code, size_t length)
{
	native_hide(x, t, address, code, length);
}

/* eddy's own runtime writes many messages at once, so native.c has noted them before. */
static void
note_output(const struct thread *t)
{
	struct image *image = native_image(x, t);
	struct pieces pieces;
	size_t length = 0;
	char *bytes;

	if (!transfer_pieces(t, &pieces) || pieces.length > NODE_LINE_MAX)
		return;
	bytes = memory_alloc(pieces.length + 1);
	for (size_t i = 0; i < pieces.count && pieces.items[i].length <= pieces.length - length;
	     length += pieces.items[i++].length)
		thread_read(t, pieces.items[i].address, bytes + length, pieces.items[i].length);
	bytes[length] = '\0';
	if ((int)t->args[0] == STDOUT_FILENO) {
		probe_print(x, t, bytes, length);
		if (image != NULL && !image->uses_runtime)
			native_print(image, t, running, bytes, length);
	} else if (x->linked == NULL && claims_find_claim(bytes, length) != NULL) {
		probe_claim(x, t, bytes);
		if (image != NULL)
			native_claim(image, t, running, bytes);
	}
	free(bytes);
}

static void
open_debugger(struct thread *t)
{
	const struct image *image = native_image(x, t);

	debugged = t->machine;
	debugged_node = running;
	x->nodes[running].turn.is_watched = false;
	if (image != NULL) {
		native_end(x, t);
		debugger = debugger_open(image->language->debugger, t, replay->port);
	} else if (replay->port == 0) {
		thread_answer(t, 1);
	} else {
		fprintf(stderr, "eddy debug: pdb has no port: leave out --port, and use the editor's terminal\n");
		in_child_exit(EXIT_ARGUMENTS);
	}
}

static bool
is_exit(const struct thread *t, int stop)
{
	return stop == STOP_EXIT && t->call == SYS_exit_group;
}

static int
resume(struct thread *t, int request, int signal)
{
	for (;; signal = 0) {
		int stop;

		if (debugged == NULL && x->visit_count > replay->stop)
			open_debugger(t);
		native_prepare(x, t, running);
		c_watch_resume(x, t, running);
		probe_prepare(x, t, running);
		stop = debugger != NULL && running == debugged_node ? debugger_resume(debugger, t, request, signal)
								    : shim_resume(t, request, signal);
		if (stop == STOP_CALL && probe_is_calling(t)) {
			probe_serve(x, t, running, t->machine == debugged);
		} else if (stop != SIGTRAP || !native_trapped(x, t, running)) {
			if (stop == STOP_CALL && (t->call == SYS_write || t->call == SYS_writev) &&
			    ((int)t->args[0] == STDOUT_FILENO || (int)t->args[0] == STDERR_FILENO) &&
			    x->nodes[running].turn.is_watched)
				note_output(t);
			if (debugged == NULL && (is_exit(t, stop) || debugger_is_crash(t, stop)))
				native_note_end(x, t, running, is_exit(t, stop));
			return stop;
		}
	}
}

static _Noreturn void
observe(void)
{
	static const struct observer watching = {
	    .executed = on_executed, .turn = on_turn, .resume = resume, .hide = hide, .ending = on_ending};
	struct test_options *test = &replay->test;

	x = &replay->execution;
	x->is_stand_in = replay->is_stand_in;
	x->detail = replay->detail;
	x->needs_lines = replay->unanswered != NULL;
	observer = &watching;
	replay->follower.tell = take_news;
	test->onlooker = (struct net_onlooker){.see = follower_see, .arg = &replay->follower};
	test_silence(test, TEST_NEEDS_VERDICT);
	test->messages = test->journal = NULL;
	if (test->cluster.node.program != NULL)
		linked_run(replay, simulate);
	else
		simulate();
	finish();
}
#endif

void
source_replay_run(struct source_replay *r)
{
	replay = r;
	execution_begin(&r->execution, r->follower.trace);
#if TRACER
	if (r->test.cluster.node.program != NULL || vtime_can_trace(&(struct buffer){0}))
		observe();
#endif
	r->obstacle = "this system does not let eddy trace programs";
	r->finish(r);
	in_child_exit(0);
}
