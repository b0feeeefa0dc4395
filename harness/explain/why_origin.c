/*
 * Where a stall began. It shows long after the fault that caused it, so this looks back: for messages that were lost,
 * for one that came too late, and for what the servers have stopped sending.
 */
#include <string.h>

#include "harness/network/loop.h"
#include "why_internal.h"

#define KINDS_MAX   256 /* pairs of a sender and a type of message; further ones are not looked at */
#define CEASED_TOLD 2
#define LATER_MAX   200  /* so many later messages may have overtaken one */
#define REPEAT_NS   S_NS /* a sender gets this long to repeat a lost message before that is held against it */

/* ---- a message that was overtaken ------------------------------------------------------- */

/* Returns a later message of another type about the same thing, which has arrived before this one; or NULL. */
static const struct trace_message *
overtaker_of(const struct trace *trace, const struct trace_message *m)
{
	for (const struct trace_message *later = m + 1;
	     later < trace->messages + trace->message_count && later - m <= LATER_MAX && later->sent < m->ended;
	     later++)
		if (later->src == m->src && later->dest == m->dest && later->copies > 0 && later->ended < m->ended &&
		    strcmp(later->type, m->type) != 0 && trace_are_related(m, later))
			return later;
	return NULL;
}

/* A random latency reorders messages all the time. Only what a fault has reordered is worth telling. */
static bool
has_delays(const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op->process == PROCESS_NEMESIS && (strcmp(op->f, "start-slow") == 0 || strcmp(op->f, "hold") == 0))
			return true;
	return false;
}

/* Tells the last overtaken message before that time. Returns whether there is one. */
static bool
tell_overtaken(struct story *story, const struct trace *trace, int64_t before)
{
	for (const struct trace_message *m = trace->messages + trace->message_count; m-- > trace->messages;) {
		const struct trace_message *first;

		if (m->sent_ns >= before || m->copies == 0 || !trace_is_inside(trace, m) ||
		    (first = overtaker_of(trace, m)) == NULL)
			continue;
		story_ended(story, first, "%s received %s from %s.", trace_name(trace, m->dest),
		    story_body(story->arena, first, NULL), trace_name(trace, m->src));
		story_ended(story, m, "%s received %s, which %s had sent before that %s.", trace_name(trace, m->dest),
		    story_body(story->arena, m, NULL), trace_name(trace, m->src), first->type);
		return true;
	}
	return false;
}

/* ---- messages that have ceased ---------------------------------------------------------- */

/* Returns whether a message is the first of its sender and type among those seen, and then adds it to them. */
static bool
is_new_kind(const struct trace_message **seen, size_t *count, const struct trace_message *m)
{
	for (size_t i = 0; i < *count; i++)
		if (seen[i]->src == m->src && strcmp(seen[i]->type, m->type) == 0)
			return false;
	seen[(*count)++] = m;
	return true;
}

/* Tells what the servers have stopped doing: the last messages before that time whose senders sent no more such. */
static void
tell_ceased(struct story *story, const struct trace *trace, int64_t before)
{
	const struct trace_message *seen[KINDS_MAX];
	size_t count = 0, told = 0;

	for (const struct trace_message *m = trace->messages + trace->message_count;
	     m-- > trace->messages && count < KINDS_MAX && told < CEASED_TOLD;) {
		if (trace_is_client(trace, m->src) || !is_new_kind(seen, &count, m) || !trace_is_inside(trace, m) ||
		    m->sent_ns >= before)
			continue;
		told++;
		if (!story_tells(story, m))
			story_sent(story, m, "%s sent %s to %s, its last %s of the run%s.", trace_name(trace, m->src),
			    story_body(story->arena, m, NULL), trace_name(trace, m->dest), m->type,
			    m->dropped != NULL ? arena_printf(story->arena, "; it was %s", story_lost(story->arena, m))
					       : "");
	}
}

/* ---- all of it -------------------------------------------------------------------------- */

void
story_origin(struct story *story, const struct evidence *evidence, int64_t began)
{
	const struct trace *trace = evidence->trace;
	const int64_t midway = story->from_ns + (story->to_ns - story->from_ns) / 2;
	/* While faults last, messages are lost all the time, and the nodes must get by without them. */
	const bool faults_last = value_get(value_get(evidence->results, "liveness"), "core") != NULL;

	if (!evidence_has_faults(evidence) || trace->has_segments || trace->message_count >= trace->limit)
		return;
	if (!faults_last && story_losses(story, evidence, began - REPEAT_NS))
		return;
	if (has_delays(evidence->history) && tell_overtaken(story, trace, midway))
		return;
	if (story->in_vain == NULL)
		tell_ceased(story, trace, midway);
}
