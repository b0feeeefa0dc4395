/* Keeps the finding of a missed budget in the results of its run, so that a stored run can be explained, too. */
#include "finding_run.h"

#include "trace.h"
#include "transcript.h"

static const char *const costs[] = {[MISSES_NO_COST] = "", [MISSES_MESSAGES] = "messages", [MISSES_TIME] = "time"};

struct value *
finding_budget_result(struct arena *arena, const struct finding *finding, const struct trace *trace)
{
	struct value *part = value_collection(arena, VALUE_MAP), *ops = value_collection(arena, VALUE_VECTOR);
	struct value *messages = value_collection(arena, VALUE_VECTOR),
		     *subjects = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < finding->op_count; i++)
		value_push(arena, ops, value_int(arena, finding->ops[i]->index));
	for (size_t i = 0; i < finding->message_count; i++)
		value_push(arena, messages, value_int(arena, finding->messages[i] - trace->messages));
	for (size_t i = 0; i < finding->subject_count; i++) /* the trace may own them */
		value_push(arena, subjects, value_copy(arena, finding->subjects[i]));
	value_put_keyword(arena, part, "valid?", value_bool(false));
	value_put_keyword(arena, part, "title", value_string(arena, finding->title));
	value_put_keyword(arena, part, "seen", value_string(arena, finding->seen));
	value_put_keyword(arena, part, "promised", value_string(arena, finding->promised));
	value_put_keyword(arena, part, "ops", ops);
	value_put_keyword(arena, part, "messages", messages);
	value_put_keyword(arena, part, "subjects", subjects);
	value_put_int(arena, part, "from", finding->from_ns);
	value_put_int(arena, part, "to", finding->to_ns);
	value_put_keyword(arena, part, "cost", value_string(arena, costs[finding->misses]));
	return part;
}

static const struct trace_message *
first_to_service(const struct trace *trace)
{
	for (size_t i = 0; i < trace->message_count; i++)
		if (trace->endpoints[trace->messages[i].dest].kind == ENDPOINT_SERVICE)
			return &trace->messages[i];
	return NULL;
}

bool
finding_of_budget(struct finding *finding, const struct evidence *evidence)
{
	const struct value *part = value_get(evidence->results, FINDING_BUDGETS_KEY);
	const struct value *ops = value_get(part, "ops"), *messages = value_get(part, "messages");
	const struct value *subjects = value_get(part, "subjects");
	const struct trace *trace = finding->transcript->trace;

	if (!evidence_is_invalid(evidence, FINDING_BUDGETS_KEY))
		return false;
	finding->title = evidence_text(part, "title");
	finding->seen = evidence_text(part, "seen");
	finding->promised = evidence_text(part, "promised");
	finding->from_ns = evidence_number(part, "from");
	finding->to_ns = evidence_number(part, "to");
	for (size_t i = 0; i < sizeof(costs) / sizeof(*costs); i++)
		if (strcmp(evidence_text(part, "cost"), costs[i]) == 0)
			finding->misses = (enum finding_miss)i;
	for (size_t i = 0; i < evidence_length(ops); i++)
		finding_op(finding, evidence_op(evidence, evidence_item(ops, i)));
	for (size_t i = 0; i < evidence_length(subjects); i++)
		finding_subject(finding, evidence_item(subjects, i));
	for (size_t i = 0; i < evidence_length(messages); i++) {
		const struct value *place = evidence_item(messages, i);

		if (place->type == VALUE_INT && (uint64_t)place->integer < trace->message_count)
			finding_message(finding, &trace->messages[place->integer]);
	}
	if (finding->message_count == 0 && value_is_string(value_get(part, "figure"), "service-messages"))
		finding_message(finding, first_to_service(trace)); /* the network has counted them, without a trace */
	return true;
}
