/* Finds the messages that equal an earlier one on their link. */
#include "cost_internal.h"
#include "harness/value/digest.h"

#define NONE (-1)

/* A reply whose request is unknown equals other replies, but answers something else. */
static bool
is_reply(const struct trace_message *m)
{
	return value_get(m->body, "in_reply_to") != NULL;
}

static uint64_t
link_and_content(const struct trace_message *m)
{
	return digest_number(digest_number(trace_content(m), (uint64_t)m->src), (uint64_t)m->dest);
}

const struct trace_message **
cost_earlier_attempts(struct arena *arena, const struct transcript *t)
{
	const struct trace *trace = t->trace;
	const struct trace_message **attempts =
	    arena_zero(arena, trace->message_count * sizeof(struct trace_message *));
	struct number_map last = {0};

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i], *reply = t->entries[i].reply;
		int64_t *lost;

		if (!trace_is_inside(trace, m) || t->entries[i].request != NULL || is_reply(m))
			continue;
		lost = number_map_add(&last, link_and_content(m), NONE);
		if (*lost != NONE && trace_cause(trace, m) == NULL)
			attempts[i] = &trace->messages[*lost];
		*lost = m->dropped != NULL || (reply != NULL && reply->dropped != NULL) ? (int64_t)i : NONE;
	}
	number_map_free(&last);
	return attempts;
}

/* The indices of earlier messages, by link_and_content(). */
struct earlier {
	struct number_map answered; /* the last one whose reply has arrived */
	struct number_map sent;     /* the last one that gets through, as its reply does */
};

/* Returns the last message of an exchange. */
static const struct trace_message *
end_of(const struct transcript *t, const struct trace_message *m)
{
	const struct trace_message *reply = transcript_entry(t, m)->reply;

	return reply != NULL ? reply : m;
}

/* A service may hold another value by now, and so an equal write may be needed again. */
static bool
may_have_stored(const struct transcript *t, const struct trace_message *m)
{
	const struct transcript_entry *entry = transcript_entry(t, m);

	return t->trace->endpoints[m->dest].kind == ENDPOINT_SERVICE && entry->reply != NULL &&
	       (strcmp(entry->reply->type, "write_ok") == 0 || strcmp(entry->reply->type, "cas_ok") == 0) &&
	       !entry->changes_nothing;
}

/* Returns the equal message in the map if this one has achieved no more than that, or else NULL. */
static const struct trace_message *
repeated_in(const struct transcript *t, struct number_map *map, const struct trace_message *m)
{
	const struct trace_message *reply = transcript_entry(t, m)->reply;
	const int64_t index = *number_map_add(map, link_and_content(m), NONE);

	if (index == NONE || is_reply(m) || may_have_stored(t, m))
		return NULL;
	if (reply != NULL && trace_content(reply) != trace_content(t->entries[index].reply))
		return NULL;
	return &t->trace->messages[index];
}

static void
count_sending(
    struct counting *c, struct costs *costs, struct earlier *earlier, const struct trace_message *m, bool is_quiet)
{
	const struct trace_message *before = repeated_in(c->t, &earlier->sent, m);

	if (is_quiet)
		cost_count_type(c, &costs->quiet, m);
	if (repeated_in(c->t, &earlier->answered, m) != NULL) {
		cost_count_type(c, &costs->repeats, m);
		if (is_quiet)
			cost_count_type(c, &costs->quiet_repeats, m);
	} else if (before != NULL && end_of(c->t, before)->ended > m->sent) {
		cost_count_type(c, &costs->early_repeats, m);
	}
	if (end_of(c->t, m)->copies > 0)
		*number_map_add(&earlier->sent, link_and_content(m), NONE) = m - c->t->trace->messages;
}

void
cost_count_repeats(struct counting *c, struct costs *costs)
{
	const struct trace *trace = c->t->trace;
	struct earlier earlier = {0};
	int64_t asked_ns = 0;

	for (size_t place = 0; place < costs->end; place++) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];
		const struct trace_message *request = transcript_entry(c->t, m)->request;

		if (place == m->sent && trace_is_client(trace, m->src))
			asked_ns = m->sent_ns;
		if (!trace_is_inside(trace, m))
			continue;
		if (place == m->ended && m->dropped == NULL && request != NULL)
			*number_map_add(&earlier.answered, link_and_content(request), NONE) = request - trace->messages;
		if (place == m->sent && request == NULL)
			count_sending(c, costs, &earlier, m, m->sent_ns - asked_ns > COST_QUIET_NS);
	}
	cost_sort_parts(&costs->repeats);
	cost_sort_parts(&costs->early_repeats);
	cost_sort_parts(&costs->quiet);
	cost_sort_parts(&costs->quiet_repeats);
	number_map_free(&earlier.answered);
	number_map_free(&earlier.sent);
}
