/* The finding for a wrong answer of a cache, or for a node that did not spare a silent service. */
#include "cache.h"
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"

const struct meaning cache_meanings[] = {
    /* Errors. */
    {"eager-probe", "A node sent a silent service more than one request a second."},
    {"hidden-key", "A get found no value, although the key had had one for more than 2 s."},
    {"invented-value", "A get returned a value that nobody had put, or whose put was refused."},
    {"stale-value", "A get returned a value that had been replaced more than 2 s before."},
    {"unstored-value", "A put was acknowledged, but never reached the store."},
    {"wrong-error", "A get was refused with an error other than 11."},

    /* Other keys of the result. */
    {"probe-count", "How many requests went to a silent service from nodes that could have known it was silent."},
    {0},
};

/* The nemesis has noted both requests. Its value is the node that sent them. */
static void
tell_probes(struct finding *finding, const struct op *earlier, const struct op *op)
{
	finding->promised =
	    "Once a node can tell that the service is silent, it probes the service at most once a second.";
	finding_printf(finding, seen,
	    SENTENCE("cache-probes", "%s sent the silent service a request at %s, and another one %s later."),
	    op->value->text, words_time(finding->arena, earlier->time),
	    words_duration(finding->arena, op->time - earlier->time));
	finding_moment(finding, earlier->time, op->value->text, "probes the silent service");
	finding_moment(finding, op->time, op->value->text, "probes it again");
}

/* `newer` is the first operation to end that shows another value, or NULL. */
static void
tell_answer(struct finding *finding, const struct history *h, const struct op *newer, const struct op *op)
{
	const struct value *key = evidence_item(op->value, 0), *value = evidence_item(op->value, 1);

	finding->promised = "A get returns a value that was current within the last 2 s, or error 11.";
	finding->actual = op->error == NULL ? value : NULL;
	finding_printf(finding, seen,
	    SENTENCE("cache-get kind key node value", "A %s of key %s at %s ended with %s%s."), op->f,
	    words_value(finding->arena, key), evidence_node(op),
	    words_value(finding->arena, op->error != NULL ? op->error : value), finding_cite(finding, op));
	if (newer != NULL) {
		finding_printf(finding, seen,
		    SENTENCE("cache-but-succeeded before kind value time",
			"%s But a %s had succeeded with %s%s, %s earlier."),
		    finding->seen, newer->f, words_value(finding->arena, evidence_item(newer->value, 1)),
		    finding_cite(finding, newer), words_duration(finding->arena, op->time - newer->time));
		finding_subject(finding, evidence_item(newer->value, 1));
	}
	for (const struct op *put = h->ops; put < h->ops + h->count; put++)
		if (put->type != OP_INVOKE && strcmp(put->f, "put") == 0 && value_equal(put->value, op->value))
			finding_op(finding, put);
	finding_subject(finding, value->type != VALUE_NIL ? value : NULL);
	finding_subject(finding, key);
}

bool
cache_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct op *op = evidence_op(evidence, value_get(error, "op"));
	const struct op *earlier = evidence_op(evidence, value_get(error, "after"));

	if (op == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	if (earlier != NULL && op->value->type == VALUE_STRING)
		tell_probes(finding, earlier, op);
	else
		tell_answer(finding, evidence->history, earlier, op);
	return true;
}
