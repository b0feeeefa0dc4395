/* Finds the request that a step names. Requests are indexed only when a step comes, since most runs have none. */
#include "array.h"
#include "finding.h"
#include "harness/network/step_line.h"
#include "harness/value/digest.h"
#include "harness/value/excerpt.h"
#include "trace.h"

static uint64_t
request_key(int client, int node, const struct value *map)
{
	const uint64_t id = value_hash(evidence_field(map, "msg_id"));

	return digest_number(digest_number(id, (uint64_t)client), (uint64_t)node);
}

static void
index_requests(struct trace *trace)
{
	for (; trace->indexed < trace->message_count; trace->indexed++) {
		const struct trace_message *m = &trace->messages[trace->indexed];

		if (trace_is_client(trace, m->src) && strcmp(m->type, "init") != 0)
			*number_map_add(&trace->requests, request_key(m->src, m->dest, m->body), 0) =
			    (int64_t)trace->indexed;
	}
}

static struct trace_message *
find_request(struct trace *trace, const struct value *line)
{
	const int client = trace_endpoint(trace, evidence_text(line, "client"));
	const int node = trace_endpoint(trace, evidence_text(line, "node"));
	const uint64_t key = request_key(client, node, line);

	index_requests(trace);
	if (!number_map_has(&trace->requests, key))
		return NULL;
	return &trace->messages[*number_map_add(&trace->requests, key, 0)];
}

/* The text must stay one short line, whatever the file says. */
static const char *
tidy_text(struct arena *arena, const struct value *text)
{
	struct buffer kept = {0};

	excerpt_text(&kept, text->text, text->length, STEP_TEXT_MAX);
	for (size_t i = 0; i < kept.length; i++)
		if ((unsigned char)kept.bytes[i] < ' ' || kept.bytes[i] == '\177')
			kept.bytes[i] = ' ';
	return words_take(arena, &kept);
}

void
trace_add_step(struct trace *trace, const struct value *line)
{
	const struct value *text = evidence_field(line, "text");
	struct trace_message *request;

	if (trace->brief || trace->step_count == STEPS_MAX || text->type != VALUE_STRING)
		return;
	if ((request = find_request(trace, line)) == NULL || request->copies == 0)
		return;
	ARRAY_GROW(trace->steps, trace->step_count, trace->step_capacity);
	trace->steps[trace->step_count++] = (struct trace_step){.request = (size_t)(request - trace->messages),
	    .number = ++request->step_count,
	    .place = trace->event_count,
	    .time_ns = evidence_number(line, "time"),
	    .text = tidy_text(&trace->arena, text)};
}
