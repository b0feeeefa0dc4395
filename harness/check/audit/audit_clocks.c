/* Finds the times of logs that were joined, where they have a name that eddy does not know, or are dates. */
#include <stdlib.h>

#include "audit.h"
#include "harness/check/recognition.h"
#include "harness/value/value_table.h"

/* What a clock showed in one line. */
struct stamp {
	const struct value *value;
	size_t line;
};

/* Dates are texts, and the usual ones sort as their times do. */
static int
compare(const struct value *a, const struct value *b)
{
	bool comparable = true;

	return value_compare(a, b, &comparable);
}

static int
by_value(const void *a, const void *b)
{
	const struct stamp *x = a, *y = b;

	return compare(x->value, y->value);
}

/* Whether the field rises during operations, and runs backwards, but only in the first line of a process. */
static bool
is_joined_clock(struct arena *arena, const struct history *history, const char *field)
{
	struct value_table processes = {0};
	const struct value *last = NULL;
	bool fits = true, rises = false, falls = false;

	for (const struct op *op = history->ops; op < history->ops + history->count && fits; op++) {
		const struct value *now = audit_field(op, field);
		size_t known = processes.count;
		bool is_first;

		if (!op_is_client(op))
			continue;
		is_first = value_table_add(&processes, value_int(arena, op->process)) == known;
		if (now == NULL || op->time >= 0) {
			fits = false;
		} else if (last != NULL && compare(now, last) < 0) {
			fits = is_first;
			falls = true;
		} else if (op->type != OP_INVOKE && op->pair >= 0) {
			rises |= compare(now, audit_field(&history->ops[op->pair], field)) > 0;
		}
		last = now;
	}
	value_table_free(&processes);
	return fits && rises && falls;
}

const char *
audit_joined_clock(struct arena *arena, const struct history *history, const struct reading *reading)
{
	const struct op *op = history->ops, *end = history->ops + history->count;

	while (op < end && !op_is_client(op))
		op++;
	for (size_t k = 0; op < end && op->extra != NULL && k < op->extra->count; k += 2) {
		const struct value *key = op->extra->items[k];

		if ((key->type == VALUE_KEYWORD || key->type == VALUE_STRING) &&
		    !recognition_lists(reading->ignored, key->text) && is_joined_clock(arena, history, key->text))
			return key->text;
	}
	return NULL;
}

const struct history *
audit_time_by(struct arena *arena, const struct history *history, const char *field)
{
	struct stamp *stamps = arena_alloc(arena, history->count * sizeof(*stamps));
	struct op *ops = history_copy_ops(arena, history);
	size_t count = 0;
	int64_t rank = 0;

	for (size_t i = 0; i < history->count; i++)
		if (audit_field(&ops[i], field) != NULL)
			stamps[count++] = (struct stamp){.value = audit_field(&ops[i], field), .line = i};
	qsort(stamps, count, sizeof(*stamps), by_value);
	for (size_t i = 0; i < count; i++) {
		rank += i > 0 && by_value(&stamps[i - 1], &stamps[i]) != 0;
		ops[stamps[i].line].time = rank;
	}
	return history_derive(arena, history, ops, history->count);
}
