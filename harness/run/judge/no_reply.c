/* The result keeps the signature, since only the judge has the options that say which faults excuse a request. */
#include "no_reply.h"

#include "failure.h"
#include "harness/explain/finding.h"
#include "harness/explain/unanswered.h"
#include "harness/run/workload/rules.h"

#define SIGNATURE_KEY "eddy/no-reply"

static void
add_word(struct arena *arena, struct value *words, const struct op *op)
{
	const struct value *word = value_printf(arena, "%s:%s",
	    unanswered_way_of(op) == UNANSWERED_FORGOTTEN ? NO_REPLY_FORGOTTEN_SIGNATURE : NO_REPLY_SIGNATURE, op->f);

	if (evidence_occurrences(words, word) == 0)
		value_push(arena, words, word);
}

static const struct value *
name_request(struct arena *arena, const struct value *result, const struct op *op)
{
	return ranks_name_warning(arena, result, RANKS_NO_REPLY,
	    arena_printf(arena, "%s did not reply to %s in time", evidence_node(op), words_article(arena, op->f)),
	    ranks_witness(arena, op->index, "The first such request is marked"));
}

const struct value *
no_reply_judge(struct run *run, const struct check_options *options)
{
	struct arena *arena = &run->history.arena;
	const struct value *result = value_get(run->results, "workload");
	struct unanswered_walk walk = unanswered_begin(&run->history, run->results, options);
	const struct op *op;
	struct value *words;

	if (options->choice.fail_on == NULL || strcmp(options->choice.fail_on, RANKS_NO_REPLY) != 0 ||
	    (op = unanswered_first(walk)) == NULL)
		return result;
	result = name_request(arena, result, op);
	if (verdict_of(result) != VERDICT_INVALID) /* the error takes the place of the warning */
		result = name_request(arena, rules_fail_on_warning(arena, result, RANKS_NO_REPLY), op);
	for (words = value_collection(arena, VALUE_VECTOR); op != NULL; op = unanswered_next(&walk))
		add_word(arena, words, op);
	run->verdict = VERDICT_INVALID;
	return check_with(arena, result, SIGNATURE_KEY, words);
}

const struct value *
no_reply_signature(const struct run *run)
{
	return evidence_field(value_get(run->results, "workload"), SIGNATURE_KEY);
}

bool
no_reply_is_signature(const char *failure)
{
	return failure_has(failure, NO_REPLY_SIGNATURE) || failure_has(failure, NO_REPLY_FORGOTTEN_SIGNATURE);
}
