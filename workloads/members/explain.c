/* The finding for a list of members that is wrong, or missing. */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "members.h"

const struct meaning members_meanings[] = {
    /* Errors. */
    {"dead-member", "A node was reported alive, although it had been dead for 10 s or more."},
    {"missing-member", "A live node is missing from the list of members."},
    {"no-answer", "A live node did not answer with a list of members."},
    {"unknown-member", "A list of members has a node that is not in the cluster."},

    /* Other keys of the result. */
    {"judged-count", "How many requests could be judged, since no fault had begun or ended for 10 s."},
    {0},
};

static void
tell_member(struct finding *finding, const struct evidence *evidence, const char *error, const struct op *op,
    const struct value *member)
{
	const char *name = member->type == VALUE_STRING ? member->text : words_value(finding->arena, member);
	const struct op *kill = evidence_kill(evidence, name, 0, op->time);

	finding->actual = op->value;
	finding_subject(finding, member);
	finding_printf(finding, seen, SENTENCE("members-request node answer", "A request to %s returned %s%s."),
	    evidence_node(op), words_value(finding->arena, op->value), finding_cite(finding, op));
	if (strcmp(error, "unknown-member") == 0) {
		finding->promised = "A node names only nodes of the cluster.";
		finding_printf(finding, seen, SENTENCE("members-unknown before node", "%s The cluster has no node %s."),
		    finding->seen, name);
		return;
	}
	if (strcmp(error, "missing-member") == 0)
		finding_printf(finding, seen,
		    SENTENCE("members-left-out before node", "%s That leaves out %s, which was alive."), finding->seen,
		    name);
	else if (kill != NULL)
		finding_printf(finding, seen, SENTENCE("members-killed", "%s But %s was killed at %s."), finding->seen,
		    name, words_time(finding->arena, kill->time));
}

bool
members_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *member = value_get(error, "member");
	const struct op *op = evidence_op(evidence, value_get(error, "op"));

	if (op == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	finding->promised = "Starting 10 s after the last fault, every node names exactly the nodes that are alive.";
	if (member != NULL)
		tell_member(finding, evidence, name, op, member);
	else
		finding_printf(finding, seen, "A request to %s %s%s.", evidence_node(op),
		    evidence_timed_out(op) ? "timed out" : "failed", finding_cite(finding, op));
	return true;
}
