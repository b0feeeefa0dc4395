/* The finding for a limit that was exceeded, or a take that was refused without need. */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "limit.h"

const struct meaning limit_meanings[] = {
    /* Errors. */
    {"needless-refusal", "A take was not granted, although no fault prevented it and demand had been low for 2 s."},
    {"over-limit", "Within some window, more tokens were granted than the burst and the rate allow."},

    /* Other keys of the result. */
    {"steady-count", "How many takes had to be granted, since no fault prevented it and demand had been low for 2 s."},
    {0},
};

enum { KEY, TOKENS, RATE, BURST };

static bool
find_excess(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct op *first = evidence_op(evidence, evidence_item(value_get(error, "ops"), 0)); /* an invocation */
	const struct op *last = evidence_op(evidence, evidence_item(value_get(error, "ops"), 1));

	if (first == NULL || last == NULL)
		return false;
	finding->title = "More tokens were granted than the limit allows";
	finding->promised = "In any window, all nodes together grant at most burst + 1.05 x rate x length.";
	finding->expected = evidence_field(error, "allowed");
	finding->actual = evidence_field(error, "granted");
	finding_printf(finding, seen,
	    SENTENCE("limit-exceeded duration first last tokens key allowed",
		"In the %s from a request%s to an answer%s, clients got %s tokens of key %s. The limit allows %s."),
	    words_duration(finding->arena, last->time - first->time),
	    finding_cite(finding, op_partner(evidence->history, first)), finding_cite(finding, last),
	    words_value(finding->arena, finding->actual), words_value(finding->arena, evidence_item(last->value, KEY)),
	    words_value(finding->arena, finding->expected));
	finding_subject(finding, evidence_item(last->value, KEY));
	return true;
}

bool
limit_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct op *op = evidence_op(evidence, value_get(error, "op"));

	if (op == NULL)
		return find_excess(finding, evidence, error);
	finding_printf(finding, title, SENTENCE("limit-starved outcome", "A take %s although demand was low"),
	    op->type == OP_FAIL ? SENTENCE("limit-refused", "was refused") : "was not granted");
	finding->promised = "After 2 s of demand below 80 % of the rate, a node must grant a take.";
	finding_printf(finding, seen,
	    "A take at %s was not granted%s. The demand for tokens was %s in 2 s; the rate is %s a second, and the "
	    "burst %s.",
	    evidence_node(op), finding_cite(finding, op), words_value(finding->arena, evidence_field(error, "demand")),
	    words_value(finding->arena, evidence_item(op->value, RATE)),
	    words_value(finding->arena, evidence_item(op->value, BURST)));
	finding_subject(finding, evidence_item(op->value, KEY));
	return true;
}
