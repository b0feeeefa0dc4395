/*
 * A replica's copy of a partition, in memory. The indexes follow from the entries alone. So every replica gives a
 * message the same key offset, and a new leader knows which entries its producers have sent before.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "array.h"
#include "encode.h"
#include "fnv.h"
#include "isr_internal.h"
#include "partition_log.h"

/* An entry's key in the index `by_sequence`. */
struct entry_name {
	char text[48];
};

static struct entry_name
name_of(const struct isr_entry *entry)
{
	struct entry_name name;

	snprintf(name.text, sizeof(name.text), "%" PRId64 "/%" PRId64, entry->producer, entry->sequence);
	return name;
}

void
isr_log_init(struct isr_log *log)
{
	*log = (struct isr_log){.by_key = json_object(), .by_sequence = json_object(), .group_offsets = json_object()};
}

void
isr_log_free(struct isr_log *log)
{
	for (int64_t offset = 0; offset < log->end_offset; offset++)
		json_decref(log->slots[offset].json);
	free(log->slots);
	json_decref(log->by_key);
	json_decref(log->by_sequence);
	json_decref(log->group_offsets);
}

/* ---- reading ------------------------------------------------------------- */

int64_t
isr_log_epoch_before(const struct isr_log *log, int64_t offset)
{
	assert(offset <= log->end_offset);
	return offset > 0 ? log->slots[offset - 1].entry.epoch : 0;
}

/* Epochs never fall along a log, so this is a binary search for the first entry of a later one. */
struct isr_epoch_end
isr_log_end_of_epoch(const struct isr_log *log, int64_t epoch)
{
	int64_t low = 0, high = log->end_offset;

	while (low < high) {
		int64_t middle = low + (high - low) / 2;

		if (log->slots[middle].entry.epoch <= epoch)
			low = middle + 1;
		else
			high = middle;
	}
	return (struct isr_epoch_end){.epoch = isr_log_epoch_before(log, low), .end_offset = low};
}

int64_t
isr_log_find(const struct isr_log *log, const struct isr_entry *entry)
{
	struct entry_name name = name_of(entry);
	const json_t *offset = json_object_get(log->by_sequence, name.text);

	return offset != NULL ? json_integer_value(offset) : -1;
}

json_t *
isr_log_read(const struct isr_log *log, int64_t offset, size_t bytes)
{
	json_t *entries = json_array();

	for (size_t taken = 0; offset < log->end_offset && taken < bytes; offset++) {
		json_array_append(entries, log->slots[offset].json);
		taken += log->slots[offset].bytes;
	}
	return entries;
}

/* Returns a new array with a key's pairs from that key offset on. *taken counts the bytes of the whole reply. */
static json_t *
poll_key(const struct isr_log *log, const char *key, json_int_t first, size_t *taken)
{
	const json_t *offsets = json_object_get(log->by_key, key);
	json_t *pairs = json_array();

	for (json_int_t key_offset = first; key_offset < (json_int_t)json_array_size(offsets); key_offset++) {
		int64_t offset = json_integer_value(json_array_get(offsets, (size_t)key_offset));

		if (offset >= log->high_watermark || *taken >= PARTITION_LOGS_POLL_BYTES_MAX)
			break;
		json_array_append_new(pairs, json_pack("[I, O]", key_offset, log->slots[offset].entry.msg));
		*taken += log->slots[offset].bytes;
	}
	return pairs;
}

json_t *
isr_log_poll(const struct isr_log *log, json_t *offsets)
{
	json_t *msgs = json_object(), *first;
	size_t taken = 0;
	const char *key;

	json_object_foreach (offsets, key, first) {
		json_auto_t *pairs = poll_key(log, key, json_integer_value(first), &taken);

		if (json_array_size(pairs) > 0)
			json_object_set(msgs, key, pairs);
	}
	return msgs;
}

/* ---- committing ---------------------------------------------------------- */

/* All nodes must commit the same entry at an offset, at any time. */
static void
claim_committed(const struct isr_partition *p, int64_t offset)
{
	struct entry_name name = name_of(&p->log.slots[offset].entry);
	uint64_t value = fnv_text(FNV_BASIS, name.text) | 1;

	if (node_claim(p->broker->node, "isr: committed entry", p->index, offset, value) != value)
		node_broken("two entries are committed at one offset: %" PRId64 " of partition %d", offset, p->index);
}

static void
raise_group_offsets(struct isr_log *log, json_t *offsets)
{
	const char *key;
	json_t *offset;

	json_object_foreach (offsets, key, offset)
		if (json_integer_value(offset) >= json_integer_value(json_object_get(log->group_offsets, key)))
			json_object_set(log->group_offsets, key, offset);
}

void
isr_log_commit(struct isr_partition *p, int64_t high_watermark)
{
	struct isr_log *log = &p->log;

	for (; log->high_watermark < MIN(high_watermark, log->end_offset); log->high_watermark++) {
		raise_group_offsets(log, log->slots[log->high_watermark].entry.offsets);
		if (p->broker->claims)
			claim_committed(p, log->high_watermark);
	}
}

/* ---- writing ------------------------------------------------------------- */

static void
push(struct isr_log *log, json_t *json, const struct isr_entry *entry)
{
	struct isr_slot slot = {.json = json_incref(json), .entry = *entry, .bytes = encode_length(json)};
	struct entry_name name = name_of(entry);

	json_object_set_new(log->by_sequence, name.text, json_integer(log->end_offset));
	if (entry->key != NULL) {
		json_t *offsets = json_object_get(log->by_key, entry->key);

		if (offsets == NULL) {
			offsets = json_array();
			json_object_set_new(log->by_key, entry->key, offsets);
		}
		slot.key_offset = (int64_t)json_array_size(offsets);
		json_array_append_new(offsets, json_integer(log->end_offset));
	}
	ARRAY_GROW(log->slots, log->end_offset, log->capacity);
	log->slots[log->end_offset++] = slot;
}

static void
pop(struct isr_log *log)
{
	const struct isr_slot *slot = &log->slots[--log->end_offset];
	struct entry_name name = name_of(&slot->entry);

	json_object_del(log->by_sequence, name.text);
	if (slot->entry.key != NULL)
		json_array_remove(json_object_get(log->by_key, slot->entry.key), (size_t)slot->key_offset);
	json_decref(slot->json);
}

static void
truncate_to(struct isr_partition *p, int64_t offset)
{
	struct isr_log *log = &p->log;

	while (log->end_offset > offset)
		pop(log);
	if (log->high_watermark <= offset)
		return;
	/* Only an unclean election loses committed entries. The clients' commits among them go, too. */
	if (p->broker->claims)
		node_broken("a committed entry is truncated: %" PRId64 " of partition %d", offset, p->index);
	json_object_clear(log->group_offsets);
	log->high_watermark = 0;
	isr_log_commit(p, offset);
}

bool
isr_log_accepts(const struct isr_partition *p, int64_t offset, json_t *entries, int64_t epoch)
{
	int64_t previous = isr_log_epoch_before(&p->log, offset);
	struct isr_entry entry;
	json_t *json;
	size_t i;

	json_array_foreach (entries, i, json) {
		if (!isr_entry_decode(p->broker->node, json, &entry) || entry.epoch < previous || entry.epoch > epoch)
			return false;
		previous = entry.epoch;
	}
	return true;
}

void
isr_log_replace(struct isr_partition *p, int64_t offset, json_t *entries)
{
	struct isr_entry entry;
	json_t *json;
	size_t i;

	truncate_to(p, offset);
	json_array_foreach (entries, i, json)
		if (isr_entry_decode(p->broker->node, json, &entry))
			push(&p->log, json, &entry);
}
