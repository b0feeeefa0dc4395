/* Why nodes named different leaders, or none: what they answered, and when. */
#include "election.h"
#include "harness/explain/why.h"
#include "harness/value/value_table.h"

const struct meaning election_meanings[] = {
    /* Errors. */
    {"absent-leader", "In the end nodes named a leader that did not name any leader itself."},
    {"changing-leader", "A majority did not keep to one leader."},
    {"dead-leader", "A majority did not replace a leader that it had lost."},
    {"falling-term", "A client was told of an earlier term than before."},
    {"leaderless", "A majority found no leader."},
    {"no-leader", "In the end a node did not say who leads."},
    {"other-leader", "In the end nodes named different leaders, or changed their minds."},
    {"two-leaders", "Two nodes were named as the leader of the same term."},

    /* Other keys of the result. */
    {"term-count", "How many terms clients were told of."},
    {0},
};

static const char *
leader_of(const struct op *op)
{
	const struct value *node = election_node(op->value);

	return node != NULL && node->type == VALUE_STRING ? node->text : "?";
}

/* Returns how many terms clients were told of in the end. */
static size_t
count_last_terms(const struct history *h)
{
	struct value_table terms = {0};
	size_t count;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op->final && op->type == OP_OK && election_term(op->value) != NULL)
			value_table_add(&terms, election_term(op->value));
	count = terms.count;
	value_table_free(&terms);
	return count;
}

static void
explain_two(struct story *story, const struct evidence *evidence, const struct op *first, const struct op *second)
{
	const struct value *term = election_term(first->value), *later = election_term(second->value);
	size_t terms = count_last_terms(evidence->history);

	story_printf(story, seen, "%s named %s at %s, and %s named %s at %s.", first->node, leader_of(first),
	    story_time(story->arena, first->time), second->node, leader_of(second),
	    story_time(story->arena, second->time));
	if (term != NULL && later != NULL && value_equal(term, later))
		story_printf(story, seen, "%s Both named term %s.", story->seen, story_value(story->arena, term));
	else if (term != NULL && later != NULL)
		story_printf(story, seen, "%s They named the terms %s and %s.", story->seen,
		    story_value(story->arena, term), story_value(story->arena, later));
	story_message(story, trace_exchange(evidence->trace, evidence->history, first).reply);
	story_message(story, trace_exchange(evidence->trace, evidence->history, second).reply);
	if (terms > 2)
		story_add(story, "After the recovery clients were told of %zu terms.", terms);
}

static void
explain_one(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, op);

	story_message(story, exchange.request);
	story_message(story, exchange.reply);
	story->culprit = op->node;
	if (op->type == OP_OK)
		story_printf(story, seen, "%s named %s, which never named a leader itself.", op->node, leader_of(op));
	else if (exchange.reply != NULL)
		story_printf(story, seen, "%s answered with %s at %s.", op->node,
		    story_body(story->arena, exchange.reply, NULL), story_time(story->arena, op->time));
	else
		story_printf(story, seen, "%s had not answered by %s.", op->node, story_time(story->arena, op->time));
}

bool
why_election(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct value *ops = error != NULL ? value_get(error, "ops") : NULL;
	const struct op *first, *last;

	if (subject != NULL || ops == NULL || ops->count == 0)
		return false;
	first = evidence_op(evidence, ops->items[0]);
	last = evidence_op(evidence, ops->items[ops->count - 1]);
	if (first == NULL || last == NULL || first->node == NULL || last->node == NULL)
		return false;
	story_op(story, first);
	story_op(story, last);
	story_title_of_error(story, evidence, name);
	story->promised = "A term has one leader, and from 10 s after the last fault all nodes name the same one.";
	if (first != last)
		explain_two(story, evidence, first, last);
	else
		explain_one(story, evidence, first);
	return true;
}
