/* The finding for a wrong final read. Registers that must be linearizable are left to finding_of_register(). */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "registers.h"

const struct meaning register_meanings[] = {
    /* Errors. */
    {"diverged", "Final reads of a key returned different values."},
    {"overwritten-value",
	"A final read returned an overwritten value. It is nil, or a client had read it and then written another."},
    {"unwritten-value", "A final read returned a value that nobody had written, or whose write had been refused."},

    /* Other keys of the result. */
    {"key-count", "How many keys clients read or wrote."},
    {0},
};

/* Tells of a write that replaced the final value, and of the read in which its client had seen that value. */
static void
tell_overwritten(struct finding *finding, const struct history *h, const struct op *write, const struct op *final)
{
	const struct value *value = evidence_item(final->value, 1);
	const struct op *read = NULL;

	for (const struct op *op = h->ops; op < write && value->type != VALUE_NIL; op++)
		if (evidence_is_ok(op, "read") && op->process == write->process && value_equal(op->value, final->value))
			read = op;
	finding_printf(finding, seen,
	    SENTENCE("register-overwritten before value node row", "%s But a write of %s at %s was acknowledged%s."),
	    finding->seen, words_value(finding->arena, evidence_item(write->value, 1)), evidence_node(write),
	    finding_cite(finding, write));
	if (read != NULL)
		finding_printf(finding, seen,
		    SENTENCE("register-client-had-read", "%s Its client had read %s before%s."), finding->seen,
		    words_value(finding->arena, value), finding_cite(finding, read));
}

/* Adds the value that an operation shows, and the last write of it. */
static void
add_source(struct finding *finding, const struct history *h, const struct op *shown)
{
	if (evidence_item(shown->value, 1)->type != VALUE_NIL)
		finding_subject(finding, evidence_item(shown->value, 1));
	for (const struct op *op = shown + 1; op-- > h->ops;)
		if (op->type != OP_INVOKE && strcmp(op->f, "write") == 0 && value_equal(op->value, shown->value)) {
			finding_op(finding, op);
			return;
		}
}

bool
registers_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *ops = value_get(evidence_error(evidence, &name), "ops");
	const struct op *other = evidence_op(evidence, evidence_item(ops, 0));
	const struct op *final = evidence_op(evidence, evidence_item(ops, evidence_length(ops) - 1));

	if (other == NULL || final == NULL)
		return finding_of_register(finding, evidence);
	finding_title_of_error(finding, evidence, name);
	finding->promised =
	    "In the end all nodes read the same written value, and never one that a client read and then overwrote.";
	finding->actual = evidence_item(final->value, 1);
	finding_printf(finding, seen, SENTENCE("register-final-read", "The final read of key %s at %s returned %s%s."),
	    words_value(finding->arena, evidence_item(final->value, 0)), evidence_node(final),
	    words_value(finding->arena, finding->actual), finding_cite(finding, final));
	if (evidence_is_ok(other, "write"))
		tell_overwritten(finding, evidence->history, other, final);
	else if (other != final)
		finding_printf(finding, seen, "%s Another at %s returned %s%s.", finding->seen, evidence_node(other),
		    words_value(finding->arena, evidence_item(other->value, 1)), finding_cite(finding, other));
	add_source(finding, evidence->history, other);
	add_source(finding, evidence->history, final);
	finding_subject(finding, evidence_item(final->value, 0));
	return true;
}
