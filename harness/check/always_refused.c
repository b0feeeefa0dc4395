/* One pass over the history, with a series of failures for each kind of operation. */
#include "always_refused.h"

#include <string.h>

#include "fault_free.h"
#include "harness/value/sentence.h"

#define KINDS_MAX 8 /* no workload has more */

struct series {
	const char *f;          /* NULL: the place is free */
	const struct op *first; /* failure; NULL: there is no series */
	size_t count;
	bool is_reported;
};

/* Returns NULL if there are too many kinds. */
static struct series *
series_of(struct series all[KINDS_MAX], const char *f)
{
	for (struct series *series = all; series < all + KINDS_MAX; series++) {
		if (series->f == NULL)
			series->f = f;
		if (strcmp(series->f, f) == 0)
			return series;
	}
	return NULL;
}

static bool
is_excused(const struct op *op, const char *const *excused)
{
	for (; excused != NULL && *excused != NULL; excused++)
		if (op_error_is(op, *excused))
			return true;
	return false;
}

void
always_refused_judge(struct arena *arena, const struct history *history, const struct check_options *options,
    const char *const *excused, struct named_error *error)
{
	struct series all[KINDS_MAX] = {{0}};
	struct fault_free fault_free = fault_free_begin(options);

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i], *asked = op->pair >= 0 ? &history->ops[op->pair] : NULL;
		struct series *series;

		fault_free_note(&fault_free, op);
		if (!op_is_client(op) || op->type == OP_INVOKE || asked == NULL || is_excused(op, excused))
			continue;
		series = series_of(all, op->f);
		if (series == NULL)
			continue;
		if (op->type == OP_OK ||
		    (series->first != NULL && !fault_free_has_recovered(&fault_free, series->first->time)))
			*series = (struct series){.f = op->f};
		if (op->type == OP_OK || op->final || !fault_free_has_recovered(&fault_free, asked->time))
			continue;
		if (series->count++ == 0)
			series->first = op;
		if (series->count < ALWAYS_REFUSED_MAX || series->is_reported ||
		    !fault_free_has_spread(&fault_free, series->first, op))
			continue;
		series->is_reported = true;
		named_error_tell(arena, error, series->first, op,
		    SENTENCE("kind-always-refused kind from to excuse count",
			"No %s succeeded from %.3f s to %.3f s, %s. %zu failed or had no answer."),
		    op->f, named_error_seconds(series->first), named_error_seconds(op), fault_free_words(history),
		    series->count);
	}
}
