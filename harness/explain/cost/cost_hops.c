/*
 * Finds a path from its end. Each hop begins where the one before it ends, so their times add up.
 *
 * A reply was sent for its recorded cause, and so on backwards. That chain may break at a timer, at an unknown cause,
 * or at something older than the request. The path then goes on at the innermost request that was waiting for it, as
 * the critical path of a trace does in Jaeger.
 */
#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "cost_internal.h"

/* From the last one on. Zero-initialise it. */
struct hops {
	struct cost_hop *items;
	size_t count, capacity;
};

static void
add_hop(struct hops *hops, struct cost_hop hop)
{
	const struct trace_message *m = hop.message;

	hop.ns[COST_KEPT] = hop.before != NULL ? hop.first_attempt->sent_ns - hop.before->ended_ns : 0;
	hop.ns[COST_RESENDING] = m->sent_ns - hop.first_attempt->sent_ns;
	hop.ns[COST_QUEUED] = MIN(m->queued_ns, m->ended_ns - m->sent_ns);
	hop.ns[COST_UNDER_WAY] = m->ended_ns - m->sent_ns - hop.ns[COST_QUEUED];
	ARRAY_GROW(hops->items, hops->count, hops->capacity);
	hops->items[hops->count++] = hop;
}

static void
take_hops(struct arena *arena, struct cost_path *path, struct hops *hops)
{
	path->hops = arena_alloc(arena, hops->count * sizeof(*path->hops));
	while (hops->count > 0)
		path->hops[path->hop_count++] = hops->items[--hops->count];
	free(hops->items);
}

/* ---- requests ---------------------------------------------------------------------------- */

/* Returns the hop of a message with its attempts since a place. */
static struct cost_hop
with_attempts(const struct transcript *t, const struct trace_message *const *attempts, const struct trace_message *m,
    size_t since)
{
	struct cost_hop hop = {.message = m, .first_attempt = m};

	while ((m = attempts[m - t->trace->messages]) != NULL && m->sent > since) {
		if (hop.lost++ == 0)
			hop.why_lost = m->dropped != NULL ? m->dropped : transcript_entry(t, m)->reply->dropped;
		hop.first_attempt = m;
	}
	return hop;
}

void
cost_follow_request(struct arena *arena, struct cost_path *path, const struct transcript *t,
    const struct trace_message *const *attempts, const struct trace_message *request)
{
	const struct trace_message *m = transcript_entry(t, request)->reply;
	const struct trace_message **waiting = NULL; /* the requests that m helps to answer; the innermost is last */
	size_t depth = 0, capacity = 0;
	struct hops hops = {0};

	path->whole_ns = m->ended_ns - request->sent_ns;
	while (m != request) {
		const struct trace_message *asked = transcript_entry(t, m)->request, *inner, *cause;
		struct cost_hop hop;

		if (depth == 0 || (asked != NULL && asked->sent > waiting[depth - 1]->ended)) {
			ARRAY_GROW(waiting, depth, capacity);
			waiting[depth++] = asked;
		}
		inner = waiting[depth - 1];
		hop = with_attempts(t, attempts, m, inner->ended);
		cause = trace_cause(t->trace, hop.first_attempt);
		if (cause == NULL || cause->sent < inner->ended || !trace_is_inside(t->trace, cause))
			cause = waiting[--depth];
		m = hop.before = cause;
		add_hop(&hops, hop);
	}
	add_hop(&hops, (struct cost_hop){.message = request, .first_attempt = request});
	take_hops(arena, path, &hops);
	free(waiting);
}

/* ---- values ------------------------------------------------------------------------------ */

/* Returns the hop that has brought the value to each endpoint. */
static struct cost_hop *
hops_by_receivers(struct arena *arena, const struct trace *trace, const struct trail_spread *spread)
{
	struct cost_hop *hops = arena_zero(arena, trace->endpoint_count * sizeof(*hops));

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i], *brought = spread->brought[m->dest];
		struct cost_hop *hop = &hops[m->dest];

		if (!spread->has_value[i] || brought == NULL || m > brought)
			continue;
		if (m->dropped != NULL && m->src != brought->src) {
			hop->lost_by_others++;
		} else if (m->dropped != NULL) {
			hop->lost++;
			hop->why_lost = m->dropped;
		}
		if (hop->first_attempt == NULL && m->src == brought->src)
			hop->first_attempt = m;
		hop->message = brought;
		hop->before = spread->brought[brought->src];
	}
	return hops;
}

size_t
cost_follow_value(struct arena *arena, struct cost_path *path, const struct trace *trace,
    const struct trail_spread *spread, const struct trace_message *request)
{
	const struct cost_hop *by_receivers = hops_by_receivers(arena, trace, spread);
	const struct trace_message *last = request;
	struct hops hops = {0};
	size_t unseen = 0;

	for (size_t i = 0; i < trace->endpoint_count; i++) {
		if (trace->endpoints[i].kind != ENDPOINT_NODE)
			continue;
		if (spread->brought[i] == NULL)
			unseen++;
		else if (spread->brought[i]->ended > last->ended)
			last = spread->brought[i];
	}
	path->whole_ns = last->ended_ns - request->ended_ns;
	for (; last != request; last = by_receivers[last->dest].before)
		add_hop(&hops, by_receivers[last->dest]);
	take_hops(arena, path, &hops);
	return unseen;
}
