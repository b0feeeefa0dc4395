/* A log is a head, which compare-and-set replaces, and the full segments before it, which never change. */
#include "kv_log.h"

#include <assert.h>

/* The parts of a head are borrowed from its value. */
struct head {
	json_t *value;
	json_int_t base; /* the offset of its first record, a multiple of KV_LOG_BATCH */
	json_t *records, *header;
};

/* Both return a new reference. */
static json_t *
head_key(struct kv_log log)
{
	return json_pack("[s, i]", log.topic, log.partition);
}

static json_t *
segment_key(struct kv_log log, json_int_t base)
{
	return json_pack("[s, i, I]", log.topic, log.partition, base);
}

/* Returns a new array with at most `most` items of an array, from the index `first` on. */
static json_t *
slice(const json_t *array, json_int_t first, size_t most)
{
	json_t *part = json_array();

	for (json_int_t i = first; i < (json_int_t)json_array_size(array) && json_array_size(part) < most; i++)
		json_array_append(part, json_array_get(array, (size_t)i));
	return part;
}

/* A log that nobody has appended to is empty. You must json_decref() the head's value, whatever the result is. */
static int
read_head(struct node *n, struct kv_log log, struct head *head)
{
	json_auto_t *key = head_key(log);
	int outcome = task_kv_read(n, LIN_KV, key, KV_LOG_TIMEOUT_MS, &head->value);

	if (outcome == ERROR_KEY_DOES_NOT_EXIST)
		head->value = json_pack("{s:i, s:[], s:{}}", "base", 0, "records", "header");
	else if (outcome != KV_OK)
		return outcome;
	if (json_unpack(head->value, "{s:I, s:o, s:o}", "base", &head->base, "records", &head->records, "header",
		&head->header) != 0)
		return ERROR_CRASH;
	if (head->base < 0 || head->base > INT64_MAX / 2 || !json_is_object(head->header))
		return ERROR_CRASH;
	return KV_OK;
}

/* ---- fetching ----------------------------------------------------------------- */

static int
fetch_from_segment(struct node *n, struct kv_log log, json_int_t offset, json_t **records)
{
	json_auto_t *key = segment_key(log, offset - offset % KV_LOG_BATCH), *segment = NULL;
	int outcome = task_kv_read(n, LIN_KV, key, KV_LOG_TIMEOUT_MS, &segment);

	if (outcome == KV_OK)
		*records = slice(segment, offset % KV_LOG_BATCH, KV_LOG_BATCH);
	return outcome;
}

int
kv_log_fetch(struct node *n, struct kv_log log, json_int_t offset, json_t **records)
{
	struct head head;
	int outcome;

	*records = NULL;
	if (offset < 0)
		return ERROR_MALFORMED_REQUEST;
	outcome = read_head(n, log, &head);
	if (outcome == KV_OK && offset < head.base)
		outcome = fetch_from_segment(n, log, offset, records);
	else if (outcome == KV_OK)
		*records = slice(head.records, offset - head.base, KV_LOG_BATCH);
	json_decref(head.value);
	return outcome;
}

/* ---- appending ---------------------------------------------------------------- */

/* These records are in the log already, so all writers of the segment write the same. */
static int
write_segment(struct node *n, struct kv_log log, const struct head *head)
{
	json_auto_t *key = segment_key(log, head->base), *segment = slice(head->records, 0, KV_LOG_BATCH);

	return task_kv_write(n, LIN_KV, key, segment, KV_LOG_TIMEOUT_MS);
}

/* Returns ERROR_PRECONDITION_FAILED if somebody else has changed the head since it was read. */
static int
replace_head(struct node *n, struct kv_log log, const struct head *head, json_t *records, json_t *header)
{
	const json_int_t moved = json_array_size(head->records) >= KV_LOG_BATCH ? KV_LOG_BATCH : 0;
	json_auto_t *key = head_key(log), *kept = slice(head->records, moved, SIZE_MAX), *next = NULL;
	const int outcome = moved > 0 ? write_segment(n, log, head) : KV_OK;

	if (outcome != KV_OK)
		return outcome;
	if (records != NULL)
		json_array_extend(kept, records);
	next = json_pack("{s:I, s:O, s:O}", "base", head->base + moved, "records", kept, "header", header);
	return task_kv_cas(n, LIN_KV, key, head->value, next, true, KV_LOG_TIMEOUT_MS);
}

int
kv_log_append(struct node *n, struct kv_log log, json_t *records, kv_log_guard_fn *guard, void *arg)
{
	int outcome;

	assert(json_array_size(records) <= KV_LOG_BATCH);
	do {
		struct head head;

		outcome = read_head(n, log, &head);
		if (outcome == KV_OK) {
			json_auto_t *header = json_copy(head.header);

			if (guard == NULL || guard(header, arg))
				outcome = replace_head(n, log, &head, records, header);
			else
				outcome = ERROR_ABORT;
		}
		json_decref(head.value);
	} while (outcome == ERROR_PRECONDITION_FAILED);
	return outcome;
}
