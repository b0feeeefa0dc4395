/*
 * Looks for answers that do not contain what was sent. Each completed operation must hold the sent
 * value under :echo.
 *
 * An example that is wrong:
 *
 *	echo "a"  ok, {:echo "b"}
 *
 * The method is a comparison, pair by pair (maelstrom.workload.echo/checker). It does not look at
 * operations with an unknown outcome. An operation that failed has no :echo, so it counts as wrong,
 * unless its node had left the cluster.
 * Errors are listed in the history's order.
 */
#include "echo.h"

#include "harness/cluster/rpc.h"

/* What the answer holds under :echo, or nil. As in Clojure, looking up an item in a set returns the item itself. */
static const struct value *
echoed(const struct value *answer)
{
	static const struct value key = {.type = VALUE_KEYWORD, .text = "echo", .length = 4};
	const struct value *found = value_find(answer, &key);
	size_t i;

	for (i = 0; answer->type == VALUE_SET && i < answer->count; i++)
		if (value_equal(answer->items[i], &key))
			return answer->items[i];
	return found != NULL ? found : &value_nil;
}

static const struct value *
error_of(struct arena *arena, const struct value *sent, const struct value *answer)
{
	struct value *error = value_collection(arena, VALUE_VECTOR);

	value_push(arena, error, value_string(arena, "Expected a message with :echo"));
	value_push(arena, error, sent);
	value_push(arena, error, value_string(arena, "But received"));
	value_push(arena, error, answer);
	return error;
}

const struct value *
check_echo(struct arena *arena, const struct history *history, const struct check_options *)
{
	struct value *result = value_collection(arena, VALUE_MAP), *errors = value_collection(arena, VALUE_LIST);
	const struct op *op, *answer;
	size_t i;

	if (history->fault != NULL)
		return check_failed(arena, "%s", history->fault);
	for (i = 0; i < history->count; i++) {
		op = &history->ops[i];
		if (op->type != OP_INVOKE || op->pair < 0)
			continue;
		answer = &history->ops[op->pair];
		if (answer->type != OP_INFO && !op_error_is(answer, ERROR_NAME_NOT_A_MEMBER) &&
		    !value_equal(op->value, echoed(answer->value)))
			value_push(arena, errors, error_of(arena, op->value, answer->value));
	}
	value_put_keyword(arena, result, "valid?", value_bool(errors->count == 0));
	value_put_keyword(arena, result, "errors", errors);
	return result;
}
