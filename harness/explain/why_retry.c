/* Chooses the retries that say most about a stall (retries.h), and puts them into words. */
#include <string.h>

#include "replies.h"
#include "retries.h"
#include "why_internal.h"

/* Copies of one message say more than different ones, and what the stuck node sends more than what others send. */
static int
rank(const struct story *story, const struct trace *trace, const struct retry_series *s)
{
	const bool is_own = story->culprit != NULL && strcmp(trace_name(trace, s->last->src), story->culprit) == 0;

	return 8 * (s->fate != RETRY_UNANSWERED) + 4 * s->identical + 2 * (s->fate == RETRY_REFUSED) + is_own;
}

/* Another series of the same type adds nothing, unless it shows why the receiver of the first one is stuck. */
static bool
adds_to(const struct retry_series *s, const struct retry_series *told)
{
	return s->fate != RETRY_UNANSWERED &&
	       (strcmp(s->last->type, told->last->type) != 0 || s->last->src == told->last->dest);
}

/* Returns the series that says most, and the earliest among equals; or NULL. `told` may be NULL. */
static const struct retry_series *
best_of(const struct story *story, const struct trace *trace, const struct retry_series *all, size_t count,
    const struct retry_series *told)
{
	const struct retry_series *best = NULL;

	for (const struct retry_series *s = all; s < all + count; s++) {
		const int lead = best != NULL ? rank(story, trace, s) - rank(story, trace, best) : 1;

		if ((told == NULL || adds_to(s, told)) && (lead > 0 || (lead == 0 && s->first < best->first)))
			best = s;
	}
	return best;
}

static const char *
fate_of(struct arena *arena, const struct retry_series *s, const char *dest)
{
	const char *lost = s->lost > 0 ? arena_printf(arena, " (not counting %zu lost)", s->lost) : "";

	if (s->fate == RETRY_REFUSED)
		return arena_printf(arena, "%s, and got %s each time", lost,
		    s->one_refusal ? story_body(arena, s->refusal, NULL) : reply_kind(arena, s->refusal));
	if (s->fate == RETRY_IGNORED)
		return arena_printf(
		    arena, "%s; %s received each, but answered none with %s", lost, dest, s->usual->type);
	return arena_printf(arena, "%s; %s received each, but %s", lost, dest,
	    s->last_back != NULL ? "gave no direct answer" : "sent nothing back");
}

static void
tell_series(struct story *story, const struct trace *trace, const struct retry_series *s)
{
	const char *src = trace_name(trace, s->last->src), *dest = trace_name(trace, s->last->dest);

	story_sent(story, s->first, "%s sent %s to %s, then %zu %s until %s%s.", src,
	    story_body(story->arena, s->first, NULL), dest, s->count - 1, s->identical ? "copies" : "more of this type",
	    story_time(story->arena, s->last->sent_ns), fate_of(story->arena, s, dest));
	if (!s->identical)
		story_message(story, s->last);
	story_message(story, s->fate == RETRY_UNANSWERED ? s->last_back : s->refusal);
	if (s->fate == RETRY_IGNORED && s->precedent->dest == s->last->dest && s->precedent < s->first)
		story_sent(story, s->usual, "%s answered %s from %s with %s.", dest,
		    story_body(story->arena, s->precedent, NULL), trace_name(trace, s->precedent->src),
		    story_body(story->arena, s->usual, NULL));
}

/* The sender repeats one message. Different ones get no hint: they may be requests that it only forwards. */
static const char *
hint_at(struct arena *arena, const struct trace *trace, const struct retry_series *s)
{
	const char *src = trace_name(trace, s->last->src), *dest = trace_name(trace, s->last->dest);

	if (s->fate == RETRY_REFUSED)
		return arena_printf(arena,
		    "%s repeats its %s unchanged, and %s keeps refusing it. "
		    "Probably %s learns nothing from the refusal, or %s holds something that is never released.",
		    src, s->last->type, dest, src, dest);
	return arena_printf(arena,
	    "%s probably waits for an answer to its %s. Look where the handler of %s returns without one: it may take "
	    "the message for a duplicate or for outdated, and %s never learns that.",
	    src, s->last->type, dest, src);
}

static int64_t
last_success(const struct story *story, const struct history *h)
{
	for (const struct op *op = h->ops + h->count; story->culprit != NULL && op-- > h->ops;)
		if (op->type == OP_OK && op->time <= story->from_ns && op->node != NULL &&
		    strcmp(op->node, story->culprit) == 0)
			return op->time;
	return 0;
}

const char *
story_retries(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;
	const struct retry_window window = {story->from_ns, story->to_ns, last_success(story, evidence->history)};
	struct retry_series *all = arena_alloc(story->arena, RETRIES_MAX * sizeof(*all));
	const struct retry_series *best, *second;
	size_t count;

	if (trace->has_segments || trace->message_count >= trace->limit)
		return NULL;
	count = retries_find(all, trace, window);
	if ((best = best_of(story, trace, all, count, NULL)) == NULL)
		return NULL;
	tell_series(story, trace, best);
	if ((second = best_of(story, trace, all, count, best)) != NULL)
		tell_series(story, trace, second);
	if (best->fate == RETRY_UNANSWERED)
		return NULL;
	story->in_vain = best->last;
	return best->identical ? hint_at(story->arena, trace, best) : NULL;
}
