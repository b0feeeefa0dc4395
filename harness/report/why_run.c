/* Explains a run that has just ended, and writes its pages. */
#include <err.h>
#include <string.h>

#include "common/runtime/host.h"
#include "harness/explain/replies.h"
#include "harness/explain/why.h"
#include "harness/run/budget.h"
#include "harness/run/workload.h"
#include "pages.h"
#include "report.h"
#include "scene.h"
#include "screen.h"
#include "store_index.h"
#include "stored_run.h"
#include "why_crash.h"

/* A simulation without a store has kept no messages. It is done once more to get them: it is the same again. */
static FILE *
run_again(const struct test_options *options, uint64_t hash)
{
	struct test_options again = *options;
	struct run run;
	FILE *file = tmpfile();

	if (file == NULL)
		return NULL;
	again.messages = file;
	again.quiet = true;
	again.trace = again.log_net_send = again.log_net_recv = false;
	again.store = NULL;
	again.repeat = NULL; /* it only works for options from the command line, not for a copy */
	run_test(&run, &again);
	if (run.hash != hash) {
		fclose(file);
		file = NULL;
	} else {
		rewind(file);
	}
	run_free(&run);
	return file;
}

static FILE *
open_messages(const struct run *run, const struct test_options *options)
{
	const bool met_given_limit = run->cut == CUT_MESSAGES && options->schedule.message_limit > 0;
	struct buffer path = {0};
	FILE *file;

	/* A node that hung or was stopped would take as long again. */
	if (run->store_path.length == 0 && run->crashed && run->mishap.ending.kind != ENDING_EXITED &&
	    run->mishap.ending.kind != ENDING_SIGNALLED)
		return NULL;
	if (run->store_path.length == 0)
		return server_is_simulated(&options->cluster.node) && run->net.all.sent <= TRACE_MESSAGES_MAX &&
			       (run->cut == CUT_NONE || met_given_limit) && run->storm == NULL && budget_time_left() > 0
			   ? run_again(options, run->hash)
			   : NULL;
	buffer_printf(&path, "%.*s/messages.jsonl", (int)run->store_path.length, run->store_path.bytes);
	file = fopen(buffer_string(&path), "re");
	buffer_free(&path);
	return file;
}

static struct recording
recording_of(const struct run *run, const struct test_options *options, const struct trace *trace, const char *verdict)
{
	return (struct recording){
	    .workload = options->workload,
	    .program = options->program_name,
	    .verdict = verdict,
	    .history = &run->history,
	    .results = run->results,
	    .trace = trace,
	    .sent = run->net.all.sent,
	    .simulated = server_is_simulated(&options->cluster.node),
	    .remarks = &run->remarks,
	    .claims = &run->claims,
	};
}

static bool
write_screen(const struct run *run, const struct recording *recording, const char *directory, struct buffer *error)
{
	struct screen screen = {0};
	bool written;

	if (recording_verdict(recording) == VERDICT_VALID)
		return true;
	screen_add_all(&screen, run->findings);
	screen_add_run(&screen, recording);
	written = screen_save(&screen, directory, error);
	screen_free(&screen);
	return written;
}

static void
write_pages(const struct run *run, const struct test_options *options, struct recording *recording)
{
	struct buffer command = {0}, error = {0}, directory = {0};

	buffer_append(&directory, run->store_path.bytes, run->store_path.length);
	if (options->repeat != NULL && options->repeat(options, false, &command))
		recording->command = buffer_string(&command);
	if (!pages_write(recording, buffer_string(&directory), &error) ||
	    (options->called_maelstrom && !pages_write_as_maelstrom(recording, buffer_string(&directory), &error)) ||
	    !write_screen(run, recording, buffer_string(&directory), &error) || !index_write(options->store, &error))
		printf("%s\n", buffer_string(&error));
	buffer_free(&command);
	buffer_free(&error);
	buffer_free(&directory);
}

void
report_own_verdict(const struct run *run, const struct test_options *options, const struct trace *trace,
    const struct story *story, const char *verdict)
{
	struct trace own = {0};
	struct recording recording = recording_of(run, options, trace != NULL ? trace : &own, verdict);
	struct buffer error = {0};
	FILE *file;

	if (run->store_path.length == 0)
		return;
	if (trace == NULL && (file = open_messages(run, options)) != NULL) {
		trace_read(&own, file, &error);
		fclose(file);
	}
	recording.failed = true;
	recording.story = story;
	write_pages(run, options, &recording);
	buffer_free(&error);
	trace_free(&own);
}

static void
tell_decrease(struct story *story, const struct claims *claims)
{
	const struct claim *before = &claims->sides[0], *after = &claims->sides[1];

	story_printf(story, title, "At %s, %s has decreased from %s to %s", after->by.node, claims->broken,
	    before->value, after->value);
	story->promised = claims->kind == CLAIM_DURABLE
			      ? "The node claims that this value never decreases, even across restarts."
			      : "The node claims that this value never decreases until it is restarted.";
	story_at(story, before->by.time, "%s claimed %s.", before->by.node, before->value);
	story_at(story, after->by.time, "%s claimed %s%s, which ended the run.", after->by.node, after->value,
	    claims_span_restart(claims) ? " after a restart" : "");
	if (claims_span_restart(claims))
		story->hint = "The node probably did not store the value, or did not load it. If the value may start "
			      "anew after a restart, claim it with @monotonic.";
}

static void
tell_claim(struct story *story, const struct claims *claims)
{
	const struct claim *sides = claims->sides;

	if (claims->kind == CLAIM_EQUAL) {
		story_printf(story, title, "Two values were claimed for %s", claims->broken);
		story->promised = "All claims for one key have the same value.";
		story_at(story, sides[0].by.time, "%s claimed %s.", sides[0].by.node, sides[0].value);
		story_at(
		    story, sides[1].by.time, "%s claimed %s, which ended the run.", sides[1].by.node, sides[1].value);
	} else if (claims->kind == CLAIM_ASSERTION) {
		story_printf(story, title, "An assertion of %s has failed: %s", sides[1].by.node, claims->broken);
		story->promised = "Everything that a node asserts is true.";
		story_at(story, sides[1].by.time, "%s found it false, which ended the run.", sides[1].by.node);
	} else {
		tell_decrease(story, claims);
	}
}

static bool
tell_crash(struct story *story, const struct run *run, const struct test_options *options, const struct trace *trace)
{
	if (!why_crash(story, run, options, trace))
		return false;
	if (story->hint == NULL)
		story->hint = why_crash_advice(story->arena, run);
	return true;
}

/* A node that never answered may have printed why. Returns whether there is a story now. */
static bool
add_silence(struct story *story, bool told, const struct run *run, const struct test_options *options,
    const struct trace *trace)
{
	struct story silence = {.arena = story->arena, .cause = story->cause};

	if (!why_crash(&silence, run, options, trace))
		return told;
	if (!told)
		*story = silence;
	if (story->printed == NULL)
		story->printed = silence.printed;
	if (story->hint == NULL)
		story->hint = silence.hint;
	return true;
}

static struct evidence
evidence_of(const struct run *run, const struct workload *workload)
{
	return (struct evidence){
	    .explainer = &workload->checker.explain,
	    .history = &run->history,
	    .results = run->results,
	    .refusals = workload->liveness.answers,
	};
}

bool
report_is_too_short(const struct run *run)
{
	struct evidence evidence;

	if (run->results == NULL || run->workload == NULL)
		return false;
	evidence = evidence_of(run, run->workload);
	return why_is_too_short(&evidence);
}

/* The library for C drops a message that has no route, and only logs that. */
static void
hint_at_unhandled(struct story *story, const struct run *run)
{
	for (size_t i = 0; i < run->remarks.count; i++) {
		const struct remark *remark = &run->remarks.items[i];
		const char *line = remark->kind == REMARK_PRINT ? strstr(remark->text, NODE_DROPPED) : NULL;

		if (line != NULL && strstr(line, NODE_UNKNOWN_TYPE) != NULL) {
			story_printf(story, hint, "%s %s. It needs a handler in `routes`.", remark->at.node, line);
			return;
		}
	}
}

/* Returns what a node has printed, in the arena. */
static const char *
printed_by(struct arena *arena, const struct remarks *remarks, const char *node)
{
	struct buffer lines = {0};
	const char *text;

	for (const struct remark *remark = remarks->items; remark < remarks->items + remarks->count; remark++)
		if (remark->kind == REMARK_PRINT && strcmp(remark->at.node, node) == 0)
			buffer_printf(&lines, "%s\n", remark->text);
	text = arena_printf(arena, "%s", buffer_string(&lines));
	buffer_free(&lines);
	return text;
}

static void
show_printed(struct story *story, const char *lines, const char *sentence)
{
	story->printed = lines;
	story->hint = story->hint != NULL ? arena_printf(story->arena, "%s %s", sentence, story->hint) : sentence;
}

/* An exception ends only its own thread or task, and the node runs on. The node that the story is about comes first. */
static void
tell_exception(struct story *story, const struct run *run, const struct test_options *options)
{
	for (int i = -1; story->printed == NULL && i < options->cluster.node_count; i++) {
		const char *node = i < 0 ? story->culprit : options->cluster.nodes[i];
		struct traceback traceback;

		if (node == NULL)
			continue;
		traceback = traceback_find(story->arena, printed_by(story->arena, &run->remarks, node));
		if (traceback.recognised)
			show_printed(story, traceback.lines,
			    arena_printf(story->arena,
				"%s printed the error above and ran on. It may have ended a thread or a handler.",
				node));
	}
}

/* Returns what a node has logged while it handled a message, or NULL. A line that quotes a message says nothing new. */
static const char *
logged_for(const struct trace_message *m, const struct run *run, const struct trace *trace)
{
	const char *line = NULL;
	size_t next; /* the place of the node's next message */

	for (next = m->ended + 1; next < trace->event_count; next++)
		if (trace->events[next].what == TRACE_RECEIVE &&
		    trace->messages[trace->events[next].message].dest == m->dest)
			break;
	for (const struct remark *r = run->remarks.items; r < run->remarks.items + run->remarks.count; r++)
		if (r->kind == REMARK_PRINT && r->at.place > m->ended && r->at.place <= next &&
		    r->at.time - run->remarks.origin - m->ended_ns < REACTION_NS &&
		    strcmp(r->at.node, trace_name(trace, m->dest)) == 0 && strstr(r->text, "\"body\"") == NULL &&
		    strstr(r->text, "'body'") == NULL)
			line = r->text;
	return line;
}

static bool
is_complaint(const char *line)
{
	static const char *const words[] = {"error", "exception", "failed", "panic"};

	for (size_t i = 0; line != NULL && i < sizeof(words) / sizeof(words[0]); i++)
		if (traceback_says(&(struct traceback){.error = line}, words[i]))
			return true;
	return false;
}

/* Returns the last line that the story's node has printed, or NULL. */
static const char *
last_line(const struct story *story, const struct run *run, const struct test_options *options)
{
	const char *lines;

	if (story->culprit == NULL || options->cluster.node.program != NULL)
		return NULL;
	lines = traceback_find(story->arena, printed_by(story->arena, &run->remarks, story->culprit)).lines;
	return lines != NULL && strrchr(lines, '\n') != NULL ? strrchr(lines, '\n') + 1 : lines;
}

/* A program that catches its exceptions may only log them, and a node that turns a retry down may log why. */
static void
tell_log(struct story *story, const struct run *run, const struct test_options *options, const struct trace *trace)
{
	const struct trace_message *retry = story->in_vain;
	const char *reason, *last;

	if (story->printed != NULL)
		return;
	reason = retry != NULL ? logged_for(retry, run, trace) : NULL;
	last = last_line(story, run, options);
	if (is_complaint(last) && !is_complaint(reason))
		show_printed(story, last, arena_printf(story->arena, "%s logged the line above.", story->culprit));
	else if (reason != NULL)
		show_printed(story, arena_printf(story->arena, "%s", reason),
		    arena_printf(story->arena, "%s logged the line above when it received the %s from %s at %s.",
			trace_name(trace, retry->dest), retry->type, trace_name(trace, retry->src),
			story_time(story->arena, retry->ended_ns)));
}

bool
report_explain(
    struct story *story, const struct run *run, const struct test_options *options, const struct trace *trace)
{
	struct evidence evidence = evidence_of(run, options->workload);

	evidence.trace = trace;
	evidence.check = &options->check;
	evidence.latency_ms = options->latency.mean_ms;
	evidence.ignores_stats = options->brief;
	if (run->crashed)
		return tell_crash(story, run, options, trace);
	if (run->results == NULL)
		return false;
	if (run->claims.broken != NULL)
		tell_claim(story, &run->claims);
	else if (!add_silence(story, why_explain(story, &evidence, NULL), run, options, trace))
		return false;
	hint_at_unhandled(story, run);
	if (run->remarks.count > 0) {
		tell_exception(story, run, options);
		tell_log(story, run, options, trace);
	}
	return true;
}

/* `eddy why` cannot repeat the experiments, so their result is kept. */
static void
store_cause(const struct run *run)
{
	struct buffer path = {0};
	bool stored = false;
	FILE *file;

	buffer_printf(&path, "%.*s/" STORED_CAUSE, (int)run->store_path.length, run->store_path.bytes);
	if ((file = fopen(buffer_string(&path), "we")) != NULL) {
		stored = fputs(run->cause, file) != EOF;
		stored &= fclose(file) != EOF;
	}
	if (!stored)
		warn("%s", buffer_string(&path));
	buffer_free(&path);
}

static void
print_crash_hint(const struct run *run, const struct test_options *options, const struct trace *trace, FILE *out)
{
	struct arena arena = {0};
	struct story story = {.arena = &arena};

	why_crash(&story, run, options, trace);
	story_print(&(struct story){.cause = run->cause, .hint = story.hint}, trace, out);
	arena_free(&arena);
}

void
report_story(const struct run *run, const struct test_options *options, FILE *out)
{
	bool stored = run->store_path.length > 0, failed = run->crashed || run->verdict != VERDICT_VALID,
	     explained = failed && run->claims.broken == NULL && (stored || out != NULL);
	struct trace trace = {.limit = failed ? TRACE_MESSAGES_MAX : SCENE_MESSAGES, .brief = !failed};
	struct arena arena = {0};
	struct story story = {.arena = &arena, .cause = run->cause};
	struct recording recording = recording_of(run, options, &trace, report_verdict(&arena, run));
	struct buffer error = {0};
	FILE *file = stored || explained ? open_messages(run, options) : NULL;

	if (file != NULL) {
		trace_read(&trace, file, &error); /* what was read before an error still counts */
		fclose(file);
	}
	if (failed && (stored || out != NULL) && report_explain(&story, run, options, &trace))
		recording.story = &story;
	/* The run's own report has told of a crash or a broken claim. */
	if (out != NULL && run->crashed)
		print_crash_hint(run, options, &trace, out);
	else if (out != NULL)
		story_print(
		    explained && recording.story != NULL ? &story : &(struct story){.cause = run->cause}, &trace, out);
	if (stored && run->cause != NULL)
		store_cause(run);
	if (stored)
		write_pages(run, options, &recording);
	buffer_free(&error);
	trace_free(&trace);
	arena_free(&arena);
}
