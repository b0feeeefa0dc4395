/*
 * The lock table: two-phase locking with wound-wait (Spanner §4.2.1).
 *
 * A transaction gets all its locks in a group at once. It waits for older transactions, and wounds younger ones that
 * have a lock it needs. So no cycle of waiting transactions lasts, also across groups, and the oldest one gets through.
 * A wounded transaction has voted here, so the group cannot abort it alone: its coordinator decides (outcome.c).
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "array.h"
#include "encode.h"
#include "spanner_internal.h"

/* ---- records -------------------------------------------------------------- */

void
lock_table_free(struct lock_table *table)
{
	while (table->count > 0)
		lock_table_remove(table, &table->records[table->count - 1]);
	free(table->records);
}

/* All groups agree on this order. */
static bool
is_older(const struct transaction *a, const struct transaction *b)
{
	return a->start != b->start ? a->start < b->start : a->id < b->id;
}

struct record *
lock_table_add(struct lock_table *table, const struct record *like)
{
	struct record *record;

	ARRAY_GROW(table->records, table->count, table->capacity);
	record = &table->records[table->count++];
	for (; record > table->records && is_older(&like->txn, &record[-1].txn); record--)
		record[0] = record[-1];
	*record = *like;
	json_incref(record->reads);
	json_incref(record->appends);
	record->bytes = (int64_t)(encode_length(record->reads) + encode_length(record->appends));
	return record;
}

void
lock_table_remove(struct lock_table *table, struct record *record)
{
	size_t behind = --table->count - (size_t)(record - table->records);

	json_decref(record->reads);
	json_decref(record->appends);
	memmove(record, record + 1, behind * sizeof(*record));
}

struct record *
lock_table_find(const struct lock_table *table, int64_t id)
{
	for (size_t i = 0; i < table->count; i++)
		if (table->records[i].txn.id == id)
			return &table->records[i];
	return NULL;
}

int64_t
lock_table_bytes(const struct lock_table *table)
{
	int64_t bytes = 0;

	for (size_t i = 0; i < table->count; i++)
		bytes += table->records[i].bytes;
	return bytes;
}

/* ---- locks ---------------------------------------------------------------- */

static bool
has_locks(const struct record *record)
{
	return record->stage == STAGE_PREPARED || record->stage == STAGE_COMMITTED;
}

static bool
share_a_key(json_t *a, const json_t *b)
{
	const char *key;
	json_t *unused;

	json_object_foreach (a, key, unused)
		if (json_object_get(b, key) != NULL)
			return true;
	return false;
}

static bool
conflict(const struct record *a, const struct record *b)
{
	return share_a_key(a->appends, b->appends) || share_a_key(a->appends, b->reads) ||
	       share_a_key(a->reads, b->appends);
}

/* Nobody overtakes an older transaction that waits. So a transaction only has to wound when it arrives. */
bool
lock_table_admits(const struct lock_table *table, const struct record *waiting)
{
	for (size_t i = 0; i < table->count; i++) {
		const struct record *other = &table->records[i];
		bool is_ahead = other->stage == STAGE_WAITING && is_older(&other->txn, &waiting->txn);

		if ((has_locks(other) || is_ahead) && conflict(waiting, other))
			return false;
	}
	return true;
}

/* A transaction that has committed waits for nobody, and will release its locks. */
bool
lock_table_wounds(const struct record *waiting, const struct record *other)
{
	return other->stage == STAGE_PREPARED && is_older(&waiting->txn, &other->txn) && conflict(waiting, other);
}

/*
 * A transaction commits at or above its prepare timestamp (Spanner §4.1.3). Only those that write one of the keys
 * count: this is the fine-grained safe time of Spanner §4.2.4.
 */
int64_t
lock_table_safe_time(const struct lock_table *table, json_t *keys)
{
	int64_t t_safe = INT64_MAX;

	for (size_t i = 0; i < table->count; i++) {
		const struct record *record = &table->records[i];

		if (has_locks(record) && share_a_key(keys, record->appends))
			t_safe = MIN(t_safe, record->timestamp - 1);
	}
	return t_safe;
}
