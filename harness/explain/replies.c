/* Pairs messages with their answers. */
#include "replies.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"

static const struct value *
call_key(struct arena *arena, const struct trace *trace, int caller, int callee, const struct value *id)
{
	return value_pair(arena, value_int(arena, (int64_t)caller * (int64_t)trace->endpoint_count + callee), id);
}

const struct trace_message **
replies_find(struct arena *arena, const struct trace *trace, int64_t until)
{
	const struct trace_message **found = arena_zero(arena, trace->message_count * sizeof(*found));
	size_t *latest = memory_alloc(trace->message_count * sizeof(*latest)); /* by call: its last request */
	struct value_table calls = {0};
	struct arena keys = {0};

	for (size_t i = 0; i < trace->message_count && trace->messages[i].sent_ns <= until; i++) {
		const struct trace_message *m = &trace->messages[i];
		const struct value *asks = value_get(m->body, "msg_id"), *answers = value_get(m->body, "in_reply_to");
		size_t call;

		if (answers != NULL) {
			call = value_table_find(&calls, call_key(&keys, trace, m->dest, m->src, answers));
			if (call < calls.count && found[latest[call]] == NULL)
				found[latest[call]] = m;
		} else if (asks != NULL) {
			latest[value_table_add(&calls, call_key(&keys, trace, m->src, m->dest, asks))] = i;
		}
	}
	value_table_free(&calls);
	arena_free(&keys);
	free(latest);
	return found;
}

bool
reply_is_prompt(const struct trace_message *m, const struct trace_message *heard)
{
	const int64_t delay = m->sent_ns - heard->ended_ns;

	return delay == 0 || (delay < REACTION_NS && (trace_are_related(m, heard) ||
							 strncmp(m->type, heard->type, strlen(heard->type)) == 0));
}

/* `heard` is the last message that the sender of `m` had received. */
static bool
is_reaction(const struct trace_message *m, const struct trace_message *heard)
{
	return m->dest == heard->src && value_get(m->body, "in_reply_to") == NULL &&
	       value_get(heard->body, "in_reply_to") == NULL && reply_is_prompt(m, heard);
}

void
replies_add_reactions(const struct trace_message **answers, const struct trace *trace)
{
	const struct trace_message **heard = memory_zero(trace->endpoint_count * sizeof(*heard));

	for (const struct trace_event *e = trace->events; e < trace->events + trace->event_count; e++) {
		const struct trace_message *m = &trace->messages[e->message], *cause = heard[m->src];

		if (e->what == TRACE_RECEIVE)
			heard[m->dest] = m;
		else if (e->what == TRACE_SEND && cause != NULL && answers[cause - trace->messages] == NULL &&
			 is_reaction(m, cause))
			answers[cause - trace->messages] = m;
	}
	free(heard);
}

static int64_t
error_code(const struct value *body)
{
	const struct value *type = value_get(body, "type"), *code = value_get(body, "code");
	const bool is_error = type != NULL && type->type == VALUE_STRING && strcmp(type->text, "error") == 0;

	return is_error && code != NULL && code->type == VALUE_INT ? code->integer : -1;
}

int64_t
reply_code(const struct trace_message *m)
{
	return m != NULL ? error_code(m->body) : -1;
}

/* The answer to a forwarded request often wraps the reply for the client. Returns the code of such an error, or -1. */
static int64_t
wrapped_code(const struct trace_message *m)
{
	for (size_t i = 0; m->body->type == VALUE_MAP && i + 1 < m->body->count; i += 2)
		if (error_code(m->body->items[i + 1]) >= 0)
			return error_code(m->body->items[i + 1]);
	return -1;
}

const char *
reply_denial(const struct trace_message *m)
{
	for (size_t i = 0; m != NULL && m->body->type == VALUE_MAP && i + 1 < m->body->count; i += 2)
		if (value_equal(m->body->items[i + 1], &value_false))
			return m->body->items[i]->text;
	return "";
}

const char *
reply_kind(struct arena *arena, const struct trace_message *m)
{
	if (reply_code(m) >= 0)
		return arena_printf(arena, "error %" PRId64, reply_code(m));
	if (wrapped_code(m) >= 0)
		return arena_printf(arena, "%s {error %" PRId64 "}", m->type, wrapped_code(m));
	return *reply_denial(m) != '\0' ? arena_printf(arena, "%s {%s: false}", m->type, reply_denial(m)) : m->type;
}

bool
replies_are_alike(const struct trace_message *a, const struct trace_message *b)
{
	if (a == NULL || b == NULL)
		return a == b;
	return strcmp(a->type, b->type) == 0 && reply_code(a) == reply_code(b) && wrapped_code(a) == wrapped_code(b) &&
	       strcmp(reply_denial(a), reply_denial(b)) == 0;
}
