/*
 * Adds the order within each process, and the order in real time, to the graph
 * (elle.core/process-graph, elle.core/realtime-graph).
 */
#include <stdlib.h>

#include "array.h"
#include "elle_internal.h"
#include "harness/value/number_map.h"

/* ---- processes --------------------------------------------------------------------------- */

void
elle_link_processes(struct elle *elle)
{
	struct number_map lasts = {0}; /* by process: its last successful transaction */

	for (uint32_t txn = 0; txn < elle->completed; txn++) {
		int64_t *last;

		if (elle->txns[txn].type != OP_OK)
			continue;
		last = number_map_add(&lasts, (uint64_t)elle->txns[txn].process, ELLE_NONE);
		if (*last != ELLE_NONE)
			elle_link(elle, (uint32_t)*last, txn, ELLE_PROCESS);
		*last = txn;
	}
	number_map_free(&lasts);
}

/* ---- realtime ------------------------------------------------------------------------------ */

/*
 * The transactions that have succeeded, and that no other successful one followed. A transaction
 * that is invoked now is linked only to these: it follows all earlier ones through them. There are
 * never more of them than there were open transactions at one time.
 */
struct frontier {
	uint32_t *txns;
	size_t count, capacity;
};

/*
 * Adds a transaction, and removes those that had completed before it was invoked. Without an invocation, nobody knows
 * when it began, so all stay.
 */
static void
frontier_advance(struct frontier *frontier, const struct elle *elle, uint32_t txn)
{
	uint32_t invoke = elle->txns[txn].invoke;
	size_t kept = 0;

	if (invoke != ELLE_NONE) {
		for (size_t i = 0; i < frontier->count; i++)
			if (elle->txns[frontier->txns[i]].complete > invoke)
				frontier->txns[kept++] = frontier->txns[i];
		frontier->count = kept;
	}
	ARRAY_GROW(frontier->txns, frontier->count, frontier->capacity);
	frontier->txns[frontier->count++] = txn;
}

void
elle_link_realtime(struct elle *elle)
{
	struct frontier frontier = {0};
	size_t at, i;
	uint32_t txn;

	for (at = 0; at < elle->history->count; at++) {
		txn = elle->txn_at[at];
		if (txn == ELLE_NONE || txn >= elle->completed)
			continue;
		if (at == elle->txns[txn].invoke)
			for (i = 0; i < frontier.count; i++)
				elle_link(elle, frontier.txns[i], txn, ELLE_REALTIME);
		else if (elle->txns[txn].type == OP_OK)
			frontier_advance(&frontier, elle, txn);
	}
	free(frontier.txns);
}
