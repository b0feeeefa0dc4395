/* Tells time-outs and the runtime's own errors from answers, and finds those that no fault excuses. */
#include "unanswered.h"

#include <string.h>

#include "common/runtime/deadline_text.h"
#include "finding.h"
#include "node_errors.h"
#include "trace.h"

/* ---- one request --------------------------------------------------------------------- */

/* Returns what follows a prefix of the text, or NULL. The text may be NULL. */
static const char *
behind(const char *text, const char *prefix)
{
	return text != NULL && strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

/* The text is that of an error with the code for a time-out. */
static enum unanswered_way
way_of_text(const char *text)
{
	const char *number = behind(text, DEADLINE_TEXT_BEFORE);
	const char *rest = number != NULL ? behind(number + strspn(number, "0123456789"), DEADLINE_TEXT_AFTER) : NULL;

	if (rest != NULL && strcmp(rest, DEADLINE_TEXT_FORGOTTEN) == 0)
		return UNANSWERED_FORGOTTEN;
	return rest != NULL && *rest == '\0' ? UNANSWERED_DEFERRED : UNANSWERED_NOT;
}

enum unanswered_way
unanswered_way_of_body(const struct value *body)
{
	const struct value *code = evidence_field(body, "code");

	if (strcmp(evidence_text(body, "type"), "error") != 0 || code->type != VALUE_INT ||
	    code->integer != ERROR_TIMEOUT)
		return UNANSWERED_NOT;
	return way_of_text(evidence_text(body, "text"));
}

/* A workload's client either names the error, or throws an exception with its body. */
enum unanswered_way
unanswered_way_of(const struct op *op)
{
	if (!evidence_has_failed(op))
		return UNANSWERED_NOT;
	if (op->overdue != NULL && op->overdue->reply != NULL)
		return unanswered_way_of_body(op->overdue->reply);
	if (evidence_timed_out(op))
		return UNANSWERED_TIMED_OUT;
	if (op_error_is(op, "timeout"))
		return way_of_text(evidence_name(evidence_item(op->error, 1)));
	return unanswered_way_of_body(value_get(value_get(op->exception, "data"), "body"));
}

enum unanswered_way
unanswered_way_of_reply(const struct trace_message *reply)
{
	return reply != NULL ? unanswered_way_of_body(reply->body) : UNANSWERED_TIMED_OUT;
}

/* ---- excuses ------------------------------------------------------------------------- */

/* Returns whether a list of violations shows that a node (NULL: any) may have replied in vain. */
static bool
has_spoilt_reply(const struct value *violations, const char *node)
{
	for (size_t i = 0; i < evidence_length(violations); i++) {
		const struct value *entry = evidence_item(violations, i);
		const char *kind = ranks_kind_of_violation(entry);

		if ((node == NULL || strcmp(evidence_text(entry, "node"), node) == 0) &&
		    (ranks_severity(kind) == SEVERITY_CUT_OFF ||
			strcmp(evidence_text(entry, "rule"), "in-reply-to") == 0))
			return true;
	}
	return false;
}

static bool
is_excused(const struct unanswered_walk *walk, const struct op *op, enum unanswered_way way)
{
	const struct value *protocol = value_get(walk->results, "protocol");

	if (way == UNANSWERED_FORGOTTEN)
		return fault_excuses(&walk->fault_free, EXCUSE_SILENCE, op_partner(walk->history, op)->time, op->time);
	return fault_excuses(&walk->fault_free, EXCUSE_ERROR, -1, op->time) ||
	       evidence_number(protocol, "late-replies") > 0 ||
	       has_spoilt_reply(value_get(protocol, "errors"), op->node) ||
	       has_spoilt_reply(value_get(protocol, "warnings"), op->node);
}

struct unanswered_walk
unanswered_begin(const struct history *history, const struct value *results, const struct check_options *options)
{
	static const struct check_options unknown;
	struct fault_free fault_free = fault_free_begin(options != NULL ? options : &unknown);

	fault_free.ignored = 0; /* a duplicate, too, may be what makes a node stuck */
	return (struct unanswered_walk){.history = history, .results = results, .fault_free = fault_free};
}

const struct op *
unanswered_next(struct unanswered_walk *walk)
{
	while (walk->next < walk->history->count) {
		const struct op *op = &walk->history->ops[walk->next++];
		const enum unanswered_way way = unanswered_way_of(op);

		fault_free_note(&walk->fault_free, op);
		if (way != UNANSWERED_NOT && op->pair >= 0 && !is_excused(walk, op, way))
			return op;
	}
	return NULL;
}

const struct op *
unanswered_first(struct unanswered_walk walk)
{
	const struct op *first = NULL;

	for (const struct op *op; (op = unanswered_next(&walk)) != NULL;)
		if (first == NULL || op->pair < first->pair)
			first = op;
	return first;
}
