/*
 * Compares the order of the lines with that of :time and :index. They differ if the logs of several clients were
 * joined, or if the lines were sorted by something else.
 *
 * Times also run backwards in Jepsen's own histories, since a thread reads the clock a moment before it records the
 * line. But that never makes one operation end before another began by the lines, and the reverse by the clock.
 */
#include <stdlib.h>

#include "array.h"
#include "audit.h"
#include "harness/value/value_table.h"

#define MOMENT_PARTS 10 /* a moment is shorter than this part of the whole history */

/* ---- finding disorder --------------------------------------------------------------------- */

static bool
has_times(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]) && history->ops[i].time < 0)
			return false;
	return true;
}

/* The first operation whose index is not above that of the client's line before it; NULL: there is none. */
static const struct op *
first_low_index(const struct history *history)
{
	const struct op *last = NULL;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (!op_is_client(op))
			continue;
		if (last != NULL && op->index <= last->index)
			return op;
		last = op;
	}
	return NULL;
}

/* An operation whose time is too early for its line; NULL: there is none. Lines without a time do not count. */
static const struct op *
too_early(const struct history *history)
{
	const struct op *worst = NULL;
	int64_t earliest = INT64_MAX, latest = -1, step = 0;
	int64_t begun = -1; /* the latest time at which an operation began that has ended */

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (!op_is_client(op) || op->time < 0)
			continue;
		if (op->type == OP_INVOKE && op->pair >= 0 && history->ops[op->pair].time >= 0 &&
		    history->ops[op->pair].time < begun)
			return op;
		if (op->type != OP_INVOKE && op->pair >= 0 && history->ops[op->pair].time > begun)
			begun = history->ops[op->pair].time;
		if (latest - op->time > step) {
			step = latest - op->time;
			worst = op;
		}
		earliest = op->time < earliest ? op->time : earliest;
		latest = op->time > latest ? op->time : latest;
	}
	return worst != NULL && step > (latest - earliest) / MOMENT_PARTS ? worst : NULL;
}

/* ---- sorting ------------------------------------------------------------------------------- */

struct place {
	int64_t moment; /* the time, or the index */
	size_t turn;    /* how many operations of its process have ended at the same moment */
	bool ends;
	size_t line;
};

/* At the same moment invocations come first, so that operations overlap if they may have. */
static int
by_place(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	if (x->moment != y->moment)
		return x->moment < y->moment ? -1 : 1;
	if (x->turn != y->turn)
		return x->turn < y->turn ? -1 : 1;
	if (x->ends != y->ends)
		return x->ends ? 1 : -1;
	return (x->line > y->line) - (x->line < y->line);
}

/* Keeps the lines of one process in their order where they have the same moment. */
static void
count_turns(struct arena *arena, const struct history *history, struct place *places)
{
	struct value_table processes = {0};
	size_t *last = NULL, capacity = 0; /* the last line of each process */

	for (size_t i = 0; i < history->count; i++) {
		size_t known = processes.count,
		       process = value_table_add(&processes, value_int(arena, history->ops[i].process));

		ARRAY_GROW(last, process, capacity);
		if (process < known && places[last[process]].moment == places[i].moment)
			places[i].turn = places[last[process]].turn + places[last[process]].ends;
		last[process] = i;
	}
	free(last);
	value_table_free(&processes);
}

static const struct history *
sorted(struct arena *arena, const struct history *history, enum reading_order order)
{
	struct place *places = memory_alloc(history->count * sizeof(*places));
	struct op *ops = arena_alloc(arena, history->count * sizeof(*ops));

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		places[i] = (struct place){
		    .moment = order == ORDER_TIME ? op->time : op->index, .ends = op->type != OP_INVOKE, .line = i};
	}
	count_turns(arena, history, places);
	qsort(places, history->count, sizeof(*places), by_place);
	for (size_t i = 0; i < history->count; i++)
		ops[i] = history->ops[places[i].line];
	free(places);
	return history_derive(arena, history, ops, history->count);
}

const struct history *
audit_sort(struct arena *arena, const struct history *history, enum reading_order order, struct value *warnings)
{
	struct op *ops;

	if (order == ORDER_TIME && !has_times(history))
		return NULL;
	if (order == ORDER_TIME || order == ORDER_INDEX)
		history = sorted(arena, history, order);
	if (first_low_index(history) == NULL)
		return history;
	ops = history_copy_ops(arena, history);
	for (size_t i = 0; i < history->count; i++)
		ops[i].index = (int64_t)i;
	value_push(arena, warnings,
	    value_string(arena, "the operations were renumbered from 0, in the order that was judged"));
	return history_derive(arena, history, ops, history->count);
}

struct disorder
audit_disorder(struct arena *arena, const struct history *history)
{
	const struct op *early = too_early(history), *low = first_low_index(history), *op = early != NULL ? early : low;
	const struct history *by_index = low != NULL ? sorted(arena, history, ORDER_INDEX) : NULL;
	bool timed = op != NULL && has_times(history), is_numbered = low != NULL && first_low_index(by_index) == NULL;
	struct disorder disorder = {0};

	if (op == NULL || (early == NULL && timed && !is_numbered))
		return disorder; /* in the second case, logs with indexes of their own were merged by time */
	disorder.evidence = arena_printf(arena, "%s runs backwards at operation %lld of process %lld",
	    early != NULL ? ":time" : ":index", (long long)op->index, (long long)op->process);
	if (is_numbered && (!timed || too_early(by_index) == NULL))
		disorder.order = ORDER_INDEX;
	else if (timed)
		disorder.order = early != NULL ? ORDER_TIME : ORDER_INDEX;
	disorder.is_certain = early != NULL && timed && disorder.order == ORDER_INDEX;
	return disorder;
}
