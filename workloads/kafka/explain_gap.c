/*
 * Why a poll skips a message, if nodes keep each message under its own key of a service: the send had taken its offset,
 * but not stored the message yet. The poll found no such key, and read on.
 */
#include <inttypes.h>
#include <string.h>

#include "harness/explain/why.h"
#include "kafka.h"

#define KEY_DOES_NOT_EXIST 20

/* A send that succeeded, and what shows that a poll has passed over it. */
struct gap {
	const struct trace *trace;
	const struct value *key, *offset, *message;
	const struct trace_message *store;  /* the request that put the message into the service */
	const struct trace_message *absent; /* the service's earlier answer that there is no such key */
	const struct trace_message *poll;   /* the reply that has left the message out */
	int64_t beyond;                     /* the next offset in that reply */
};

static bool
is_int(const struct value *value)
{
	return value != NULL && value->type == VALUE_INT;
}

/* Returns whether the reply answers a poll from the gap or earlier, and has a later offset in place of it. */
static bool
passes_over(struct gap *gap, const struct trace_message *request, const struct trace_message *reply)
{
	const struct value *from = value_get(value_get(request->body, "offsets"), gap->key->text);
	const struct value *log = value_get(value_get(reply->body, "msgs"), gap->key->text);

	if (!is_int(from) || from->integer > gap->offset->integer)
		return false;
	for (size_t i = 0; value_is_sequence(log) && i < log->count; i++) {
		const struct value *pair = log->items[i];

		if (!value_is_sequence(pair) || pair->count == 0 || !is_int(pair->items[0]) ||
		    pair->items[0]->integer < gap->offset->integer)
			continue;
		gap->beyond = pair->items[0]->integer;
		return gap->beyond > gap->offset->integer;
	}
	return false;
}

/* Looks for a poll that was open at the node when that asked for the absent key, and has passed over the gap. */
static bool
find_poll(struct gap *gap, const struct trace_message *read)
{
	const struct trace_message *end = gap->trace->messages + gap->trace->message_count, *request;

	for (gap->poll = gap->absent; gap->poll < end; gap->poll++)
		if (gap->poll->src == read->src && strcmp(gap->poll->type, "poll_ok") == 0 &&
		    (request = trace_request(gap->trace, gap->poll)) != NULL && request->ended < read->sent &&
		    passes_over(gap, request, gap->poll))
			return true;
	return false;
}

/* Looks for a read of the stored key that came too early, after the send had begun at `from`. */
static bool
find_absent(struct gap *gap, const struct trace_message *from)
{
	const struct trace_message *end = gap->trace->messages + gap->trace->message_count, *read;
	const struct value *key = value_get(gap->store->body, "key");

	for (gap->absent = from; gap->absent < end && gap->absent->sent < gap->store->ended; gap->absent++) {
		const struct value *code = value_get(gap->absent->body, "code"), *asked;

		if (gap->absent->src != gap->store->dest || !is_int(code) || code->integer != KEY_DOES_NOT_EXIST ||
		    (read = trace_request(gap->trace, gap->absent)) == NULL)
			continue;
		asked = value_get(read->body, "key");
		if (asked != NULL && value_equal(asked, key) && find_poll(gap, read))
			return true;
	}
	return false;
}

static bool
stores(const struct gap *gap, const struct trace_message *m)
{
	const struct value *value = value_get(m->body, strcmp(m->type, "cas") == 0 ? "to" : "value");

	return gap->trace->endpoints[m->dest].kind == ENDPOINT_SERVICE && m->dropped == NULL &&
	       m->ended != TRACE_NEVER && value_get(m->body, "key") != NULL && value != NULL &&
	       evidence_contains(value, gap->message);
}

/* The value of a send that succeeded is [[:send key [offset message]]]. */
static bool
find_gap(struct gap *gap, const struct evidence *evidence, const struct op *send)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, send);
	const struct value *const *mop;

	if (send->type != OP_OK || strcmp(send->f, "send") != 0 || exchange.request == NULL || exchange.reply == NULL)
		return false;
	mop = send->value->items[0]->items;
	*gap = (struct gap){
	    .trace = evidence->trace, .key = mop[1], .offset = mop[2]->items[0], .message = mop[2]->items[1]};
	if (gap->key->type != VALUE_STRING || !is_int(gap->offset))
		return false;
	for (gap->store = exchange.request; gap->store < exchange.reply; gap->store++)
		if (stores(gap, gap->store) && find_absent(gap, exchange.request))
			return true;
	return false;
}

static void
tell_gap(struct story *story, const struct gap *gap, const struct op *send)
{
	const char *writer = trace_name(gap->trace, gap->store->src), *reader = trace_name(gap->trace, gap->poll->src);
	const char *service = trace_name(gap->trace, gap->store->dest);
	const char *stored = story_value(story->arena, value_get(gap->store->body, "key"));
	const char *key = story_value(story->arena, gap->key), *message = story_value(story->arena, gap->message);
	const int64_t offset = gap->offset->integer;

	story_printf(story, title, "A poll of key %s skipped offset %" PRId64 ", which was taken but not yet written",
	    key, offset);
	story->promised = "A poll leaves no message out.";
	story_printf(story, seen,
	    "Message %s has offset %" PRId64 ", but %s answered a poll with offset %" PRId64 " and without it.",
	    message, offset, reader, gap->beyond);
	story->culprit = reader;
	story->observed = NULL;
	story->fact_count = story->message_count = 0;
	story_message(story, gap->store);
	story_message(story, gap->absent);
	story_message(story, gap->poll);
	story_sent(story, gap->store, "%s asked %s to store message %s under %s.", writer, service, message, stored);
	story_sent(story, gap->absent, "%s told %s that %s does not exist.", service, reader, stored);
	story_sent(story, gap->poll, "%s answered a poll with offset %" PRId64 ", but without offset %" PRId64 ".",
	    reader, gap->beyond, offset);
	story_ended(story, gap->store, "the request to store %s reached %s.", stored, service);
	story_done(story, send, "%s acknowledged message %s with offset %" PRId64 ".", send->node, message, offset);
	story->hint = "Taking an offset and storing the message are two steps, and other sends can finish in between. "
		      "End a poll at the first offset that has no message yet.";
}

/* Whether the gravest error is one that a skipping poll brings about. */
static bool
is_skip(const struct value *result)
{
	if (value_get(result, "duplicate") != NULL || value_get(result, "inconsistent-offsets") != NULL)
		return false;
	return value_get(result, "lost-write") != NULL || value_get(result, "int-poll-skip") != NULL ||
	       value_get(result, "poll-skip") != NULL;
}

bool
why_kafka_or_gap(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	struct gap gap;

	if (!why_kafka(story, evidence, subject))
		return false;
	for (size_t i = 0; subject == NULL && is_skip(value_get(evidence->results, "workload")) && i < story->op_count;
	     i++)
		if (find_gap(&gap, evidence, story->ops[i])) {
			tell_gap(story, &gap, story->ops[i]);
			break;
		}
	return true;
}
