/* An array in the order of places. When half of its entries were replaced, the others move together. */
#include "entry_log.h"

#include <assert.h>
#include <stdlib.h>

#include "decode.h"
#include "encode.h"
#include "memory.h"

constexpr int SPARE_MAX = 1024; /* a log that has shrunk keeps room for so many more entries */

struct entry_log *
entry_log_new(size_t key, size_t replaced_min)
{
	struct entry_log *log = memory_zero(sizeof(*log));

	log->key = key;
	log->replaced_min = replaced_min;
	log->newest = json_object();
	return log;
}

static void
release(struct entry *entry)
{
	if (entry->is_text)
		free(entry->text);
	else
		json_decref(entry->json);
	entry->json = NULL;
}

void
entry_log_free(struct entry_log *log)
{
	for (size_t i = 0; i < log->count; i++)
		release(&log->entries[i]);
	free(log->entries);
	json_decref(log->newest);
	free(log);
}

size_t
entry_log_find(const struct entry_log *log, int64_t place)
{
	size_t from = 0, to = log->count;

	if (place >= log->end)
		return log->count;
	if ((int64_t)log->count == log->end) /* it has no gaps */
		return place > 0 ? (size_t)place : 0;
	while (from < to) {
		size_t middle = from + (to - from) / 2;

		if (log->entries[middle].place < place)
			from = middle + 1;
		else
			to = middle;
	}
	return from;
}

static void
squeeze(struct entry_log *log)
{
	size_t count = 0;

	for (size_t i = 0; i < log->count; i++)
		if (log->entries[i].json != NULL)
			log->entries[count++] = log->entries[i];
	log->count = count;
	log->replaced = 0;
	if (log->capacity > 4 * count + SPARE_MAX) {
		log->capacity = 2 * count + SPARE_MAX;
		log->entries = memory_resize(log->entries, log->capacity, sizeof(*log->entries));
	}
}

void
entry_log_drop(struct entry_log *log, struct entry *entry)
{
	release(entry);
	log->replaced++;
	log->bytes -= entry->bytes + 1;
}

void
entry_log_drop_before(struct entry_log *log, int64_t place)
{
	assert(log->key == 0);
	if (place <= log->start)
		return;
	for (size_t i = entry_log_find(log, log->start); i < log->count && log->entries[i].place < place; i++)
		if (log->entries[i].json != NULL)
			entry_log_drop(log, &log->entries[i]);
	log->start = place < log->end ? place : log->end;
}

/* Returns the first elements as text, which the caller frees. */
static char *
key_of(const struct entry_log *log, json_t *json)
{
	json_t *key = json_array();
	char *text;

	for (size_t i = 0; i < log->key; i++)
		json_array_append(key, json_array_get(json, i));
	text = json_dumps(key, JSON_COMPACT);
	json_decref(key);
	return text;
}

static struct entry *
newest(const struct entry_log *log, const char *key)
{
	json_t *place = json_object_get(log->newest, key);

	return place != NULL ? &log->entries[entry_log_find(log, json_integer_value(place))] : NULL;
}

struct entry *
entry_log_newest(const struct entry_log *log, json_t *json)
{
	char *key = key_of(log, json);
	struct entry *found = newest(log, key);

	free(key);
	return found;
}

/* The entry that comes next replaces the last one with its key. */
static void
replace(struct entry_log *log, json_t *json)
{
	char *key = key_of(log, json);
	struct entry *old = newest(log, key);

	if (old != NULL)
		entry_log_drop(log, old);
	json_object_set_new(log->newest, key, json_integer(log->end));
	free(key);
}

static void
add(struct entry_log *log, struct entry entry)
{
	if (log->replaced > log->replaced_min && log->replaced > log->count / 2)
		squeeze(log);
	if (log->count == log->capacity) {
		log->capacity = 2 * log->capacity + 64;
		log->entries = memory_resize(log->entries, log->capacity, sizeof(*log->entries));
	}
	entry.place = log->end++;
	log->entries[log->count++] = entry;
	log->bytes += entry.bytes + 1;
}

void
entry_log_append(struct entry_log *log, json_t *json, int source)
{
	if (log->key > 0)
		replace(log, json);
	add(log, (struct entry){.json = json_incref(json), .bytes = encode_length(json), .source = source});
}

void
entry_log_make_text(struct entry *entry)
{
	struct buffer text = {};

	if (entry->is_text)
		return;
	encode_value(&text, entry->json);
	json_decref(entry->json);
	entry->text = memory_copy(text.bytes, text.length);
	entry->bytes = text.length;
	entry->is_text = true;
	buffer_free(&text);
}

void
entry_log_append_text(struct entry_log *log, json_t *json, int source)
{
	struct entry entry = {.json = json_incref(json), .source = source};

	assert(log->key == 0);
	entry_log_make_text(&entry);
	add(log, entry);
}

json_t *
entry_log_value(const struct entry *entry)
{
	if (entry->is_text)
		return memory_made(decode_json(entry->text, entry->bytes));
	return json_incref(entry->json);
}
