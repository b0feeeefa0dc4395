/* Picks from a failed run what a student should hear first. */
#include <stdio.h>

#include "attempt.h"
#include "common/runtime/host.h"
#include "harness/explain/why.h"
#include "harness/report/report.h"
#include "harness/run/workload.h"
#include "harness/search/failure.h"
#include "harness/value/excerpt.h"

#define SHOWN_MAX 300 /* bytes of a message */

static const char *
breach(struct arena *arena, const struct run *run)
{
	for (size_t i = 0; i < run->protocol.entry_count; i++) {
		const struct protocol_entry *entry = &run->protocol.entries[i];

		if (entry->warning)
			continue;
		if (entry->line->length > 0)
			printf("%s wrote: %s\n", entry->node, entry->line->text);
		return arena_printf(arena, "%s %s", entry->node, entry->cause);
	}
	return NULL;
}

static const char *
show_failed(struct arena *arena, const struct history *history, const struct trace *trace, const struct op *op)
{
	struct exchange exchange = trace_exchange(trace, history, op);
	const char *asked = story_time(arena, history->ops[op->pair].time);
	struct buffer text = {0};
	bool refused;

	if (op->timed_out || exchange.reply == NULL)
		return arena_printf(
		    arena, "%s did not answer '%s' in time (c%d asked at %s)", op->node, op->f, op->client, asked);
	refused = strcmp(exchange.reply->type, "error") == 0;
	excerpt_json(&text, exchange.request->body, SHOWN_MAX);
	buffer_append_string(&text, "\nIt answered: ");
	excerpt_json(&text, exchange.reply->body, SHOWN_MAX);
	if (!refused && op->error != NULL && op->error->type == VALUE_STRING)
		buffer_printf(&text, "\nThe client says: %s", op->error->text);
	printf("At %s, %s was asked: %s\n", asked, op->node, buffer_string(&text));
	return arena_printf(
	    arena, "%s answered '%s' with %s", op->node, op->f, refused ? "an error" : "a reply of the wrong form");
}

/* Shows the first operation that had to succeed and did not: any if too few did, or one of a kind that never did. */
static const char *
unanswered(struct arena *arena, const struct run *run, const struct trace *trace, bool brief)
{
	const struct value *by_f = value_get(value_get(run->results, "stats"), "by-f");
	bool too_few = verdict_of(value_get(run->results, "availability")) == VERDICT_INVALID;

	for (size_t i = 0; i < run->history.count; i++) {
		const struct op *op = &run->history.ops[i];

		if (!op_is_client(op) || op->type == OP_INVOKE || op->type == OP_OK || stats_may_fail(op->f))
			continue;
		if (too_few)
			return show_failed(arena, &run->history, trace, op);
		if (!brief && verdict_of(value_get(by_f, op->f)) != VERDICT_VALID) {
			printf("No '%s' succeeded in the whole run.\n", op->f);
			return show_failed(arena, &run->history, trace, op);
		}
	}
	return NULL;
}

/* For a run of which no explanation knows more than its checkers have said. */
static const char *
unexplained(struct arena *arena, const struct run *run)
{
	const char *undecided = results_unknown_reason(run->results);
	char failure[FAILURE_MAX];

	if (run->verdict == VERDICT_UNKNOWN && undecided != NULL)
		return arena_printf(arena, "the run cannot be judged: %s", undecided);
	if (results_warning(run->results) != NULL)
		printf("Note: %s.\n", results_warning(run->results));
	failure_of_run(failure, run);
	return arena_printf(arena, "a promise was broken: %s", failure);
}

static const char *
explain_results(struct arena *arena, const struct run *run, const struct test_options *test, const struct trace *trace)
{
	const struct evidence evidence = {
	    .explainer = &test->workload->explain, .history = &run->history, .results = run->results, .trace = trace};
	struct story story = {.arena = arena};
	const char *why = breach(arena, run);

	if (why != NULL || (why = unanswered(arena, run, trace, test->brief)) != NULL)
		return why;
	if (!why_explain(&story, &evidence, NULL))
		return unexplained(arena, run);
	story_print(&story, trace, stdout);
	return arena_printf(arena, "%s", story.title);
}

/* Points out what holds only in a lab. */
static void
add_lab_hint(struct story *story, const struct run *run)
{
	if (run->mishap.ending.kind == ENDING_SIGNALLED)
		story_printf(story, hint, "%s%sIn C, `CFLAGS=-fsanitize=address eddy lab` shows the line of a crash.",
		    story->hint != NULL ? story->hint : "", story->hint != NULL ? "\n" : "");
}

/* For a run that a crash or a broken claim has ended early. */
static const char *
explain_end(struct arena *arena, struct run *run, const struct test_options *test, const struct trace *trace)
{
	const char *report = buffer_string(&run->report);
	struct story story = {.arena = arena};

	if (!run->crashed || !report_explain(&story, run, test, trace)) {
		fputs(report, stdout);
		return arena_copy(arena, report, strcspn(report, "\n"));
	}
	add_lab_hint(&story, run);
	story_print(&story, trace, stdout);
	return arena_printf(arena, "%s", story.title);
}

/* The library for C drops a message that has no route, and only logs that. */
static void
note_unhandled(const struct run *run)
{
	for (size_t i = 0; i < run->remarks.count; i++) {
		const struct remark *remark = &run->remarks.items[i];
		const char *line = remark->kind == REMARK_PRINT ? strstr(remark->text, NODE_DROPPED) : NULL;

		if (line != NULL && strstr(line, NODE_UNKNOWN_TYPE) != NULL) {
			printf("Note: %s %s. It needs a handler in `routes`.\n", remark->at.node, line);
			return;
		}
	}
}

const char *
attempt_explain(const struct submission *s, const struct stage *stage, const struct options *options, struct run *run,
    const struct trace *trace)
{
	bool has_results = !run->crashed && run->results != NULL;
	const char *why = has_results && run->claims.broken == NULL
			      ? explain_results(s->arena, run, &options->test, trace)
			      : explain_end(s->arena, run, &options->test, trace);

	if (has_results || run->mishap.node != NULL)
		report_story(run, &options->test, NULL);
	if (stage->task != TASK_BREAK)
		note_unhandled(run);
	return why;
}
