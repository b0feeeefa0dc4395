/* Builds the questions for a workload's program. */
#include "questions.h"

#include "harness/run/judge/measures.h"

/* Seeds are below this, so that every language can compute with them. */
#define SEEDS (UINT64_C(1) << 31)

static struct value *
question(struct arena *arena, const char *kind)
{
	struct value *object = value_collection(arena, VALUE_MAP);

	value_put_string(arena, object, "ask", value_string(arena, kind));
	return object;
}

static void
put_operation(struct arena *arena, struct value *object, const struct op *op, const struct value *value)
{
	value_put_string(arena, object, "f", value_string(arena, op->f));
	if (value_get(op->extra, "key") != NULL)
		value_put_string(arena, object, "key", value_get(op->extra, "key"));
	value_put_string(arena, object, "value", value);
}

const struct value *
question_describe(struct arena *arena)
{
	return question(arena, "describe");
}

const struct value *
question_generate(struct arena *arena, struct random *random, int64_t index)
{
	struct value *object = question(arena, "generate");

	value_put_string(arena, object, "seed", value_int(arena, (int64_t)random_below(random, SEEDS)));
	value_put_string(arena, object, "index", value_int(arena, index));
	return object;
}

const struct value *
question_request(struct arena *arena, const struct op *op)
{
	struct value *object = question(arena, "request");

	put_operation(arena, object, op, op->value);
	return object;
}

const struct value *
question_reply(struct arena *arena, const struct op *op, const struct value *reply)
{
	struct value *object = question(arena, "reply");

	put_operation(arena, object, op, op->value);
	value_put_string(arena, object, "reply", reply);
	return object;
}

const struct value *
question_first_final(struct arena *arena)
{
	struct value *object = question(arena, "final");

	value_put_string(arena, object, "previous", &value_nil);
	return object;
}

const struct value *
question_next_final(struct arena *arena, const struct op *previous)
{
	struct value *object = question(arena, "final"), *op = value_collection(arena, VALUE_MAP);

	put_operation(arena, op, previous, previous->value);
	value_put_string(arena, op, "outcome", value_string(arena, op_type_name(previous->type)));
	value_put_string(arena, object, "previous", op);
	return object;
}

/* ---- the history ------------------------------------------------------------------- */

static const struct value *
time_of(struct arena *arena, const struct op *op)
{
	return op->time >= 0 ? value_int(arena, op->time) : &value_nil;
}

/*
 * An invocation and its completion become one object. "begin" and "end" are their places in the history: unlike times,
 * no two are equal. An operation with an unknown outcome has no end, since it may still take effect.
 */
static const struct value *
whole_operation(struct arena *arena, const struct history *history, size_t begin)
{
	const struct op *invocation = &history->ops[begin];
	const struct op *last = invocation->pair >= 0 ? &history->ops[invocation->pair] : invocation;
	bool has_ended = last->type == OP_OK || last->type == OP_FAIL;
	struct value *op = value_collection(arena, VALUE_MAP);

	put_operation(arena, op, invocation, last->type == OP_OK ? last->value : invocation->value);
	value_put_string(arena, op, "argument", invocation->value);
	value_put_string(arena, op, "outcome", value_string(arena, op_type_name(has_ended ? last->type : OP_INFO)));
	value_put_string(arena, op, "begin", value_int(arena, (int64_t)begin));
	value_put_string(arena, op, "end", has_ended ? value_int(arena, invocation->pair) : &value_nil);
	value_put_string(arena, op, "begin_ns", time_of(arena, invocation));
	value_put_string(arena, op, "end_ns", has_ended ? time_of(arena, last) : &value_nil);
	value_put_string(arena, op, "process", value_int(arena, invocation->process));
	value_put_string(
	    arena, op, "node", invocation->node != NULL ? value_string(arena, invocation->node) : &value_nil);
	value_put_string(arena, op, "final", value_bool(invocation->final));
	return op;
}

static const struct value *
messages_between_nodes(struct arena *arena, const struct trace *trace)
{
	struct value *all = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];
		struct value *object;

		if (!measures_is_between_nodes(trace, m))
			continue;
		object = value_collection(arena, VALUE_MAP);
		value_put_string(arena, object, "src", value_string(arena, trace_name(trace, m->src)));
		value_put_string(arena, object, "dest", value_string(arena, trace_name(trace, m->dest)));
		value_put_string(arena, object, "body", m->body);
		value_put_string(arena, object, "sent_ns", value_int(arena, m->sent_ns));
		value_put_string(
		    arena, object, "received_ns", m->copies > 0 ? value_int(arena, m->ended_ns) : &value_nil);
		value_push(arena, all, object);
	}
	return all;
}

const struct value *
question_judge(struct arena *arena, const struct history *history, const struct trace *messages)
{
	struct value *object = question(arena, "judge"), *ops = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]) && history->ops[i].type == OP_INVOKE)
			value_push(arena, ops, whole_operation(arena, history, i));
	value_put_string(arena, object, "history", ops);
	if (messages != NULL)
		value_put_string(arena, object, "messages", messages_between_nodes(arena, messages));
	return object;
}
