/*
 * The safety properties of Raft (Figure 3), checked over all nodes while these run in one simulation.
 *
 * Each node claims facts, such as "the leader of term 3 is n1". The simulator remembers the first claim of each fact. A
 * node that claims something else has found a bug, and ends the run. Outside simulations node_claims() is false, and
 * nothing here costs anything.
 *
 *	Election Safety		safety_check_leader()
 *	Leader Append-Only	holds because only follower.c and snapshot.c shorten a log
 *	Log Matching		safety_check_entry()
 *	Leader Completeness	safety_check_leader()
 *	State Machine Safety	safety_check_committed(), safety_check_snapshot()
 */
#include <inttypes.h>

#include "fingerprint.h"
#include "raft_internal.h"

/* Facts of different groups have different names: the group's hash is part of the first number. */
static int64_t
own(const struct raft *r, int64_t a)
{
	return (int64_t)((uint64_t)a ^ r->hash);
}

/* A command or a configuration as the value of a fact. It may be NULL. */
static uint64_t
hash_of(json_t *value)
{
	return value != NULL ? (uint64_t)fingerprint(value) : 1;
}

/* Claims that the fact (what, a, b) has this value, which is not 0. */
static void
claim(struct raft *r, const char *what, int64_t a, int64_t b, uint64_t value)
{
	uint64_t standing = node_claim(r->node, what, own(r, a), b, value);

	if (standing != value)
		node_broken("%s (%" PRId64 ", %" PRId64 ") is %" PRIu64 " at %s and %" PRIu64 " elsewhere", what, a, b,
		    value, node_id(r->node), standing);
}

/* The value that somebody has claimed, or 0. */
static uint64_t
claimed(struct raft *r, const char *what, int64_t a, int64_t b)
{
	return node_claims(r->node) ? node_claim(r->node, what, own(r, a), b, 0) : 0;
}

/*
 * Election Safety: "At most one leader can be elected in a given term."
 *
 * Leader Completeness: "If a log entry is committed in a given term, then that entry will be present in the logs of the
 * leaders for all higher-numbered terms."
 */
void
safety_check_leader(struct raft *r)
{
	uint64_t term;

	claim(r, "leader of term", r->term, 0, (uint64_t)r->self + 1);
	for (int64_t i = r->log.base + 1; (term = claimed(r, "committed first in", i, 0)) != 0; i++)
		if (term < (uint64_t)r->term)
			claim(r, "committed", i, 0, (uint64_t)log_term(&r->log, i));
}

/*
 * Log Matching: "If two logs contain an entry with the same index and term, then the logs are identical in all entries
 * up through the given index."
 *
 * It is enough to compare the entry and the term of the one before it: the rest follows by induction.
 */
void
safety_check_entry(struct raft *r, int64_t index)
{
	const struct raft_entry *entry;

	if (!node_claims(r->node))
		return;
	entry = log_at(&r->log, index);
	claim(r, "entry", index, entry->term, hash_of(entry->command));
	claim(r, "term before entry", index, entry->term, (uint64_t)log_term(&r->log, index - 1) + 1);
}

/* All nodes have the same configuration after a committed entry, whether from their logs or from a snapshot. */
static void
check_configuration(struct raft *r, int64_t index)
{
	if (node_claims(r->node))
		claim(r, "configuration after entry", index, 0, hash_of(log_configuration(&r->log, index)));
}

/*
 * State Machine Safety: "If a server has applied a log entry at a given index to its state machine, no other server
 * will ever apply a different log entry for the same index."
 *
 * By Log Matching the entry's term stands for the entry. The term in which it was committed first is kept for Leader
 * Completeness.
 */
static void
check_committed(struct raft *r, int64_t index)
{
	claim(r, "committed", index, 0, (uint64_t)log_term(&r->log, index));
	if (claimed(r, "committed first in", index, 0) == 0)
		claim(r, "committed first in", index, 0, (uint64_t)r->term);
	if (r->membership.configuration != NULL)
		check_configuration(r, index);
}

/*
 * Where two nodes are a majority, a follower applies an entry in the turn in which it stores it. If the process dies in
 * that turn, the entry may never have been committed: so only durable entries are claimed.
 */
void
safety_check_committed(struct raft *r)
{
	int64_t last = storage_synced(r) < r->last_applied ? storage_synced(r) : r->last_applied;

	if (r->checked_index < r->log.base)
		r->checked_index = r->log.base;
	while (r->checked_index < last)
		check_committed(r, ++r->checked_index);
}

void
safety_check_snapshot(struct raft *r, int64_t index, int64_t term)
{
	claim(r, "committed", index, 0, (uint64_t)term);
	check_configuration(r, index);
}
