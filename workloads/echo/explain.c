/* Why an echo differs: it is the text of another request, or of none. */
#include <string.h>

#include "echo.h"
#include "harness/explain/signature.h"
#include "harness/explain/why.h"

static const struct value *
echoed(const struct op *op)
{
	return value_get(op->value, "echo");
}

/* Another operation that the text would have answered, or NULL. */
static const struct op *
asked_for(const struct history *history, const struct op *wrong)
{
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].type == OP_INVOKE && echoed(wrong) != NULL && history->ops[i].time <= wrong->time &&
		    history->ops[i].node != NULL && wrong->node != NULL &&
		    strcmp(history->ops[i].node, wrong->node) == 0 && value_equal(history->ops[i].value, echoed(wrong)))
			return &history->ops[i];
	return NULL;
}

bool
why_echo(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct history *h = evidence->history;

	if (subject != NULL)
		return false;
	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i], *other;
		struct exchange exchange;

		if (op->type != OP_OK || !op_is_client(op) || strcmp(op->f, "echo") != 0 || op->pair < 0 ||
		    (echoed(op) != NULL && value_equal(h->ops[op->pair].value, echoed(op))))
			continue;
		exchange = trace_exchange(evidence->trace, h, op);
		other = asked_for(h, op);
		story->title = "An echo came back changed";
		story->promised = "A node answers an echo with the same text.";
		story->culprit = op->node;
		story_printf(story, seen, "%s received %s, but answered %s.", op->node != NULL ? op->node : "A node",
		    story_value(story->arena, h->ops[op->pair].value),
		    echoed(op) != NULL ? story_value(story->arena, echoed(op)) : "nothing");
		if (other != NULL) {
			story_at(story, other->time, "another request had asked the same node for that text.");
			story->hint = "The node probably keeps the text in one variable that all requests share.";
		}
		story_op(story, op);
		story_message(story, exchange.request);
		story_message(story, exchange.reply);
		return true;
	}
	return false;
}

void
signature_of_echo(struct signature *signature)
{
	const struct history *history = signature->history;
	const struct value *errors = signature_errors(signature, "errors");

	/* Each error is a vector: a text, the request, a text, the reply. */
	for (size_t i = 0; errors != NULL && i < errors->count; i++) {
		const struct value *answer = errors->items[i]->items[3];
		const struct value *echo = answer->type == VALUE_MAP ? value_get(answer, "echo") : NULL;
		const char *kind = echo == NULL ? "no-echo" : "other-echo";

		for (size_t k = 0; echo != NULL && k < history->count; k++)
			if (history->ops[k].type == OP_INVOKE && value_equal(history->ops[k].value, echo))
				kind = "echo-of-another";
		signature_add(signature, kind);
	}
}

bool
echo_says_nothing(const struct value *errors)
{
	const struct value *first = errors->type == VALUE_LIST ? errors->items[0] : &value_nil;

	return first->type == VALUE_VECTOR && first->count == 4 && value_equal(first->items[1], first->items[3]);
}
