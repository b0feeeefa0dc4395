/*
 * Replaces faults that lose messages at random by the single losses that matter.
 *
 * "30 % of the messages of n0 are lost" does not tell a reader which message to look at. So each message that such a
 * fault has lost becomes a fault of its own, a `drop` on its link, and the usual shrinking removes the needless ones.
 * That also frees the operations which were needed only to use up the random numbers before the fatal one.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "minimiser.h"

#define LOSSES_MAX 200 /* with more, leaving them out takes too many attempts */

/*
 * A drop takes all that is under way on its link. In the middle of the message's flight it still hits if the times
 * shift a little. Right after the sending it hits whatever the latency is.
 */
enum moment { MOMENT_IN_FLIGHT, MOMENT_SENT, MOMENTS };

struct losses {
	const struct parts *parts;
	struct trace trace; /* of their run */
	const struct trace_message *lost[LOSSES_MAX];
	size_t count;
};

/* ---- what the random faults have lost ------------------------------------------------ */

static bool
is_random(const struct fault_event *event)
{
	return event->start &&
	       (event->kind == FAULT_LOSS || (event->kind == FAULT_PARTITION && event->partition->permille < 1000));
}

static bool
has_random_faults(const struct fault_list *list)
{
	for (size_t i = 0; i < list->count; i++)
		if (is_random(&list->events[i]))
			return true;
	return false;
}

/* The trace names the kind of fault that has lost a message. A `drop` is called loss, too, but it comes later. */
static bool
is_lost_at_random(const struct fault_list *list, const struct trace_message *m)
{
	const struct fault_event *latest = NULL;

	if (m->dropped == NULL || m->copies > 0)
		return false;
	for (size_t i = 0; i < list->count && list->events[i].time <= m->ended_ns; i++)
		if (strcmp(faults[list->events[i].kind].name, m->dropped) == 0)
			latest = &list->events[i];
	return latest != NULL && is_random(latest) && (latest->kind != FAULT_LOSS || m->ended_ns == m->sent_ns);
}

/* Returns false if there are too many. */
static bool
find_losses(struct losses *losses)
{
	const struct trace *trace = &losses->trace;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		if (!is_lost_at_random(&losses->parts->faults, m))
			continue;
		if (losses->count == LOSSES_MAX)
			return false;
		losses->lost[losses->count++] = m;
	}
	return true;
}

/* ---- the scenario with drops ----------------------------------------------------------- */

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
link_of(const struct losses *losses, const struct trace_message *m)
{
	const struct cluster_options *cluster = &losses->parts->options.test.cluster;
	const int n = cluster->node_count;
	struct partition *link = arena_zero(losses->parts->arena, sizeof(*link));

	*link = (struct partition){.n = n, .permille = 1000};
	link->drops = arena_zero(losses->parts->arena, (size_t)n * (size_t)n * sizeof(*link->drops));
	for (int dest = 0; dest < n; dest++)
		for (int src = 0; src < n; src++)
			link->drops[dest * n + src] =
			    strcmp(cluster->nodes[dest], trace_name(&losses->trace, m->dest)) == 0 &&
			    strcmp(cluster->nodes[src], trace_name(&losses->trace, m->src)) == 0;
	return link;
}

/* Adds an event behind all that are not later. */
static void
insert(struct fault_list *list, const struct fault_event *event)
{
	size_t place = list->count;

	fault_list_add(list, event);
	for (; place > 0 && list->events[place - 1].time > event->time; place--)
		list->events[place] = list->events[place - 1];
	list->events[place] = *event;
}

static bool
make_with_drops(void *arg, size_t moment, struct parts *parts)
{
	const struct losses *losses = arg;
	const int64_t delay = moment == MOMENT_SENT ? 1 : losses->parts->options.test.latency.mean_ms * MS_NS / 2;

	if (delay == 0)
		return false;
	*parts = without_random_faults(losses->parts);
	for (size_t i = 0; i < losses->count; i++) {
		const struct fault_event drop = {.time = MAX(losses->lost[i]->sent_ns + delay, 0),
		    .kind = FAULT_DROP,
		    .start = true,
		    .partition = link_of(losses, losses->lost[i])};

		insert(&parts->faults, &drop);
		/* Faults last beyond the end of the main phase while a client waits, but none begins then. */
		parts->operations.end = MAX(parts->operations.end, drop.time + 1);
	}
	return true;
}

bool
minimiser_single_out_losses(struct minimiser *m)
{
	struct parts whole;
	struct losses losses = {.parts = &whole};
	bool fails;

	if (!has_random_faults(&m->now.parts.faults))
		return false;
	whole = parts_copy(&m->now.parts);
	rerun_traced(m->attempts.rerun, &whole, &losses.trace);
	fails = find_losses(&losses) && minimiser_take_first(m, MOMENTS, make_with_drops, &losses) < MOMENTS;
	trace_free(&losses.trace);
	parts_free(&whole);
	return fails;
}
