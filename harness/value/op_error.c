/* A client that catches errors notes [name text], and eddy adds an unknown code. Other clients throw an exception. */
#include "op_error.h"

#include <inttypes.h>

/* Returns the data of the exception, if an error of the node has caused it. Otherwise NULL. */
static const struct value *
thrown(const struct op *op)
{
	const struct value *data = value_get(op->exception, "data");

	return value_is_keyword(value_get(data, "type"), "rpc-error") ? data : NULL;
}

static const struct value *
part_of(const struct op *op, const char *key, size_t index)
{
	if (thrown(op) != NULL)
		return value_get(thrown(op), key);
	return value_is_sequence(op->error) && op->error->count > index ? op->error->items[index] : NULL;
}

const char *
op_error_name(const struct op *op)
{
	const struct value *name = part_of(op, "name", 0);

	return name != NULL && name->type == VALUE_KEYWORD ? name->text : NULL;
}

static bool
is_named(const struct op *op, const char *name)
{
	return value_is_keyword(part_of(op, "name", 0), name);
}

bool
op_error_is_like_crash(const struct op *op)
{
	const struct value *code = part_of(op, "code", 2);

	if (!is_named(op, OP_ERROR_UNKNOWN))
		return is_named(op, "crash");
	return code == NULL || (code->type == VALUE_INT && code->integer >= OP_ERROR_OWN);
}

const char *
op_error_words(struct arena *arena, const struct op *op)
{
	const struct value *code = part_of(op, "code", 2);

	if (is_named(op, OP_ERROR_UNKNOWN) && code != NULL && code->type == VALUE_INT)
		return arena_printf(arena, "%" PRId64, code->integer);
	return op_error_name(op);
}
