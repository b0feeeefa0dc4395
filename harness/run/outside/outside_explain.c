/* The finding for a workload outside the tree, in the words of its judge. All of it comes from the result. */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "outside_internal.h"

static const char *
text_of(const struct value *value)
{
	return value != NULL && (value->type == VALUE_STRING || value->type == VALUE_KEYWORD) ? value->text : NULL;
}

static bool
tell_of_program(struct finding *finding, const struct evidence *evidence, const struct value *result)
{
	const char *kind = text_of(evidence_item(value_get(result, "anomaly-types"), 0));
	const struct value *anomaly, *ops;

	if (kind == NULL)
		return false;
	anomaly = evidence_item(value_get(value_get(result, "anomalies"), kind), 0);
	ops = value_get(anomaly, "ops");
	finding_printf(finding, title, SENTENCE("outside-judge why", "The workload's judge says: %s"), kind);
	finding->promised = text_of(value_get(anomaly, "promised"));
	finding->seen = text_of(value_get(anomaly, "seen"));
	for (size_t i = 0; i < evidence_length(ops); i++)
		finding_op(finding, evidence_op(evidence, evidence_item(ops, i)));
	return true;
}

bool
outside_finding(struct finding *finding, const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct value *lines = value_get(result, "eddy/explanation");
	const char *model = text_of(value_get(result, OUTSIDE_MODEL_KEY));

	if (model == NULL)
		return tell_of_program(finding, evidence, result);
	finding_printf(finding, title, SENTENCE("outside-model model", "The history does not fit the model %s"), model);
	finding->seen = text_of(evidence_item(lines, 0));
	if (evidence_length(lines) > 1)
		finding->seen = words_join(
		    finding->arena, finding->seen, "\n", "results.edn has the rest of the model's explanation.");
	finding_op(finding, evidence_op(evidence, value_get(result, "op")));
	return true;
}

const struct workload *
outside_stored(void)
{
	static const struct workload stored = {.name = "outside", .checker.explain.find = outside_finding};

	return &stored;
}

bool
outside_has_judged(const struct value *results)
{
	return value_get(value_get(results, "workload"), OUTSIDE_FOLDER_KEY) != NULL;
}
