/*
 * What a lab may demand beyond the rules: that lists and polls are up to date, and that no operation fails. The history
 * does not have the offsets that an empty poll has asked for, so these come from the clients' messages.
 */
#include <inttypes.h>

#include "harness/explain/finding.h"
#include "harness/explain/trace.h"
#include "harness/run/run.h"
#include "harness/value/sentence.h"
#include "kafka.h"
#include "logs.h"

/* The requests of one type that clients sent. `reply` is NULL unless the client got one that says "ok". */
struct requests {
	struct exchange *items;
	size_t count;
};

static struct requests
requests_of(struct arena *arena, const struct trace *trace, const char *type)
{
	const char *ok = arena_printf(arena, "%s_ok", type);
	struct requests all = {.items = arena_zero(arena, (trace->message_count + 1) * sizeof(*all.items))};
	struct exchange **open = arena_zero(arena, (trace->endpoint_count + 1) * sizeof(struct exchange *));

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		if (trace->endpoints[m->src].kind == ENDPOINT_CLIENT && strcmp(m->type, type) == 0) {
			open[m->src] = &all.items[all.count++];
			open[m->src]->request = m;
		} else if (open[m->dest] != NULL && m->copies > 0 && strcmp(m->type, ok) == 0 &&
			   trace_request(trace, m) == open[m->dest]->request) {
			open[m->dest]->reply = m;
			open[m->dest] = NULL;
		}
	}
	return all;
}

/* Returns whether one client had its reply before the other one asked. */
static bool
precedes(const struct exchange *first, const struct exchange *second)
{
	return first->reply != NULL && first->reply->ended < second->request->sent;
}

static int64_t
offset_or_none(const struct value *offset)
{
	return offset != NULL && offset->type == VALUE_INT ? offset->integer : NO_OFFSET;
}

static const char *
node_of(const struct trace *trace, const struct exchange *exchange)
{
	return trace_name(trace, exchange->request->dest);
}

static void
show(struct finding *finding, const struct exchange *exchange)
{
	finding_message(finding, exchange->request);
	finding_message(finding, exchange->reply);
}

/* ---- committed offsets ------------------------------------------------------------------ */

static void
tell_wrong_commit(struct finding *finding, const struct listing *l)
{
	struct arena *arena = finding->arena;
	const char *answer =
	    arena_printf(arena, "At %s, %s was asked for the committed offset of key %s, and answered %s",
		words_time(arena, l->op->time), l->op->node, words_value(arena, l->log->key),
		l->offset == NO_OFFSET ? "that there is none" : arena_printf(arena, "%" PRId64, l->offset));

	finding->promised =
	    "The committed offset of a key is the highest one that clients have committed, at any node.";
	finding_op(finding, l->op);
	finding_subject(finding, l->log->key);
	if (l->acknowledged == NULL || l->offset > l->highest) {
		finding_printf(finding, seen,
		    SENTENCE("kafka-uncommitted-answer before", "%s. No client had committed that offset."), answer);
		return;
	}
	finding_printf(finding, seen, "%s. But %s had acknowledged a commit of %" PRId64 " at %s.", answer,
	    l->acknowledged->poll->node, l->acknowledged->offset, words_time(arena, l->acknowledged->poll->time));
	finding_op(finding, l->acknowledged->poll);
}

/* -1 may stand for no commit. */
static bool
is_wrong(const struct listing *l)
{
	return (l->acknowledged != NULL && l->offset < l->acknowledged->offset) ||
	       (l->offset > l->highest && l->offset != -1);
}

static int64_t
wrong_commits(struct finding *finding, const struct run *run, const struct trace *)
{
	struct known_logs logs = logs_of(&run->history);
	int64_t count = 0;

	for (size_t i = 0; i < run->history.count; i++) {
		for (size_t k = 0; k < commits_listed(&run->history.ops[i]); k++) {
			const struct listing listing = commits_listing(&logs, &run->history.ops[i], k);

			if (is_wrong(&listing) && count++ == 0)
				tell_wrong_commit(finding, &listing);
		}
	}
	logs_free(&logs);
	return count;
}

/* ---- polls that lag ------------------------------------------------------------------------ */

/* A node may answer with as few messages as it likes. So only a poll without any is known to have missed one. */
static bool
is_empty(const struct trace_message *reply)
{
	const struct value *logs = value_get(reply->body, "msgs");

	for (size_t i = 1; logs != NULL && logs->type == VALUE_MAP && i < logs->count; i += 2)
		if (value_is_sequence(logs->items[i]) && logs->items[i]->count > 0)
			return false;
	return true;
}

/* Returns the earliest of the acknowledged sends that a poll has asked for, or NULL. */
static const struct exchange *
first_missed(const struct requests *sends, const struct exchange *poll)
{
	const struct value *offsets = value_get(poll->request->body, "offsets");

	for (size_t i = 0; offsets->count > 0 && i < sends->count && sends->items[i].request < poll->request; i++) {
		const struct exchange *send = &sends->items[i];
		const struct value *from = value_find(offsets, value_get(send->request->body, "key"));

		if (from != NULL && precedes(send, poll) &&
		    offset_or_none(value_get(send->reply->body, "offset")) >= from->integer)
			return send;
	}
	return NULL;
}

static int64_t
stale_ms(struct finding *finding, const struct run *, const struct trace *trace)
{
	struct requests sends = requests_of(finding->arena, trace, "send");
	struct requests polls = requests_of(finding->arena, trace, "poll");
	const struct exchange *stalest = NULL, *missed = NULL, *send;
	int64_t longest = -1;

	for (const struct exchange *poll = polls.items; poll < polls.items + polls.count; poll++) {
		if (poll->reply == NULL || !is_empty(poll->reply) || (send = first_missed(&sends, poll)) == NULL)
			continue;
		if (poll->request->sent_ns - send->reply->ended_ns > longest) {
			longest = poll->request->sent_ns - send->reply->ended_ns;
			stalest = poll;
			missed = send;
		}
	}
	if (stalest == NULL)
		return 0;
	finding->promised = "A poll finds the messages that were acknowledged before it.";
	finding_printf(finding, seen,
	    SENTENCE("kafka-empty-poll acknowledged acknowledger offset key time node",
		"At %s, %s acknowledged offset %s of key %s. At %s a poll at %s asked for it, and got no message at "
		"all."),
	    words_time(finding->arena, missed->reply->sent_ns), node_of(trace, missed),
	    words_value(finding->arena, value_get(missed->reply->body, "offset")),
	    words_value(finding->arena, value_get(missed->request->body, "key")),
	    words_time(finding->arena, stalest->request->sent_ns), node_of(trace, stalest));
	show(finding, missed);
	show(finding, stalest);
	return longest / MS_NS + 1;
}

/* ---- operations that fail -------------------------------------------------------------------- */

/* This takes the place of --availability total, which counts the clients' own crashes as failures. */
static int64_t
failed_operations(struct finding *finding, const struct run *run, const struct trace *trace)
{
	int64_t count = 0;

	for (const struct op *op = run->history.ops; op < run->history.ops + run->history.count; op++) {
		struct exchange exchange;

		if (!op_is_client(op) || op->type == OP_INVOKE || op->type == OP_OK || stats_may_fail(op->f) ||
		    count++ > 0)
			continue;
		exchange = trace_exchange(trace, &run->history, op);
		finding->promised = "Every request is answered, and not with an error.";
		finding_printf(finding, seen, "The operation '%s' that began at %s at %s ended with %s.", op->f,
		    op->node, words_time(finding->arena, run->history.ops[op->pair].time),
		    op->timed_out || op->error == NULL ? "no answer" : words_value(finding->arena, op->error));
		finding_op(finding, op);
		show(finding, &exchange);
	}
	return count;
}

const struct workload_figure kafka_figures[] = {
    {"wrong-commits", "of the listed offsets had a wrong value", wrong_commits, false},
    {"stale-ms", "milliseconds after a message was acknowledged, a poll missed it", stale_ms, true},
    {"failed-operations", "of the operations ended with an error or without an answer", failed_operations, true},
    {0},
};
