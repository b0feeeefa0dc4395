/* Maelstrom notices a crash only at the end. So this shows where the node fell silent, and blames no message. */
#include "maelstrom_report.h"

#include <errno.h>
#include <stdlib.h>

#include "finding_crash.h"
#include "harness/cluster/bad_line.h"
#include "harness/explain/finding_run.h"
#include "harness/run/judge/no_reply.h"
#include "harness/run/node_data.h"
#include "harness/run/workload/workload.h"
#include "harness/screen/next_command.h"
#include "harness/value/sentence.h"
#include "page.h"
#include "report.h"
#include "scene.h"
#include "summary.h"

/* ---- crashes ----------------------------------------------------------------------------- */

/* Returns the first message that a node got after the last one that it sent, or NULL. */
static const struct trace_message *
first_after_silence(const struct trace *trace, int node)
{
	const struct trace_message *first = NULL;

	for (size_t i = trace->event_count; i-- > 0;) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_SEND && m->src == node)
			break;
		if (trace->events[i].what == TRACE_RECEIVE && m->dest == node)
			first = m;
	}
	return first;
}

/* Returns the request of a client from which on a node has answered none, or NULL. */
static const struct trace_message *
first_unanswered(const struct transcript *t, int node)
{
	const struct trace_message *first = NULL;

	for (size_t i = t->trace->message_count; i-- > 0;) {
		const struct trace_message *m = &t->trace->messages[i];

		if (m->dest != node || !trace_is_client(t->trace, m->src))
			continue;
		if (transcript_entry(t, m)->reply != NULL)
			break;
		first = m;
	}
	return first;
}

/*
 * Maelstrom reports the end of a node's last process, which got nothing that came before its restart. Returns whether
 * that process has not answered its init. Earlier ones may have failed in the same way.
 */
static bool
tell_restart(struct finding *finding, const char *name, int node)
{
	const struct transcript *t = finding->transcript;
	size_t first = 0, last = 0;

	for (size_t row = t->count; row > 0; row--) {
		if (t->rows[row].kind != TRANSCRIPT_RESTART || t->rows[row].message->dest != node)
			continue;
		if (transcript_entry(t, t->rows[row].message)->reply != NULL)
			break;
		first = row;
		last = last != 0 ? last : row;
	}
	if (last == 0)
		return false;
	finding_printf(finding, title,
	    SENTENCE("crash-at-restart before", "%s before it answered the init of its restart"), finding->title);
	finding_message(finding, t->rows[last].message);
	finding->seen = words_join(finding->arena, finding->seen, "\n",
	    arena_printf(finding->arena,
		SENTENCE("restart-unanswered node row", "Maelstrom restarted %s (row %zu), and got no init_ok."), name,
		last));
	if (first != last) {
		finding_message(finding, t->rows[first].message);
		finding_printf(finding, seen,
		    SENTENCE("restarts-unanswered before row", "%s No restart has worked from row %zu on."),
		    finding->seen, first);
	}
	return true;
}

static void
tell_silence(struct finding *finding, const char *name)
{
	const struct transcript *t = finding->transcript;
	const int node = trace_is_whole(t->trace) ? trace_endpoint(t->trace, name) : -1;
	const struct trace_message *got = first_after_silence(t->trace, node), *asked = first_unanswered(t, node);

	finding->moment_count = 0;
	if (tell_restart(finding, name, node))
		return;
	finding->seen = words_join(finding->arena, finding->seen, "\n",
	    arena_printf(finding->arena, "Maelstrom does not record when %s crashed.", name));
	if (got != NULL && transcript_entry(t, got)->row > 0) {
		finding_message(finding, got);
		finding_printf(finding, seen,
		    SENTENCE("silent-after before request sender row",
			"%s The journal has no message from it after it got %.60s from %s (row %zu)."),
		    finding->seen, words_article(finding->arena, *got->type != '\0' ? got->type : "message"),
		    trace_name(t->trace, got->src), transcript_entry(t, got)->row);
	}
	if (asked != got)
		finding_message(finding, asked);
}

/* Maelstrom names only one of the nodes that have not answered a request of the set-up. */
static void
add_other_silent(struct finding *finding, const struct mishap *mishap)
{
	const struct transcript *t = finding->transcript;
	const char *others[NODES_MAX];
	size_t count = 0;

	for (const struct trace_message *m = t->trace->messages; m < t->trace->messages + t->trace->message_count; m++)
		if (count < NODES_MAX && trace_is_client(t->trace, m->src) && transcript_entry(t, m)->reply == NULL &&
		    strcmp(m->type, mishap->ending.request) == 0 && m->dest != trace_endpoint(t->trace, mishap->node))
			others[count++] = trace_name(t->trace, m->dest);
	if (count > 0 && trace_is_whole(t->trace))
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena, SENTENCE("others-silent nodes", "No answer came from %s either."),
			words_list(finding->arena, others, count)));
}

/*
 * A client sends nothing while it waits for its answer. So the node itself has written any further message with that
 * src and dest. Returns whether there is one.
 */
static bool
tell_unswapped(struct finding *finding, const char *node)
{
	const struct transcript *t = finding->transcript;
	const struct trace_message *request = first_unanswered(t, trace_endpoint(t->trace, node));
	const char *client = request != NULL ? trace_name(t->trace, request->src) : "";
	struct buffer cause = {0};

	for (const struct trace_message *m = request;
	     m != NULL && ++m < t->trace->messages + t->trace->message_count;) {
		if (m->src != request->src || m->dest != request->dest)
			continue;
		finding_message(finding, m);
		finding_printf(finding, seen, SENTENCE("unswapped-at-set-up cause row", "It %s (row %zu)."),
		    bad_line_address(&cause, BAD_SELF, client, strlen(client)).cause, transcript_entry(t, m)->row);
		buffer_free(&cause);
		return true;
	}
	return false;
}

static void
find_crash(struct finding *finding, const struct run *run, const struct evidence *evidence)
{
	const struct mishap *mishap = &run->mishap;
	struct finding proven = {.arena = finding->arena, .transcript = finding->transcript};

	finding_of_crash(finding, run);
	if (mishap->ending.kind == ENDING_EXITED || mishap->ending.kind == ENDING_SIGNALLED) {
		tell_silence(finding, mishap->node);
	} else if (mishap->ending.kind == ENDING_NO_ANSWER) {
		if (protocol_first(&run->protocol, mishap->node) != NULL || tell_unswapped(finding, mishap->node)) {
			finding->fact = NULL;
		} else if (mishap->remains.lines == 0) { /* it may have written a part of a line */
			finding->seen = SENTENCE("got-no-message", "Maelstrom got no message from it.");
			finding->fact = finding->fact != NULL ? "no-line" : NULL;
		}
		add_other_silent(finding, mishap);
	}
	if (result_is_failure(value_get(run->results, "workload")) && finding_of_run(&proven, evidence) &&
	    (finding->seen == NULL || strstr(finding->seen, proven.title) == NULL))
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena,
			SENTENCE("also-invalid finding", "The run is invalid for this reason: %s."), proven.title));
}

/* ---- runs that did not finish ------------------------------------------------------------ */

/* Returns the request that a service's last reply answers, or NULL. The journal lacks the reply itself. */
static const struct trace_message *
request_of(const struct trace *trace, const struct value *reply)
{
	const int service = trace_endpoint(trace, evidence_text(reply, "src"));
	const int node = trace_endpoint(trace, evidence_text(reply, "dest"));
	const struct value *id = evidence_field(value_get(reply, "body"), "in_reply_to");

	for (size_t i = trace->event_count; i-- > 0;) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_RECEIVE && m->src == node && m->dest == service &&
		    value_equal(evidence_field(m->body, "msg_id"), id))
			return m;
	}
	return NULL;
}

static void
tell_late_reply(struct finding *finding, const struct value *reply)
{
	const struct transcript *t = finding->transcript;
	const struct trace_message *request = request_of(t->trace, reply);

	finding->fact = "late-service";
	if (request == NULL || transcript_entry(t, request)->row == 0)
		return;
	finding_message(finding, request);
	finding->seen = words_join(finding->arena,
	    arena_printf(finding->arena, "%s sent that request in row %zu.", trace_name(t->trace, request->src),
		transcript_entry(t, request)->row),
	    " ", finding->seen != NULL ? finding->seen : "");
}

/* Returns whether no mistake of a node is known, so that the end of the run is all there is to tell. */
static bool
has_only_ended(const struct maelstrom_run *m)
{
	return m->run.history.unfinished != NULL && !m->run.crashed && m->run.verdict != VERDICT_INVALID &&
	       protocol_first(&m->run.protocol, NULL) == NULL;
}

/* An operation that was still open at the end has no error. */
static bool
has_error(const struct op *op)
{
	return op->error != NULL;
}

static bool
has_not_started(const struct maelstrom_run *m)
{
	return m->flags.bin != NULL && m->log.crash != NULL && strstr(m->log.crash, "Cannot run program") != NULL;
}

/* The run may be from another machine, so only the path itself can tell. */
static bool
is_path_of_folder(const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;

	return *name == '\0' || strcmp(name, ".") == 0 || strcmp(name, "..") == 0;
}

/* Java's exception has the error of execve(2), as in "error=2, No such file or directory". Returns whether it tells. */
static bool
tell_not_started(struct finding *finding, const struct maelstrom_run *m)
{
	const char *error = has_not_started(m) ? strstr(m->log.crash, "error=") : NULL;
	const long number = error != NULL ? strtol(error + strlen("error="), NULL, 10) : 0;

	if (number == ENOENT && strchr(m->flags.bin, ' ') != NULL)
		finding->seen = SENTENCE("bin-is-no-command",
		    "That file does not exist. --bin takes the path of one file, not a command line. Put arguments at "
		    "the end of Maelstrom's command, after --, or name a script that starts your program.");
	else if (number == ENOENT)
		finding->seen = SENTENCE("bin-is-missing", "That file does not exist, or its interpreter is missing.");
	else if (number == EACCES && is_path_of_folder(m->flags.bin))
		finding->seen = SENTENCE("bin-is-folder", "--bin names a folder, but it must name the built program.");
	else if (number == EACCES)
		finding->seen = SENTENCE("bin-is-not-executable",
		    "That is a folder, or a file that is not executable. --bin must name the built program, and "
		    "chmod +x makes a file executable.");
	else
		return false;
	finding_printf(finding, title,
	    SENTENCE("maelstrom-not-started bin", "There is no verdict, since Maelstrom could not start '%s'"),
	    m->flags.bin);
	return true;
}

static void
tell_end(struct finding *finding, const struct maelstrom_run *m, const struct evidence *evidence)
{
	const struct cluster_options *cluster = &m->options.test.cluster;
	const struct op *failed = evidence_first_failure(evidence, has_error);
	const bool has_begun = history_has_clients(evidence->history);

	if (m->late_reply == NULL && failed != NULL && !evidence_is_refusal(evidence, failed) &&
	    finding_of_failed(finding, evidence, failed, SENTENCE("first-failure", "The first operation that failed")))
		finding_printf(finding, seen, "%s%s.", finding->title, finding_cite(finding, failed));
	finding_printf(finding, title, "There is no verdict, since %s", m->run.history.unfinished);
	finding_add_exception(finding, &m->run, cluster);
	if (finding->failed != NULL || (!has_begun && m->log.crash == NULL))
		finding_add_last_lines(finding, &m->run, has_begun ? evidence_node(failed) : cluster->nodes[0]);
	if (finding->seen == NULL && has_begun)
		finding->seen = SENTENCE("no-mistake", "eddy finds no mistake in the operations up to that point.");
	if (m->late_reply != NULL)
		tell_late_reply(finding, m->late_reply);
}

static struct evidence
evidence_of(const struct maelstrom_run *m)
{
	return (struct evidence){
	    .explainer = &m->run.workload->checker.explain,
	    .history = &m->run.history,
	    .results = m->run.results,
	    .check = &m->options.test.check,
	    .refusals = m->run.workload->liveness.answers,
	    .is_slow = no_reply_is_slow_test(&m->options.test),
	    .is_real = true,
	    .lacks_output = !m->has_all_answers || m->survey.damage != NULL || m->log.cutoff_count > 0,
	};
}

bool
maelstrom_report_find(struct finding *finding, const struct maelstrom_run *m)
{
	const struct evidence evidence = evidence_of(m);
	const struct protocol_entry *first = protocol_first(&m->run.protocol, NULL);

	if (m->run.crashed) {
		find_crash(finding, &m->run, &evidence);
	} else if (has_only_ended(m)) {
		if (!tell_not_started(finding, m))
			tell_end(finding, m, &evidence);
	} else if (m->run.verdict == VERDICT_UNKNOWN && m->run.history.unfinished != NULL && first != NULL
		       ? finding_of_rule(finding, &evidence, first->rule, first->node)
		       : finding_of_run(finding, &evidence)) {
		finding_add_exception(finding, &m->run, &m->options.test.cluster);
	}
	return finding->title != NULL;
}

/* ---- screens ----------------------------------------------------------------------------- */

const char *
maelstrom_report_own_verdict(const struct maelstrom_run *m)
{
	return m->run.verdict == VERDICT_INVALID && verdict_of(m->ours) != VERDICT_INVALID
		   ? " by Maelstrom's rules, but invalid by eddy's"
		   : "";
}

void
maelstrom_report_add_caveats(struct screen *screen, const struct maelstrom_run *m)
{
	const struct history *history = &m->run.history;
	struct arena arena = {0};
	struct value *ignored = value_collection(&arena, VALUE_VECTOR);

	for (size_t i = 0; i < evidence_length(history->warnings); i++)
		screen_add(
		    screen, SCREEN_CAVEAT, arena_printf(&arena, "Warning: %s.", history->warnings->items[i]->text));
	if (history->unfinished != NULL && !m->run.crashed && !has_only_ended(m))
		screen_add(screen, SCREEN_CAVEAT, arena_printf(&arena, "Warning: %s.", history->unfinished));
	if (m->theirs != NULL && verdict_of(m->theirs) != verdict_of(m->ours))
		screen_add(screen, SCREEN_CAVEAT,
		    arena_printf(&arena, "Warning: the run itself was %s for Maelstrom: see `eddy compare`.",
			verdict_name(verdict_of(m->theirs))));
	else if (m->theirs != NULL && verdict_of(m->theirs) != m->run.verdict)
		screen_add(screen, SCREEN_CAVEAT,
		    arena_printf(&arena, "The run is %s for Maelstrom, whose checkers do not look for this.",
			verdict_name(verdict_of(m->theirs))));
	if (m->run.verdict != VERDICT_VALID) {
		screen_add(screen, SCREEN_CAVEAT, node_data_lost(&arena, history, &m->options.test.cluster, NULL));
		screen_add(screen, SCREEN_CAVEAT, node_data_may_be_old(&arena, &m->options.test.cluster.node, true));
	}
	for (size_t i = 0; i < m->run.protocol.entry_count; i++)
		if (m->run.protocol.entries[i].cuts_off)
			value_push(&arena, ignored, value_string(&arena, m->run.protocol.entries[i].node));
	if (ignored->count > 0)
		screen_add(screen, SCREEN_CAUSE,
		    arena_printf(&arena,
			SENTENCE("ignored-nodes nodes",
			    "After a line that it could not accept, Maelstrom ignored all messages of %s."),
			words_names(&arena, ignored)));
	arena_free(&arena);
}

void
maelstrom_report_add_next(struct screen *screen, const struct maelstrom_run *m)
{
	const bool is_only_late = m->late_reply != NULL && m->run.verdict != VERDICT_INVALID;
	struct arena arena = {0};

	if (has_not_started(m))
		screen_remove(screen, SCREEN_MISTAKES);
	else if (m->flags.bin != NULL && !is_only_late)
		screen_add(screen, SCREEN_NEXT, next_command_simulate(&arena, m->folder, m->flags.bin));
	arena_free(&arena);
}

const char *
maelstrom_report_after_pass(struct arena *arena, const struct maelstrom_run *m, const struct value *results)
{
	if (results_overlooked(arena, results) != NULL)
		return next_command(arena, "why", m->folder, "what Maelstrom overlooked");
	return m->flags.bin != NULL ? next_command_simulate(arena, m->folder, m->flags.bin) : NULL;
}

/* ---- the page ---------------------------------------------------------------------------- */

/* A page without a failure has no screen, so the warnings join its verdict. */
static const char *
verdict_words(struct arena *arena, const struct maelstrom_run *m, const struct screen *unshown)
{
	const char *both = results_overlooked(arena, m->ours);

	if (both != NULL && verdict_of(m->ours) == VERDICT_VALID)
		return arena_printf(arena, "The run is %s.", both);
	return words_join(arena, report_verdict(arena, &m->run), " ", screen_text(arena, unshown, SCREEN_CAVEAT));
}

void
maelstrom_report_page(struct maelstrom_run *m, FILE *out)
{
	const struct remarks untimed = {0}; /* the nodes' lines have no place in the diagram */
	const struct summary summary =
	    summary_of_history(&m->run.history, m->run.results, m->run.workload, &m->options.test.check);
	const struct screen none = {0};
	struct trace trace = {0};
	struct screen screen = {0};
	struct explanation e;
	struct recording recording;
	struct scene scene;
	bool has_failed;

	maelstrom_run_trace(m, &trace);
	explanation_begin(&e, &m->run.history, &trace);
	maelstrom_report_add_caveats(&screen, m);
	if ((has_failed = maelstrom_report_find(&e.finding, m))) {
		explanation_finish(&e);
		screen_add_explanation(&screen, &e, NULL);
	}
	recording = (struct recording){
	    .workload = m->run.workload,
	    .program = m->flags.bin,
	    .verdict = verdict_words(&e.arena, m, has_failed ? &none : &screen),
	    .history = &m->run.history,
	    .results = m->run.results,
	    .trace = &trace,
	    .sent = m->run.net.all.sent,
	    .figures = has_failed ? NULL : summary_figures(&e.arena, &summary),
	    .folder = m->folder,
	    .remarks = &untimed,
	    .claims = &m->run.claims,
	    .explanation = has_failed ? &e : NULL,
	    .screen = &screen,
	};
	scene_make(&scene, &recording);
	page_write(&scene, out);
	scene_free(&scene);
	screen_free(&screen);
	explanation_free(&e);
	trace_free(&trace);
}
