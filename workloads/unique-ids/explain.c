/* The finding for an id that was given out before, or is out of order. */
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "unique_ids.h"

const struct meaning unique_ids_meanings[] = {
    /* Errors. */
    {"unordered-ids", "An id is not greater than one that was returned sufficiently long before it."},

    /* Other keys of the result. */
    {"acknowledged-count", "How many ids the nodes gave out."},
    {"attempted-count", "How many ids clients asked for."},
    {"range", "The smallest and the largest id."},
    {0},
};

const struct meaning unique_ids_promises[] = {
    {"unordered-ids", "An id is greater than every id that was returned sufficiently long before its request."},
    {0},
};

/* The next operation from this one on that got the id, or NULL. */
static const struct op *
next_with(const struct history *h, const struct op *op, const struct value *id)
{
	for (; op < h->ops + h->count; op++)
		if (evidence_is_ok(op, "generate") && value_equal(op->value, id))
			return op;
	return NULL;
}

/* Returns the id that was first given out again, or else nil. The checker lists only the most frequent ones. */
static const struct value *
first_repeated(const struct history *h)
{
	const struct value *id = NULL;
	struct value_table seen = {0};

	for (const struct op *op = h->ops; id == NULL && op < h->ops + h->count; op++) {
		const size_t count = seen.count;

		if (evidence_is_ok(op, "generate") && value_table_add(&seen, op->value) < count)
			id = op->value;
	}
	value_table_free(&seen);
	return id != NULL ? id : &value_nil;
}

bool
unique_ids_finding(struct finding *finding, const struct evidence *evidence)
{
	const struct value *duplicated = evidence_field(value_get(evidence->results, "workload"), "duplicated"), *id;
	const struct history *h = evidence->history;
	const struct op *first, *again;

	if (duplicated->type != VALUE_MAP || duplicated->count == 0)
		return finding_of_pair(finding, evidence);
	id = first_repeated(h);
	if ((first = next_with(h, h->ops, id)) == NULL || (again = next_with(h, first + 1, id)) == NULL)
		return false;
	finding_printf(finding, title, SENTENCE("id-repeated id", "Id %s was given out more than once"),
	    words_value(finding->arena, id));
	finding->seen_says_all = true;
	finding->promised = "No two requests get the same id.";
	finding_printf(finding, seen,
	    SENTENCE(
		"id-repeated-seen node id other-node", "A generate at %s returned %s%s, and so did another at %s%s."),
	    evidence_node(first), words_value(finding->arena, id), finding_cite(finding, first), evidence_node(again),
	    finding_cite(finding, again));
	finding_subject(finding, id);
	for (const struct op *op = first; op != NULL; op = next_with(h, op + 1, id))
		finding_alike(finding, h, op);
	return true;
}

void
signature_of_unique_ids(struct signature *signature)
{
	signature_add_names(signature, NULL);
	if (signature_errors(signature, "duplicated") != NULL)
		signature_add(signature, "duplicated");
}
