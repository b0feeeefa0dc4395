/*
 * Weak models ask for so little that nodes which never talk to each other satisfy them. These figures ask for what such
 * a store can give besides: its copies converge, none goes back, and a transaction appears as a whole.
 */
#include "harness/explain/finding.h"
#include "harness/run/run.h"
#include "harness/value/sentence.h"
#include "sightings.h"
#include "txn_rw_register.h"

/* Returns "n0 read 3 under key 7 at 1.200 s". */
static const char *
tell(struct finding *finding, const struct sighting *s)
{
	finding_op(finding, s->txn);
	return arena_printf(finding->arena, "%s %s %s under key %s at %s", s->txn->node, s->is_read ? "read" : "wrote",
	    words_value(finding->arena, s->value), words_value(finding->arena, s->key),
	    words_time(finding->arena, s->txn->time));
}

/* Tells of a read, and of the sighting which shows that its value was old by then. */
static void
tell_old(struct finding *finding, const struct sighting *read, const struct sighting *newer)
{
	const char *first = tell(finding, newer), *second = tell(finding, read);

	if (read->value->type == VALUE_NIL)
		finding_printf(
		    finding, seen, SENTENCE("txn-went-back first second", "%s. After that, %s."), first, second);
	else
		finding_printf(finding, seen, "%s, replacing %s. After that, %s.", first,
		    words_value(finding->arena, read->value), second);
}

static int64_t
stale_ms(struct finding *finding, const struct run *run, const struct trace *)
{
	struct sightings all = sightings_of(finding->arena, &run->history);
	const struct sighting *stalest = NULL, *missed = NULL, *newer;
	int64_t longest = -1;

	for (const struct sighting *s = all.items; s < all.items + all.count; s++) {
		int64_t asked = run->history.ops[s->txn->pair].time;

		if (!s->is_read || (newer = sighting_that_replaces(s, NULL, NULL)) == NULL)
			continue;
		if (newer->txn->index < s->txn->pair && asked - newer->txn->time > longest) {
			longest = asked - newer->txn->time;
			stalest = s;
			missed = newer;
		}
	}
	if (stalest == NULL)
		return 0;
	finding->promised = "A value that one node has replaced is soon replaced at all nodes.";
	tell_old(finding, stalest, missed);
	return longest / MS_NS + 1;
}

static int64_t
reverted_reads(struct finding *finding, const struct run *run, const struct trace *)
{
	struct sightings all = sightings_of(finding->arena, &run->history);
	const struct sighting *newer;
	int64_t count = 0;

	for (const struct sighting *s = all.items; s < all.items + all.count; s++) {
		if (!s->is_read || (newer = sighting_that_replaces(s, s->txn->node, NULL)) == NULL ||
		    !sighting_precedes(newer, s) || count++ > 0)
			continue;
		finding->promised = "A node never goes back to a value that it has replaced.";
		tell_old(finding, s, newer);
	}
	return count;
}

/* ---- a transaction as a whole -------------------------------------------------------------- */

/* Counts the transactions whose sightings show a mistake. */
static int64_t
count_transactions(struct finding *finding, const struct history *history,
    bool (*is_wrong)(struct finding *, const struct sightings *))
{
	struct sightings all = sightings_of(finding->arena, history), one = {.items = all.items};
	int64_t count = 0;

	for (; one.items < all.items + all.count; one.items += one.count) {
		one.count = 1;
		while (one.items + one.count < all.items + all.count && one.items[one.count].txn == one.items->txn)
			one.count++;
		count += is_wrong(finding, &one);
	}
	return count;
}

/* Returns the last write to the key of `s` by this transaction, or NULL. */
static const struct sighting *
write_by(const struct sighting *s, const struct op *txn)
{
	for (s = s->first; s != NULL; s = s->next)
		if (!s->is_read && s->txn == txn)
			return s;
	return NULL;
}

/* Returns the write whose value a read has found, or NULL. */
static const struct sighting *
source_of(const struct sighting *read)
{
	for (const struct sighting *s = read->first; s != NULL; s = s->next)
		if (!s->is_read && value_equal(s->value, read->value))
			return s;
	return NULL;
}

/* Looks among the sightings of one transaction for a read that is older than what the writer of `source` wrote. */
static bool
misses_a_part(struct finding *finding, const struct sightings *reader, const struct sighting *source)
{
	struct arena *arena = finding->arena;
	const struct sighting *missed;

	for (const struct sighting *s = reader->items; s < reader->items + reader->count; s++) {
		if (!s->is_read || (missed = write_by(s, source->txn)) == NULL ||
		    sighting_that_replaces(s, NULL, missed->value) == NULL)
			continue;
		if (finding->seen != NULL)
			return true;
		finding->promised =
		    "A transaction that sees one of another transaction's writes sees all of them, or later values.";
		finding_printf(finding, seen,
		    "At %s one transaction at %s wrote %s under key %s and %s under key %s. At %s one at %s read that "
		    "%s, "
		    "but under key %s the earlier value %s.",
		    words_time(arena, source->txn->time), source->txn->node, words_value(arena, source->value),
		    words_value(arena, source->key), words_value(arena, missed->value), words_value(arena, missed->key),
		    words_time(arena, s->txn->time), s->txn->node, words_value(arena, source->value),
		    words_value(arena, s->key), words_value(arena, s->value));
		finding_op(finding, source->txn);
		finding_op(finding, s->txn);
		return true;
	}
	return false;
}

static bool
is_fractured(struct finding *finding, const struct sightings *reader)
{
	const struct sighting *source;

	for (const struct sighting *s = reader->items; s < reader->items + reader->count; s++)
		if (s->is_read && (source = source_of(s)) != NULL && source->txn != s->txn &&
		    misses_a_part(finding, reader, source))
			return true;
	return false;
}

static int64_t
fractured_reads(struct finding *finding, const struct run *run, const struct trace *)
{
	return count_transactions(finding, &run->history, is_fractured);
}

/* Returns whether the first write was replaced by the second, and under another key it was the other way round. */
static bool
is_dirty(struct finding *finding, const struct sightings *writer, const struct sighting *first,
    const struct sighting *second)
{
	struct arena *arena = finding->arena;
	const struct sighting *loser;

	for (const struct sighting *s = writer->items; s < writer->items + writer->count; s++) {
		if (s->is_read || s == first || (loser = write_by(s, second->txn)) == NULL ||
		    sighting_that_replaces(loser, NULL, s->value) == NULL ||
		    sighting_that_replaces(first, NULL, second->value) == NULL)
			continue;
		if (finding->seen != NULL)
			return true;
		finding->promised =
		    "Two transactions that write the same keys are in the same order on all of those keys.";
		finding_printf(finding, seen,
		    "Under key %s, the value %s of a transaction at %s replaced the %s of one at %s. But under key %s "
		    "the second one's %s replaced the first one's %s.",
		    words_value(arena, first->key), words_value(arena, second->value), second->txn->node,
		    words_value(arena, first->value), first->txn->node, words_value(arena, s->key),
		    words_value(arena, s->value), words_value(arena, loser->value));
		finding_op(finding, first->txn);
		finding_op(finding, second->txn);
		return true;
	}
	return false;
}

/* Adya's G0, for two transactions. Each pair is looked at from the one that ended first. */
static bool
has_dirty_write(struct finding *finding, const struct sightings *writer)
{
	for (const struct sighting *s = writer->items; s < writer->items + writer->count; s++)
		for (const struct sighting *later = s->next; !s->is_read && later != NULL; later = later->next)
			if (!later->is_read && is_dirty(finding, writer, s, later))
				return true;
	return false;
}

static int64_t
dirty_writes(struct finding *finding, const struct run *run, const struct trace *)
{
	return count_transactions(finding, &run->history, has_dirty_write);
}

/* ---- the end: these need --clients audit ------------------------------------------------------ */

static int64_t
diverged_keys(struct finding *finding, const struct run *run, const struct trace *)
{
	struct sightings all = sightings_of(finding->arena, &run->history);
	int64_t count = 0;

	for (const struct sighting *s = all.items; s < all.items + all.count; s++) {
		const struct sighting *one = s, *other;
		const char *first;

		if (s != s->first)
			continue;
		while (one != NULL && (size_t)one->txn->index < run->final_from)
			one = one->next;
		for (other = one; other != NULL && value_equal(other->value, one->value);)
			other = other->next;
		if (other == NULL || count++ > 0)
			continue;
		first = tell(finding, one);
		finding->promised = "In the end all nodes have the same value under each key.";
		finding_printf(finding, seen, "%s, but %s.", first, tell(finding, other));
	}
	return count;
}

static int64_t
failed_audits(struct finding *finding, const struct run *run, const struct trace *)
{
	int64_t count = 0;

	for (size_t i = run->final_from; i < run->history.count; i++) {
		const struct op *op = &run->history.ops[i];

		if (!op_is_client(op) || op->type == OP_INVOKE || op->type == OP_OK || count++ > 0)
			continue;
		finding->promised = "When all faults have ended, every node answers.";
		finding_printf(finding, seen, "The read at %s that began at %s did not succeed.", op->node,
		    words_time(finding->arena, run->history.ops[op->pair].time));
		finding_op(finding, op);
	}
	return count;
}

const struct workload_figure txn_rw_register_figures[] = {
    {"stale-ms", "milliseconds after a value was replaced, a read still found it", stale_ms, false},
    {"reverted-reads", "of the reads found a value that their own node had replaced", reverted_reads, false},
    {"fractured-reads", "of the transactions saw only part of another transaction", fractured_reads, false},
    {"dirty-writes", "of the transactions came before another under one key, and after it under another", dirty_writes,
	false},
    {"diverged-keys", "of the keys had different values at different nodes in the end", diverged_keys, false},
    {"failed-audits", "of the last reads did not succeed", failed_audits, false},
    {0},
};
