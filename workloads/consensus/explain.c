/* The findings for agreement, validity and termination. */
#include "consensus.h"
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"

const struct meaning consensus_meanings[] = {
    /* Errors. */
    {"disagreement", "Clients were told two different decisions for one instance."},
    {"undecided", "A node gave no decision for an instance, although it had long enough to recover from any fault."},
    {"unproposed-value", "A decided value had not been proposed for its instance, or only by proposals that failed."},

    /* Other keys of the result. */
    {"decided-count", "How many instances had a decision that reached a client."},
    {0},
};

/* Returns the instance or the value of an operation in words. */
static const char *
part(struct finding *finding, const struct op *op, size_t which)
{
	return words_value(finding->arena, evidence_item(op->value, which));
}

static void
find_disagreement(struct finding *finding, const struct op *first, const struct op *second)
{
	const char *first_row = finding_cite(finding, first);
	const char *second_row = finding_cite(finding, second);

	finding_printf(finding, title, SENTENCE("consensus-two-decisions", "Instance %s has two decisions"),
	    part(finding, first, CONSENSUS_INSTANCE));
	finding->promised = "Agreement: all answers for one instance have the same value.";
	finding->expected = evidence_item(first->value, CONSENSUS_VALUE);
	finding->actual = evidence_item(second->value, CONSENSUS_VALUE);
	finding_printf(finding, seen, "For instance %s, %s answered %s%s, and then %s answered %s%s.",
	    part(finding, first, CONSENSUS_INSTANCE), evidence_node(first), part(finding, first, CONSENSUS_VALUE),
	    first_row, evidence_node(second), part(finding, second, CONSENSUS_VALUE), second_row);
}

/* Returns the end of a proposal of the answer's value that began before the answer, or NULL. */
static const struct op *
proposal_of(const struct history *history, const struct op *answer)
{
	for (const struct op *op = history->ops; op < answer; op++)
		if (op_is_client(op) && op->type == OP_INVOKE && value_equal(op->value, answer->value))
			return op_partner(history, op);
	return NULL;
}

static void
find_unproposed(struct finding *finding, const struct evidence *evidence, const struct op *answer)
{
	const struct op *refused = proposal_of(evidence->history, answer);
	const char *but = SENTENCE("consensus-unproposed", "no client had proposed that value for it");

	finding->title = "A value was decided that nobody had proposed";
	if (refused != NULL) {
		finding->title = "The value of a refused proposal was decided";
		but = arena_printf(finding->arena,
		    SENTENCE(
			"consensus-refused-proposal", "each proposal of that value until then got a definite error%s"),
		    finding_cite(finding, refused));
	}
	finding->promised =
	    "Validity: the decided value comes from a proposal that has already started and is not refused.";
	finding_printf(finding, seen,
	    SENTENCE("consensus-answer instance node value objection", "For instance %s, %s answered %s%s, but %s."),
	    part(finding, answer, CONSENSUS_INSTANCE), evidence_node(answer), part(finding, answer, CONSENSUS_VALUE),
	    finding_cite(finding, answer), but);
}

static void
find_undecided(struct finding *finding, const struct evidence *evidence, const struct op *first, const struct op *last,
    int64_t tries)
{
	const char *first_row = finding_cite(finding, first);
	const char *last_row = finding_cite(finding, last);

	finding_printf(finding, title,
	    SENTENCE("consensus-undecided instance node", "Proposals for instance %s get no decision at %s"),
	    part(finding, last, CONSENSUS_INSTANCE), evidence_node(last));
	finding->promised = "Termination: once there are no faults, every node that is asked decides.";
	finding_printf(finding, seen,
	    SENTENCE("consensus-no-decision duration node count instance first last",
		"In %s, %s got %lld proposals for instance %s. From the first%s to the last%s, it answered "
		"none with a decision."),
	    words_duration(finding->arena, last->time - evidence_began(evidence, first)), evidence_node(last),
	    (long long)tries, part(finding, last, CONSENSUS_INSTANCE), first_row, last_row);
}

bool
consensus_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct op *first = evidence_op(evidence, evidence_item(value_get(error, "ops"), 0));
	const struct op *second = evidence_op(evidence, evidence_item(value_get(error, "ops"), 1));

	if (first == NULL)
		return false;
	if (strcmp(name, "unproposed-value") == 0)
		find_unproposed(finding, evidence, first);
	else if (strcmp(name, "disagreement") == 0 && second != NULL)
		find_disagreement(finding, first, second);
	else if (strcmp(name, "undecided") == 0 && second != NULL)
		find_undecided(finding, evidence, first, second, evidence_number(error, "tries"));
	else
		return false;
	finding_subject(finding, evidence_item(first->value, CONSENSUS_INSTANCE));
	return true;
}
