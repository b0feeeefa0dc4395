/*
 * What Maelstrom's key-value services did. They are eddy's own, so nothing is inferred: a service answers a request at
 * once, and marks in the log of messages each answer that does not come from its newest state.
 */
#include <stdlib.h>
#include <string.h>

#include "common/toolkit/array.h"
#include "why_internal.h"

/* A request that a service has answered. */
struct call {
	const struct trace_message *request, *reply;
	size_t change;   /* the last call before it that changed its key; NONE: there is none */
	size_t key;      /* a number for each different one, less than the number of calls */
	size_t previous; /* the last call before it with its key; NONE: there is none */
};
#define NONE SIZE_MAX

struct calls {
	const struct trace *trace;
	struct call *items; /* in the order in which they were answered */
	size_t count, capacity;
};

static const struct value *
field(const struct trace_message *m, const char *name)
{
	const struct value *value = value_get(m->body, name);

	return value != NULL ? value : &value_nil;
}

static bool
is_change(const struct call *call)
{
	return !call->reply->old &&
	       (strcmp(call->reply->type, "write_ok") == 0 || strcmp(call->reply->type, "cas_ok") == 0);
}

/* Lists the calls of one service. */
static void
find_calls(struct calls *calls, int service)
{
	const struct trace *trace = calls->trace;
	struct value_table keys = {0};
	size_t *last = memory_alloc((trace->message_count + 1) * sizeof(*last)); /* by key: its last call */

	for (size_t i = 1; i < trace->event_count; i++) {
		struct call call = {.request = &trace->messages[trace->events[i - 1].message],
		    .reply = &trace->messages[trace->events[i].message],
		    .change = NONE,
		    .previous = NONE};
		size_t known;

		if (call.reply->src != service || trace->events[i].what != TRACE_SEND || call.request->dest != service)
			continue;
		known = keys.count;
		if ((call.key = value_table_add(&keys, field(call.request, "key"))) < known) {
			call.previous = last[call.key];
			call.change = is_change(&calls->items[call.previous]) ? call.previous
									      : calls->items[call.previous].change;
		}
		last[call.key] = calls->count;
		ARRAY_GROW(calls->items, calls->count, calls->capacity);
		calls->items[calls->count++] = call;
	}
	free(last);
	value_table_free(&keys);
}

/* Whether the message was sent while one of the story's operations was open, at its sender or at its receiver. */
static bool
is_of_story(const struct story *story, const struct evidence *evidence, const struct trace_message *m)
{
	for (size_t i = 0; i < story->op_count; i++) {
		const struct op *op = story->ops[i];
		int node = op->node != NULL ? trace_endpoint(evidence->trace, op->node) : -1;

		if ((node == m->src || node == m->dest) && op->pair >= 0 &&
		    evidence->history->ops[op->pair].time <= m->sent_ns && m->sent_ns <= op->time)
			return true;
	}
	return false;
}

static const char *
written(struct story *story, const struct call *change)
{
	return story_value(
	    story->arena, field(change->request, strcmp(change->request->type, "cas") == 0 ? "to" : "value"));
}

static void
tell_change(struct story *story, const struct trace *trace, const struct call *change)
{
	story_message(story, change->request);
	story_sent(story, change->reply, "%s wrote %s to key %s of %s.", trace_name(trace, change->request->src),
	    written(story, change), story_value(story->arena, field(change->request, "key")),
	    trace_name(trace, change->reply->src));
}

static void
tell_answer(struct story *story, const struct trace *trace, const struct call *call)
{
	const struct trace_message *reply = call->reply;
	const char *answer = reply->type;

	if (strcmp(reply->type, "read_ok") == 0)
		answer = story_value(story->arena, field(reply, "value"));
	else if (strcmp(reply->type, "error") == 0)
		answer = arena_printf(story->arena, "error %s", story_value(story->arena, field(reply, "code")));
	story_sent(story, reply, "%s answered a %s of key %s by %s with %s%s.", trace_name(trace, reply->src),
	    call->request->type, story_value(story->arena, field(call->request, "key")), trace_name(trace, reply->dest),
	    answer, reply->old ? ", from an old state" : "");
}

/* Whether the call is a read, and its node did not ask about that key again for the operations of the story. */
static bool
is_trusted(
    const struct story *story, const struct evidence *evidence, const struct calls *calls, const struct call *read)
{
	for (const struct call *call = read + 1; call < calls->items + calls->count; call++)
		if (call->key == read->key && call->request->src == read->request->src &&
		    is_of_story(story, evidence, call->request))
			return false;
	return strcmp(read->request->type, "read") == 0;
}

/* Tells of the last answer from an old state that an operation of the story got. Returns whether there is one. */
static bool
tell_old_answer(struct story *story, const struct evidence *evidence, const struct calls *calls)
{
	for (const struct call *call = calls->items + calls->count; call-- > calls->items;) {
		if (!call->reply->old || call->change == NONE || !is_of_story(story, evidence, call->reply))
			continue;
		tell_change(story, calls->trace, &calls->items[call->change]);
		tell_answer(story, calls->trace, call);
		if (story->hint == NULL && is_trusted(story, evidence, calls, call))
			story_printf(story, hint,
			    "%s probably trusts a read of seq-kv. But seq-kv may answer from any state since the "
			    "node's "
			    "own last write, so only a read behind a new write of that node is sure to be current. "
			    "Reads of lin-kv always are.",
			    trace_name(calls->trace, call->reply->dest));
		return true;
	}
	return false;
}

/* ---- lost updates --------------------------------------------------------------------------- */

/* The last read of its key whose answer the writer had when it sent a write, unless it has changed the key since. */
static const struct call *
read_before(const struct calls *calls, const struct call *write)
{
	for (size_t i = write->previous; i != NONE; i = calls->items[i].previous) {
		const struct call *call = &calls->items[i];

		if (call->request->src != write->request->src || call->reply->ended > write->request->sent)
			continue;
		return strcmp(call->request->type, "read") == 0 ? call : NULL;
	}
	return NULL;
}

/* Whether a node sent the message when it had last heard from a service. A write that a client orders is meant blind.
 */
static bool
follows_service(const struct trace *trace, const struct trace_message *sent)
{
	for (size_t i = sent->sent; i-- > 0;) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_RECEIVE && m->dest == sent->src)
			return trace->endpoints[m->src].kind == ENDPOINT_SERVICE;
	}
	return false;
}

/* If the call is a write that followed a read, but replaced another value than it had read, returns that read. */
static const struct call *
outdated_read(const struct calls *calls, const struct call *write)
{
	const struct call *read;

	if (strcmp(write->request->type, "write") != 0 || !is_change(write) || write->change == NONE)
		return NULL;
	read = read_before(calls, write);
	if (read == NULL || (read->change == write->change && !read->reply->old))
		return NULL;
	return follows_service(calls->trace, write->request) ? read : NULL;
}

/* Tells of the last such write before the operations of the story had ended, to a key that one of them has used. */
static void
tell_lost_update(struct story *story, const struct evidence *evidence, const struct calls *calls)
{
	bool *used = arena_zero(story->arena, calls->count * sizeof(*used));
	const struct call *write = NULL, *replaced, *read;

	for (const struct call *call = calls->items + calls->count; call-- > calls->items && write == NULL;) {
		used[call->key] |= is_of_story(story, evidence, call->request);
		if (used[call->key] && outdated_read(calls, call) != NULL)
			write = call;
	}
	if (write == NULL)
		return;
	replaced = &calls->items[write->change];
	if ((read = read_before(calls, replaced)) != NULL)
		tell_answer(story, calls->trace, read);
	tell_answer(story, calls->trace, outdated_read(calls, write));
	tell_change(story, calls->trace, replaced);
	story_message(story, write->request);
	story_sent(story, write->reply, "%s wrote %s there, and so replaced a write that it had not read.",
	    trace_name(calls->trace, write->request->src), written(story, write));
	story->hint =
	    "A read followed by a write is not atomic: another write can come in between, and is lost. Use cas, "
	    "and start again from the read if it fails.";
}

/* ---- failures that were ignored --------------------------------------------------------------- */

/* The next event of the node that has received a message, if that is to send one; otherwise NULL. */
static const struct trace_message *
reaction_to(const struct trace *trace, const struct trace_message *received)
{
	for (size_t i = received->ended + 1; received->copies > 0 && i < trace->event_count; i++) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_SEND && m->src == received->dest)
			return m;
		if (trace->events[i].what == TRACE_RECEIVE && m->dest == received->dest)
			break;
	}
	return NULL;
}

/* Whether the node had not yet reacted to an earlier message when the error came. A reply may be the result of that. */
static bool
is_busy(const struct trace *trace, const struct trace_message *error)
{
	for (size_t i = error->ended; i-- > 0;) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_SEND && m->src == error->dest)
			return false;
		if (trace->events[i].what == TRACE_RECEIVE && m->dest == error->dest)
			return true;
	}
	return false;
}

void
story_ignored_cas(struct story *story, const struct evidence *evidence, const char *type)
{
	const struct trace *trace = evidence->trace;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct trace_message *reply, *cas, *request;

		if (trace->endpoints[m->src].kind != ENDPOINT_SERVICE || strcmp(m->type, "error") != 0 ||
		    (reply = reaction_to(trace, m)) == NULL || strcmp(reply->type, type) != 0 ||
		    trace->endpoints[reply->dest].kind != ENDPOINT_CLIENT || is_busy(trace, m) ||
		    (cas = trace_request(trace, m)) == NULL || strcmp(cas->type, "cas") != 0)
			continue;
		story_message(story, cas);
		tell_answer(story, trace, &(struct call){.request = cas, .reply = m});
		request = trace_request(trace, reply);
		story_sent(story, reply, "%s answered %s with %s all the same.", trace_name(trace, reply->src),
		    request != NULL ? story_body(story->arena, request, NULL) : "a client", type);
		story_printf(story, hint,
		    "%s probably ignores that its cas failed. A failed cas has changed nothing: read again and retry "
		    "before you acknowledge.",
		    trace_name(trace, reply->src));
		return;
	}
}

void
why_services(struct story *story, const struct evidence *evidence)
{
	static const char *const services[] = {"lin-kv", "seq-kv"};

	for (size_t i = 0; i < sizeof(services) / sizeof(services[0]); i++) {
		struct calls calls = {.trace = evidence->trace};

		find_calls(&calls, trace_endpoint(evidence->trace, services[i]));
		if (calls.count > 0 && !tell_old_answer(story, evidence, &calls))
			tell_lost_update(story, evidence, &calls);
		free(calls.items);
	}
}
