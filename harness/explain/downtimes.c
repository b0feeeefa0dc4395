/* A downtime lasts from when the nemesis begins to inject its fault, until it begins to undo that. */
#include "downtimes.h"

#include <sys/param.h>

#include "fault_words.h"
#include "single_words.h"

/* Returns when the fault that an operation has reported ends at one node. A kill also ends a pause. */
static int64_t
end_of(const struct history *history, const struct op *start, const struct value *node)
{
	for (const struct op *op = start + 1; op < history->ops + history->count; op++) {
		if (op->process != PROCESS_NEMESIS)
			continue;
		if (fault_is_ended_by(start, op) || value_is_keyword(value_find(op->value, node), "killed"))
			return op->time;
		if (single_is_stop(op) && value_find(op->value, node) != NULL)
			return op->time;
	}
	return INT64_MAX;
}

static size_t
count_targets(const struct op *op)
{
	const bool stops_nodes = strcmp(op->f, "kill") == 0 || strcmp(op->f, "pause") == 0;

	return op->process == PROCESS_NEMESIS && stops_nodes && op->value->type == VALUE_MAP ? op->value->count / 2 : 0;
}

struct downtimes
downtimes_of(struct arena *arena, const struct history *history)
{
	struct downtimes all = {0};
	size_t most = 0;

	for (size_t i = 0; i < history->count; i++)
		most += count_targets(&history->ops[i]);
	all.items = arena_zero(arena, most * sizeof(*all.items));
	for (const struct op *op = history->ops; most > 0 && op < history->ops + history->count; op++)
		for (size_t i = 0; i < count_targets(op); i++) {
			const struct value *node = op->value->items[2 * i], *result = op->value->items[2 * i + 1];
			const bool is_pause = value_is_keyword(result, "paused");

			if (node->type == VALUE_STRING && (is_pause || value_is_keyword(result, "killed")))
				all.items[all.count++] = (struct downtime){.node = node->text,
				    .is_pause = is_pause,
				    .from = fault_intent_of(history, op)->time,
				    .to = end_of(history, op, node)};
		}
	return all;
}

int64_t
downtimes_overlap(const struct downtime *downtime, int64_t from, int64_t to)
{
	return MIN(to, downtime->to) - MAX(from, downtime->from);
}

const struct downtime *
downtimes_find(struct downtimes all, const char *node, int64_t from, int64_t to)
{
	const struct downtime *found = NULL;

	for (const struct downtime *o = all.items; o < all.items + all.count && o->from <= to; o++)
		if (o->to >= from && strcmp(o->node, node) == 0 &&
		    (found == NULL || downtimes_overlap(o, from, to) > downtimes_overlap(found, from, to)))
			found = o;
	return found;
}

const char *
downtimes_words(struct arena *arena, const struct downtime *downtime)
{
	return arena_printf(arena, "%s was %s", downtime->node, downtime->is_pause ? "paused" : "down");
}
