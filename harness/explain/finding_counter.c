/* The finding for a counter: a final read that is not the sum of the adds. */
#include <inttypes.h>

#include "finding.h"
#include "harness/value/sentence.h"

struct adds {
	int64_t sum;           /* of the acknowledged ones */
	size_t count, unknown; /* acknowledged, and with an unknown outcome */
};

static bool
may_have_added(const struct op *op)
{
	return (op->type == OP_OK || op->type == OP_INFO) && strcmp(op->f, "add") == 0 && op->value->type == VALUE_INT;
}

static struct adds
sum_adds(const struct history *h)
{
	struct adds adds = {0};

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (!may_have_added(op))
			continue;
		if (op->type == OP_OK) {
			adds.sum = (int64_t)((uint64_t)adds.sum + (uint64_t)op->value->integer);
			adds.count++;
		} else {
			adds.unknown++;
		}
	}
	return adds;
}

/* Returns a sentence about the other final reads, or NULL if there are none. */
static const char *
other_reads(struct arena *arena, const struct history *h, const struct op *wrong)
{
	const char **reads = arena_zero(arena, h->count * sizeof(*reads));
	size_t count = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op != wrong && op->final && op->type == OP_OK)
			reads[count++] = words_join(arena, words_value(arena, op->value), " at ", op->node);
	if (count == 0)
		return NULL;
	return arena_printf(arena, SENTENCE("counter-other-reads plural values", "The other final read%s returned %s."),
	    count == 1 ? "" : "s", words_list(arena, reads, count));
}

bool
finding_of_counter(struct finding *finding, const struct evidence *evidence)
{
	const struct value *errors = value_get(value_get(evidence->results, "workload"), "errors");
	const struct op *read = evidence_op(evidence, evidence_item(errors, 0));
	const struct history *h = evidence->history;
	struct arena *arena = finding->arena;
	const char *answer;
	struct adds adds;

	if (read == NULL)
		return false;
	adds = sum_adds(h);
	answer = arena_printf(arena, SENTENCE("counter-read-returned read value", "%s returned %s"),
	    words_join(arena, SENTENCE("counter-final-read", "the final read"), " at ", read->node),
	    words_value(arena, read->value));
	finding->promised = "After the last add, every node eventually returns the sum of all adds.";
	finding->seen_says_all = true;
	finding->actual = read->value;
	finding_printf(finding, seen,
	    SENTENCE("counter-sum sum read", "The acknowledged adds sum to %" PRId64 ", but %s%s."), adds.sum, answer,
	    finding_cite_wrong(finding, read));
	if (adds.unknown == 0) {
		finding->expected = value_int(arena, adds.sum);
		finding_printf(finding, title,
		    SENTENCE("counter-wrong actual expected", "The counter is wrong: %s instead of %" PRId64), answer,
		    adds.sum);
	} else {
		finding_printf(finding, title,
		    SENTENCE("counter-unexplained", "The counter is wrong: %s, which the adds cannot explain"), answer);
		finding_printf(finding, seen, "%s The %s with an unknown outcome cannot make up the difference.",
		    finding->seen, words_count(arena, adds.unknown, "add"));
	}
	finding->seen = words_join(arena, finding->seen, " ", other_reads(arena, h, read));
	finding_subject(finding, read->value);
	for (size_t i = 0; i < evidence_length(errors); i++)
		finding_alike(finding, h, evidence_op(evidence, evidence_item(errors, i)));
	if (finding_is_late(finding, evidence))
		finding_printf(
		    finding, title, SENTENCE("counter-late", "The counter is late%s"), strchr(finding->title, ':'));

	/* Only all adds together prove the sum. */
	if (adds.count + adds.unknown < FINDING_OPS)
		for (const struct op *op = h->ops; op < h->ops + h->count; op++)
			if (may_have_added(op))
				finding_op(finding, op);
	return true;
}
