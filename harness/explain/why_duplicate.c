/* The duplicates that the network has delivered, if they are few, and whether a node has acted on one as if it were
 * new. */
#include <string.h>

#include "harness/check/calm.h"
#include "replies.h"
#include "why_internal.h"

#define COPIES_TOLD 2

/*
 * Returns the first message with which a node has reacted towards a third party to what it received at a place, or
 * NULL. If `like` is not NULL, only messages of that type and to that receiver count.
 */
static const struct trace_message *
effect_of(const struct trace *trace, size_t place, const struct trace_message *like)
{
	const struct trace_event *arrival = &trace->events[place];
	const struct trace_message *heard = &trace->messages[arrival->message];
	struct trace_message copy = *heard;

	copy.ended_ns = arrival->time_ns;
	for (const struct trace_event *e = arrival + 1;
	     e < trace->events + trace->event_count && e->time_ns - arrival->time_ns < REACTION_NS; e++) {
		const struct trace_message *m = &trace->messages[e->message];

		if (e->what == TRACE_RECEIVE && m->dest == heard->dest)
			break;
		if (e->what == TRACE_SEND && m->src == heard->dest && m->dest != heard->src &&
		    trace_is_inside(trace, m) && reply_is_prompt(m, &copy) &&
		    (like == NULL || (m->dest == like->dest && strcmp(m->type, like->type) == 0)))
			return m;
	}
	return NULL;
}

/* A single duplicate is a copy that is kept, and its release. */
static bool
has_only_duplicates(const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (calm_is_disturbed_by(op) && strcmp(op->f, "start-duplicate") != 0 && strcmp(op->f, "copy") != 0 &&
		    strcmp(op->f, "release") != 0)
			return false;
	return true;
}

/* A node that only passes a duplicate on says the same twice. One that says something new may have acted again. */
static void
tell_effects(struct story *story, const struct evidence *evidence, size_t place)
{
	const struct trace *trace = evidence->trace;
	const struct trace_message *m = &trace->messages[trace->events[place].message];
	const struct trace_message *second = effect_of(trace, place, NULL);
	const struct trace_message *first = second != NULL ? effect_of(trace, m->ended, second) : NULL;

	if (first == NULL || trace_content(first) == trace_content(second))
		return;
	story_message(story, first);
	story_message(story, second);
	if (story->hint == NULL && value_get(m->body, "in_reply_to") == NULL && has_only_duplicates(evidence->history))
		story_printf(story, hint,
		    "The %s and its duplicate were each followed by a different %s. If %s has carried it out twice, "
		    "give each "
		    "request an id, and remember which ones are done.",
		    m->type, second->type, trace_name(trace, m->dest));
}

void
story_duplicates(struct story *story, const struct evidence *evidence, int64_t until)
{
	const struct trace *trace = evidence->trace;
	size_t places[COPIES_TOLD], count = 0;

	for (size_t place = 0; place < trace->event_count && trace->events[place].time_ns <= until; place++) {
		if (trace->events[place].what != TRACE_RECEIVE ||
		    trace->messages[trace->events[place].message].ended == place)
			continue;
		if (count == COPIES_TOLD)
			return;
		places[count++] = place;
	}
	for (size_t i = 0; i < count; i++) {
		const struct trace_message *m = &trace->messages[trace->events[places[i]].message];

		story_at_place(story, trace, places[i], "%s received a duplicate of an earlier %s from %s.",
		    trace_name(trace, m->dest), story_body(story->arena, m, NULL), trace_name(trace, m->src));
		tell_effects(story, evidence, places[i]);
	}
}
