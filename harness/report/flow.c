/* Compares the text of each message with that of the last one of its series. */
#include "flow.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "harness/network/loop.h"
#include "harness/value/digest.h"
#include "memory.h"

#define NUMBERS_MAX 32          /* of a body; further ones count as a part of its shape */
#define TURN_NS     (3 * MS_NS) /* in real time, what is sent so soon after a message counts as prompted by it */

/* A body without its ids. The numbers in it are apart from the rest, unless they are in a list. */
struct body_shape {
	uint64_t digest;
	uint64_t numbers[NUMBERS_MAX]; /* their digests */
	int count;
};

/* The messages of one shape on one link. */
struct series {
	struct body_shape last;
	bool arrived;
	int64_t sent_ns, gap_ns;
	size_t compared, changes[NUMBERS_MAX], repetitions;
};

/* ---- shapes -------------------------------------------------------------- */

static size_t
token_length(const char *at)
{
	size_t length = 1;

	if (isdigit((unsigned char)*at))
		return strspn(at, "0123456789.eE+-");
	if (*at != '"')
		return 1;
	while (at[length] != '\0' && at[length] != '"')
		length += at[length] == '\\' && at[length + 1] != '\0' ? 2 : 1;
	return length + (at[length] == '"');
}

static struct body_shape
shape_of(const char *json)
{
	struct body_shape shape = {0};
	const char *key = "";
	int lists = 0;

	for (size_t length; *json != '\0'; json += length) {
		length = token_length(json);
		lists += (*json == '[') - (*json == ']');
		if (*json == '"')
			key = json;
		if (!isdigit((unsigned char)*json) || lists > 0 || shape.count == NUMBERS_MAX)
			shape.digest = digest_bytes(shape.digest, json, length);
		else if (strncmp(key, "\"msg_id\"", 8) != 0 && strncmp(key, "\"in_reply_to\"", 13) != 0)
			shape.numbers[shape.count++] = digest_bytes(0, json, length);
	}
	return shape;
}

static struct body_shape
shape_of_message(const struct trace_message *m, struct buffer *text)
{
	if (m->body == NULL)
		return shape_of(m->excerpt);
	text->length = 0;
	json_write(text, m->body);
	return shape_of(buffer_string(text));
}

/* Adds a message to its series. Returns whether it says nothing new. */
static bool
continue_series(struct series *s, const struct trace_message *m, const struct body_shape *shape, bool is_reply)
{
	int64_t gap = m->sent_ns - s->sent_ns;
	bool steady = is_reply || (gap <= 2 * s->gap_ns && s->gap_ns <= 2 * gap), same = s->arrived == (m->copies > 0);

	for (int i = 0; i < shape->count; i++) {
		if (shape->numbers[i] == s->last.numbers[i])
			continue;
		same = same && steady && s->changes[i] >= 2 && 2 * s->changes[i] >= s->compared;
		s->changes[i]++;
	}
	s->compared++;
	s->gap_ns = gap;
	return same;
}

/* ---- the run ------------------------------------------------------------- */

static void
find_prompts(const struct recording *r, size_t *prompt)
{
	const struct trace *trace = r->trace;
	const struct trace_event **received = memory_zero((trace->endpoint_count + 1) * sizeof(struct trace_event *));

	for (size_t place = 0; place < trace->event_count; place++) {
		const struct trace_event *event = &trace->events[place], *last;
		const struct trace_message *m = &trace->messages[event->message];

		if (event->what == TRACE_RECEIVE && trace->endpoints[m->dest].kind != ENDPOINT_CLIENT)
			received[m->dest] = event;
		if (event->what != TRACE_SEND)
			continue;
		last = received[m->src];
		prompt[event->message] = last != NULL && event->time_ns - last->time_ns <= (r->simulated ? 0 : TURN_NS)
					     ? last->message
					     : FLOW_NONE;
	}
	free(received);
}

/* For its receiver, a repetition that arrives after newer news is a step back. So it is news, too. */
static void
except_overtaken(const struct trace *trace, struct flow *flow, size_t first, size_t end)
{
	/* For each type on each link: of the news that was sent later, the first to arrive. */
	const struct trace_message **news = memory_zero((end - first + 1) * sizeof(struct trace_message *));
	struct number_map keys = {};

	for (size_t i = end; i-- > first;) {
		const struct trace_message *m = &trace->messages[i];
		size_t number;

		if (m->copies == 0 || !trace_is_inside(trace, m))
			continue;
		number = (size_t)*number_map_add(
		    &keys, digest_number(trace_link(trace, m), trace_type(m)), (int64_t)(i - first));
		if (news[number] != NULL && news[number]->ended < m->ended)
			flow->repeats[i] = false;
		else if (!flow->repeats[i])
			news[number] = m;
	}
	free(news);
	number_map_free(&keys);
}

/* Only a message between servers can be a repetition. */
static void
find_repeats(const struct trace *trace, struct flow *flow, size_t first, size_t end)
{
	struct series *all = memory_zero((end - first + 1) * sizeof(*all));
	size_t count = 0, *series_of = memory_zero((end - first + 1) * sizeof(*series_of));
	struct number_map keys = {};
	struct buffer text = {0};

	for (size_t i = first; i < end; i++) {
		const struct trace_message *m = &trace->messages[i];
		const bool is_reply = flow->prompt[i] != FLOW_NONE;
		struct body_shape shape;
		size_t number;

		if (!trace_is_inside(trace, m))
			continue;
		shape = shape_of_message(m, &text);
		number = (size_t)*number_map_add(
		    &keys, digest_number(shape.digest, (uint64_t)m->src << 32 | (uint32_t)m->dest), (int64_t)count);
		if (number == count)
			count++;
		else if (continue_series(&all[number], m, &shape, is_reply))
			flow->repeats[i] = !m->untrue && (!is_reply || flow->repeats[flow->prompt[i]]);
		all[number].last = shape;
		all[number].arrived = m->copies > 0;
		all[number].sent_ns = m->sent_ns;
		all[number].repetitions += flow->repeats[i];
		series_of[i - first] = number;
	}
	except_overtaken(trace, flow, first, end);
	for (size_t i = end; i-- > first;) {
		flow->repeats[i] = flow->repeats[i] && all[series_of[i - first]].repetitions > 1;
		if (!flow->repeats[i] && flow->prompt[i] != FLOW_NONE)
			flow->repeats[flow->prompt[i]] = false;
	}
	free(all);
	free(series_of);
	number_map_free(&keys);
	buffer_free(&text);
}

struct flow
flow_find(const struct recording *r, size_t first, size_t end)
{
	size_t count = r->trace->message_count + 1;
	struct flow flow = {memory_zero(count * sizeof(*flow.prompt)), memory_zero(count * sizeof(*flow.repeats))};

	find_prompts(r, flow.prompt);
	find_repeats(r->trace, &flow, first, end);
	return flow;
}

void
flow_free(struct flow *flow)
{
	free(flow->prompt);
	free(flow->repeats);
}
