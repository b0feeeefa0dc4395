/* The finding for a job with a wrong count. */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "word_count.h"

const struct meaning mapreduce_meanings[] = {
    /* Errors. */
    {"wrong-count", "A job's result differs from a sequential count of its words."},

    /* Other keys of the result. */
    {"job-count", "How many jobs succeeded, and were checked."},
    {0},
};

/* Counts the job's words with a wrong count. Sets `*word` to the rarest of them: the fewest messages have it. */
static size_t
count_wrong(const struct tally *right, const struct value *counts, const struct value **word)
{
	size_t wrong = 0;

	for (size_t i = 0; i < right->words.count; i++) {
		const struct value *count = value_find(counts, right->words.values[i]);

		if (count != NULL && count->type == VALUE_INT && count->integer == right->counts[i])
			continue;
		wrong++;
		if (right->counts[i] < tally_of(right, *word))
			*word = right->words.values[i];
	}
	return wrong;
}

bool
mapreduce_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *word = value_get(error, "word"), *splits;
	const struct op *op = evidence_op(evidence, value_get(error, "op"));
	struct tally right = {0};
	size_t wrong;

	if (op == NULL || word == NULL || op->pair < 0 ||
	    (splits = job_splits(op_partner(evidence->history, op))) == NULL)
		return false;
	tally_add_all(&right, finding->arena, splits);
	wrong = count_wrong(&right, op->value, &word);
	finding->title = tally_of(&right, word) == 0 ? SENTENCE("mapreduce-invented-word",
							   "A job's result has a word that is in none of its splits")
						     : SENTENCE("mapreduce-wrong", "The word counts are wrong");
	finding->promised = "A job's result equals a sequential count of its words.";
	finding->expected = value_int(finding->arena, tally_of(&right, word));
	finding->actual = value_find(op->value, word);
	finding_printf(finding, seen,
	    SENTENCE("mapreduce-count word actual expected", "The count of %s is %s, but should be %s%s."),
	    words_value(finding->arena, word),
	    finding->actual != NULL ? words_value(finding->arena, finding->actual) : "missing",
	    words_value(finding->arena, finding->expected), finding_cite(finding, op));
	if (wrong > 1)
		finding_printf(finding, seen,
		    SENTENCE("mapreduce-wrong-words before words wrong",
			"%s Of the job's %zu different words, %zu have a wrong count."),
		    finding->seen, right.words.count, wrong);
	finding_subject(finding, word);
	tally_free(&right);
	return true;
}
