/*
 * The logs are in a tree by key. Each is an array of the pairs [offset, message] that replies to polls contain, or of
 * the messages alone.
 */
#include "partition_log.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "encode.h"
#include "memory.h"
#include "shapes.h"

static int
compare_keys(struct partition_log *a, struct partition_log *b)
{
	return strcmp(a->key, b->key);
}

RB_GENERATE_INTERNAL(logs_tree, partition_log, entry, compare_keys, static __attribute__((unused)))

/* ---- logs ------------------------------------------------------------------- */

void
partition_logs_init(struct partition_logs *logs)
{
	RB_INIT(&logs->tree);
}

static void
log_free(struct partition_log *log)
{
	for (int64_t i = 0; i < log->count; i++)
		json_decref(log->messages[i].pair);
	free(log->messages);
	free(log);
}

void
partition_logs_free(struct partition_logs *logs)
{
	struct partition_log *log, *next;

	if (logs == NULL)
		return;
	RB_FOREACH_SAFE (log, logs_tree, &logs->tree, next) {
		RB_REMOVE(logs_tree, &logs->tree, log);
		log_free(log);
	}
}

static struct partition_log *
find(struct partition_logs *logs, const char *key)
{
	struct partition_log wanted = {.key = key};

	return RB_FIND(logs_tree, &logs->tree, &wanted);
}

struct partition_log *
partition_logs_get(struct partition_logs *logs, const char *key)
{
	struct partition_log *log = find(logs, key);
	size_t size = strlen(key) + 1;

	if (log != NULL)
		return log;
	log = memory_zero(sizeof(*log) + size);
	log->key = memcpy(log->text, key, size);
	log->committed = -1;
	RB_INSERT(logs_tree, &logs->tree, log);
	return log;
}

int64_t
partition_logs_append(struct partition_log *log, json_t *message)
{
	struct partition_message *next;

	assert(!log->is_lean);
	ARRAY_GROW(log->messages, log->count, log->capacity);
	next = &log->messages[log->count];
	next->pair = json_pack("[I, O]", (json_int_t)log->count, message);
	next->bytes = encode_length(next->pair);
	return log->count++;
}

int64_t
partition_logs_append_lean(struct partition_log *log, json_t *message)
{
	size_t bytes = strlen("[0,]") + encode_length(message);

	assert(log->is_lean || log->count == 0);
	for (int64_t rest = log->count; rest >= 10; rest /= 10) /* the other digits of the offset */
		bytes++;
	ARRAY_GROW(log->messages, log->count, log->capacity);
	log->is_lean = true;
	log->messages[log->count] = (struct partition_message){.message = json_incref(message), .bytes = bytes};
	return log->count++;
}

/* Returns [offset, message] as a new reference. */
static json_t *
pair_at(const struct partition_log *log, int64_t offset)
{
	const struct partition_message *m = &log->messages[offset];

	return log->is_lean ? json_pack("[I, O]", (json_int_t)offset, m->message) : json_incref(m->pair);
}

/* ---- requests ---------------------------------------------------------------- */

bool
partition_logs_are_offsets(json_t *offsets)
{
	const char *key;
	json_t *offset;

	json_object_foreach (offsets, key, offset)
		if (!json_is_integer(offset) || json_integer_value(offset) < 0)
			return false;
	return json_is_object(offsets);
}

bool
partition_logs_unpack_send(struct node *n, const struct message *m, const char **key, json_t **message)
{
	size_t length;

	if (!node_unpack(n, m, "{s:s%, s:o}", "key", key, &length, "msg", message))
		return false;
	if (strlen(*key) == length && length + encode_length(*message) <= PARTITION_LOGS_MESSAGE_BYTES_MAX)
		return true;
	node_error(n, m, ERROR_MALFORMED_REQUEST, "the key has a NUL character, or the message is too long");
	return false;
}

json_t *
partition_logs_unpack_offsets(struct node *n, const struct message *m)
{
	json_t *offsets = json_object_get(m->body, "offsets");

	if (partition_logs_are_offsets(offsets))
		return offsets;
	node_error(n, m, ERROR_MALFORMED_REQUEST, "offsets must be numbers from 0 on, by key");
	return NULL;
}

json_t *
partition_logs_unpack_keys(struct node *n, const struct message *m)
{
	json_t *keys = json_object_get(m->body, "keys");
	size_t i = 0;

	while (json_is_string(json_array_get(keys, i)))
		i++;
	if (json_is_array(keys) && i == json_array_size(keys))
		return keys;
	node_error(n, m, ERROR_MALFORMED_REQUEST, "keys must be a list of strings");
	return NULL;
}

/* ---- answers ------------------------------------------------------------------ */

/* Returns the messages from `offset` on, as many as fit. *messages and *bytes are the room left in the reply. */
static json_t *
take(const struct partition_log *log, int64_t offset, int64_t *messages, size_t *bytes)
{
	json_t *pairs = json_array();

	while (offset<log->count && * messages> 0) {
		const struct partition_message *m = &log->messages[offset];

		if (m->bytes > *bytes && *messages < PARTITION_LOGS_POLL_MAX)
			break;
		*bytes -= m->bytes < *bytes ? m->bytes : *bytes;
		--*messages;
		json_array_append_new(pairs, pair_at(log, offset++));
	}
	return pairs;
}

json_t *
partition_logs_poll(struct partition_logs *logs, json_t *offsets)
{
	size_t bytes = PARTITION_LOGS_POLL_BYTES_MAX;
	int64_t messages = PARTITION_LOGS_POLL_MAX;
	json_t *found = json_object(), *offset;
	const char *key;

	json_object_foreach (offsets, key, offset) {
		const struct partition_log *log = find(logs, key);
		json_t *pairs = log != NULL ? take(log, json_integer_value(offset), &messages, &bytes) : NULL;

		if (json_array_size(pairs) > 0)
			json_object_set_new(found, key, json_incref(pairs));
		json_decref(pairs);
	}
	return found;
}

bool
partition_logs_commit(struct partition_logs *logs, json_t *offsets)
{
	bool grown = false;
	json_t *offset;
	const char *key;

	json_object_foreach (offsets, key, offset) {
		struct partition_log *log = partition_logs_get(logs, key);

		if (json_integer_value(offset) <= log->committed)
			continue;
		log->committed = json_integer_value(offset);
		grown = true;
	}
	return grown;
}

json_t *
partition_logs_committed(struct partition_logs *logs, json_t *keys)
{
	json_t *found = json_object(), *key;
	size_t i;

	json_array_foreach (keys, i, key) {
		const struct partition_log *log = find(logs, json_string_value(key));

		if (log != NULL && log->committed >= 0)
			json_object_set_new(found, log->key, json_integer(log->committed));
	}
	return found;
}

int64_t
partition_logs_committed_offset(struct partition_logs *logs, const char *key)
{
	const struct partition_log *log = find(logs, key);

	return log != NULL ? log->committed : -1;
}

json_t *
partition_logs_all_committed(struct partition_logs *logs)
{
	json_t *found = json_object();
	struct partition_log *log;

	RB_FOREACH (log, logs_tree, &logs->tree)
		if (log->committed >= 0)
			json_object_set_new(found, log->key, json_integer(log->committed));
	return found;
}

static json_t *
describe_log(const struct partition_log *log, json_t *committed)
{
	int64_t first = shape_log_first(0, log->count - 1);
	json_t *entries = json_array();

	for (int64_t offset = first; offset < log->count; offset++) {
		json_auto_t *pair = pair_at(log, offset);

		json_array_append_new(entries, shape_brief(json_array_get(pair, 1)));
	}
	return shape_log(entries, first, json_is_integer(committed) ? json_integer_value(committed) : log->committed);
}

json_t *
partition_logs_describe(struct partition_logs *logs, json_t *committed)
{
	struct shape_keys keys = {.most = SHAPE_ROWS};
	json_t *some = json_object();
	struct partition_log *log;

	RB_FOREACH (log, logs_tree, &logs->tree)
		if (log->count > 0)
			shape_keys_offer(&keys, log->key, log);
	for (const struct shape_key *key = keys.chosen; key < keys.chosen + keys.count; key++)
		json_object_set_new(some, key->text, describe_log(key->item, json_object_get(committed, key->text)));
	return shape_add_some(json_object(), "logs", some, keys.offered);
}
