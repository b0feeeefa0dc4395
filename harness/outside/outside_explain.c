/*
 * Tells why the history of a workload outside the tree is invalid, in the words of its judge. eddy does not know what
 * the operations mean, so it names no cause. All of it comes from the result, which may have been read from a file.
 */
#include "harness/explain/why.h"
#include "outside_internal.h"

static const char *
text_of(const struct value *value)
{
	return value != NULL && (value->type == VALUE_STRING || value->type == VALUE_KEYWORD) ? value->text : NULL;
}

static const struct value *
first_of(const struct value *sequence)
{
	return value_is_sequence(sequence) && sequence->count > 0 ? sequence->items[0] : NULL;
}

/* Shows an operation, which may be NULL, with its reply. */
static void
show(struct story *story, const struct evidence *evidence, const struct op *op)
{
	if (op == NULL)
		return;
	story_op(story, op);
	story_message(story, trace_exchange(evidence->trace, evidence->history, op).reply);
}

static bool
tell_of_program(struct story *story, const struct evidence *evidence, const struct value *result)
{
	const char *kind = text_of(first_of(value_get(result, "anomaly-types")));
	const struct value *anomaly = kind != NULL ? first_of(value_get(value_get(result, "anomalies"), kind)) : NULL;
	const struct value *ops = value_get(anomaly, "ops");

	if (anomaly == NULL)
		return false;
	story_printf(story, title, "The workload's judge says: %s", kind);
	story->promised = text_of(value_get(anomaly, "promised"));
	story->seen = text_of(value_get(anomaly, "seen"));
	for (size_t i = 0; value_is_sequence(ops) && i < ops->count; i++)
		show(story, evidence, evidence_op(evidence, ops->items[i]));
	return true;
}

static void
tell_of_model(struct story *story, const struct evidence *evidence, const struct value *result, const char *model)
{
	const struct value *lines = value_get(result, "eddy/explanation");

	story_printf(story, title, "The history does not fit the model %s", model);
	story->seen = text_of(first_of(lines));
	if (story->seen != NULL && lines->count > 1)
		story_add(story, "results.edn has the rest of the model's explanation.");
	show(story, evidence, evidence_op(evidence, value_get(result, "op")));
}

/* Shows the first operations that have the subject somewhere in their value. */
static bool
tell_of_subject(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	size_t count = 0;

	for (size_t i = 0; i < evidence->history->count; i++) {
		const struct op *op = &evidence->history->ops[i];

		if (!op_is_client(op) || op->type == OP_INVOKE || !evidence_contains(op->value, subject))
			continue;
		if (count++ < STORY_OPS)
			show(story, evidence, op);
	}
	if (count == 0) {
		story_add(story, "No operation has it in its value.");
		return false;
	}
	story_printf(story, title, "%s is in the value of %zu operation%s", story_value(story->arena, subject), count,
	    count == 1 ? "" : "s");
	return true;
}

bool
outside_why(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct value *result = value_get(evidence->results, "workload");
	const char *model = text_of(value_get(result, OUTSIDE_MODEL_KEY));

	if (subject != NULL)
		return tell_of_subject(story, evidence, subject);
	if (model == NULL)
		return tell_of_program(story, evidence, result);
	tell_of_model(story, evidence, result, model);
	return true;
}

const struct workload *
outside_stored(void)
{
	static const struct workload stored = {.name = "outside", .checker.explain.why = outside_why};

	return &stored;
}

bool
outside_has_judged(const struct value *results)
{
	return value_get(value_get(results, "workload"), OUTSIDE_FOLDER_KEY) != NULL;
}
