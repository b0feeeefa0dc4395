/* The reason comes first in the results, so that it is the one that people read. */
#include "unfinished_run.h"

#include "recognition.h"

/* Whatever has not succeeded yet might have succeeded later. */
static bool
is_premature(const struct value *name, const struct value *part)
{
	return verdict_of(part) == VERDICT_INVALID &&
	       (recognition_lists(FUNCTIONS("stats", "availability"), name->text) || result_lacks_transactions(part));
}

const struct value *
check_unfinished(struct arena *arena, const struct value *results, const struct history *history)
{
	enum verdict verdict = VERDICT_UNKNOWN;
	struct value *all;

	if (history->unfinished == NULL)
		return results;
	all = value_collection(arena, VALUE_MAP);
	value_put_keyword(arena, all, "run", check_failed(arena, "%s", history->unfinished));
	for (size_t i = 0; i < results->count; i += 2) {
		const struct value *part = results->items[i + 1];

		if (history->lacks_end && is_premature(results->items[i], part))
			part = check_with(arena, check_with(arena, part, "eddy/explanation", NULL), "valid?",
			    verdict_value(VERDICT_UNKNOWN));
		verdict = verdict_worse(verdict, verdict_of(part));
		value_put(arena, all, results->items[i], part);
	}
	return check_with(arena, all, "valid?", verdict_value(verdict));
}
