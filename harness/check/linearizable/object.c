/* From a history to an object's operations, and from their verdict to a result. */
#include "object.h"

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "lists.h"
#include "register_report.h"

/* ---- operations ---------------------------------------------------------------------------- */

/* Whether an operation has failed because of what it found. An exact log of one register need not name the error. */
static bool
has_looked(const struct object *object, const struct history *history, const struct op *end)
{
	if (!object->learns_from_errors)
		return false;
	if (op_error_is(end, "key-does-not-exist"))
		return true;
	return strcmp(end->f, "cas") == 0 &&
	       (op_error_is(end, "precondition-failed") || (history->exact && !object->is_keyed && end->error == NULL));
}

const struct op *
object_add(struct object *object, const struct history *history, size_t at)
{
	const struct op *invocation = &history->ops[at];
	const struct op *end = invocation->pair >= 0 ? &history->ops[invocation->pair] : NULL;
	const struct op *source = end != NULL && end->type == OP_OK ? end : invocation;
	struct register_op op = {.invoked = at, .completed = REGISTER_NEVER};
	bool failed = end != NULL && end->type == OP_FAIL;

	if (failed && !has_looked(object, history, end))
		return NULL;
	object->tells_more = object->tells_more || failed;
	if (failed && !object->exact)
		return NULL;
	if (!object->translate(object, source, object->is_keyed ? source->value->items[1] : source->value, &op))
		return source;
	if (failed) {
		op.differs = !op_error_is(end, "key-does-not-exist");
		op.from = op.differs ? op.from : (uint32_t)value_table_add(&object->values, &value_nil);
		op.to = REGISTER_ANY;
	}
	if (failed || source == end)
		op.completed = (size_t)invocation->pair;
	ARRAY_GROW(object->ops, object->count, object->capacity);
	object->ops[object->count++] = op;
	return NULL;
}

void
object_free(struct object *object)
{
	if (object->model != NULL)
		object->model->forget(object->model);
	if (object->release != NULL)
		object->release(object);
	value_table_free(&object->values);
	free(object->ops);
}

/* ---- results ---------------------------------------------------------------------------------- */

const struct value *
object_show_list(struct object *object, struct arena *arena, uint32_t state)
{
	const struct lists *lists = (const struct lists *)object->model;
	struct value *items = value_collection(arena, VALUE_VECTOR);

	for (uint32_t i = 0; i < lists_length(lists, state); i++)
		value_push(arena, items, object->values.values[lists_get(lists, state, i)]);
	return items;
}

const struct value *
object_judge(struct object *object, struct object_pass *pass, const struct value *key, const struct value **explanation)
{
	const struct register_ops all = {.model = object->model, .ops = object->ops, .count = object->count};
	struct register_search search;
	const struct register_report report = {.arena = pass->arena,
	    .history = pass->history,
	    .object = object,
	    .search = &search,
	    .millions = pass->budget.millions};
	enum verdict verdict = decide(&search, &all, &pass->budget);
	const struct value *result = register_report(&report, verdict);

	if (verdict == VERDICT_INVALID)
		*explanation = register_explain(&report, key);
	register_search_free(&search);
	if (object->model != NULL)
		object->model->forget(object->model);
	pass->tells_more = pass->tells_more || object->tells_more;
	return result;
}

/* A copy of a map, with one more key. */
static const struct value *
with(struct arena *arena, const struct value *map, const char *key, const struct value *value)
{
	struct value *copy = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i < map->count; i += 2)
		value_put(arena, copy, map->items[i], map->items[i + 1]);
	value_put_keyword(arena, copy, key, value);
	return copy;
}

const struct value *
object_run_passes(struct object_pass *pass, const struct value *(*judge)(struct object_pass *))
{
	const bool is_strict = judging_is_strict(pass->options);
	const struct value *result, *exact;

	pass->exact = pass->history->exact;
	pass->budget = budget_of(pass->options);
	result = judge(pass);
	if (pass->exact || verdict_of(result) == VERDICT_INVALID || !pass->tells_more)
		return result;
	pass->exact = true;
	pass->budget = budget_of(pass->options);
	exact = judge(pass);
	if (verdict_of(exact) != VERDICT_INVALID)
		return is_strict ? exact : result;
	result = check_beside_jepsen(
	    pass->arena, is_strict ? exact : result, result, "a read of null, or an error 20 or 22, is false");
	if (is_strict)
		return result;
	return with(pass->arena, result, "eddy/warning",
	    value_printf(pass->arena, "%s, if reads of null and errors 20 and 22 are true. Jepsen ignores these",
		value_get(exact, "eddy/explanation")->items[0]->text));
}

/* ---- a history of one object --------------------------------------------------------------------- */

/* Returns NULL, or the result if the history cannot be judged. */
static const struct value *
add_all(struct object *object, struct arena *arena, const struct history *history)
{
	if (history->clash != NULL)
		return check_failed(arena, "%s", history->clash);
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i], *strange;

		if (!op_is_client(op))
			continue;
		if (op->type == OP_OK && op->pair < 0)
			return check_failed(arena, "operation %lld was never invoked", (long long)op->index);
		if (op->type == OP_INVOKE && (strange = object_add(object, history, i)) != NULL)
			return check_failed(arena, "operation %lld: the model has no :%s with the value %s",
			    (long long)strange->index, strange->f, check_text(arena, strange->value));
	}
	return NULL;
}

static const struct value *
judge_one(struct object_pass *pass)
{
	struct object *object = pass->make(pass->arena, pass->options);
	const struct value *result, *explanation = NULL;

	object->exact = pass->exact;
	result = add_all(object, pass->arena, pass->history);
	if (result == NULL) {
		pass->budget.breadth += object->count * BUDGET_EACH;
		result = object_judge(object, pass, NULL, &explanation);
	}
	object_free(object);
	return explanation != NULL ? with(pass->arena, result, "eddy/explanation", explanation) : result;
}

const struct value *
object_check(struct arena *arena, const struct history *history, const struct check_options *options, object_fn *make)
{
	struct object_pass pass = {.arena = arena, .history = history, .options = options, .make = make};

	return object_run_passes(&pass, judge_one);
}
