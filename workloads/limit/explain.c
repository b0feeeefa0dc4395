/* Why a limit was exceeded, or a take refused: which nodes granted the tokens. */
#include <string.h>

#include "harness/explain/why.h"
#include "limit.h"

const struct meaning limit_meanings[] = {
    /* Errors. */
    {"needless-refusal", "A take was not granted, although no fault stood in the way and demand had been low for 2 s."},
    {"over-limit", "Within some window, more tokens were granted than the burst and the rate allow."},

    /* Other keys of the result. */
    {"steady-count", "How many takes had to be granted, since there was no fault and demand had been low for 2 s."},
    {0},
};

enum { KEY, TOKENS, RATE, BURST, FIELDS };

static bool
is_take(const struct op *op)
{
	return op != NULL && op->node != NULL && value_is_sequence(op->value) && op->value->count == FIELDS;
}

/* Returns the tokens that a node granted in the window from an invocation to a completion of the same limit. */
static int64_t
granted_by(const struct history *h, const char *node, const struct op *first, const struct op *last)
{
	int64_t tokens = 0;

	for (const struct op *op = first; op <= last; op++) {
		bool counts =
		    op->type == OP_OK && is_take(op) && op->pair >= first - h->ops && strcmp(op->node, node) == 0;

		for (int i = 0; i < FIELDS && counts; i++)
			counts = i == TOKENS || value_equal(op->value->items[i], last->value->items[i]);
		if (counts)
			tokens += op->value->items[TOKENS]->integer;
	}
	return tokens;
}

static void
explain_excess(struct story *story, const struct evidence *evidence, const struct value *error, const struct op *first,
    const struct op *last)
{
	const struct trace *trace = evidence->trace;
	int named = 0;

	story->title = "More tokens were granted than the limit allows";
	story->promised = "In any window, all nodes together grant at most burst + 1.05 x rate x length.";
	story_printf(story, seen, "From %s to %s clients got %s tokens of key %s, and the limit allows %s.",
	    story_time(story->arena, first->time), story_time(story->arena, last->time),
	    story_value(story->arena, value_get(error, "granted")), story_value(story->arena, last->value->items[KEY]),
	    story_value(story->arena, value_get(error, "allowed")));
	story_op(story, &evidence->history->ops[first->pair]);
	story_op(story, last);
	story_message(story, trace_exchange(trace, evidence->history, last).reply);
	for (int i = 0; i < (int)trace->endpoint_count && named < STORY_OPS; i++) {
		const char *node = trace_name(trace, i);
		int64_t tokens;

		if (trace->endpoints[i].kind != ENDPOINT_NODE ||
		    (tokens = granted_by(evidence->history, node, first, last)) == 0)
			continue;
		named++;
		story_add(story, "%s granted %lld of them.", node, (long long)tokens);
	}
}

static void
explain_refusal(struct story *story, const struct evidence *evidence, const struct value *error, const struct op *op)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, op);

	story->title = "A take was refused although demand was low";
	story->promised =
	    "After 2 s of demand below 80 % of the rate, a node must grant a take, even if messages are duplicated.";
	story_printf(story, seen,
	    "%s did not grant a take at %s. Clients had asked for %s tokens in 2 s, and the rate is %s a second.",
	    op->node, story_time(story->arena, op->time), story_value(story->arena, value_get(error, "demand")),
	    story_value(story->arena, op->value->items[RATE]));
	story_op(story, op);
	story_message(story, exchange.request);
	story_message(story, exchange.reply);
	story->culprit = op->node;
	story_involved(story, evidence, op);
}

bool
why_limit(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *ops = value_get(error, "ops");
	bool is_window = value_is_sequence(ops) && ops->count == 2;
	const struct op *first = evidence_op(evidence, is_window ? ops->items[0] : value_get(error, "op"));
	const struct op *last = is_window ? evidence_op(evidence, ops->items[1]) : first;

	if (subject != NULL || !is_take(first) || !is_take(last) || first->pair < 0)
		return false;
	if (is_window)
		explain_excess(story, evidence, error, first, last);
	else
		explain_refusal(story, evidence, error, last);
	return true;
}
