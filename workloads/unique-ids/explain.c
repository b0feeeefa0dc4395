/* Why an id is wrong: it was given out before, or it is out of order. */
#include <string.h>

#include "harness/explain/signature.h"
#include "harness/explain/why.h"
#include "unique_ids.h"

const struct meaning unique_ids_meanings[] = {
    /* Errors. */
    {"unordered-ids", "An id is not greater than one that was answered long enough before."},

    /* Other keys of the result. */
    {"acknowledged-count", "How many ids the nodes gave out."},
    {"attempted-count", "How many ids clients asked for."},
    {"range", "The smallest and the largest id."},
    {0},
};

/* How many ids the operation's node had given out before. */
static size_t
ids_before(const struct evidence *evidence, const struct op *generate)
{
	size_t count = 0;

	for (const struct op *op = evidence->history->ops; op < generate; op++)
		count += op->type == OP_OK && op->node != NULL && strcmp(op->node, generate->node) == 0;
	return count;
}

static void
tell_nodes(struct story *story, const struct evidence *evidence, const struct op *first, const struct op *again)
{
	const char *id = story_value(story->arena, first->value);
	bool alone = !evidence_sends_to(evidence, ENDPOINT_SERVICE) && !evidence_sends_to(evidence, ENDPOINT_NODE);

	story_done(story, first, "%s answered a generate with %s.", first->node, id);
	story_done(story, again, "%s answered another generate with %s.", again->node, id);
	if (strcmp(first->node, again->node) != 0) {
		story_printf(story, seen, "%s and %s each gave it out.", first->node, again->node);
		if (alone && ids_before(evidence, first) == ids_before(evidence, again))
			story_printf(story, hint,
			    "For both nodes it was id number %zu, so they probably make the same sequence: from a "
			    "counter, "
			    "or from a random generator with the same seed. Make the node's name a part of the id.",
			    ids_before(evidence, first) + 1);
		else if (alone)
			story->hint =
			    "The id probably comes from a counter, a clock, a msg_id or an unseeded random generator, "
			    "and other nodes have the same ones. Make the node's name a part of it.";
		return;
	}
	story_printf(story, seen, "%s gave it out twice, %s apart.", again->node,
	    (again->time - first->time < S_NS ? story_duration : story_time)(story->arena, again->time - first->time));
	if (evidence_kill(evidence, again->node, evidence_began(evidence, first), again->time) != NULL)
		story_printf(story, hint,
		    "%s was restarted in between, and probably lost its count. An id must also differ from those of "
		    "earlier incarnations.",
		    again->node);
	else if (alone && evidence_has_only(evidence, "partition"))
		story->hint =
		    "The id probably comes from a clock that ticks too slowly, from the client's msg_id, "
		    "from a counter that concurrent handlers update without a lock, or from a number that overflows.";
}

/* Finds an id that one node has given out twice. Its name would not mend that, so it is the better example. */
static bool
find_own_repeat(const struct history *h, struct arena *arena, const struct op **first, const struct op **again)
{
	const struct op **given = arena_zero(arena, (h->count + 1) * sizeof(*given));
	struct value_table seen = {0};

	for (const struct op *op = h->ops; op < h->ops + h->count && *again == NULL; op++) {
		size_t number;

		if (op->type != OP_OK || op->node == NULL || strcmp(op->f, "generate") != 0)
			continue;
		number = value_table_add(&seen, value_pair(arena, value_string(arena, op->node), op->value));
		if (given[number] != NULL) {
			*first = given[number];
			*again = op;
		}
		given[number] = op;
	}
	value_table_free(&seen);
	return *again != NULL;
}

static bool
why_ids(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct value *duplicated = value_get(value_get(evidence->results, "workload"), "duplicated");
	const struct value *id = subject;
	const struct op *first = NULL, *again = NULL;

	if (id == NULL && find_own_repeat(evidence->history, story->arena, &first, &again))
		id = first->value;
	if (id == NULL && duplicated != NULL && duplicated->type == VALUE_MAP && duplicated->count > 0)
		id = duplicated->items[0];
	for (size_t i = 0; id != NULL && i < evidence->history->count && again == NULL; i++) {
		const struct op *op = &evidence->history->ops[i];

		if (op->type != OP_OK || !op_is_client(op) || strcmp(op->f, "generate") != 0 ||
		    !value_equal(op->value, id))
			continue;
		if (first != NULL)
			again = op;
		else
			first = op;
	}
	if (first == NULL)
		return false;
	story_op(story, first);
	story_op(story, again);
	story_message(story, trace_exchange(evidence->trace, evidence->history, first).reply);
	if (again == NULL) {
		story_printf(story, title, "Id %s was given out once", story_value(story->arena, id));
		return true;
	}
	story_message(story, trace_exchange(evidence->trace, evidence->history, again).reply);
	story_printf(story, title, "Id %s was given out more than once", story_value(story->arena, id));
	story->promised = "No two requests get the same id.";
	story->culprit = again->node;
	if (first->node != NULL && again->node != NULL)
		tell_nodes(story, evidence, first, again);
	else
		story_printf(story, seen, "The first two times were at %s and at %s.",
		    story_time(story->arena, first->time), story_time(story->arena, again->time));
	return true;
}

bool
why_unique_ids(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	if (why_ids(story, evidence, subject))
		return true;
	if (!why_pair(story, evidence, subject))
		return false;
	story->hint = NULL; /* ordered ids can come from clocks: they need no shared state */
	return true;
}

void
signature_of_unique_ids(struct signature *signature)
{
	signature_add_names(signature, NULL);
	if (signature_errors(signature, "duplicated") != NULL)
		signature_add(signature, "duplicated");
}
