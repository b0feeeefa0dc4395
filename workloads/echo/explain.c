/* The finding for an echo that differs from its request, and the signature of that failure. */
#include "echo.h"
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "harness/value/sentence.h"

/* Returns the next completion from this operation on that lacks its request's text, or NULL. */
static const struct op *
next_wrong(const struct history *h, const struct op *op)
{
	for (; op < h->ops + h->count; op++) {
		const struct value *echo = value_get(op->value, "echo");
		const struct op *asked = op_partner(h, op);

		if (op->type != OP_INVOKE && op->type != OP_INFO && asked != NULL &&
		    (echo == NULL || !value_equal(asked->value, echo)))
			return op;
	}
	return NULL;
}

bool
echo_finding(struct finding *finding, const struct evidence *evidence)
{
	const struct history *h = evidence->history;
	const struct op *op = next_wrong(h, h->ops);
	const struct value *sent, *echo;

	if (op == NULL)
		return false;
	sent = op_partner(h, op)->value;
	echo = value_get(op->value, "echo");
	finding->title =
	    op->type == OP_OK ? "An echo came back changed" : SENTENCE("echo-refused", "An echo was refused");
	finding->promised = "A node answers an echo with the same text.";
	finding->seen_says_all = op->type == OP_OK;
	finding->expected = sent;
	finding->actual = echo;
	finding_printf(finding, seen,
	    SENTENCE("echo-changed sent node got row", "A client sent %s to %s, but got %s back%s."),
	    words_value(finding->arena, sent), evidence_node(op),
	    echo != NULL ? words_value(finding->arena, echo) : "no echo", finding_cite(finding, op));
	finding_subject(finding, echo);
	finding_subject(finding, sent);
	for (; op != NULL; op = next_wrong(h, op + 1))
		finding_alike(finding, h, op);
	return true;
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
