/* The finding for an error of a consumer group has a sentence for each witness. */
#include <inttypes.h>

#include "consumer_group.h"
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"

const struct meaning group_meanings[] = {
    /* Errors. */
    {"changed-result", "Two fetches show different results at one offset."},
    {"invented-result", "A result belongs to no record of its partition."},
    {"late-result", "An output log stopped growing, although a record was waiting."},
    {"missing-result", "An acknowledged record has no result."},
    {"reordered-results", "Two results are not in the order of their records."},
    {"repeated-result", "A record has two results."},
    {"shrunken-log", "An output log now ends before a result that it showed earlier."},

    /* Other keys of the result. */
    {"acknowledged-count", "How many records were acknowledged."},
    {"missing-count", "How many acknowledged records have no result, although their log stopped growing long ago."},
    {"pending-count", "How many other acknowledged records have no result in any fetch."},
    {"repeated-count", "How many records have more than one result."},
    {0},
};

const struct meaning group_promises[] = {
    {"changed-result", "A result keeps its offset, and all nodes show the same log."},
    {"invented-result",
	"Each result is the upper-case form of a record in its partition. A refused record gets no result."},
    {"late-result", "Without faults, a log with a waiting record grows within the settling time."},
    {"missing-result",
	"Each acknowledged record gets a result. Only --consistency-models at-most-once lets a fault lose one."},
    {"reordered-results",
	"Records get their first results in order. Only --consistency-models at-most-once allows another order."},
    {"repeated-result", "A record gets one result. Only --consistency-models at-least-once allows more."},
    {"shrunken-log", "Once a fetch has shown a result, no later fetch finds that the log ends before that result."},
    {0},
};

/* An operation that shows an error. For a fetch, the offset says which part of its answer does. */
struct witness {
	const struct op *op;
	struct group_op decoded;
	int64_t offset;
};

/* Returns false if the error has no such witness, as in results from a file. */
static bool
witness_of(const struct evidence *evidence, const struct value *error, size_t i, struct witness *witness)
{
	const struct value *offset = evidence_item(value_get(error, "offsets"), i);

	witness->op = evidence_op(evidence, evidence_item(value_get(error, "ops"), i));
	witness->offset = offset->type == VALUE_INT && offset->integer > 0 ? offset->integer : 0;
	return witness->op != NULL && group_op_decode(witness->op, &witness->decoded);
}

static const struct value *
result_at(const struct witness *w)
{
	return evidence_item(w->decoded.results, (size_t)(w->offset - w->decoded.offset));
}

/* Returns a sentence without its row and full stop. `again` may be NULL, or else has the same fetch and result. */
static const char *
told_by(struct arena *arena, const struct witness *w, const struct witness *again)
{
	const char *place =
	    again != NULL ? arena_printf(arena, SENTENCE("group-offsets one other", "offsets %" PRId64 " and %" PRId64),
				w->offset, again->offset)
			  : arena_printf(arena, "offset %" PRId64, w->offset);
	const char *outcome = w->op->type == OP_OK ? "acknowledged" : w->op->type == OP_FAIL ? "refused" : "sent";

	if (w->decoded.is_produce)
		return arena_printf(arena, SENTENCE("group-record record outcome", "The record %s was %s"),
		    words_value(arena, w->decoded.record), outcome);
	if (evidence_length(w->decoded.results) == 0)
		return arena_printf(arena,
		    SENTENCE("group-no-result time node place", "At %s, a fetch at %s found no result at %s"),
		    words_time(arena, w->op->time), evidence_node(w->op), place);
	return arena_printf(arena, SENTENCE("group-fetch-has node result place", "A fetch at %s has %s at %s"),
	    evidence_node(w->op), words_value(arena, result_at(w)), place);
}

bool
group_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *result = value_get(error, "result");
	struct witness w, next;
	bool has_named_partition = false; /* all witnesses have the same one */

	if (result == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	finding->promised = evidence_promise(evidence, name);
	if (result->type != VALUE_NIL)
		finding_subject(finding, result);
	for (size_t i = 0; witness_of(evidence, error, i, &w); i++) {
		const bool repeats = witness_of(evidence, error, i + 1, &next) && next.op == w.op &&
				     value_equal(result_at(&next), result_at(&w));
		const char *told = told_by(finding->arena, &w, repeats ? &next : NULL);

		if (!w.decoded.is_produce && !has_named_partition) {
			told = arena_printf(finding->arena,
			    SENTENCE("group-of-partition place partition", "%s of partition %d"), told,
			    w.decoded.partition);
			has_named_partition = true;
		}
		finding->seen = words_join(finding->arena, finding->seen, " ",
		    arena_printf(finding->arena, "%s%s.", told, finding_cite(finding, w.op)));
		if (w.decoded.is_produce)
			finding_subject(finding, w.decoded.record);
		i += repeats;
	}
	return true;
}

/* Says which of the three promises the run has kept, whichever was asked for. */
const char *
group_measures(struct arena *arena, const struct value *result)
{
	const int64_t repeated = evidence_number(result, "repeated-count");
	const int64_t missing = evidence_number(result, "missing-count") + evidence_number(result, "pending-count");
	const char *records = words_count(arena, (size_t)evidence_number(result, "acknowledged-count"), "record");

	if (repeated > 0)
		return arena_printf(arena,
		    SENTENCE("group-at-least-once records count",
			"At least once: %s acknowledged, and %" PRId64 " with several results."),
		    records, repeated);
	if (missing > 0)
		return arena_printf(arena,
		    SENTENCE("group-at-most-once records count",
			"At most once: %s acknowledged, and %" PRId64 " without a result."),
		    records, missing);
	return arena_printf(arena,
	    SENTENCE("group-exactly-once records", "Exactly once: %s acknowledged, each with one result."), records);
}
