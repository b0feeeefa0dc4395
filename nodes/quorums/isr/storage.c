/*
 * The logs on the disk. There are two kinds of record:
 *
 *	{incarnation, partitions, replication_factor}  the first one. The options decide which keys a node has
 *	{partition, offset, entries, high_watermark}   these entries replace all from that offset on
 *
 * The high watermark is only stored along with other changes. A restarted node may find an old one, which does no harm
 * as long as nobody truncates a log to it.
 *
 * A file that has lost its end looks like the file of an earlier moment. So every loaded log is unverified until it has
 * been compared with another replica's.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "isr_internal.h"

struct first {
	int64_t incarnation, partitions, replication_factor;
};

static const struct wire_member first_members[] = {
    {WIRE_NUMBER(struct first, incarnation), .min = 1},
    {WIRE_NUMBER(struct first, partitions)},
    {WIRE_NUMBER(struct first, replication_factor)},
    {},
};

struct change {
	int partition;
	int64_t offset;
	json_t *entries;
	int64_t high_watermark;
};

static const struct wire_member change_members[] = {
    {WIRE_NUMBER(struct change, partition)},
    {WIRE_NUMBER(struct change, offset)},
    {WIRE_ARRAY(struct change, entries)},
    {WIRE_NUMBER(struct change, high_watermark)},
    {},
};

/* ---- storing ------------------------------------------------------------- */

static void
replace_and_store(struct isr_partition *p, int64_t offset, json_t *entries)
{
	struct isr_broker *b = p->broker;
	struct change change = {.partition = p->index, .offset = offset, .entries = entries};

	isr_log_replace(p, offset, entries);
	change.high_watermark = p->log.high_watermark;
	node_append(b->node, wire_encode(b->node, change_members, &change));
	node_sync(b->node);
}

void
isr_storage_append(struct isr_partition *p, json_t *entries)
{
	replace_and_store(p, p->log.end_offset, entries);
}

void
isr_storage_truncate(struct isr_partition *p, int64_t offset)
{
	json_auto_t *none = json_array();

	replace_and_store(p, MIN(offset, p->log.end_offset), none);
}

/* ---- loading ------------------------------------------------------------- */

static bool
load_change(struct isr_broker *b, json_t *record)
{
	struct isr_partition *p;
	struct change change;

	if (!wire_decode(b->node, change_members, record, &change) || change.partition >= b->options.partitions)
		return false;
	p = &b->partitions[change.partition];
	if (change.offset > p->log.end_offset || !isr_log_accepts(p, change.offset, change.entries, ORDINAL_MAX))
		return false;
	isr_log_replace(p, change.offset, change.entries);
	isr_log_commit(p, change.high_watermark);
	return true;
}

static bool
load_first(struct isr_broker *b, json_t *record)
{
	struct first stored;

	if (!wire_decode(b->node, first_members, record, &stored)) {
		node_fail(b->node, "the first stored record is not one of kafka-isr");
		return false;
	}
	if (stored.partitions != b->options.partitions || stored.replication_factor != b->options.replication_factor) {
		node_fail(b->node,
		    "the data was written with --partitions %" PRId64 " --replication-factor %" PRId64
		    ": give these options, or another --data-dir",
		    stored.partitions, stored.replication_factor);
		return false;
	}
	b->incarnation = stored.incarnation;
	return true;
}

static void
begin_incarnation(struct isr_broker *b)
{
	struct first first = {
	    .incarnation = 1 + (int64_t)node_random(b->node, ISR_RANDOM_MAX),
	    .partitions = b->options.partitions,
	    .replication_factor = b->options.replication_factor,
	};

	b->incarnation = first.incarnation;
	node_append(b->node, wire_encode(b->node, first_members, &first));
	node_sync(b->node);
}

void
isr_storage_load(struct isr_broker *b)
{
	json_t *record = node_next_record(b->node);

	if (record == NULL) {
		begin_incarnation(b);
		return;
	}
	if (!load_first(b, record))
		return;
	for (int i = 0; i < b->options.partitions; i++)
		b->partitions[i].is_unverified = true;
	while ((record = node_next_record(b->node)) != NULL)
		if (!load_change(b, record)) {
			node_fail(b->node, "a stored record is not one of kafka-isr");
			return;
		}
}
