/* The finding for answers that name different leaders, or none. */
#include "election.h"
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"

const struct meaning election_meanings[] = {
    /* Errors. */
    {"absent-leader", "In the end nodes named a leader that did not name any leader itself."},
    {"changing-leader", "A majority kept changing its leader."},
    {"dead-leader", "A majority did not replace a leader that it had lost."},
    {"falling-term", "The term that a client was given went backwards."},
    {"leaderless", "A majority found no leader."},
    {"no-leader", "In the end a node did not say who leads."},
    {"other-leader", "In the end nodes named different leaders, or changed their minds."},
    {"two-leaders", "Two nodes were named as the leader of the same term."},

    /* Other keys of the result. */
    {"term-count", "How many different terms clients saw."},
    {0},
};

/* Returns a sentence about what a client was told. */
static const char *
answer(struct finding *finding, const struct op *op)
{
	const struct value *leader = election_node(op->value);

	if (op->type != OP_OK || leader == NULL)
		return arena_printf(finding->arena, "A request to %s %s%s.", evidence_node(op),
		    evidence_timed_out(op) ? "timed out" : "failed", finding_cite(finding, op));
	finding_subject(finding, election_term(op->value));
	finding_subject(finding, leader);
	return arena_printf(finding->arena,
	    SENTENCE("election-told node leader term", "A client of %s was told that %s leads in term %s%s."),
	    evidence_node(op), leader->type == VALUE_STRING ? leader->text : words_value(finding->arena, leader),
	    words_value(finding->arena, election_term(op->value)), finding_cite(finding, op));
}

bool
election_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *ops = value_get(evidence_error(evidence, &name), "ops");
	const struct op *first = evidence_op(evidence, evidence_item(ops, 0));
	const struct op *second = evidence_op(evidence, evidence_item(ops, 1));

	if (first == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	finding->promised = "A term has one leader, and from 10 s after the last fault all nodes name the same one.";
	finding->seen = answer(finding, first);
	if (second != NULL)
		finding_printf(finding, seen, "%s %s", finding->seen, answer(finding, second));
	else if (first->type == OP_OK)
		finding_printf(finding, seen,
		    SENTENCE("election-leader-mute before", "%s No final request to that leader succeeded."),
		    finding->seen);
	return true;
}
