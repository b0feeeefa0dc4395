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

static bool
has_same_limit(const struct op *a, const struct op *b)
{
	for (int i = 0; i < FIELDS; i++)
		if (i != TOKENS && !value_equal(a->value->items[i], b->value->items[i]))
			return false;
	return true;
}

/* Returns the last message of a server that a node received between a request and its reply, or NULL. */
static const struct trace_message *
heard_during(const struct trace *trace, struct exchange e)
{
	for (size_t place = e.reply != NULL ? e.reply->sent : 0; place > 0 && --place > e.request->ended;) {
		const struct trace_message *m = &trace->messages[trace->events[place].message];

		if (trace->events[place].what == TRACE_RECEIVE && m->dest == e.reply->src &&
		    !trace_is_client(trace, m->src))
			return m;
	}
	return NULL;
}

/* Returns whether the node has heard from no other node and no service during an operation. */
static bool
was_alone(const struct evidence *evidence, const struct op *op)
{
	const struct exchange e = trace_exchange(evidence->trace, evidence->history, op);

	return e.reply != NULL && e.request->ended < e.reply->sent && heard_during(evidence->trace, e) == NULL;
}

/* Adds a take, with the message on which its node may have decided. */
static void
add_take(struct story *story, const struct evidence *evidence, const struct op *op)
{
	story_op(story, op);
	story_message(story, heard_during(evidence->trace, trace_exchange(evidence->trace, evidence->history, op)));
}

struct grants {
	long long tokens;
	long long alone; /* those of takes during which the node heard from nobody */
};

/* Counts what a node (NULL: any) granted of the limit of an invocation, from there up to another operation. */
static struct grants
granted_by(const struct evidence *evidence, const char *node, const struct op *first, const struct op *last)
{
	struct grants grants = {0};

	for (const struct op *op = first; op <= last; op++) {
		if (op->type != OP_OK || !is_take(op) || op->pair < first - evidence->history->ops ||
		    (node != NULL && strcmp(op->node, node) != 0) || !has_same_limit(op, first))
			continue;
		grants.tokens += op->value->items[TOKENS]->integer;
		grants.alone += was_alone(evidence, op) ? op->value->items[TOKENS]->integer : 0;
	}
	return grants;
}

/* One node may well decide alone, for all others. So it is told only if several nodes do. */
static void
tell_grants(struct story *story, const struct evidence *evidence, const struct op *first, const struct op *last)
{
	const struct trace *trace = evidence->trace;
	struct grants grants[STORY_OPS];
	const char *nodes[STORY_OPS];
	int count = 0, alone = 0;

	for (int i = 0; i < (int)trace->endpoint_count && count < STORY_OPS; i++) {
		if (trace->endpoints[i].kind != ENDPOINT_NODE)
			continue;
		nodes[count] = trace_name(trace, i);
		grants[count] = granted_by(evidence, nodes[count], first, last);
		alone += grants[count].alone > 0;
		count += grants[count].tokens > 0;
	}
	for (int i = 0; i < count; i++)
		story_add(story, "%s granted %lld of them%s.", nodes[i], grants[i].tokens,
		    alone > 1 && grants[i].alone > 0
			? arena_printf(
			      story->arena, ", %lld without hearing from anybody else during the take", grants[i].alone)
			: "");
	if (alone > 1)
		story->hint =
		    "Several nodes grant tokens on their own. Together, their buckets must not hold more than the "
		    "burst, nor fill faster than the rate, also while they cannot reach each other.";
}

/* A bucket goes wrong where something happens to it: at a restart, or when it runs empty. */
static void
tell_turns(struct story *story, const struct evidence *evidence, const struct op *first, const struct op *last)
{
	const struct op *kill = evidence_kill(evidence, NULL, first->time, last->time), *refusal = NULL;

	if (kill != NULL)
		story_add(story, "Clients got %lld of them before the kill at %s.",
		    granted_by(evidence, NULL, first, kill).tokens, story_time(story->arena, kill->time));
	for (const struct op *op = first; op < last; op++)
		if (op->type == OP_FAIL && is_take(op) && has_same_limit(op, last))
			refusal = op;
	story_op(story, refusal);
}

static void
explain_excess(struct story *story, const struct evidence *evidence, const struct value *error, const struct op *first,
    const struct op *last)
{
	story->title = "More tokens were granted than the limit allows";
	story->promised = "In any window, all nodes together grant at most burst + 1.05 x rate x length.";
	story_printf(story, seen, "From %s to %s clients got %s tokens of key %s, and the limit allows %s.",
	    story_time(story->arena, first->time), story_time(story->arena, last->time),
	    story_value(story->arena, value_get(error, "granted")), story_value(story->arena, last->value->items[KEY]),
	    story_value(story->arena, value_get(error, "allowed")));
	add_take(story, evidence, &evidence->history->ops[first->pair]);
	add_take(story, evidence, last);
	story_message(story, trace_exchange(evidence->trace, evidence->history, last).reply);
	tell_grants(story, evidence, first, last);
	tell_turns(story, evidence, first, last);
}

/* Says how much of the limit clients had got before a refusal. */
static void
tell_earlier_grants(struct story *story, const struct evidence *evidence, const struct op *refused)
{
	const struct op *first = evidence->history->ops;

	while (!is_take(first) || !has_same_limit(first, refused))
		first++;
	story_add(story, "Since the first take of key %s at %s, clients had got %lld of its tokens. The burst is %s.",
	    story_value(story->arena, refused->value->items[KEY]), story_time(story->arena, first->time),
	    granted_by(evidence, NULL, first, refused).tokens, story_value(story->arena, refused->value->items[BURST]));
}

static void
explain_refusal(struct story *story, const struct evidence *evidence, const struct value *error, const struct op *op)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, op);

	story->title = "A take was refused although demand was low";
	story_printf(story, promised, "After 2 s of demand below 80 %% of the rate, a node must grant a take%s.",
	    evidence_has_faults(evidence) ? ", even if messages are duplicated" : "");
	story_printf(story, seen,
	    "%s did not grant a take at %s. Clients had asked for %s tokens in 2 s, and the rate is %s a second.",
	    op->node, story_time(story->arena, op->time), story_value(story->arena, value_get(error, "demand")),
	    story_value(story->arena, op->value->items[RATE]));
	story_op(story, op);
	story_message(story, exchange.request);
	story_message(story, exchange.reply);
	story->culprit = op->node;
	story_involved(story, evidence, op);
	tell_earlier_grants(story, evidence, op);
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
