/*
 * Replaces faults that lose or duplicate messages at random by faults for the single messages that matter.
 *
 * "30 % of the messages of n0 are lost" does not tell a reader which message to look at. So each message that such a
 * fault has hit gets faults of its own: a `drop` on its link, or a `copy` and a `release`. The usual shrinking then
 * removes the needless ones. That also frees the operations which only used up random numbers before the fatal one.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "shrink_steps.h"

#define HITS_MAX 200 /* with more, leaving them out takes too many attempts */

/*
 * An interception takes all that is under way on its link. In the middle of the message's flight it still hits if the
 * times shift a little. Right after the sending it hits whatever the latency is.
 */
enum moment { MOMENT_IN_FLIGHT, MOMENT_SENT, MOMENTS };

struct hits {
	const struct parts *parts;
	struct trace trace;                         /* of their run */
	const struct trace_event *events[HITS_MAX]; /* a message is dropped, or a further copy of it arrives */
	size_t count;
};

/* ---- what the random faults have hit ------------------------------------------------- */

static bool
is_random(const struct fault_event *event)
{
	return event->start && (event->kind == FAULT_LOSS || event->kind == FAULT_DUPLICATE ||
				   (event->kind == FAULT_PARTITION && event->partition->permille < 1000));
}

/* Returns the kinds (FAULT_BIT) of the random faults. */
static unsigned
random_kinds(const struct fault_list *list)
{
	unsigned kinds = 0;

	for (size_t i = 0; i < list->count; i++)
		kinds |= is_random(&list->events[i]) ? FAULT_BIT(list->events[i].kind) : 0;
	return kinds;
}

/* The trace names the kind of fault that has lost a message. A `drop` is called loss, too, but it comes later. */
static bool
is_lost_at_random(const struct fault_list *list, const struct trace_message *m)
{
	const struct fault_event *latest = NULL;

	if (m->dropped == NULL || m->copies > 0)
		return false;
	for (size_t i = 0; i < list->count && list->events[i].time <= m->ended_ns; i++)
		if (list->events[i].single == NULL && strcmp(faults[list->events[i].kind].name, m->dropped) == 0)
			latest = &list->events[i];
	return latest != NULL && is_random(latest) && (latest->kind != FAULT_LOSS || m->ended_ns == m->sent_ns);
}

/* Returns false if there are too many. */
static bool
find_hits(struct hits *hits)
{
	const struct trace *trace = &hits->trace;
	const struct fault_list *list = &hits->parts->faults;
	const bool duplicates = (random_kinds(list) & FAULT_BIT(FAULT_DUPLICATE)) != 0;

	for (size_t place = 0; place < trace->event_count; place++) {
		const struct trace_event *event = &trace->events[place];
		const struct trace_message *m = &trace->messages[event->message];
		const bool is_loss = event->what == TRACE_DROP && place == m->ended && is_lost_at_random(list, m);
		const bool is_copy = event->what == TRACE_RECEIVE && place != m->ended && duplicates;

		if (!is_loss && !is_copy)
			continue;
		if (hits->count == HITS_MAX)
			return false;
		hits->events[hits->count++] = event;
	}
	return true;
}

/* ---- the scenario with single faults --------------------------------------------------- */

static struct parts
without_random_faults(const struct parts *from)
{
	bool *keep = memory_zero(from->faults.count + 1);
	size_t starts = 0;
	struct parts to;

	for (size_t i = 0; i < from->faults.count; i++)
		if (from->faults.events[i].start)
			keep[starts++] = !is_random(&from->faults.events[i]);
	to = parts_keep(from, PART_FAULTS, keep);
	free(keep);
	return to;
}

/* Returns the link of a message between two nodes. */
static const struct partition *
link_of(const struct hits *hits, const struct trace_message *m)
{
	const struct cluster_options *cluster = &hits->parts->options.test.cluster;
	const int n = cluster->node_count;
	struct partition *link = partition_new(hits->parts->arena, n);

	for (int dest = 0; dest < n; dest++)
		for (int src = 0; src < n; src++)
			link->drops[dest * n + src] =
			    strcmp(cluster->nodes[dest], trace_name(&hits->trace, m->dest)) == 0 &&
			    strcmp(cluster->nodes[src], trace_name(&hits->trace, m->src)) == 0;
	return link;
}

/* Adds an interception on a link, behind all faults that are not later. */
static void
intercept(struct parts *parts, enum fault_kind kind, const struct partition *link, int64_t time)
{
	const struct fault_event event = {.time = MAX(time, 0), .kind = kind, .start = true, .partition = link};
	struct fault_list *list = &parts->faults;
	size_t place = list->count;

	fault_list_add(list, &event);
	for (; place > 0 && list->events[place - 1].time > event.time; place--)
		list->events[place] = list->events[place - 1];
	list->events[place] = event;
	/* Faults act beyond the end of the main phase, but none begins then. */
	if (event.time >= parts->operations.end) {
		struct parts longer = parts_until(parts, event.time + 1);

		parts_free(parts);
		*parts = longer;
	}
}

static bool
make_with_single_faults(void *arg, size_t moment, struct parts *parts)
{
	const struct hits *hits = arg;
	const int64_t delay = moment == MOMENT_SENT ? 1 : hits->parts->options.test.latency.mean_ms * MS_NS / 2;

	if (delay == 0)
		return false;
	*parts = without_random_faults(hits->parts);
	for (size_t i = 0; i < hits->count; i++) {
		const struct trace_event *hit = hits->events[i];
		const struct trace_message *m = &hits->trace.messages[hit->message];
		const struct partition *link = link_of(hits, m);

		intercept(parts, hit->what == TRACE_DROP ? FAULT_DROP : FAULT_COPY, link, m->sent_ns + delay);
		if (hit->what == TRACE_RECEIVE)
			intercept(parts, FAULT_RELEASE, link, MAX(hit->time_ns, m->sent_ns + delay));
	}
	return true;
}

bool
shrinker_single_out(struct shrinker *m)
{
	struct parts whole;
	struct hits hits = {.parts = &whole};
	bool fails;

	/* Only its time tells a listed operation of the liveness phase from one of the main phase, which may grow. */
	if (random_kinds(&m->now.parts.faults) == 0 || m->now.parts.operations.end < 0 ||
	    parts_list_probes(&m->now.parts))
		return false;
	whole = parts_copy(&m->now.parts);
	rerun_traced(m->attempts.rerun, &whole, &hits.trace);
	fails = find_hits(&hits) && shrinker_take_first(m, MOMENTS, make_with_single_faults, &hits) < MOMENTS;
	trace_free(&hits.trace);
	parts_free(&whole);
	return fails;
}
