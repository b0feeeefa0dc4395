/*
 * The log of one node, in memory: "log entries; each entry contains command for state machine, and term when entry was
 * received by leader (first index is 1)" (Raft Figure 2).
 *
 * Entries before the base were compacted away. This module keeps the order, counts bytes and finds configurations; the
 * rules about who may append, truncate and compact are in replication.c, follower.c and snapshot.c. storage.c writes
 * entries from `changed` on.
 */
#include <assert.h>
#include <stdlib.h>

#include "encode.h"
#include "memory.h"
#include "raft_internal.h"

constexpr int RING_FIRST = 64;  /* a power of two, as all capacities are */
constexpr int ENTRY_BYTES = 64; /* what an entry takes besides its command */

/* The entry at `index` is new, gone or different. */
static void
mark_changed(struct raft_log *log, int64_t index)
{
	if (index < log->changed)
		log->changed = index;
}

/* `place` counts from 0, for the first entry after the base. */
static struct raft_entry *
slot(const struct raft_log *log, size_t place)
{
	return &log->ring[(log->first + place) & (log->capacity - 1)];
}

int64_t
log_last(const struct raft_log *log)
{
	return log->base + (int64_t)log->count;
}

struct raft_entry *
log_at(const struct raft_log *log, int64_t index)
{
	assert(index > log->base && index <= log_last(log));
	return slot(log, (size_t)(index - log->base - 1));
}

int64_t
log_term(const struct raft_log *log, int64_t index)
{
	if (index == log->base)
		return log->base_term;
	return index > log->base && index <= log_last(log) ? log_at(log, index)->term : -1;
}

static void
grow(struct raft_log *log)
{
	size_t capacity = log->capacity > 0 ? log->capacity * 2 : RING_FIRST;
	struct raft_entry *ring = memory_zero(capacity * sizeof(*ring));

	for (size_t i = 0; i < log->count; i++)
		ring[i] = *slot(log, i);
	free(log->ring);
	log->ring = ring;
	log->first = 0;
	log->capacity = capacity;
}

void
log_append(struct raft_log *log, int64_t term, json_t *command)
{
	size_t bytes = ENTRY_BYTES;

	assert(term > 0 && (log->count == 0 || term >= log_term(log, log_last(log))));
	if (command != NULL)
		bytes += encode_length(command);
	if (log->count == log->capacity)
		grow(log);
	mark_changed(log, log_last(log) + 1);
	*slot(log, log->count++) = (struct raft_entry){.term = term, .command = command, .bytes = bytes};
	log->bytes += bytes;
	if (configuration_is_entry(command))
		log->configuration_index = log_last(log);
}

/* The index of the latest configuration up to `index`; at most the base if it is not an entry of the log. */
static int64_t
find_configuration(const struct raft_log *log, int64_t index)
{
	if (log->configuration_index <= index)
		return log->configuration_index;
	while (index > log->base && !configuration_is_entry(log_at(log, index)->command))
		index--;
	return index;
}

json_t *
log_configuration(const struct raft_log *log, int64_t index)
{
	index = find_configuration(log, index);
	return index > log->base ? log_at(log, index)->command : log->base_configuration;
}

static void
drop(struct raft_log *log, const struct raft_entry *entry)
{
	log->bytes -= entry->bytes;
	json_decref(entry->command);
}

void
log_truncate(struct raft_log *log, int64_t last)
{
	assert(last >= log->base);
	mark_changed(log, last + 1);
	log->configuration_index = find_configuration(log, last);
	while (log_last(log) > last)
		drop(log, slot(log, --log->count));
}

void
log_compact(struct raft_log *log, int64_t base)
{
	int64_t term = log_term(log, base);
	json_t *configuration;

	assert(term != -1);
	configuration = json_incref(log_configuration(log, base));
	json_decref(log->base_configuration);
	log->base_configuration = configuration;
	while (log->base < base) {
		drop(log, slot(log, 0));
		log->first = (log->first + 1) & (log->capacity - 1);
		log->count--;
		log->base++;
	}
	log->base_term = term;
}

void
log_reset(struct raft_log *log, int64_t base, int64_t base_term, json_t *configuration)
{
	log_truncate(log, log->base);
	free(log->ring);
	json_decref(log->base_configuration);
	*log =
	    (struct raft_log){.base = base, .base_term = base_term, .base_configuration = json_incref(configuration)};
}

int64_t
log_term_end(const struct raft_log *log, int64_t index, int64_t term)
{
	while (index >= log->base && log_term(log, index) > term)
		index--;
	return index;
}
