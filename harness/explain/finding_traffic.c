/* Counts the messages between servers by their types, and marks an example of the requests that repeat most. */
#include "finding_run.h"

#include "harness/value/sentence.h"
#include "transcript.h"

#define KINDS_TOLD 3   /* types of requests */
#define STRETCHES  100 /* see choose_example() */
#define SLOWER     20

/* The messages of one type. */
struct kind {
	size_t sent;
	size_t requests; /* of them that answer no other message */
};

/* What is known of the requests of one type. */
struct repetition {
	const struct trace_message *example;
	size_t count, links, bodies;
	size_t unanswered; /* they have a msg_id */
	size_t same_cause; /* they have a recorded cause like that of the example */
};

static const struct value *
type_of(const struct trace_message *m)
{
	return evidence_field(m->body, "type");
}

static bool
is_request_of(const struct transcript *t, const struct trace_message *m, const struct value *type)
{
	return trace_is_inside(t->trace, m) && transcript_entry(t, m)->request == NULL && value_equal(type_of(m), type);
}

static bool
has_same_cause(const struct trace *trace, const struct trace_message *m, const struct trace_message *other)
{
	if (trace_cause(trace, m) == NULL || trace_cause(trace, other) == NULL)
		return m->cause == other->cause;
	return value_equal(type_of(trace_cause(trace, m)), type_of(trace_cause(trace, other)));
}

/*
 * Returns an early request that is like the bulk of them. The very first ones may come from another line of the
 * program, and a late one needs a long replay for its line. So it takes the end of the first stretch that is not much
 * slower than the second half of all.
 */
static const struct trace_message *
choose_example(const struct trace *trace, const struct trace_message *const *requests, size_t count)
{
	const size_t middle = count / 2, stretch = count / STRETCHES;
	const int64_t usual_ns = (requests[count - 1]->sent_ns - requests[middle]->sent_ns) / (STRETCHES / 2);

	for (size_t i = stretch; i < middle; i++)
		if (requests[i]->sent_ns - requests[i - stretch]->sent_ns <= SLOWER * usual_ns &&
		    has_same_cause(trace, requests[i], requests[middle]))
			return requests[i];
	return requests[middle];
}

static struct repetition
repetition_of(const struct finding *finding, const struct value *type)
{
	const struct transcript *t = finding->transcript;
	const struct trace *trace = t->trace;
	const struct trace_message **requests =
	    arena_alloc(finding->arena, trace->message_count * sizeof(const struct trace_message *));
	struct repetition r = {0};
	struct number_map links = {0}, bodies = {0};

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (is_request_of(t, m, type))
			requests[r.count++] = m;
	r.example = choose_example(trace, requests, r.count);
	for (size_t i = 0; i < r.count; i++) {
		const struct trace_message *m = requests[i];

		number_map_add(&links, trace_link(trace, m), 0);
		number_map_add(&bodies, trace_content(m), 0);
		r.unanswered += value_get(m->body, "msg_id") != NULL && transcript_entry(t, m)->reply == NULL;
		r.same_cause += has_same_cause(trace, m, r.example);
	}
	r.links = links.count;
	r.bodies = bodies.count;
	number_map_free(&links);
	number_map_free(&bodies);
	return r;
}

static void
tell_repetition(struct finding *finding, struct repetition r)
{
	const struct trace_message *cause = trace_cause(finding->transcript->trace, r.example);
	struct arena *arena = finding->arena;
	struct buffer text = {0};

	buffer_printf(&text,
	    SENTENCE("traffic-sent message row times links", "%s (as in row %zu) was sent %zu times on %s"),
	    words_value(arena, type_of(r.example)), transcript_entry(finding->transcript, r.example)->row, r.count,
	    words_count(arena, r.links, "link"));
	if (r.bodies == 1)
		buffer_append_string(&text, ", always with the same content.");
	else
		buffer_printf(&text, SENTENCE("traffic-contents count", ", with %zu different contents."), r.bodies);
	if (cause != NULL)
		buffer_printf(&text, SENTENCE("traffic-caused type count", " The arrival of %s caused %zu of them."),
		    words_value(arena, type_of(cause)), r.same_cause);
	else if (r.example->cause == TRACE_TIMER)
		buffer_printf(&text, SENTENCE("traffic-timers count", " Timers sent %zu of them."), r.same_cause);
	if (2 * r.unanswered > r.count)
		buffer_printf(&text, SENTENCE("traffic-unanswered count", " %zu had no reply."), r.unanswered);
	finding->seen = words_join(arena, finding->seen, "\n", words_take(arena, &text));
	finding_message(finding, r.example);
	finding->is_of_traffic = true;
}

/* An exchange may have several requests, so it tells those that are at least half as common as the commonest. */
static void
tell_commonest(struct finding *finding, const struct value_table *types, struct kind *kinds)
{
	size_t least = 2;

	for (int told = 0; told < KINDS_TOLD; told++) {
		size_t best = 0;

		for (size_t i = 1; i < types->count; i++)
			if (kinds[i].requests > kinds[best].requests)
				best = i;
		if (kinds[best].requests < least)
			return;
		tell_repetition(finding, repetition_of(finding, types->values[best]));
		if (least < kinds[best].requests / 2)
			least = kinds[best].requests / 2;
		kinds[best].requests = 0;
	}
}

void
finding_of_traffic(struct finding *finding)
{
	const struct trace *trace = finding->transcript->trace;
	struct arena *arena = finding->arena;
	struct kind *kinds = arena_zero(arena, trace->message_count * sizeof(*kinds));
	struct value_table types = {0};
	const char **parts;
	int64_t end_ns = 0;
	size_t total = 0;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		struct kind *kind;

		if (!trace_is_inside(trace, m))
			continue;
		kind = &kinds[value_table_add(&types, type_of(m))];
		kind->sent++;
		kind->requests += transcript_entry(finding->transcript, m)->request == NULL;
		total++;
		end_ns = m->sent_ns;
	}
	if (total == 0)
		return;
	parts = arena_alloc(arena, types.count * sizeof(*parts));
	for (size_t i = 0; i < types.count; i++)
		parts[i] = arena_printf(arena, "%zu %s", kinds[i].sent, words_value(arena, types.values[i]));
	finding_printf(finding, seen,
	    SENTENCE("traffic-total count time types", "Servers sent %zu messages in %s%s: %s."), total,
	    trace_is_whole(trace) ? "" : "the first ", words_time(arena, end_ns),
	    words_list(arena, parts, types.count));
	tell_commonest(finding, &types, kinds);
	value_table_free(&types);
}
