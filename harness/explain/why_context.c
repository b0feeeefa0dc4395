/*
 * What else happened in a small run. It needs no knowledge of the workload or of the nodes' protocol, so it also shows
 * mistakes that no explanation looks for.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "why_internal.h"

#define FEW_OPS   6  /* before the final ones; so many are all shown */
#define SMALL_OPS 16 /* in a run with more, most messages are about other operations */
#define KINDS_MAX 64 /* further kinds of messages are left out */
#define EXAMPLES  6

static bool
is_ordinary(const struct op *op)
{
	return op_is_client(op) && op->type != OP_INVOKE && !op->final;
}

static size_t
count_ops(const struct history *h)
{
	size_t count = 0;

	for (size_t i = 0; i < h->count; i++)
		count += is_ordinary(&h->ops[i]);
	return count;
}

/* Reads show nothing that the explanation has not chosen. */
static void
add_ops(struct story *story, const struct evidence *evidence)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (is_ordinary(op) && strcmp(op->f, "read") != 0 &&
		    trace_exchange(evidence->trace, h, op).request != NULL)
			story_op(story, op);
}

/* Adds all messages between servers that repeat no earlier one, if there is room. Returns whether there was. */
static bool
add_news(struct story *story, const struct trace *trace)
{
	const struct trace_message *news[STORY_MESSAGES];
	const size_t room = STORY_MESSAGES - story->message_count;
	size_t count = 0;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct trace_message *request;
		size_t same = 0;

		if (!trace_is_inside(trace, m))
			continue;
		while (same < count && trace_gist(news[same]) != trace_gist(m))
			same++;
		/* Replies look alike, so each goes with its request. */
		if (value_get(m->body, "in_reply_to") != NULL && (request = trace_request(trace, m)) != NULL)
			for (size_t i = 0; i < count; i++)
				same = news[i] == request ? count : same;
		if (same < count)
			continue;
		if (count == room)
			return false;
		news[count++] = m;
	}
	for (size_t i = 0; i < count; i++)
		story_message(story, news[i]);
	return true;
}

/* The messages of one type from one sender. */
struct kind {
	const struct trace_message *last;
	size_t count; /* of this type, from any sender */
};

static int
by_rarity(const void *left, const void *right)
{
	const struct kind *a = left, *b = right;

	if (a->count != b->count)
		return a->count > b->count ? 1 : -1;
	return (a->last < b->last) - (a->last > b->last);
}

/* Adds the last message of each kind that arrived during the story's operations, the rarest kinds first. */
static void
add_examples(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;
	struct kind kinds[KINDS_MAX];
	int64_t from = INT64_MAX, to = 0;
	size_t count = 0;

	for (size_t i = 0; i < story->op_count; i++) {
		from = MIN(from, evidence_began(evidence, story->ops[i]));
		to = MAX(to, story->ops[i]->time);
	}
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		size_t k = 0;

		if (!trace_is_inside(trace, m) || m->copies == 0 || m->ended_ns < from || m->ended_ns > to)
			continue;
		while (k < count && (kinds[k].last->src != m->src || strcmp(kinds[k].last->type, m->type) != 0))
			k++;
		if (k < KINDS_MAX)
			kinds[k] = (struct kind){m, 0};
		count += k == count && k < KINDS_MAX;
	}
	for (struct kind *kind = kinds; kind < kinds + count; kind++)
		for (size_t i = 0; i < trace->message_count; i++)
			kind->count += strcmp(trace->messages[i].type, kind->last->type) == 0;
	qsort(kinds, count, sizeof(*kinds), by_rarity);
	for (size_t k = 0; k < count && k < EXAMPLES; k++)
		story_message(story, kinds[k].last);
}

static bool
shows_inside(const struct story *story, const struct trace *trace)
{
	for (size_t i = 0; i < story->message_count; i++)
		if (trace_is_inside(trace, story->messages[i]))
			return true;
	return false;
}

void
story_context(struct story *story, const struct evidence *evidence)
{
	const size_t ops = count_ops(evidence->history);

	if (ops <= FEW_OPS && story->op_count > 0 && story->numbered == NULL)
		add_ops(story, evidence);
	if (!add_news(story, evidence->trace) && ops <= SMALL_OPS && !shows_inside(story, evidence->trace))
		add_examples(story, evidence);
}
