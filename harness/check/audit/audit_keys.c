/* Finds the key of each operation, in a field or in its value, and brings it into the form [key value]. */
#include <string.h>

#include "audit.h"

/* The value of a compare-and-set is a pair even without a key. */
static bool
has_pair(const struct op *op)
{
	return value_is_pair(op->value) && (strcmp(op->f, "cas") != 0 || value_is_pair(op->value->items[1]));
}

enum pairs
audit_pairs(const struct history *history)
{
	enum pairs pairs = PAIRS_CERTAIN;
	bool any = false;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *other = op_partner(history, op);

		if (!op_is_client(op) || op->type == OP_FAIL || op->type == OP_INFO)
			continue;
		if (op->type == OP_INVOKE && op->value->type == VALUE_NIL)
			pairs = PAIRS_POSSIBLE;
		else if (!has_pair(op) || (other != NULL && has_pair(other) &&
					      !value_equal(op->value->items[0], other->value->items[0])))
			return PAIRS_NONE;
		any |= op->type == OP_OK;
	}
	return any ? pairs : PAIRS_NONE;
}

/* The key in one line of an operation; NULL: it has none, or there is no such line. Several fields give a vector. */
static const struct value *
key_in(struct arena *arena, const struct op *op, const char *const *fields)
{
	struct value *parts;

	if (op == NULL)
		return NULL;
	if (fields == NULL)
		return has_pair(op) ? op->value->items[0] : NULL;
	if (fields[1] == NULL)
		return audit_field(op, fields[0]);
	parts = value_collection(arena, VALUE_VECTOR);
	for (; *fields != NULL; fields++) {
		if (audit_field(op, *fields) == NULL)
			return NULL;
		value_push(arena, parts, audit_field(op, *fields));
	}
	return parts;
}

/* Whether a key would make no difference: it failed, or it is a read without an answer. */
static bool
is_idle(const struct history *history, const struct op *op)
{
	const struct op *end = op->type == OP_INVOKE ? op_partner(history, op) : op;

	if (end != NULL && end->type != OP_INFO)
		return end->type == OP_FAIL;
	return strcmp(op->f, "read") == 0 || strcmp(op->f, "get") == 0;
}

static const char *
lacks_key(struct arena *arena, const struct op *op, const char *const *fields)
{
	if (fields == NULL)
		return arena_printf(
		    arena, "the value of operation %lld (:%s) is not a [key value] pair", (long long)op->index, op->f);
	while (fields[1] != NULL && audit_field(op, fields[0]) != NULL)
		fields++;
	return arena_printf(arena,
	    "operation %lld (:%s) has no :%s. If that field does not identify an object, give --ignore %s, or another "
	    "--key",
	    (long long)op->index, op->f, fields[0], fields[0]);
}

/* Sets *key, to NULL if the operation can be left out. Returns what is wrong, or NULL. */
static const char *
find_key(struct arena *arena, const struct history *history, const struct op *op, const char *const *fields,
    const struct value **key)
{
	const struct value *own = key_in(arena, op, fields), *other = key_in(arena, op_partner(history, op), fields);

	*key = own != NULL ? own : other;
	if (*key == NULL)
		return is_idle(history, op) ? NULL : lacks_key(arena, op, fields);
	if (fields == NULL && own == NULL && op->type == OP_OK && op->value->type != VALUE_NIL)
		return lacks_key(arena, op, fields);
	if (other != NULL && !value_equal(*key, other))
		return arena_printf(arena, "operation %lld has the key %s in one line, and %s in the other",
		    (long long)op->index, check_text(arena, own), check_text(arena, other));
	return NULL;
}

struct keyed_history
audit_keys(struct arena *arena, const struct history *history, const char *const *fields)
{
	struct op *pairs = history_copy_ops(arena, history), *plain = history_copy_ops(arena, history);
	size_t count = 0;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct value *key = NULL;
		const char *error = op_is_client(op) ? find_key(arena, history, op, fields, &key) : NULL;

		if (error != NULL)
			return (struct keyed_history){.error = error};
		if (op_is_client(op) && key == NULL)
			continue;
		pairs[count] = plain[count] = *op;
		if (key != NULL && fields == NULL && has_pair(op))
			plain[count].value = op->value->items[1];
		else if (key != NULL)
			pairs[count].value = value_pair(arena, key, op->value);
		count++;
	}
	return (struct keyed_history){
	    .pairs = history_derive(arena, history, pairs, count),
	    .plain = history_derive(arena, history, plain, count),
	};
}

const struct history *
audit_one_key(struct arena *arena, const struct history *history)
{
	struct op *ops = history_copy_ops(arena, history);

	for (struct op *op = ops; op < ops + history->count; op++)
		op->value = value_pair(arena, &value_nil, op->value);
	return history_derive(arena, history, ops, history->count);
}
