/* Finds the arguments and results of operations, where they are not both times under :value. */
#include <string.h>

#include "audit.h"
#include "harness/check/recognition.h"
#include "harness/value/value_table.h"

/* Functions whose value is what the client asked for, and those whose value is what it got. */
static const char *const with_argument[] = {"add", "append", "broadcast", "cas", "enqueue", "put", "write", NULL};
static const char *const with_result[] = {"dequeue", "drain", "get", "read", "txn", NULL};

/* Names that say that a field is a result. */
static const char *const result_names[] = {"output", "response", "result", "ret", "return", "v", "val", NULL};

/* Remembers the last answer of recognition_lists(), since equal names mostly are the same text. */
struct lookup {
	const char *const *names, *last;
	bool found;
};

static bool
look_up(struct lookup *lookup, const char *f)
{
	if (f != lookup->last) {
		lookup->last = f;
		lookup->found = recognition_lists(lookup->names, f);
	}
	return lookup->found;
}

/* ---- what the user says --------------------------------------------------------------------- */

static bool
lacks_value(const struct value *value)
{
	return value->type == VALUE_NIL || (value_is_pair(value) && value->items[1]->type == VALUE_NIL);
}

/* In [key nil], it goes behind the key. */
static void
take_value(struct arena *arena, struct op *op, const char *const *fields)
{
	for (; fields != NULL && *fields != NULL && lacks_value(op->value); fields++) {
		const struct value *value = audit_field(op, *fields);

		if (value != NULL)
			op->value =
			    op->value->type == VALUE_NIL ? value : value_pair(arena, op->value->items[0], value);
	}
}

const struct history *
audit_apply(struct arena *arena, const struct history *history, const struct reading *reading)
{
	struct op *ops;
	size_t count = 0;

	if (reading->ignored == NULL && reading->values == NULL)
		return history;
	ops = history_copy_ops(arena, history);
	for (size_t i = 0; i < history->count; i++) {
		if (op_is_client(&ops[i]) && recognition_lists(reading->ignored, ops[i].f))
			continue;
		take_value(arena, &ops[i], reading->values);
		ops[count++] = ops[i];
	}
	return history_derive(arena, history, ops, count);
}

/* ---- the two lines of an operation ------------------------------------------------------------ */

/* The next completion from `op` on whose invocation has another argument; NULL: there is none. */
static const struct op *
next_changed(const struct history *history, const struct op *op)
{
	struct lookup arguments = {.names = with_argument};

	for (; op < history->ops + history->count; op++) {
		const struct op *invocation = op->type != OP_INVOKE ? op_partner(history, op) : NULL;

		if (invocation != NULL && op_is_client(op) && invocation->value != op->value &&
		    look_up(&arguments, op->f) && !value_equal(invocation->value, op->value))
			return op;
	}
	return NULL;
}

/* A completion that is no success may have anything as its value, such as :timed-out. */
const struct history *
audit_share_arguments(struct arena *arena, const struct history *history)
{
	struct op *ops = NULL;

	for (const struct op *op = next_changed(history, history->ops); op != NULL;
	     op = next_changed(history, op + 1)) {
		struct op *invocation, *completion;

		ops = ops != NULL ? ops : history_copy_ops(arena, history);
		invocation = &ops[op->pair];
		completion = &ops[invocation->pair];
		if (invocation->value->type == VALUE_NIL && op->type == OP_OK)
			invocation->value = completion->value;
		else if (completion->value->type == VALUE_NIL || op->type != OP_OK)
			completion->value = invocation->value;
	}
	return ops != NULL ? history_derive(arena, history, ops, history->count) : history;
}

const char *
audit_changed_argument(struct arena *arena, const struct history *history)
{
	const struct op *op = next_changed(history, history->ops);

	if (op == NULL)
		return NULL;
	return arena_printf(arena, "operation %lld (:%s) was invoked with %s, but completed with %s",
	    (long long)op->index, op->f, check_text(arena, history->ops[op->pair].value), check_text(arena, op->value));
}

const char *
audit_changed_function(struct arena *arena, const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *invocation = op->type != OP_INVOKE ? op_partner(history, op) : NULL;

		if (invocation != NULL && op_is_client(op) && invocation->f != op->f &&
		    strcmp(invocation->f, op->f) != 0)
			return arena_printf(arena, "process %lld invokes :%s, but operation %lld completes :%s",
			    (long long)op->process, invocation->f, (long long)op->index, op->f);
	}
	return NULL;
}

/* ---- values that are missing -------------------------------------------------------------------- */

/* The name of a field that could have the value: a result is new in the completion. NULL: there is none. */
static const char *
likely_field(const struct history *history, const struct op *op, bool is_result, const struct reading *reading)
{
	const struct op *invocation = is_result ? op_partner(history, op) : NULL;

	for (size_t k = 0; op->extra != NULL && k < op->extra->count; k += 2) {
		const struct value *key = op->extra->items[k], *value = op->extra->items[k + 1], *asked;

		if (!audit_field_is_open(key, reading) || value->type == VALUE_NIL)
			continue;
		asked = invocation != NULL ? audit_field(invocation, key->text) : NULL;
		if (asked == NULL || !value_equal(asked, value))
			return key->text;
	}
	return NULL;
}

/* A read may have found nothing, so it only counts as without a value if it has another result. */
static const char *
missing_of(struct arena *arena, const struct history *history, const char *f, const struct reading *reading)
{
	struct lookup function = {.names = FUNCTIONS(f)};
	bool is_result = recognition_lists(with_result, f), has_value = false;
	const char *field = NULL, *here;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (op->type != OP_OK || !op_is_client(op) || !look_up(&function, op->f))
			continue;
		if (is_result ? !lacks_value(op->value) : op->value->type != VALUE_NIL) {
			has_value = true;
			continue;
		}
		if (!recognition_lists(result_names, field != NULL ? field : "") &&
		    (here = likely_field(history, op, is_result, reading)) != NULL)
			field = here;
		if (field == NULL && !is_result && op->pair >= 0)
			field = likely_field(history, op_partner(history, op), false, reading);
	}
	if (field != NULL && (!has_value || recognition_lists(result_names, field)))
		return arena_printf(arena, "a :%s has no :value, but :%s. Give --value %s if that is the value%s%s", f,
		    field, field, is_result ? ", or else --ignore " : "", is_result ? field : "");
	if (has_value || is_result)
		return NULL;
	return arena_printf(arena, "no :%s has a :value. --value names the field that has it", f);
}

/* Looks once at each function of which some success lacks its value. */
const char *
audit_missing_values(struct arena *arena, const struct history *history, const struct reading *reading)
{
	const char *seen[sizeof(with_argument) / sizeof(*with_argument) + sizeof(with_result) / sizeof(*with_result)] =
	    {0};
	struct lookup known = {.names = seen};
	const char *why = NULL;
	size_t count = 0;

	for (const struct op *op = history->ops; op < history->ops + history->count && why == NULL; op++) {
		if (op->type != OP_OK || !op_is_client(op) || !lacks_value(op->value) || look_up(&known, op->f) ||
		    (!recognition_lists(with_argument, op->f) && !recognition_lists(with_result, op->f)))
			continue;
		seen[count++] = op->f;
		known.found = true;
		why = missing_of(arena, history, op->f, reading);
	}
	return why;
}

/* ---- values that mean something else ------------------------------------------------------------------ */

/* Whether the result of a read is what it was invoked with, or the list [key nil] with something in place of nil. */
static bool
answers_in_kind(const struct value *asked, const struct value *result)
{
	if (value_is_pair(asked) && value_is_sequence(result) && result->count > 0)
		return value_equal(asked->items[0], result->items[0]);
	return value_equal(asked, result);
}

const char *
audit_asking_read(struct arena *arena, const struct history *history)
{
	const struct op *read = NULL;
	bool has_parts = false;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (op->type != OP_OK || !op_is_client(op) || op->pair < 0)
			continue;
		if (strcmp(op->f, "read") != 0 && strcmp(op->f, "get") != 0)
			has_parts |=
			    strcmp(op->f, "cas") != 0 && (value_is_sequence(op->value) || op->value->type == VALUE_MAP);
		else if (history->ops[op->pair].value->type == VALUE_NIL)
			return NULL;
		else if (read == NULL && !answers_in_kind(history->ops[op->pair].value, op->value))
			read = &history->ops[op->pair];
	}
	if (read == NULL || !has_parts)
		return NULL;
	return arena_printf(
	    arena, "operation %lld (:%s) asks for %s", (long long)read->index, read->f, check_text(arena, read->value));
}

const char *
audit_denying_field(const struct history *history, const struct reading *reading)
{
	struct lookup results = {.names = with_result};

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (op->type != OP_OK || !op_is_client(op) || look_up(&results, op->f))
			continue;
		if (value_equal(op->value, &value_false) && !recognition_lists(with_argument, op->f) &&
		    !recognition_lists(reading->ignored, "value"))
			return "value";
		for (size_t k = 0; op->extra != NULL && k < op->extra->count; k += 2) {
			const struct value *key = op->extra->items[k];

			if (value_equal(op->extra->items[k + 1], &value_false) && audit_field_is_open(key, reading) &&
			    (op->pair < 0 || audit_field(&history->ops[op->pair], key->text) == NULL))
				return key->text;
		}
	}
	return NULL;
}

/* ---- functions ------------------------------------------------------------------------------------ */

const struct op *
audit_unlisted_function(const struct history *history, const char *const *functions)
{
	struct lookup listed = {.names = functions};
	const struct op *found = NULL;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *end = op->type == OP_INVOKE ? op_partner(history, op) : op;

		if (!op_is_client(op) || look_up(&listed, op->f) || stats_may_fail(op->f) ||
		    (end != NULL && end->type == OP_FAIL) || (op->type == OP_INFO && op->pair < 0))
			continue;
		if (op->value->type != VALUE_NIL)
			return op;
		found = found != NULL ? found : op;
	}
	return found;
}

const struct history *
audit_mark_finals(struct arena *arena, const struct history *history)
{
	struct op *ops = history_copy_ops(arena, history);
	struct value_table seen = {0};

	for (size_t i = history->count; i-- > 0 && (!op_is_client(&ops[i]) || strcmp(ops[i].f, "read") == 0);) {
		size_t known = seen.count;

		if (!op_is_client(&ops[i]) || value_table_add(&seen, value_int(arena, ops[i].process)) < known)
			continue;
		ops[i].final = true;
		if (ops[i].pair >= 0)
			ops[ops[i].pair].final = true;
	}
	value_table_free(&seen);
	return history_derive(arena, history, ops, history->count);
}
