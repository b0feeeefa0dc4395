/* Puts errors together, each kind under its name. */
#include "named_errors.h"

void
named_error_add(struct arena *arena, struct named_error *error, const struct value *example)
{
	if (error->examples == NULL)
		error->examples = value_collection(arena, VALUE_LIST);
	if (error->count++ < NAMED_ERRORS_SHOWN)
		value_push(arena, error->examples, example);
}

void
named_error_tell(
    struct arena *arena, struct named_error *error, const struct op *earlier, const struct op *op, const char *fmt, ...)
{
	struct value *example, *ops;
	va_list ap;

	if (error->count >= NAMED_ERRORS_SHOWN) {
		error->count++;
		return;
	}
	example = value_collection(arena, VALUE_MAP);
	ops = value_collection(arena, VALUE_VECTOR);
	if (earlier != NULL)
		value_push(arena, ops, op_value(arena, earlier));
	value_push(arena, ops, op_value(arena, op));
	value_put_keyword(arena, example, "ops", ops);
	va_start(ap, fmt);
	value_put_keyword(arena, example, "seen", value_string(arena, arena_vprintf(arena, fmt, ap)));
	va_end(ap);
	named_error_add(arena, error, example);
}

double
named_error_seconds(const struct op *op)
{
	return op->time > 0 ? (double)op->time / (double)S_NS : 0;
}

void
named_errors_put(
    struct arena *arena, struct value *result, const struct named_error *errors, size_t count, const char *unproven)
{
	enum verdict verdict = unproven == NULL ? VERDICT_VALID : VERDICT_UNKNOWN;

	for (size_t i = 0; i < count; i++)
		if (errors[i].count > 0)
			verdict = VERDICT_INVALID;
	value_put_keyword(arena, result, "valid?", verdict_value(verdict));
	if (verdict == VERDICT_UNKNOWN)
		value_put_keyword(arena, result, "error", value_string(arena, unproven));
	named_errors_list(arena, result, errors, count);
}

void
named_errors_list(struct arena *arena, struct value *result, const struct named_error *errors, size_t count)
{
	struct value *names = value_collection(arena, VALUE_LIST);

	for (size_t i = 0; i < count; i++)
		if (errors[i].count > 0)
			value_push(arena, names, value_keyword(arena, errors[i].name));
	value_put_keyword(arena, result, "bad-error-types", names);
	for (size_t i = 0; i < count; i++) {
		struct value *map = value_collection(arena, VALUE_MAP);

		if (errors[i].count == 0)
			continue;
		value_put_int(arena, map, "count", (int64_t)errors[i].count);
		value_put_keyword(arena, map, "errs", errors[i].examples);
		value_put_keyword(arena, result, errors[i].name, map);
	}
}
