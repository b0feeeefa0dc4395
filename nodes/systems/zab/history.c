/*
 * A node's history and its two epochs, in memory and in its --data-dir. The records are:
 *
 *	{"accepted_epoch"}				before the node says that it has accepted it
 *	{"epoch", "after", "snapshot"?, "entries"}	a leader's history together with its epoch (struct zab_tail)
 *	[zxid, transaction]				before the node acknowledges or proposes it
 *	{"delivered"}					now and then: all up to this zxid is committed
 *
 * The second kind must be one record. With the epoch but without the history, a node would look more recent than it is,
 * and could become a leader that lacks committed transactions.
 *
 * Safety does not need the last kind. But a new leader sends all that it has not delivered in one message. If all nodes
 * began at their last snapshots after a restart, that could be too much for a message, and no leader would ever serve.
 */
#include <inttypes.h>

#include "canonical.h"
#include "zab_internal.h"

constexpr int KEPT = 256; /* at least so many delivered transactions stay, and at most twice as many */

/* ---- reading ---------------------------------------------------------------- */

int64_t
zab_zxid_of(const json_t *entry)
{
	return json_integer_value(json_array_get(entry, 0));
}

/* Returns the zxid before the entry with this index. */
static int64_t
zxid_before(const struct zab_history *history, size_t i)
{
	return i > 0 ? zab_zxid_of(json_array_get(history->entries, i - 1)) : history->before;
}

int64_t
zab_last_zxid(const struct zab *z)
{
	return zxid_before(&z->history, json_array_size(z->history.entries));
}

struct zab_recency
zab_recency(const struct zab *z)
{
	return (struct zab_recency){.current_epoch = z->current_epoch, .last_zxid = zab_last_zxid(z)};
}

/* Returns the index of the first entry after a zxid. Most callers ask for one of the last. */
static size_t
index_after(const struct zab_history *history, int64_t zxid)
{
	size_t i = json_array_size(history->entries);

	while (i > 0 && zxid_before(history, i) > zxid)
		i--;
	return i;
}

static bool
is_entry(const json_t *entry, int64_t after)
{
	return json_array_size(entry) == 2 && zab_zxid_of(entry) > after && zab_zxid_of(entry) <= ORDINAL_MAX;
}

bool
zab_are_entries(const json_t *entries, int64_t after)
{
	for (size_t i = 0; i < json_array_size(entries); i++) {
		if (!is_entry(json_array_get(entries, i), after))
			return false;
		after = zab_zxid_of(json_array_get(entries, i));
	}
	return json_is_array(entries);
}

json_t *
zab_entries_after(const struct zab *z, int64_t zxid, size_t limit)
{
	json_t *entries = json_array();

	assert(zxid >= z->history.before);
	for (size_t i = index_after(&z->history, zxid); i < json_array_size(z->history.entries) && limit-- > 0; i++)
		json_array_append(entries, json_array_get(z->history.entries, i));
	return entries;
}

/* ZooKeeper has three cases here, DIFF, TRUNC and SNAP. The first two are one if all that is not delivered is sent. */
struct zab_tail
zab_tail_after(const struct zab *z, int64_t delivered)
{
	struct zab_tail tail = {.epoch = z->current_epoch, .after = delivered};

	if (delivered < z->history.before) {
		tail.after = z->history.delivered;
		tail.snapshot = z->program.snapshot(z->program.arg);
	}
	tail.entries = zab_entries_after(z, tail.after, SIZE_MAX);
	return tail;
}

/* ---- changing ----------------------------------------------------------------- */

static json_t *
epoch_record(const struct zab *z)
{
	return json_pack("{s:I}", "accepted_epoch", (json_int_t)z->accepted_epoch);
}

void
zab_accept_epoch(struct zab *z, int64_t epoch)
{
	assert(epoch >= z->accepted_epoch);
	z->accepted_epoch = epoch;
	record_log_append(&z->records, epoch_record(z));
}

void
zab_append(struct zab *z, json_t *entry)
{
	assert(is_entry(entry, zab_last_zxid(z)));
	json_array_append(z->history.entries, entry);
	record_log_append(&z->records, json_incref(entry));
}

bool
zab_adopt(struct zab *z, const struct zab_tail *tail)
{
	struct zab_history *history = &z->history;
	size_t kept = index_after(history, tail->after);

	if (tail->after < history->delivered || !zab_are_entries(tail->entries, tail->after))
		return false;
	if (tail->snapshot != NULL) {
		if (!z->program.restore(z->program.arg, tail->snapshot))
			return false;
		history->before = history->delivered = tail->after;
		kept = 0;
	} else if (zxid_before(history, kept) != tail->after) {
		return false;
	}
	while (json_array_size(history->entries) > kept)
		json_array_remove(history->entries, json_array_size(history->entries) - 1);
	json_array_extend(history->entries, tail->entries);
	z->current_epoch = tail->epoch;
	record_log_append(&z->records, wire_encode(z->node, zab_tail_members, tail));
	return true;
}

/* In a simulation: after any transaction, all nodes deliver the same one. */
static void
check_agreement(const struct zab *z, const json_t *entry)
{
	uint64_t hash = node_claims(z->node) ? canonical_hash(entry) : 0;

	if (node_claim(z->node, "transaction after", z->history.delivered, 0, hash) != hash)
		node_broken("nodes deliver different transactions (after zxid %" PRId64 ")", z->history.delivered);
}

void
zab_deliver(struct zab *z, int64_t committed)
{
	struct zab_history *history = &z->history;
	size_t i = index_after(history, history->delivered), kept = node_limit(z->node, "zab kept", KEPT, 2);
	json_t *entry, *rest;

	for (; (entry = json_array_get(history->entries, i)) != NULL && zab_zxid_of(entry) <= committed; i++) {
		check_agreement(z, entry);
		history->delivered = zab_zxid_of(entry);
		z->program.deliver(z->program.arg, history->delivered, json_array_get(entry, 1));
	}
	if (i < 2 * kept)
		return;
	history->before = zxid_before(history, i - kept);
	rest = zab_entries_after(z, history->before, SIZE_MAX);
	json_decref(history->entries);
	history->entries = rest;
	record_log_append(&z->records, json_pack("{s:I}", "delivered", (json_int_t)history->delivered));
}

/* ---- the disk ------------------------------------------------------------------- */

static json_t *
all_records(void *arg)
{
	const struct zab *z = arg;
	const struct zab_tail all = zab_tail_after(z, -1);
	json_t *records = json_pack("[o, o]", epoch_record(z), wire_encode(z->node, zab_tail_members, &all));

	json_decref(all.snapshot);
	json_decref(all.entries);
	return records;
}

static bool
load(void *arg, json_t *record)
{
	struct zab *z = arg;
	int64_t accepted = ordinal(record, "accepted_epoch"), delivered = ordinal(record, "delivered");
	struct zab_tail tail;

	if (is_entry(record, zab_last_zxid(z)))
		zab_append(z, record);
	else if (accepted >= z->accepted_epoch && accepted <= ZAB_EPOCH_MAX)
		zab_accept_epoch(z, accepted);
	else if (delivered >= 0 && delivered <= zab_last_zxid(z))
		zab_deliver(z, delivered);
	else
		return wire_decode(z->node, zab_tail_members, record, &tail) && zab_adopt(z, &tail);
	return true;
}

int64_t
zab_load(struct zab *z)
{
	return record_log_start(&z->records, z->node, "zab", load, all_records, z);
}
