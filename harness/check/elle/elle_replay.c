/*
 * Most histories have no cycle, and that is much cheaper to see than to search for one. This goes through the history,
 * and lets each transaction take effect as soon as all that it depends on have (Kahn 1962). Those of a cycle never do.
 *
 * Real time needs no edges here: a transaction also waits for its invocation, and must have taken effect when it
 * succeeds.
 */
#include <stdlib.h>

#include "elle_internal.h"
#include "memory.h"

struct replay {
	uint32_t *first, *to; /* to[first[t]] ... to[first[t + 1] - 1] depend on transaction t */
	uint32_t *awaited;    /* for each transaction, how many dependencies it still waits for, + 1 until it begins */
	uint32_t *ready;      /* a stack of those that wait for nothing */
	uint32_t done;        /* how many have taken effect */
};

static void
replay_init(struct replay *replay, const struct elle *elle)
{
	size_t size = ((size_t)elle->txn_count + 1) * sizeof(uint32_t);

	*replay = (struct replay){
	    .first = memory_zero(size),
	    .to = memory_alloc(elle->edge_count * sizeof(*replay->to)),
	    .awaited = memory_zero(size),
	    .ready = memory_alloc(size),
	};
	for (size_t e = 0; e < elle->edge_count; e++) {
		replay->first[elle->edges[e].from]++;
		replay->awaited[elle->edges[e].to]++;
	}
	for (uint32_t t = 0; t < elle->txn_count; t++) {
		replay->first[t + 1] += replay->first[t];
		replay->awaited[t]++;
	}
	for (size_t e = 0; e < elle->edge_count; e++)
		replay->to[--replay->first[elle->edges[e].from]] = elle->edges[e].to;
}

static void
begin(struct replay *replay, uint32_t txn)
{
	replay->ready[0] = txn;
	for (size_t count = --replay->awaited[txn] == 0; count > 0; replay->done++) {
		txn = replay->ready[--count];
		for (uint32_t e = replay->first[txn]; e < replay->first[txn + 1]; e++)
			if (--replay->awaited[replay->to[e]] == 0)
				replay->ready[count++] = replay->to[e];
	}
}

bool
elle_replay(const struct elle *elle, bool realtime)
{
	struct replay replay;
	bool late = false;

	replay_init(&replay, elle);
	for (uint32_t t = 0; t < elle->txn_count; t++)
		if (!realtime || elle->txns[t].invoke == ELLE_NONE)
			begin(&replay, t);
	for (size_t at = 0; realtime && !late && at < elle->history->count; at++) {
		uint32_t t = elle->txn_at[at];

		if (t != ELLE_NONE && at == elle->txns[t].invoke)
			begin(&replay, t);
		else if (t != ELLE_NONE)
			late = elle->txns[t].type == OP_OK && replay.awaited[t] > 0;
	}
	free(replay.first);
	free(replay.to);
	free(replay.awaited);
	free(replay.ready);
	return replay.done == elle->txn_count;
}
