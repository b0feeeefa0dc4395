/* Why a cache gave a wrong answer, or did not spare the service: who answered, and what it had asked the service. */
#include <string.h>

#include "cache.h"
#include "harness/explain/why.h"

const struct meaning cache_meanings[] = {
    /* Errors. */
    {"eager-probe", "A node sent a silent service more than one request a second."},
    {"hidden-key", "A get found no value, although the key had had one for more than 2 s."},
    {"invented-value", "A get returned a value that nobody had put, or whose put was refused."},
    {"stale-value", "A get returned a value that had been replaced more than 2 s before."},
    {"unstored-value", "A put was acknowledged, but never reached the store."},
    {"wrong-error", "A get was refused with another error than 11."},

    /* Other keys of the result. */
    {"probe-count", "How many requests went to a silent service from nodes that could know of its silence."},
    {0},
};

/* The last message that a node sent to a service up to that time, and that reads the key unless that is NULL. */
static const struct trace_message *
last_request(const struct trace *trace, const char *node, const struct value *key, int64_t until)
{
	int src = trace_endpoint(trace, node);

	for (size_t i = trace->message_count; i-- > 0;) {
		const struct trace_message *m = &trace->messages[i];
		const struct value *asked = value_get(m->body, "key");

		if (m->src == src && m->sent_ns <= until && trace->endpoints[m->dest].kind == ENDPOINT_SERVICE &&
		    (key == NULL || (strcmp(m->type, "read") == 0 && asked != NULL && value_equal(asked, key))))
			return m;
	}
	return NULL;
}

static void
explain_probes(struct story *story, const struct evidence *evidence, const struct op *earlier, const struct op *op)
{
	const char *node = op->value->text;
	const struct op *at = earlier;
	int count = 0;

	while (at > evidence->history->ops && strcmp((--at)->f, "disturb-service") != 0)
		count += strcmp(at->f, "unanswered") == 0 && value_equal(at->value, op->value);
	story->culprit = node;
	story->promised = "Once a node can know that the service is silent, it sends it at most one probe a second.";
	story_printf(story, seen, "%s sent the service a request at %s, and another one %s later.", node,
	    story_time(story->arena, earlier->time), story_duration(story->arena, op->time - earlier->time));
	story_at(story, at->time, "the service fell silent.");
	story_add(story, "From %s until %s, the service left %d requests of %s unanswered.",
	    story_time(story->arena, at->time), story_time(story->arena, earlier->time), count, node);
	story->hint = "Probably the circuit breaker does not open, or it lets more than one request through while it "
		      "waits for the answer to a probe.";
	story_message(story, last_request(evidence->trace, node, NULL, earlier->time));
	story_message(story, last_request(evidence->trace, node, NULL, op->time));
}

/* Returns the last value that a client had asked to put under the key of an operation, or NULL. */
static const struct value *
last_put(const struct evidence *evidence, const struct op *about)
{
	for (const struct op *op = about; op-- > evidence->history->ops;)
		if (op->type == OP_INVOKE && strcmp(op->f, "put") == 0 && value_is_sequence(op->value) &&
		    op->value->count == 2 && value_equal(op->value->items[0], about->value->items[0]))
			return op->value->items[1];
	return NULL;
}

/*
 * Returns what the key of an operation is called in the service, or NULL if the messages do not tell. Nodes may name
 * keys as they like. But no value is put twice, so the request that stores one shows the name.
 */
static const struct value *
stored_key(const struct evidence *evidence, const struct op *op)
{
	const struct trace *trace = evidence->trace;
	const struct value *key = op->value->items[0], *put = last_put(evidence, op);
	bool has_own_name = false, has_requests = false;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct value *name = value_get(m->body, "key");
		const struct value *stored = value_get(m->body, strcmp(m->type, "cas") == 0 ? "to" : "value");

		if (trace->endpoints[m->dest].kind != ENDPOINT_SERVICE || name == NULL)
			continue;
		if (put != NULL && stored != NULL && evidence_contains(stored, put))
			return name;
		has_own_name |= value_equal(name, key);
		has_requests = true;
	}
	return has_own_name || !has_requests ? key : NULL;
}

/* Says when the node that answered had last asked the service for the key itself. `key` is its name there. */
static void
tell_last_read(struct story *story, const struct trace *trace, const struct op *op, const struct trace_message *reply,
    const struct value *key)
{
	const struct trace_message *read = last_request(trace, op->node, key, reply->sent_ns);

	story_message(story, read);
	if (read != NULL)
		story_sent(
		    story, read, "%s asked the service for the key, for the last time before its answer.", op->node);
	else
		story_add(story, "%s itself had never read the key from the service.", op->node);
}

/* `newer` is the first operation to end that shows another value, or NULL. */
static void
explain_answer(struct story *story, const struct evidence *evidence, const struct op *newer, const struct op *op)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, op);
	struct arena *arena = story->arena;
	const struct value *key;

	story->promised = "A get returns a value that was current within the last 2 s, or error 11.";
	story_op(story, newer);
	story_op(story, op);
	story_message(story, exchange.reply);
	story_printf(story, seen, "%s answered a %s of key %s with %s at %s.", op->node, op->f,
	    story_value(arena, op->value->items[0]),
	    story_value(arena, op->error != NULL ? op->error : op->value->items[1]), story_time(arena, op->time));
	if (newer != NULL)
		story_printf(story, seen, "%s But a %s of %s had ended at %s.", story->seen, newer->f,
		    story_value(arena, newer->value), story_time(arena, newer->time));
	if (op->type != OP_OK || exchange.reply == NULL || strcmp(op->f, "get") != 0)
		return;
	story->culprit = op->node;
	if ((key = stored_key(evidence, op)) != NULL)
		tell_last_read(story, evidence->trace, op, exchange.reply, key);
}

bool
why_cache(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct op *op = evidence_op(evidence, value_get(error, "op"));
	const struct op *earlier = evidence_op(evidence, value_get(error, "after"));

	if (subject != NULL || op == NULL)
		return false;
	if (earlier != NULL && op->value->type == VALUE_STRING)
		explain_probes(story, evidence, earlier, op);
	else if (op->node != NULL && value_is_sequence(op->value) && op->value->count == 2)
		explain_answer(story, evidence, earlier, op);
	else
		return false;
	story_title_of_error(story, evidence, name);
	return true;
}
