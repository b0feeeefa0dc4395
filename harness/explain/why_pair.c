/*
 * Why two operations contradict each other, for checkers that show them in this form:
 *
 *	{:bad-error-types (:overlap), :overlap {:count 1, :errs [{:ops [first second]}]}}
 *
 * The error's meaning (meanings.h) says what is wrong. Messages show whether the second node could know of the first
 * operation.
 */
#include "why.h"

bool
why_pair(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *ops;
	const struct op *first, *second;

	if (subject != NULL || error == NULL)
		return false;
	ops = value_get(error, "ops");
	if (ops == NULL || ops->count < 2 || (first = evidence_op(evidence, ops->items[0])) == NULL ||
	    (second = evidence_op(evidence, ops->items[1])) == NULL)
		return false;
	story_op(story, first);
	story_op(story, second);
	story_title_of_error(story, evidence, name);
	story_printf(story, seen, "%s answered %s at %s, and %s answered %s at %s.",
	    first->node != NULL ? first->node : "A node", story_article(story->arena, first->f),
	    story_time(story->arena, first->time), second->node != NULL ? second->node : "a node",
	    story_article(story->arena, second->f), story_time(story->arena, second->time));
	story_message(story, trace_exchange(evidence->trace, evidence->history, first).reply);
	story_message(story, trace_exchange(evidence->trace, evidence->history, second).reply);
	story_contact(story, evidence, first, second);
	return true;
}
