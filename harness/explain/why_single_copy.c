/* Why a register fails that one node keeps for all. Hints about majorities and stale copies would not apply to it. */
#include <string.h>

#include "replies.h"
#include "why_register.h"

#define REQUESTS_MAX 32 /* the first ones after the change that are looked at */

/* Returns whether all messages between servers are requests to this node, and its answers. */
static bool
only_serves(const struct trace *trace, int node)
{
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct trace_message *heard;

		if (!trace_is_inside(trace, m) || m->dest == node)
			continue;
		if (m->src != node)
			return false;
		if (value_get(m->body, "in_reply_to") == NULL &&
		    ((heard = trace_last_heard(trace, node, m->sent)) == NULL || heard->src != m->dest ||
			m->sent_ns - trace->events[trace_last_arrival(trace, heard, m->sent)].time_ns >= REACTION_NS))
			return false;
	}
	return true;
}

/* Returns the message in which the answer to an operation first stood: the reply, or a peer's message before it. */
static const struct trace_message *
origin_of_answer(const struct evidence *evidence, const struct op *op)
{
	const struct exchange e = trace_exchange(evidence->trace, evidence->history, op);
	const struct trace_message *heard =
	    e.reply != NULL ? trace_last_heard(evidence->trace, e.reply->src, e.reply->sent) : NULL;
	const struct value *type = e.reply != NULL ? value_get(e.reply->body, "type") : NULL;

	if (heard == NULL || heard < e.request || type == NULL || !trace_is_between_nodes(evidence->trace, heard))
		return e.reply;
	return strcmp(heard->type, e.reply->type) == 0 || evidence_contains(heard->body, type) ? heard : e.reply;
}

/* Returns whether a message passes on a client's write or cas of the key. */
static bool
is_change(struct arena *arena, const struct trace_message *m, const struct value *key)
{
	return (evidence_contains(m->body, value_string(arena, "write")) ||
		   evidence_contains(m->body, value_string(arena, "cas"))) &&
	       evidence_contains(m->body, key);
}

/* Returns an earlier place at which the same request has arrived, with the same ids, or TRACE_NEVER. */
static size_t
earlier_arrival(const struct trace *trace, size_t place)
{
	const struct trace_message *m = &trace->messages[trace->events[place].message];

	if (m->ended < place)
		return m->ended;
	for (const struct trace_message *first = m; first-- > trace->messages;) {
		if (first->src == m->src && first->copies > 0 && first->ended < place &&
		    value_equal(first->body, m->body))
			return first->ended;
	}
	return TRACE_NEVER;
}

/* Returns the content of the next message in the opposite direction to the one that is received at a place, or 0. */
static uint64_t
answer_at(const struct trace *trace, size_t place)
{
	const struct trace_message *request = &trace->messages[trace->events[place].message];

	for (const struct trace_message *m = request; m < trace->messages + trace->message_count; m++)
		if (m->sent > place && m->src == request->dest && m->dest == request->src)
			return trace_content(m);
	return 0;
}

/*
 * Tells of a change that a node has received before its answer, and again since `from`, with a hint. The repeat must
 * have got another result, or have been able to undo the change at `from`.
 */
static void
tell_repeat(struct story *story, const struct trace *trace, const struct value *key, size_t from,
    const struct trace_message *answer)
{
	const char *node = trace_name(trace, answer->src);
	size_t tried = 0, first;

	for (size_t place = from; place < trace->event_count && tried < REQUESTS_MAX; place++) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		if (trace->events[place].what != TRACE_RECEIVE || m->dest != answer->src ||
		    !trace_is_between_nodes(trace, m) || !is_change(story->arena, m, key))
			continue;
		tried++;
		if ((first = earlier_arrival(trace, place)) > answer->sent)
			continue;
		if ((first > from || place > answer->sent) && answer_at(trace, first) == answer_at(trace, place))
			continue;
		story_arrived(story, trace, first, "%s received %s from %s.", node, story_body(story->arena, m, NULL),
		    trace_name(trace, m->src));
		story_arrived(story, trace, place, "%s received the same %s again.", node, m->type);
		story_printf(story, hint,
		    "Has %s carried out that %s twice? A node must recognise a repeated request, and answer it with "
		    "the first result.",
		    node, m->type);
		return;
	}
}

const char *
story_single_copy(
    struct story *story, const struct evidence *evidence, const struct misfit *misfit, const struct op *change)
{
	const struct trace *trace = evidence->trace;
	const struct trace_message *ack = origin_of_answer(evidence, change),
				   *answer = origin_of_answer(evidence, misfit->op);
	const char *node;

	if (ack == NULL || answer == NULL || ack->src != answer->src || !only_serves(trace, ack->src))
		return NULL;
	node = trace_name(trace, ack->src);
	if (evidence_kill(evidence, node, ack->sent_ns, answer->sent_ns) != NULL)
		story_printf(story, hint,
		    "%s has the only copy, and was killed in between. It must store a change before it acknowledges "
		    "it, and restore all changes in their order.",
		    node);
	else
		tell_repeat(story, trace, misfit->key, ack->sent, answer);
	return node;
}
