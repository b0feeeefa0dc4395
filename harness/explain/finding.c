/* What all findings are made with. */
#include "finding.h"

#include <sys/param.h>

#include "fault_words.h"
#include "harness/value/bisect.h"
#include "transcript.h"

/* ---- making a finding ------------------------------------------------------------------ */

void
finding_op(struct finding *finding, const struct op *op)
{
	if (op == NULL || finding->op_count == FINDING_OPS)
		return;
	for (size_t i = 0; i < finding->op_count; i++)
		if (finding->ops[i] == op)
			return;
	finding->ops[finding->op_count++] = op;
}

void
finding_message(struct finding *finding, const struct trace_message *message)
{
	if (message != NULL && finding->message_count < FINDING_MESSAGES)
		finding->messages[finding->message_count++] = message;
}

void
finding_subject(struct finding *finding, const struct value *subject)
{
	if (subject != NULL && finding->subject_count < FINDING_SUBJECTS)
		finding->subjects[finding->subject_count++] = subject;
}

void
finding_moment(struct finding *finding, int64_t time_ns, const char *node, const char *text)
{
	if (finding->moment_count < FINDING_MOMENTS)
		finding->moments[finding->moment_count++] =
		    (struct finding_moment){.time_ns = time_ns, .node = node, .text = text};
}

size_t
finding_row(const struct finding *finding, const struct transcript *t, const struct op *op)
{
	const char *type = op == finding->followed.write ? finding->followed.request : NULL;

	for (size_t i = 1; type != NULL && i <= t->count; i++)
		if (t->rows[i].op == op_partner(t->history, op) && t->rows[i].message != NULL &&
		    strcmp(t->rows[i].message->type, type) == 0)
			return i;
	return transcript_row_of(t, op);
}

const char *
finding_cite(struct finding *finding, const struct op *op)
{
	const size_t row =
	    op != NULL && finding->transcript != NULL ? finding_row(finding, finding->transcript, op) : 0;

	finding_op(finding, op);
	return row != 0 ? arena_printf(finding->arena, " (row %zu)", transcript_number(finding->transcript, row)) : "";
}

const char *
finding_cite_wrong(struct finding *finding, const struct op *op)
{
	finding->wrong = op;
	return finding_cite(finding, op);
}

void
finding_alike(struct finding *finding, const struct history *h, const struct op *op)
{
	if (finding->alike == NULL)
		finding->alike = arena_alloc(finding->arena, h->count * sizeof(*finding->alike));
	if (op != NULL && finding->alike_count < h->count)
		finding->alike[finding->alike_count++] = op;
}

bool
finding_objects_to(const struct finding *finding, const struct op *witness)
{
	const struct op *wrong = finding->wrong != NULL ? finding->wrong : finding->followed.read;

	if (wrong != NULL)
		return witness == wrong;
	if (finding->fact != NULL && strcmp(finding->fact, "too-short") == 0)
		return false;
	/* A success only shows where a stall begins. */
	return finding->from_ns == finding->to_ns || witness->type != OP_OK;
}

void
finding_title_of_error(struct finding *finding, const struct evidence *evidence, const char *name)
{
	const char *meaning = evidence_meaning(evidence, name);

	if (meaning != NULL)
		finding_printf(finding, title, "%.*s", (int)strcspn(meaning, "."), meaning);
	else
		finding_printf(finding, title, "%s", name);
}

int64_t
finding_end(const struct finding *finding)
{
	int64_t end = finding->from_ns < finding->to_ns ? finding->to_ns : INT64_MIN;

	for (size_t i = 0; i < finding->op_count; i++)
		end = MAX(end, finding->ops[i]->type != OP_INVOKE ? finding->ops[i]->time : INT64_MAX);
	for (size_t i = 0; i < finding->message_count; i++)
		end = MAX(end, finding->messages[i]->ended_ns);
	for (size_t i = 0; i < finding->moment_count; i++)
		end = MAX(end, finding->moments[i].time_ns);
	if (finding->unanswered.way != UNANSWERED_NOT) /* nothing happens while its client waits */
		end = finding->unanswered.end_ns;
	if (finding->silent != NULL && end != INT64_MIN)
		end = MAX(end, finding->silent->ended_ns);
	return end != INT64_MIN ? end : INT64_MAX;
}

/* ---- reading the evidence --------------------------------------------------------------- */

const struct op *
evidence_op(const struct evidence *evidence, const struct value *shown)
{
	const struct history *h = evidence->history;
	size_t i;

	if (shown != NULL && shown->type == VALUE_TAGGED)
		shown = shown->items[0];
	if (shown != NULL && shown->type == VALUE_MAP)
		shown = value_get(shown, "index");
	if (shown == NULL || shown->type != VALUE_INT)
		return NULL;
	BISECT(i, 0, h->count, h->ops[i].index >= shown->integer); /* indices ascend */
	return i < h->count && h->ops[i].index == shown->integer ? &h->ops[i] : NULL;
}

/* Returns the highest index of the operations in a part of a result, or -1. */
static int64_t
last_index(const struct value *part)
{
	int64_t last = -1;

	if (part->type == VALUE_TAGGED)
		return last_index(part->items[0]);
	if (value_get(part, "index") != NULL && value_get(part, "process") != NULL)
		return evidence_number(part, "index");
	for (size_t i = 0; i < (part->type == VALUE_MAP ? part->count : evidence_length(part)); i++) {
		const int64_t index = last_index(part->type == VALUE_MAP ? part->items[i] : evidence_item(part, i));

		last = index > last ? index : last;
	}
	return last;
}

const struct value *
evidence_earliest(const struct value *examples)
{
	const struct value *earliest = evidence_item(examples, 0);

	for (size_t i = 1; i < evidence_length(examples); i++)
		if (last_index(evidence_item(examples, i)) < last_index(earliest))
			earliest = evidence_item(examples, i);
	return earliest;
}

const struct value *
evidence_error(const struct evidence *evidence, const char **name)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct value *names = value_get(result, "bad-error-types"), *examples;

	if (evidence_length(names) == 0)
		return NULL;
	*name = evidence_name(names->items[0]);
	examples = value_get(value_get(result, *name), "errs");
	return evidence_length(examples) > 0 ? evidence_earliest(examples) : NULL;
}

const char *
evidence_meaning(const struct evidence *evidence, const char *name)
{
	return meaning_of(evidence->explainer->meanings, name);
}

const char *
evidence_promise(const struct evidence *evidence, const char *name)
{
	for (const struct meaning *row = evidence->explainer->promises; row != NULL && row->name != NULL; row++)
		if (strcmp(row->name, name) == 0)
			return row->text;
	return NULL;
}

bool
evidence_is_invalid(const struct evidence *evidence, const char *checker)
{
	const struct value *result = value_get(evidence->results, checker);

	return result != NULL && verdict_of(result) == VERDICT_INVALID;
}

int64_t
evidence_number(const struct value *map, const char *key)
{
	const struct value *value = value_get(map, key);

	return value != NULL && value->type == VALUE_INT ? value->integer : 0;
}

const char *
evidence_name(const struct value *value)
{
	return value != NULL && (value->type == VALUE_STRING || value->type == VALUE_KEYWORD) ? value->text : "";
}

const char *
evidence_text(const struct value *map, const char *key)
{
	return evidence_name(value_get(map, key));
}

bool
evidence_contains(const struct value *whole, const struct value *part)
{
	const bool has_items = whole->type == VALUE_MAP || whole->type == VALUE_SET || value_is_sequence(whole);

	for (size_t i = 0; has_items && i < whole->count; i++)
		if (evidence_contains(value_at(whole, i), part))
			return true;
	return value_equal(whole, part);
}

const char *
evidence_node(const struct op *op)
{
	return op->node != NULL ? op->node : "a node";
}

bool
evidence_has_failed(const struct op *op)
{
	return op_is_client(op) && (op->type == OP_FAIL || op->type == OP_INFO) && !stats_may_fail(op->f);
}

bool
evidence_timed_out(const struct op *op)
{
	return op->timed_out || op_error_is(op, "net-timeout") ||
	       value_is_keyword(value_get(value_get(op->exception, "data"), "type"), "maelstrom.client/timeout");
}

bool
evidence_is_refusal(const struct evidence *evidence, const struct op *op)
{
	for (const char *const *name = evidence->refusals; name != NULL && *name != NULL; name++)
		if (op->type == OP_FAIL && op_error_is(op, *name))
			return true;
	return false;
}

int64_t
evidence_began(const struct evidence *evidence, const struct op *op)
{
	return (op->type != OP_INVOKE && op->pair >= 0 ? &evidence->history->ops[op->pair] : op)->time;
}

const struct op *
evidence_kill(const struct evidence *evidence, const char *node, int64_t from_ns, int64_t to_ns)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops + h->count; op-- > h->ops;)
		if (op->process == PROCESS_NEMESIS && strcmp(op->f, "kill") == 0 && from_ns <= op->time &&
		    fault_intent_of(h, op)->time <= to_ns &&
		    (node == NULL || value_is_keyword(value_get(op->value, node), "killed")))
			return op;
	return NULL;
}
