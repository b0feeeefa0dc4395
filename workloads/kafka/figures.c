/*
 * What the checker does not look at: committed offsets, how late polls are, and operations that fail. The history has
 * no commits, and not the offsets that a poll asks for. So these come from the clients' messages.
 */
#include <inttypes.h>

#include "harness/explain/finding.h"
#include "harness/explain/trace.h"
#include "harness/run/run.h"
#include "kafka.h"

#define NO_OFFSET (-1)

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

/* Returns what the member "offsets" of a message has for a key. */
static int64_t
offset_in(const struct trace_message *m, const struct value *key)
{
	return offset_or_none(value_find(value_get(m->body, "offsets"), key));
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

/* What a list of committed offsets may say of a key. */
struct bounds {
	int64_t least, most;
	const struct exchange *acknowledged; /* the commit of `least` */
};

static struct bounds
bounds_of(const struct requests *commits, const struct exchange *list, const struct value *key)
{
	struct bounds bounds = {.least = NO_OFFSET, .most = NO_OFFSET};

	for (size_t i = 0; i < commits->count && commits->items[i].request->sent < list->reply->sent; i++) {
		int64_t offset = offset_in(commits->items[i].request, key);

		if (offset > bounds.most)
			bounds.most = offset;
		if (offset > bounds.least && precedes(&commits->items[i], list)) {
			bounds.least = offset;
			bounds.acknowledged = &commits->items[i];
		}
	}
	return bounds;
}

static void
tell_wrong_commit(struct finding *finding, const struct trace *trace, const struct exchange *list,
    const struct value *key, const struct bounds *bounds)
{
	struct arena *arena = finding->arena;
	int64_t listed = offset_in(list->reply, key);
	const char *answer =
	    arena_printf(arena, "At %s, %s was asked for the committed offset of key %s, and answered %s",
		words_time(arena, list->request->sent_ns), node_of(trace, list), words_value(arena, key),
		listed == NO_OFFSET ? "that there is none" : arena_printf(arena, "%" PRId64, listed));

	finding->promised =
	    "The committed offset of a key is the highest one that clients have committed, at any node.";
	show(finding, list);
	if (bounds->acknowledged == NULL || listed > bounds->most) {
		finding_printf(finding, seen, "%s. No client had committed that offset.", answer);
		return;
	}
	finding_printf(finding, seen, "%s. But %s had acknowledged a commit of %" PRId64 " at %s.", answer,
	    node_of(trace, bounds->acknowledged), bounds->least,
	    words_time(arena, bounds->acknowledged->reply->sent_ns));
	show(finding, bounds->acknowledged);
}

static int64_t
wrong_commits(struct finding *finding, const struct run *run, const struct trace *trace)
{
	struct requests commits = requests_of(finding->arena, trace, "commit_offsets");
	struct requests lists = requests_of(finding->arena, trace, "list_committed_offsets");
	int64_t count = 0;

	(void)run;
	for (const struct exchange *list = lists.items; list < lists.items + lists.count; list++) {
		const struct value *keys = value_get(list->request->body, "keys");

		for (size_t i = 0; list->reply != NULL && i < keys->count; i++) {
			struct bounds bounds = bounds_of(&commits, list, keys->items[i]);
			int64_t listed = offset_in(list->reply, keys->items[i]);

			if ((listed < bounds.least || listed > bounds.most) && count++ == 0)
				tell_wrong_commit(finding, trace, list, keys->items[i], &bounds);
		}
	}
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
stale_ms(struct finding *finding, const struct run *run, const struct trace *trace)
{
	struct requests sends = requests_of(finding->arena, trace, "send");
	struct requests polls = requests_of(finding->arena, trace, "poll");
	const struct exchange *stalest = NULL, *missed = NULL, *send;
	int64_t longest = -1;

	(void)run;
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
	    "At %s, %s acknowledged offset %s of key %s. At %s a poll at %s asked for it, and got no message at all.",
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
    {"wrong-commits", "of the listed offsets had a wrong value", wrong_commits, true},
    {"stale-ms", "milliseconds after a message was acknowledged, a poll missed it", stale_ms, true},
    {"failed-operations", "of the operations ended with an error or without an answer", failed_operations, true},
    {0},
};
