/*
 * What can be told of nodes that talk over sockets. eddy knows nothing of their protocol, so it draws no conclusions
 * from their bytes. It shows which of them went with an operation, if they are text, and what the network did to them.
 */
#include <string.h>

#include "why_internal.h"

#define BINARY_SHARE 8 /* bytes are no text if more than one in so many is shown as a dot */

static bool
is_text(const struct trace_message *m)
{
	const struct value *text = m->is_segment ? value_get(m->body, "text") : NULL;
	size_t dots = 0;

	if (text == NULL || text->type != VALUE_STRING)
		return false;
	for (size_t i = 0; i < text->length; i++)
		dots += text->text[i] == '.';
	return dots * BINARY_SHARE <= text->length;
}

static const char *
connection_of(const struct trace_message *m)
{
	const struct value *connection = value_get(m->body, "connection");

	return connection != NULL && connection->type == VALUE_STRING ? connection->text : "";
}

/* Returns the segment that a node received at the very time of a reply, and last before it; or NULL. */
static const struct trace_message *
prompt_of(const struct trace *trace, const struct trace_message *reply)
{
	for (size_t at = reply->sent; at-- > 0 && trace->events[at].time_ns == reply->sent_ns;) {
		const struct trace_message *m = &trace->messages[trace->events[at].message];

		if (trace->events[at].what == TRACE_RECEIVE && m->dest == reply->src)
			return m->is_segment ? m : NULL;
	}
	return NULL;
}

void
story_socket_calls(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;

	for (size_t i = 0; i < story->op_count; i++) {
		const struct exchange e = trace_exchange(trace, evidence->history, story->ops[i]);
		const struct trace_message *answer =
		    e.request != NULL && e.reply != NULL ? prompt_of(trace, e.reply) : NULL;

		if (answer == NULL || !is_text(answer))
			continue;
		for (const struct trace_message *m = answer; m > e.request; m--) {
			if (m->src == answer->dest && is_text(m) &&
			    strcmp(connection_of(m), connection_of(answer)) == 0) {
				story_message(story, m);
				break;
			}
		}
		story_message(story, answer);
	}
}

void
story_socket_trouble(struct story *story, const struct trace *trace, int node, int64_t since, int64_t until)
{
	const struct trace_message *lost = NULL, *reset = NULL;
	size_t received = 0;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		if (!m->is_segment || (m->src != node && m->dest != node) || m->ended_ns < since || m->ended_ns > until)
			continue;
		if (m->dropped != NULL)
			lost = m;
		else if (m->copies > 0 && strcmp(m->type, "tcp_rst") == 0)
			reset = m;
		received += m->dest == node && m->copies > 0;
	}
	if (lost != NULL)
		story_ended(story, lost, "a segment from %s to %s was %s.", trace_name(trace, lost->src),
		    trace_name(trace, lost->dest), story_lost(story->arena, lost));
	if (reset != NULL)
		story_ended(story, reset, "%s reset or refused the connection from %s.", trace_name(trace, reset->src),
		    connection_of(reset));
	story_add(story, "Meanwhile %s received %zu segment%s from other nodes. Its log may say why it did not go on.",
	    trace_name(trace, node), received, received == 1 ? "" : "s");
}
