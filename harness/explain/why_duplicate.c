/* Tells of all duplicates if they are few, and else of those that a node has treated as new, or that came late. */
#include <string.h>

#include "harness/check/calm.h"
#include "replies.h"
#include "why_internal.h"

#define COPIES_TOLD  3
#define EFFECTS_TOLD 2 /* if there are more duplicates */

/* What a node has sent because of a message, and the different one that it has sent because of a duplicate. */
struct effects {
	const struct trace_message *first, *second;
};

/* Returns the next message after `place` with which a node has reacted to what it received at `cause`, or NULL. */
static const struct trace_message *
next_reaction(const struct trace *trace, size_t cause, size_t place)
{
	struct trace_message heard = trace->messages[trace->events[cause].message];

	heard.ended_ns = trace->events[cause].time_ns; /* of this copy */
	while (++place < trace->event_count && trace->events[place].time_ns - heard.ended_ns < REACTION_NS) {
		const struct trace_event *e = &trace->events[place];
		const struct trace_message *m = &trace->messages[e->message];

		if (e->what == TRACE_RECEIVE && m->dest == heard.dest)
			break;
		if (e->what == TRACE_SEND && m->src == heard.dest && trace_is_inside(trace, m) &&
		    reply_is_prompt(m, &heard))
			return m;
	}
	return NULL;
}

/*
 * Returns the first reaction to what a node received at `cause` that has the type and receiver of `like`. Returns NULL
 * if there is none, or if any of these has its content, too.
 */
static const struct trace_message *
other_reaction(const struct trace *trace, size_t cause, const struct trace_message *like)
{
	const struct trace_message *first = NULL;

	for (const struct trace_message *m = next_reaction(trace, cause, cause); m != NULL;
	     m = next_reaction(trace, cause, m->sent)) {
		if (trace_gist(m) == trace_gist(like))
			return NULL;
		if (first == NULL && m->dest == like->dest && strcmp(m->type, like->type) == 0)
			first = m;
	}
	return first;
}

/* A node that knows the duplicate at a place says the same again, or nothing. Then both members are NULL. */
static struct effects
effects_of(const struct trace *trace, size_t place)
{
	const size_t original = trace->messages[trace->events[place].message].ended;

	for (const struct trace_message *m = next_reaction(trace, place, place); m != NULL;
	     m = next_reaction(trace, place, m->sent)) {
		const struct trace_message *first = other_reaction(trace, original, m);

		if (first != NULL)
			return (struct effects){first, m};
	}
	return (struct effects){0};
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

static bool
is_duplicate(const struct trace *trace, size_t place, int64_t until)
{
	const struct trace_event *e = &trace->events[place];

	return e->what == TRACE_RECEIVE && e->time_ns <= until && trace->messages[e->message].ended != place;
}

static bool
has_fact_at(const struct story *story, size_t place)
{
	for (size_t i = 0; i < story->fact_count; i++)
		if (story->facts[i].place == place)
			return true;
	return false;
}

/* Returns whether the duplicate has had an effect of its own. */
static bool
tell_duplicate(struct story *story, const struct trace *trace, size_t place)
{
	const struct trace_message *m = &trace->messages[trace->events[place].message];
	const struct effects effects = effects_of(trace, place);

	if (story->hint == NULL || !has_fact_at(story, place))
		story_at_place(story, trace, place, "%s received a duplicate of an earlier %s from %s.",
		    trace_name(trace, m->dest), story_body(story->arena, m, NULL), trace_name(trace, m->src));
	if (effects.first == NULL)
		return false;
	story_sent(story, effects.first, "%s sent %s to %s, after the original %s.", trace_name(trace, m->dest),
	    story_body(story->arena, effects.first, NULL), trace_name(trace, effects.first->dest), m->type);
	story_sent(story, effects.second, "%s sent %s to %s, after the duplicate.", trace_name(trace, m->dest),
	    story_body(story->arena, effects.second, NULL), trace_name(trace, effects.second->dest));
	return true;
}

static bool
has_value_of_ops(const struct story *story, const struct trace_message *m)
{
	for (size_t i = 0; i < story->op_count; i++)
		if (evidence_contains(m->body, story->ops[i]->value))
			return true;
	return false;
}

/*
 * A duplicate can undo a later message without any visible reaction. Tells the last such ones at the culprit, and
 * returns their number. With `only_related` they must have the value of one of the story's operations.
 */
static size_t
tell_overtaken(struct story *story, const struct trace *trace, int64_t until, bool only_related)
{
	const int node = story->culprit != NULL ? trace_endpoint(trace, story->culprit) : -1;
	size_t told = 0;

	for (size_t place = trace->event_count; place-- > 0 && told < EFFECTS_TOLD;) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		if (is_duplicate(trace, place, until) && m->dest == node &&
		    (!only_related || has_value_of_ops(story, m)) && trace_overtaker(trace, place) != NULL) {
			tell_duplicate(story, trace, place);
			told++;
		}
	}
	return told;
}

static bool
has_told_one(const struct story *story, const struct trace *trace, int64_t until)
{
	for (size_t i = 0; i < story->fact_count; i++)
		if (story->facts[i].place < trace->event_count && is_duplicate(trace, story->facts[i].place, until))
			return true;
	return false;
}

/* Of many duplicates it can only guess which ones matter. It does not, if the story has found one and has a hint. */
void
story_duplicates(struct story *story, const struct evidence *evidence, int64_t until)
{
	const struct trace *trace = evidence->trace;
	size_t count = 0, told = 0;
	bool has_effect = false;

	for (size_t place = 0; place < trace->event_count; place++)
		count += is_duplicate(trace, place, until);
	if (count > COPIES_TOLD &&
	    (!has_only_duplicates(evidence->history) || (story->hint != NULL && has_told_one(story, trace, until))))
		return;
	for (size_t place = trace->event_count; place-- > 0 && told < (count <= COPIES_TOLD ? count : EFFECTS_TOLD);)
		if (is_duplicate(trace, place, until) &&
		    (count <= COPIES_TOLD || effects_of(trace, place).first != NULL)) {
			has_effect |= tell_duplicate(story, trace, place);
			told++;
		}
	if (told == 0 && tell_overtaken(story, trace, until, true) == 0)
		tell_overtaken(story, trace, until, false);
	/* A right node may answer a late duplicate from a newer state, so this is no more than a question. */
	if (has_effect && story->hint == NULL && has_only_duplicates(evidence->history))
		story_printf(story, hint,
		    "Does a node act on a duplicate as if it were new? Any message can arrive twice, a reply too.%s%s",
		    story->usual != NULL ? " Otherwise: " : "", story->usual != NULL ? story->usual : "");
}
