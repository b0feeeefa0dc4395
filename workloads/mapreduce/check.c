/*
 * Checks word counts: each job that has succeeded must have the result of counting its words one after another. An
 * example that is wrong, since the second split was counted twice:
 *
 *	job [50 ["a b" "b c"]]		ok {"a" 1, "b" 3, "c" 2}
 */
#include "harness/check/named_errors.h"
#include "word_count.h"

static void
judge(struct arena *arena, struct named_error *error, const struct value *splits, const struct op *op)
{
	struct arena words = {0};
	struct tally right = {0};
	const struct value *word;

	tally_add_all(&right, &words, splits);
	word = tally_difference(&right, op->value);
	if (word != NULL) {
		struct value *map = value_collection(arena, VALUE_MAP);
		const struct value *found = value_find(op->value, word);

		value_put_keyword(arena, map, "word", value_copy(arena, word));
		value_put_int(arena, map, "expected", tally_of(&right, word));
		value_put_keyword(arena, map, "found", found != NULL ? found : value_int(arena, 0));
		value_put_keyword(arena, map, "op", op_value(arena, op));
		named_error_add(arena, error, map);
	}
	tally_free(&right);
	arena_free(&words);
}

const struct value *
check_mapreduce(struct arena *arena, const struct history *history, const struct check_options *)
{
	struct named_error wrong = {.name = "wrong-count"};
	struct value *result = value_collection(arena, VALUE_MAP);
	int64_t jobs = 0;

	if (history->fault != NULL)
		return check_failed(arena, "%s", history->fault);
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct value *splits;

		if (!op_is_client(op) || op->type != OP_OK)
			continue;
		if (op->pair < 0 || (splits = job_splits(&history->ops[op->pair])) == NULL)
			return check_failed(
			    arena, "the value of a job is not [ms [split ...]], with strings as splits");
		if (!job_has_counts(op))
			return check_failed(arena, "the result of a job is not a map whose keys are strings");
		judge(arena, &wrong, splits, op);
		jobs++;
	}
	named_errors_put(arena, result, &wrong, 1, NULL);
	value_put_int(arena, result, "job-count", jobs);
	return result;
}
