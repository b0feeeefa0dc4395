/* Searches for a linearization of one record, and for the few answers that rule out every one. */
#include <sys/param.h>

#include <stdlib.h>

#include "memory.h"
#include "secondary_index.h"

static int
by_invocation(const void *a, const void *b)
{
	const struct register_op *x = a, *y = b;

	return (x->invoked > y->invoked) - (x->invoked < y->invoked);
}

/* Judges the record without the answers from number `from` to just before `to`. */
static enum verdict
judge_without(const struct index_record *record, size_t from, size_t to, struct budget *budget)
{
	struct register_ops all = {.ops = memory_alloc((record->put_count + record->answer_count) * sizeof(*all.ops))};
	struct register_search search;
	enum verdict verdict;

	for (size_t i = 0; i < record->put_count; i++)
		all.ops[all.count++] = record->puts[i];
	for (size_t i = 0; i < record->answer_count; i++)
		if (i < from || i >= to)
			all.ops[all.count++] = record->answers[i];
	qsort(all.ops, all.count, sizeof(*all.ops), by_invocation);
	verdict = decide(&search, &all, budget);
	register_search_free(&search);
	free(all.ops);
	return verdict;
}

/* Goes through the answers from the end, `length` at a time, and drops those without which no order fits either. */
static void
drop_needless(struct index_record *record, size_t length, struct budget *budget)
{
	for (size_t to = record->answer_count; to > 0 && budget->breadth > 0;) {
		const size_t from = to - MIN(length, to);

		if (judge_without(record, from, to, budget) == VERDICT_INVALID) {
			memmove(record->answers + from, record->answers + to,
			    (record->answer_count - to) * sizeof(*record->answers));
			record->answer_count -= to - from;
		}
		to = from;
	}
}

enum verdict
index_record_judge(struct index_record *record, struct budget *budget)
{
	const enum verdict verdict = judge_without(record, 0, 0, budget);

	if (verdict == VERDICT_INVALID)
		for (size_t length = record->answer_count / 2; length > 0; length /= 2)
			drop_needless(record, length, budget);
	return verdict;
}

const struct register_op *
index_record_last_put(const struct index_record *record, size_t before, uint32_t attribute)
{
	for (size_t i = record->put_count; i-- > 0;)
		if (record->puts[i].completed < before &&
		    (attribute == REGISTER_ANY || record->puts[i].to == attribute))
			return &record->puts[i];
	return NULL;
}
