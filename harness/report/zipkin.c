/* A span belongs to the receiver of its message. It lasts until the reply has arrived, or else the message itself. */
#include "zipkin.h"

#include <sys/param.h>

#include <inttypes.h>

#include "harness/explain/cost/cost.h"
#include "harness/value/digest.h"

#define BODY_BYTES 300

struct exporting {
	const struct transcript *t;
	int64_t origin_us; /* the time 0 of the run */
	/* By the indices of messages. */
	const struct trace_message **attempts;
	const struct trace_message **parents; /* the message of the span around its own, or around its request's */
	const struct trace_message **roots;
};

static size_t
index_of(const struct exporting *x, const struct trace_message *m)
{
	return (size_t)(m - x->t->trace->messages);
}

/*
 * What a node sends for a reply stands beside the request of that reply, as the next call of the same handler does. So
 * does a message that is sent again. Zipkin takes the receiver of a span's parent for its sender, so a message begins a
 * trace of its own if no span around it is that of its sender.
 */
static void
place_span(struct exporting *x, const struct trace_message *m)
{
	const size_t own = index_of(x, m);
	const struct trace_message *before = x->attempts[own] != NULL ? x->attempts[own] : cost_parent(x->t, m);

	x->roots[own] = before != NULL ? x->roots[index_of(x, before)] : m;
	if (before == NULL)
		return;
	if (x->attempts[own] == NULL && x->t->entries[own].request == NULL &&
	    transcript_entry(x->t, before)->request == NULL)
		x->parents[own] = before;
	else
		x->parents[own] =
		    x->parents[index_of(x, before)] != NULL ? x->parents[index_of(x, before)] : x->roots[own];
	if (x->t->entries[own].request != NULL)
		return;
	while (x->parents[own] != NULL && x->parents[own]->dest != m->src)
		x->parents[own] = x->parents[index_of(x, x->parents[own])];
	if (x->parents[own] == NULL)
		x->roots[own] = m;
}

/* Ids differ from those of other runs, so that one viewer can hold several. */
static const struct value *
id_of(struct arena *arena, const struct exporting *x, const struct trace_message *m)
{
	return value_printf(
	    arena, "%016" PRIx64, digest_number(digest_number(1, (uint64_t)x->origin_us), index_of(x, m)));
}

static const struct value *
body_of(struct arena *arena, const struct trace_message *m)
{
	struct buffer text = {0};

	trace_excerpt(&text, m, BODY_BYTES);
	return value_string(arena, words_take(arena, &text));
}

static const char *
cause_of(const struct exporting *x, const struct trace_message *m)
{
	if (trace_is_client(x->t->trace, m->src))
		return "client";
	return m->cause == TRACE_TIMER ? "timer" : trace_cause(x->t->trace, m) != NULL ? "message" : "unknown";
}

static const struct value *
tags_of(struct arena *arena, const struct exporting *x, const struct trace_message *m)
{
	const struct transcript_entry *entry = transcript_entry(x->t, m);
	const char *lost = m->dropped != NULL || entry->reply == NULL ? m->dropped : entry->reply->dropped;
	struct value *tags = value_collection(arena, VALUE_MAP);

	value_put_string(arena, tags, "src", value_string(arena, trace_name(x->t->trace, m->src)));
	value_put_string(arena, tags, "body", body_of(arena, m));
	value_put_string(arena, tags, "cause", value_string(arena, cause_of(x, m)));
	value_put_string(arena, tags, "row", value_printf(arena, "%zu", entry->row));
	if (entry->reply != NULL)
		value_put_string(arena, tags, "reply", body_of(arena, entry->reply));
	if (lost != NULL)
		value_put_string(
		    arena, tags, "error", value_printf(arena, "%slost: %s", m->dropped == NULL ? "reply " : "", lost));
	else if (entry->reply != NULL && strcmp(entry->reply->type, "error") == 0)
		value_put_string(arena, tags, "error", value_string(arena, cost_type(arena, entry->reply)));
	return tags;
}

static void
annotate(struct arena *arena, struct value *list, int64_t us, const char *text)
{
	struct value *annotation = value_collection(arena, VALUE_MAP);

	value_put_int(arena, annotation, "timestamp", us);
	value_put_string(arena, annotation, "value", value_string(arena, text));
	value_push(arena, list, annotation);
}

static const struct value *
endpoint_of(struct arena *arena, const struct exporting *x, int index)
{
	struct value *endpoint = value_collection(arena, VALUE_MAP);

	value_put_string(
	    arena, endpoint, "serviceName", value_string(arena, cost_word(arena, trace_name(x->t->trace, index))));
	return endpoint;
}

/* Zipkin draws the dependencies between services only from spans with a kind and a remote endpoint. */
static const struct value *
span_of(struct arena *arena, const struct exporting *x, const struct trace_message *m)
{
	const struct trace_message *reply = transcript_entry(x->t, m)->reply, *parent = x->parents[index_of(x, m)];
	struct value *span = value_collection(arena, VALUE_MAP);
	struct value *annotations = value_collection(arena, VALUE_VECTOR);

	if (m->copies > 0)
		annotate(arena, annotations, x->origin_us + m->ended_ns / 1000, "arrived");
	if (reply != NULL)
		annotate(arena, annotations, x->origin_us + reply->sent_ns / 1000, "answered");
	value_put_string(arena, span, "traceId", id_of(arena, x, x->roots[index_of(x, m)]));
	value_put_string(arena, span, "id", id_of(arena, x, m));
	if (parent != NULL)
		value_put_string(arena, span, "parentId", id_of(arena, x, parent));
	value_put_string(arena, span, "name", value_string(arena, cost_type(arena, m)));
	value_put_int(arena, span, "timestamp", x->origin_us + m->sent_ns / 1000);
	value_put_int(
	    arena, span, "duration", MAX(1, (reply != NULL ? reply : m)->ended_ns / 1000 - m->sent_ns / 1000));
	value_put_string(arena, span, "kind", value_string(arena, "SERVER"));
	value_put_string(arena, span, "localEndpoint", endpoint_of(arena, x, m->dest));
	value_put_string(arena, span, "remoteEndpoint", endpoint_of(arena, x, m->src));
	value_put_string(arena, span, "annotations", annotations);
	value_put_string(arena, span, "tags", tags_of(arena, x, m));
	return span;
}

struct zipkin_counts
zipkin_write(const struct transcript *t, int64_t end_us, FILE *out)
{
	const struct trace *trace = t->trace;
	struct arena arena = {0}, scratch = {0};
	struct buffer line = {0};
	struct exporting x = {.t = t,
	    .origin_us = end_us - (trace->event_count > 0 ? trace->events[trace->event_count - 1].time_ns / 1000 : 0),
	    .attempts = cost_earlier_attempts(&arena, t),
	    .parents = arena_zero(&arena, trace->message_count * sizeof(struct trace_message *)),
	    .roots = arena_zero(&arena, trace->message_count * sizeof(struct trace_message *))};
	struct zipkin_counts counts = {0};

	fputc('[', out);
	for (size_t i = 0; i < trace->message_count; i++) {
		place_span(&x, &trace->messages[i]);
		if (t->entries[i].request != NULL)
			continue;
		line.length = 0;
		buffer_append_string(&line, i > 0 ? ",\n" : "\n");
		json_write(&line, span_of(&scratch, &x, &trace->messages[i]));
		fwrite(line.bytes, 1, line.length, out);
		arena_clear(&scratch);
		counts.spans++;
		counts.traces += x.parents[i] == NULL;
	}
	fputs("\n]\n", out);
	buffer_free(&line);
	arena_free(&scratch);
	arena_free(&arena);
	return counts;
}
