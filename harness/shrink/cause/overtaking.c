/* Goes through the messages backwards, and keeps for each link the later message that has arrived first. */
#include "overtaking.h"

#include <string.h>

#include "harness/network/net.h"
#include "harness/value/number_map.h"

static bool
is_node(const struct trace *trace, int endpoint)
{
	return !trace_is_client(trace, endpoint) && net_service(trace_name(trace, endpoint)) == NULL;
}

/* Segments of TCP and UDP do not travel on these links. */
static bool
is_between_nodes(const struct trace *trace, const struct trace_message *m)
{
	return !m->is_segment && is_node(trace, m->src) && is_node(trace, m->dest);
}

/* One that was still under way at the end of the run has been overtaken, too. A lost one has not. */
struct overtakings
overtakings_find(struct arena *arena, const struct trace *trace)
{
	struct overtaking *end = arena_alloc(arena, (trace->message_count + 1) * sizeof(*end)), *found;
	struct number_map leaders = {0};
	bool has_copies = false;

	found = end += trace->message_count;
	for (size_t i = trace->message_count; i-- > 0;) {
		const struct trace_message *m = &trace->messages[i];
		int64_t *leader;

		if (!is_between_nodes(trace, m) || (m->copies == 0 && m->dropped != NULL))
			continue;
		has_copies |= m->copies > 1;
		leader = number_map_add(&leaders, trace_link(trace, m), -1);
		if (*leader >= 0 && trace->messages[*leader].ended < m->ended)
			*--found = (struct overtaking){m, &trace->messages[*leader]};
		else if (m->copies > 0)
			*leader = (int64_t)i;
	}
	number_map_free(&leaders);
	return (struct overtakings){found, has_copies ? 0 : (size_t)(end - found)};
}

bool
overtaking_has_resets(const struct trace *trace)
{
	for (size_t i = 0; i < trace->message_count; i++)
		if (trace->messages[i].dropped != NULL && strcmp(trace->messages[i].dropped, NET_RESET) == 0)
			return true;
	return false;
}

static const char *
noun_of(const struct transcript *t, const struct trace_message *m)
{
	return transcript_entry(t, m)->request != NULL ? "reply" : "message";
}

struct cause_overtaking
overtaking_tell(struct arena *arena, const struct transcript *t, struct overtaking pair)
{
	const size_t first = transcript_entry(t, pair.first)->row, second = transcript_entry(t, pair.second)->row;

	if (first == 0 || second == 0)
		return (struct cause_overtaking){0};
	return (struct cause_overtaking){.first_row = first,
	    .second_row = second,
	    .words = arena_printf(arena, "On the way from %s to %s, the %s in row %zu overtook the %s in row %zu.",
		trace_name(t->trace, pair.first->src), trace_name(t->trace, pair.first->dest), noun_of(t, pair.second),
		second, noun_of(t, pair.first), first)};
}
