/*
 * Why a register has a wrong value in the end: which operations contradict the final read. Where it must be
 * linearizable, why_register() explains, and this file adds an earlier read of a write that was still under way.
 */
#include <string.h>

#include "harness/explain/why_register.h"
#include "registers.h"

const struct meaning register_meanings[] = {
    /* Errors. */
    {"diverged", "Final reads of a key returned different values."},
    {"overwritten-value",
	"A final read returned what had been overwritten. A client had read it before it wrote, or it is nil."},
    {"unwritten-value", "A final read returned a value that nobody had written, or whose write had been refused."},

    /* Other keys of the result. */
    {"key-count", "How many keys clients read or wrote."},
    {0},
};

/* Returns whether the operation's value is [key value]. */
static bool
is_about(const struct op *op, const struct value *key, const struct value *value)
{
	return value_is_sequence(op->value) && op->value->count == 2 && value_equal(op->value->items[0], key) &&
	       value_equal(op->value->items[1], value);
}

/* Tells of an earlier read that had returned a value whose only write was not acknowledged when this one began. */
static void
explain_inversion(struct story *story, const struct evidence *evidence, const struct misfit *misfit)
{
	const struct op *ops = evidence->history->ops, *read = NULL, *write = NULL;
	int64_t began = misfit->op->pair;

	for (int64_t i = 0; i < began && misfit->held != NULL; i++) {
		if (!op_is_client(&ops[i]) || !is_about(&ops[i], misfit->key, misfit->held))
			continue;
		if (strcmp(ops[i].f, "write") == 0) {
			if (write != NULL && ops[i].type != OP_INFO)
				return;
			write = &ops[i];
		} else if (ops[i].type == OP_OK) {
			read = &ops[i];
		}
	}
	if (read == NULL || read->node == NULL || write == NULL)
		return;
	story_op(story, read);
	story_message(story, trace_exchange(evidence->trace, evidence->history, read).reply);
	story_done(story, read, "%s returned %s, whose write had not been acknowledged.", read->node,
	    story_value(story->arena, misfit->held));
}

bool
why_registers(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *ops = value_get(evidence_error(evidence, &name), "ops");
	const struct op *other, *final;

	if (subject != NULL || !value_is_sequence(ops) || ops->count == 0)
		return why_register_with(story, evidence, subject, explain_inversion);
	other = evidence_op(evidence, ops->items[0]);
	final = evidence_op(evidence, ops->items[ops->count - 1]);
	if (other == NULL || final == NULL || other->node == NULL || final->node == NULL)
		return false;
	story_op(story, other);
	story_op(story, final);
	story_title_of_error(story, evidence, name);
	story->promised =
	    "In the end all nodes read one value that was written, and that no client read and then overwrote.";
	story_printf(story, seen, "In the end %s read %s under key %s.", final->node,
	    story_value(story->arena, final->value->items[1]), story_value(story->arena, final->value->items[0]));
	if (other != final)
		story_printf(story, seen, "%s %s had %s %s at %s.", story->seen, other->node,
		    other->final ? "read" : "acknowledged", story_value(story->arena, other->value->items[1]),
		    story_time(story->arena, other->time));
	story_message(story, trace_exchange(evidence->trace, evidence->history, final).reply);
	story->culprit = final->node;
	if (!other->final)
		story_contact(story, evidence, other, final);
	return true;
}
