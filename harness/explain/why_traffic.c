/* Why servers exchanged so many messages: which ones they were, and whether they said anything new. */
#include <stdlib.h>
#include <string.h>

#include "harness/value/value_table.h"
#include "memory.h"
#include "why_internal.h"

#define TYPES_MAX  32 /* further types are not counted */
#define TYPES_TOLD 3

struct type {
	const char *name;
	size_t count;
	bool is_reply;
};

struct traffic {
	const struct trace *trace;
	struct type types[TYPES_MAX]; /* the most frequent first */
	size_t type_count, total;

	/* Of the most frequent type that is no reply: */
	const struct type *main;
	size_t repeats;                    /* messages that say what one that was not lost has said on that link */
	const struct trace_message *first; /* the first of those that were repeated most ... */
	size_t times;                      /* ... and how often it was sent */
	size_t links;                      /* pairs of a sender and a receiver */
};

static int
by_count(const void *left, const void *right)
{
	const struct type *a = left, *b = right;

	if (a->count != b->count)
		return a->count < b->count ? 1 : -1;
	return a->is_reply != b->is_reply ? a->is_reply - b->is_reply : strcmp(a->name, b->name);
}

static void
count_types(struct traffic *t)
{
	for (const struct trace_message *m = t->trace->messages; m < t->trace->messages + t->trace->message_count;
	     m++) {
		size_t k = 0;

		if (!trace_is_inside(t->trace, m))
			continue;
		t->total++;
		while (k < t->type_count && strcmp(t->types[k].name, m->type) != 0)
			k++;
		if (k == TYPES_MAX)
			continue;
		t->type_count += k == t->type_count;
		t->types[k] = (struct type){m->type, t->types[k].count + 1, value_get(m->body, "in_reply_to") != NULL};
	}
	qsort(t->types, t->type_count, sizeof(t->types[0]), by_count);
	for (size_t k = t->type_count; k-- > 0;)
		t->main = t->types[k].is_reply ? t->main : &t->types[k];
}

static void
count_repeats(struct traffic *t)
{
	struct said {
		const struct trace_message *first;
		size_t times;
	} *all = memory_zero(t->main->count * sizeof(*all));
	struct value_table gists = {0}, links = {0};
	struct arena arena = {0};

	for (const struct trace_message *m = t->trace->messages; m < t->trace->messages + t->trace->message_count;
	     m++) {
		struct said *said;

		if (!trace_is_inside(t->trace, m) || m->dropped != NULL || strcmp(m->type, t->main->name) != 0)
			continue;
		value_table_add(&links, value_int(&arena, m->src * (int64_t)t->trace->endpoint_count + m->dest));
		said = &all[value_table_add(&gists, value_int(&arena, (int64_t)trace_gist(m)))];
		said->first = said->first != NULL ? said->first : m;
		t->repeats += said->times++ > 0;
		if (said->times > t->times) {
			t->times = said->times;
			t->first = said->first;
		}
	}
	t->links = links.count;
	value_table_free(&gists);
	value_table_free(&links);
	arena_free(&arena);
	free(all);
}

static const char *
types_words(struct arena *arena, const struct traffic *t)
{
	const char *words[TYPES_TOLD];
	size_t count = 0;

	for (; count < t->type_count && count < TYPES_TOLD; count++)
		words[count] = arena_printf(arena, "%zu %s", t->types[count].count,
		    *t->types[count].name != '\0' ? t->types[count].name : "without a type");
	return story_list(arena, words, count);
}

/* The first message that the receiver sent back and that may acknowledge this one, or NULL. */
static const struct trace_message *
acknowledgement(const struct trace *trace, const struct trace_message *sent)
{
	if (value_get(sent->body, "msg_id") != NULL)
		return trace_reply(trace, sent);
	for (const struct trace_message *m = sent; m < trace->messages + trace->message_count; m++)
		if (m->src == sent->dest && m->dest == sent->src && m->sent > sent->ended)
			return m->sent_ns == sent->ended_ns && strcmp(m->type, sent->type) != 0 ? m : NULL;
	return NULL;
}

/* The message of the same type from the same peer that a node had just got when it sent this one, or NULL. */
static const struct trace_message *
echoed(const struct trace *trace, const struct trace_message *sent)
{
	for (size_t at = sent->sent; at-- > 0 && trace->events[at].time_ns == sent->sent_ns;) {
		const struct trace_message *m = &trace->messages[trace->events[at].message];

		if (trace->events[at].what == TRACE_RECEIVE && m->dest == sent->src)
			return m->src == sent->dest && strcmp(m->type, sent->type) == 0 ? m : NULL;
	}
	return NULL;
}

/* Returns whether most messages of the main type only answer one another, and tells it if so. */
static bool
tell_ping_pong(struct story *story, const struct traffic *t)
{
	const struct trace_message *last = NULL, *cause;
	size_t count = 0;

	for (const struct trace_message *m = t->trace->messages; m < t->trace->messages + t->trace->message_count; m++)
		if (trace_is_inside(t->trace, m) && strcmp(m->type, t->main->name) == 0 &&
		    echoed(t->trace, m) != NULL) {
			last = m;
			count++;
		}
	if (last == NULL || 3 * count <= 2 * t->main->count)
		return false;
	cause = echoed(t->trace, last);
	story_printf(story, seen, "%s\n%zu %% of the %s messages answer another %s.", story->seen,
	    100 * count / t->main->count, last->type, last->type);
	story_message(story, echoed(t->trace, cause));
	story_message(story, cause);
	story_message(story, last);
	story_printf(story, hint,
	    "Nodes answer each %s with one of their own, so an exchange never ends. Give the answer another type, and "
	    "do not answer that.",
	    last->type);
	return true;
}

static void
tell_repeats(struct story *story, const struct traffic *t)
{
	const struct trace_message *first = t->first, *second = NULL, *last = first;
	const struct trace_message *ack = acknowledgement(t->trace, first);
	const char *src = trace_name(t->trace, first->src), *dest = trace_name(t->trace, first->dest);
	const uint64_t gist = trace_gist(first);

	for (const struct trace_message *m = first + 1; m < t->trace->messages + t->trace->message_count; m++)
		if (m->src == first->src && m->dest == first->dest && m->dropped == NULL && trace_gist(m) == gist) {
			second = second != NULL ? second : m;
			last = m;
		}
	story_sent(story, first, "%s sent %s to %s.", src, story_body(story->arena, first, NULL), dest);
	if (second != NULL && second != last)
		story_sent(story, second, "%s sent the same again, %s later.", src,
		    story_duration(story->arena, second->sent_ns - first->sent_ns));
	story_sent(story, last, "%s sent it for the last of %zu times. None of them was lost.", src, t->times);
	if (ack == NULL || ack->copies == 0) {
		story_add(story, "%s did not reply to the first one.", dest);
		story->hint =
		    "The nodes keep sending what the receiver has already. If they wait for an acknowledgement, "
		    "the receiver must send one. If they gossip on a timer, let them leave out what a peer is "
		    "known to have.";
		return;
	}
	story_ended(story, ack, "%s got the answer to the first one: %s", src, story_body(story->arena, ack, NULL));
	if (last->sent < ack->ended)
		story_printf(story, hint,
		    "%s sends again before an answer can be there: a round trip takes %s. Wait longer than that before "
		    "a retry.",
		    src, story_duration(story->arena, ack->ended_ns - first->sent_ns));
	else
		story_printf(story, hint,
		    "%s keeps sending after it has got the answer. Check that an answer ends the retries, and that "
		    "nothing is sent when there is nothing new.",
		    src);
}

static void
tell_spread(struct story *story, const struct traffic *t)
{
	size_t nodes = 0;

	for (size_t i = 0; i < t->trace->endpoint_count; i++)
		nodes += t->trace->endpoints[i].kind == ENDPOINT_NODE;
	story_sent(story, t->first, "%s sent %s to %s, for example.", trace_name(t->trace, t->first->src),
	    story_body(story->arena, t->first, NULL), trace_name(t->trace, t->first->dest));
	if (t->trace->endpoints[t->first->dest].kind != ENDPOINT_NODE)
		return;
	story_add(story, "A node sends %s to %.1f others on average. In a tree it has fewer than 2 neighbours.",
	    t->main->name, (double)t->links / (double)nodes);
	story_printf(story, hint,
	    "Retries are not the problem. Reaching all %zu nodes takes %zu messages, and as many replies. Collect "
	    "several values in one message%s.",
	    nodes, nodes - 1,
	    t->links > 2 * nodes ? ", and use fewer links, so that a node gets a value only once" : "");
}

void
story_traffic(struct story *story, const struct evidence *evidence)
{
	struct traffic t = {.trace = evidence->trace};

	count_types(&t);
	if (t.main == NULL)
		return;
	count_repeats(&t);
	story_printf(story, seen, "Servers sent %zu messages in %s: %s.", t.total,
	    story_time(story->arena, t.trace->messages[t.trace->message_count - 1].sent_ns),
	    types_words(story->arena, &t));
	if (t.first == NULL || t.first->is_segment || tell_ping_pong(story, &t))
		return;
	if (2 * t.repeats < t.main->count) {
		tell_spread(story, &t);
		return;
	}
	story_printf(story, seen, "%s\n%zu %% of the %s messages repeat an earlier one between the same two servers.",
	    story->seen, 100 * t.repeats / t.main->count, t.main->name);
	tell_repeats(story, &t);
}

bool
why_message_limit(struct story *story, const struct evidence *evidence)
{
	const struct value *too_many = value_get(value_get(evidence->results, "budget"), "too-many-messages?");

	if (too_many == NULL || !value_equal(too_many, value_bool(true)))
		return false;
	story->title = "The run had too many messages, so eddy ended it early and could not check it";
	story_traffic(story, evidence);
	return true;
}
