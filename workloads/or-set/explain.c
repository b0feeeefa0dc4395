/* The finding for a final read that is wrong about an element. The checker puts the other errors into words itself. */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "or_set.h"

const struct meaning or_set_meanings[] = {
    /* Errors. */
    {"kept-element", "A remove did not cancel an add that its node had already shown."},
    {"missing-element",
	"A final read lacks an element whose add began after every remove of it had ended, and was acknowledged."},
    {"removed-element",
	"A final read returned an element although each node that had added it removed it later, or nobody added it."},
    {"repeated-element", "A read returned an element more than once."},
    {"unequal-reads", "Final reads returned different elements."},

    /* Other keys of the result. */
    {"element-count", "How many elements clients added, removed or read."},
    {"must-be-gone-count", "How many elements no final read may return."},
    {"must-be-there-count", "How many elements every final read must return."},
    {0},
};

const struct meaning or_set_promises[] = {
    {"own-write-unseen", "A client sees its own changes at once."},
    {"repeated-element", "A set has each element once, however often it was added."},
    {"unseen-write", "Without faults, every node soon has every change."},
    {0},
};

struct wrong_read {
	const struct history *history;
	const struct op *read;
	const struct value *element;
	const char *name; /* the element as text */
};

/* Of the element's adds or removes with this outcome, the one that began last, or NULL. `node` may be NULL for any. */
static const struct op *
last_change(const struct wrong_read *w, const char *f, enum op_type outcome, const char *node)
{
	const struct op *last = NULL;

	for (const struct op *op = w->history->ops; op < w->read; op++)
		if (op->type == outcome && strcmp(op->f, f) == 0 && value_equal(op->value, w->element) &&
		    (node == NULL || strcmp(evidence_node(op), node) == 0) && (last == NULL || op->pair > last->pair))
			last = op;
	return last;
}

static void
tell_missing(struct finding *finding, const struct wrong_read *w)
{
	const struct op *remove = last_change(w, "remove", OP_OK, NULL);

	finding_printf(finding, title, SENTENCE("or-set-lost", "Element %s was added, but a read lacks it"), w->name);
	finding->promised = "An element stays if it was added after every remove of it had ended.";
	finding_printf(finding, seen, "An add of %s was acknowledged%s, but the final read at %s lacks it%s.", w->name,
	    finding_cite(finding, last_change(w, "add", OP_OK, NULL)), evidence_node(w->read),
	    finding_cite(finding, w->read));
	if (remove != NULL)
		finding_printf(finding, seen,
		    SENTENCE("or-set-last-remove before row", "%s The last remove%s had ended before that add."),
		    finding->seen, finding_cite(finding, remove));
}

static void
tell_removed(struct finding *finding, const struct wrong_read *w)
{
	const struct op *add = last_change(w, "add", OP_OK, NULL);

	finding->promised = "An element is gone once each node that added it has removed it.";
	if (add == NULL) {
		finding_op(finding, last_change(w, "add", OP_FAIL, NULL));
		finding_printf(finding, title, "A read returned %s, which no client added", w->name);
		finding_printf(finding, seen,
		    SENTENCE("or-set-never-added node value",
			"The final read at %s has %s%s, but no add of it can have happened."),
		    evidence_node(w->read), w->name, finding_cite(finding, w->read));
		return;
	}
	finding_printf(finding, title,
	    SENTENCE("or-set-revived element", "Element %s was removed, but a read returned it"), w->name);
	finding_printf(finding, seen,
	    SENTENCE("or-set-revived-seen element node remove-row reader row",
		"Element %s was last added at %s%s, and then removed there%s. The final read at %s still has it%s."),
	    w->name, evidence_node(add), finding_cite(finding, add),
	    finding_cite(finding, last_change(w, "remove", OP_OK, add->node)), evidence_node(w->read),
	    finding_cite(finding, w->read));
}

/* The checker compares each final read with the first one. */
static void
tell_unequal(struct finding *finding, const struct wrong_read *w)
{
	const struct op *first = w->history->ops, *with, *without;

	while (first < w->read && !(first->final && evidence_is_ok(first, "read")))
		first++;
	with = evidence_occurrences(first->value, w->element) > 0 ? first : w->read;
	without = with == first ? w->read : first;
	finding_printf(finding, title, "Nodes disagree about %s", w->name);
	finding->promised = "In the end all nodes have the same set.";
	finding_printf(finding, seen, "A final read at %s has %s%s, but one at %s lacks it%s.", evidence_node(with),
	    w->name, finding_cite(finding, with), evidence_node(without), finding_cite(finding, without));
	finding_op(finding, last_change(w, "add", OP_OK, NULL));
	finding_op(finding, last_change(w, "remove", OP_OK, NULL));
}

bool
or_set_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	struct wrong_read w = {
	    .history = evidence->history,
	    .read = evidence_op(evidence, value_get(error, "op")),
	    .element = value_get(error, "element"),
	};

	if (w.read == NULL || w.element == NULL)
		return false;
	w.name = words_value(finding->arena, w.element);
	finding_subject(finding, w.element);
	if (strcmp(name, "missing-element") == 0)
		tell_missing(finding, &w);
	else if (strcmp(name, "removed-element") == 0)
		tell_removed(finding, &w);
	else
		tell_unequal(finding, &w);
	return true;
}
