/* Why an element took long to reach all nodes: the hops of its way to the last one, and the waits between them. */
#include <assert.h>
#include <string.h>

#include "carriers.h"
#include "harness/network/loop.h"
#include "why.h"

#define HOPS_TOLD      3              /* and the last one */
#define STUCK_NS       (2000 * MS_NS) /* a node that sends nothing for so long ... */
#define STUCK_MESSAGES 20             /* ... while so many messages reach it, is not just collecting a batch */

struct way {
	const struct trace_message **hops; /* the last one first; behind them is the client's request */
	size_t count;
	int64_t travelled_ns, waited_ns;
};

/* Follows the element back from the node that got it last. Returns false if that leads to no client. */
static bool
find_way(struct way *way, const struct trace *trace, const struct carriers *carriers, const struct value *element)
{
	size_t place = 0;

	for (int e = 0; e < (int)trace->endpoint_count; e++) {
		const size_t learned = carriers_learned(carriers, element, e);

		if (trace->endpoints[e].kind == ENDPOINT_NODE && learned != TRACE_NEVER && learned > place)
			place = learned;
	}
	while (place > 0 && place != TRACE_NEVER && way->count < trace->endpoint_count) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		way->hops[way->count] = m;
		if (way->count > 0)
			way->waited_ns += way->hops[way->count - 1]->sent_ns - m->ended_ns;
		if (trace_is_client(trace, m->src))
			return way->count > 0;
		way->travelled_ns += m->ended_ns - m->sent_ns;
		way->count++;
		place = carriers_learned(carriers, element, m->src);
	}
	return false;
}

static void
tell_hop(struct story *story, const struct trace *trace, const struct way *way, size_t i, const char *name)
{
	const struct trace_message *m = way->hops[i];
	const int64_t waited_ns = m->sent_ns - way->hops[i + 1]->ended_ns;

	story_ended(story, m, "hop %zu: %s received %s from %s%s.", way->count - i, trace_name(trace, m->dest), name,
	    trace_name(trace, m->src),
	    waited_ns > (m->ended_ns - m->sent_ns) / 10
		? arena_printf(story->arena, ", which had kept it for %s", story_duration(story->arena, waited_ns))
		: "");
}

/* Looks for a node that was silent for long before a hop, although messages kept coming. Returns whether there is one.
 */
static bool
tell_stuck(struct story *story, const struct trace *trace, const struct way *way)
{
	for (size_t i = way->count; i-- > 0;) {
		const struct trace_message *hop = way->hops[i], *arrival = way->hops[i + 1];
		size_t received = 0, sent = 0;

		for (const struct trace_message *m = arrival; m < hop && m->sent_ns < hop->sent_ns - MS_NS; m++) {
			received += m->dest == hop->src && m->copies > 0;
			sent += m->src == hop->src && m->sent > arrival->ended && strcmp(m->type, hop->type) == 0;
		}
		if (hop->sent_ns - arrival->ended_ns < STUCK_NS || received < STUCK_MESSAGES || sent > 0)
			continue;
		story_printf(story, hint,
		    "%s sent no %s for %s, while messages kept reaching it. Unless its period is that long, each new "
		    "message probably starts its timer anew, so that it sends only when the traffic pauses.",
		    trace_name(trace, hop->src), hop->type,
		    story_duration(story->arena, hop->sent_ns - arrival->ended_ns));
		return true;
	}
	return false;
}

static void
tell_way(struct story *story, const struct trace *trace, const struct way *way, const char *name)
{
	const struct trace_message *request = way->hops[way->count];

	assert(way->count > 0);
	story_printf(story, seen,
	    "The slowest value, %s, took %zu hop%s to reach %s: %s on the network, and %s in nodes.", name, way->count,
	    way->count == 1 ? "" : "s", trace_name(trace, way->hops[0]->dest),
	    story_duration(story->arena, way->travelled_ns), story_duration(story->arena, way->waited_ns));
	story_ended(story, request, "%s received %s from a client.", trace_name(trace, request->dest), name);
	for (size_t i = way->count; i-- > 0;)
		if (i == 0 || way->count - i <= HOPS_TOLD)
			tell_hop(story, trace, way, i, name);
	if (tell_stuck(story, trace, way))
		return;
	if (way->waited_ns > way->travelled_ns)
		story->hint = "A value waits at each hop until its node next sends. Send sooner, or use fewer hops.";
	else
		story_printf(story, hint,
		    "Each hop spends about %s on the network, so the way must be shorter. Nodes may ignore the "
		    "topology that they are sent: in a flat tree any two are only a few hops apart.",
		    story_duration(story->arena, way->travelled_ns / (int64_t)way->count));
}

bool
why_set_slow(struct story *story, const struct evidence *evidence, const struct element_protocol *protocol)
{
	const struct value *worst = value_get(value_get(evidence->results, "workload"), "worst-stale"), *element;
	const struct trace *trace = evidence->trace;
	struct way way = {.hops = arena_zero(story->arena, (trace->endpoint_count + 1) * sizeof(*way.hops))};
	struct carriers *carriers;
	bool found;

	if (!value_is_sequence(worst) || worst->count == 0 || (element = value_get(worst->items[0], "element")) == NULL)
		return false;
	carriers = carriers_find(trace, protocol);
	found = carriers_complete(carriers) && find_way(&way, trace, carriers, element);
	carriers_free(carriers);
	if (found)
		tell_way(story, trace, &way, story_value(story->arena, element));
	return found;
}
