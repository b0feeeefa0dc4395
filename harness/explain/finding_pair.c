/*
 * The finding for two successful operations that contradict each other, from a result of this form:
 *
 *	{:bad-error-types (:overlap), :overlap {:count 1, :errs [{:ops [first second]}]}}
 *
 * The explainer must have a meaning and a promise for the error.
 */
#include "finding.h"
#include "harness/value/sentence.h"

bool
finding_of_pair(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *ops = value_get(evidence_error(evidence, &name), "ops");
	const struct op *first = evidence_op(evidence, evidence_item(ops, 0));
	const struct op *second = evidence_op(evidence, evidence_item(ops, 1));

	if (first == NULL || second == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	finding->promised = evidence_promise(evidence, name);
	finding_printf(finding, seen,
	    SENTENCE("pair-succeeded kind node value second-kind second-node second-value",
		"One %s at %s succeeded with %s%s, and then %s at %s succeeded with %s%s."),
	    first->f, evidence_node(first), words_value(finding->arena, first->value), finding_cite(finding, first),
	    words_article(finding->arena, second->f), evidence_node(second), words_value(finding->arena, second->value),
	    finding_cite(finding, second));
	finding_subject(finding, second->value);
	finding_subject(finding, first->value);
	return true;
}
