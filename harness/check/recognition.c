/* Finds the shape of a history, and answers what clues ask about it. */
#include "recognition.h"

#include <string.h>

#include "harness/value/value_table.h"

bool
recognition_lists(const char *const *names, const char *name)
{
	for (; names != NULL && *names != NULL; names++)
		if (strcmp(*names, name) == 0)
			return true;
	return false;
}

/* ---- finding the shape ------------------------------------------------------------------- */

/* Whether it is a list of micro-operations such as [:r 1 nil]. */
static bool
is_txn(const struct value *value)
{
	const struct value *first;

	if (!value_is_sequence(value) || value->count == 0)
		return false;
	first = value->items[0];
	return value_is_sequence(first) && first->count > 0 && first->items[0]->type == VALUE_KEYWORD;
}

static bool
only_reads(const struct value *txn)
{
	for (size_t i = 0; i < txn->count; i++) {
		const struct value *mop = txn->items[i];

		if (!value_is_sequence(mop) || mop->count == 0 || !value_is_keyword(mop->items[0], "r"))
			return false;
	}
	return true;
}

static bool
is_keyed(const struct op *op)
{
	return value_is_pair(op->value) && (strcmp(op->f, "cas") != 0 || value_is_pair(op->value->items[1]));
}

/* What the shape cares to know about a function. */
enum role { ROLE_NONE, ROLE_READ, ROLE_WRITE, ROLE_OTHER_ACCESS };

static enum role
role_of(const char *f)
{
	if (strcmp(f, "read") == 0)
		return ROLE_READ;
	if (strcmp(f, "write") == 0)
		return ROLE_WRITE;
	if (strcmp(f, "cas") == 0 || strcmp(f, "get") == 0 || strcmp(f, "put") == 0)
		return ROLE_OTHER_ACCESS;
	return ROLE_NONE;
}

static void
look_at(struct history_shape *shape, const struct op *op, enum role role)
{
	if (op->final)
		shape->has_final = true;
	if (role != ROLE_NONE && !is_keyed(op))
		shape->is_keyed = false;
	if (role == ROLE_READ && shape->read == NULL && op->type == OP_OK && op->value->type != VALUE_NIL)
		shape->read = op->value;
	if (role == ROLE_WRITE && shape->written == NULL)
		shape->written = op->value;
}

/* Returns the first transaction with more than reads, or else the first one, or NULL. */
static const struct value *
telling_txn(const struct history *history)
{
	const struct value *first = NULL;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op) || !is_txn(op->value))
			continue;
		if (!only_reads(op->value))
			return op->value;
		if (first == NULL)
			first = op->value;
	}
	return first;
}

struct history_shape
history_shape_of(struct arena *arena, const struct history *history, bool (*is_known)(const char *f))
{
	struct history_shape shape = {
	    .history = history,
	    .functions = value_collection(arena, VALUE_VECTOR),
	    .txn = telling_txn(history),
	    .is_keyed = true,
	};
	const char *f = NULL; /* equal names mostly are the same text, so each is looked up only once in a while */
	enum role role = ROLE_NONE;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op))
			continue;
		if (op->f != f) {
			f = op->f;
			role = role_of(f);
			if (!history_shape_has(&shape, f) && is_known(f))
				value_push(arena, shape.functions, value_keyword(arena, f));
		}
		look_at(&shape, op, role);
	}
	return shape;
}

/* ---- what clues ask ---------------------------------------------------------------------- */

bool
history_shape_has(const struct history_shape *shape, const char *f)
{
	for (size_t i = 0; i < shape->functions->count; i++)
		if (value_is_keyword(shape->functions->items[i], f))
			return true;
	return false;
}

bool
history_shape_has_micro_op(const struct history_shape *shape, const char *name)
{
	for (size_t i = 0; shape->txn != NULL && i < shape->txn->count; i++) {
		const struct value *mop = shape->txn->items[i];

		if (value_is_sequence(mop) && mop->count > 0 && value_is_keyword(mop->items[0], name))
			return true;
	}
	return false;
}

bool
history_shape_reads_lists(const struct history_shape *shape)
{
	for (size_t i = 0; i < shape->history->count; i++) {
		const struct value *txn = shape->history->ops[i].value;

		for (size_t k = 0; is_txn(txn) && k < txn->count; k++) {
			const struct value *mop = txn->items[k];

			if (value_is_sequence(mop) && mop->count > 2 && mop->items[2]->type == VALUE_VECTOR)
				return true;
		}
	}
	return false;
}

bool
history_shape_reads_several(const struct history_shape *shape)
{
	return shape->read != NULL && (value_is_sequence(shape->read) || shape->read->type == VALUE_SET);
}

/* Whether anything was added twice: a set gets each element once. */
static bool
adds_again(const struct history *history)
{
	struct value_table added = {0};
	bool again = false;

	for (size_t i = 0; i < history->count && !again; i++) {
		const struct op *op = &history->ops[i];
		size_t before = added.count;

		if (op->type != OP_INVOKE || strcmp(op->f, "add") != 0)
			continue;
		value_table_add(&added, op->value);
		again = added.count == before;
	}
	value_table_free(&added);
	return again;
}

bool
history_shape_is_sum(const struct history_shape *shape)
{
	return shape->read != NULL ? value_is_integer(shape->read) : adds_again(shape->history);
}
