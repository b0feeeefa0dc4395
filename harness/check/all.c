/* Runs all checkers, as maelstrom.core/maelstrom-test does, but without plots and a timeline. */
#include "check.h"

static void
add(struct arena *arena, struct value *results, const char *name, const struct value *result, enum verdict *worst)
{
	value_put_keyword(arena, results, name, result);
	*worst = verdict_worse(*worst, verdict_of(result));
}

/* Adds an explanation in words to the workload's result, unless its checker has already done that. */
static const struct value *
with_explanation(struct arena *arena, const struct meaning *meanings, const struct value *result)
{
	const struct value *lines = meanings_of_result(arena, meanings, result);

	if (lines == NULL || value_get(result, "eddy/explanation") != NULL)
		return result;
	return check_with(arena, result, "eddy/explanation", lines);
}

/* If nothing has succeeded, it is no news that no transaction depends on another one. */
static const struct value *
workload_part(
    struct arena *arena, const struct value *stats, const struct meaning *meanings, const struct value *result)
{
	if (value_get(stats, "ok-count")->integer == 0 && result_lacks_transactions(result))
		return check_with(arena, result, "eddy/explanation", NULL);
	return with_explanation(arena, meanings, result);
}

const struct value *
check_all(struct arena *arena, const struct history *history, const struct check_options *options, check_fn *workload,
    const struct meaning *meanings)
{
	struct value *results = value_collection(arena, VALUE_MAP);
	enum verdict worst = VERDICT_VALID;

	add(arena, results, "exceptions", check_exceptions(arena, history, options), &worst);
	add(arena, results, "stats", check_stats(arena, history, options), &worst);
	add(arena, results, "availability", check_availability(arena, history, options), &worst);
	if (options->net != NULL)
		add(arena, results, "net", check_net(arena, history, options), &worst);
	add(arena, results, "workload",
	    workload_part(arena, value_get(results, "stats"), meanings, workload(arena, history, options)), &worst);
	value_put_keyword(arena, results, "valid?", verdict_value(worst));
	return results;
}

const struct value *
check_one(struct arena *arena, const struct history *history, const struct check_options *options, check_fn *check,
    const struct meaning *meanings)
{
	struct value *results = value_collection(arena, VALUE_MAP);
	enum verdict verdict = VERDICT_VALID;

	add(arena, results, "workload", with_explanation(arena, meanings, check(arena, history, options)), &verdict);
	value_put_keyword(arena, results, "valid?", verdict_value(verdict));
	return results;
}
