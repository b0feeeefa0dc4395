/*
 * Replays the entries of data format 8, whose tags are [name of the client, msg_id]. No node writes such a tag any
 * more. That format skipped an entry if it took it for a copy, so the same entries must be skipped when its log is
 * applied again. Nobody waits for their results.
 *
 * Its table kept the last msg_id of each name, and dropped the name that was idle longest. It sorted the dropped names
 * into buckets, and kept each bucket's highest name and highest msg_id. An unknown name counted as new if it, or its
 * msg_id, was higher than that.
 *
 * A snapshot has "live": [[name, msg_id], ...] in the order of use, and "expired": {BUCKET: [name, msg_id], ...}.
 */
#include <sys/param.h>

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client_sessions_internal.h"
#include "fnv.h"
#include "memory.h"

constexpr size_t NAME_BYTES = 256;
constexpr uint64_t BUCKETS = 4096;

struct named_sessions {
	json_t *live;    /* the last msg_id of each name; jansson keeps the names in the order of their insertion */
	json_t *expired; /* as in a snapshot. Its members are replaced and never changed */
	size_t count_max;
};

struct tag {
	const char *name;
	json_int_t msg_id;
};

bool
client_sessions_is_named(const json_t *tag)
{
	const json_t *name = json_array_get(tag, 0);

	return json_is_string(name) && json_string_length(name) <= NAME_BYTES &&
	       json_is_integer(json_array_get(tag, 1));
}

static struct tag
decode_tag(const json_t *json)
{
	return (struct tag){
	    .name = json_string_value(json_array_get(json, 0)), .msg_id = json_integer_value(json_array_get(json, 1))};
}

struct bucket {
	char key[8];
};

static struct bucket
bucket_of(const char *name)
{
	uint64_t letters = FNV_BASIS;
	uint64_t number = 0;
	struct bucket bucket;

	for (; *name != '\0'; name++) {
		if (isdigit((unsigned char)*name))
			number = number * 10 + (uint64_t)(*name - '0');
		else
			letters = fnv_add(letters, (unsigned char)*name);
	}
	snprintf(bucket.key, sizeof(bucket.key), "%u", (unsigned)((letters + number) % BUCKETS));
	return bucket;
}

/* Shorter names come first, so c9 comes before c10. */
static bool
comes_after(const char *a, const char *b)
{
	return strlen(a) != strlen(b) ? strlen(a) > strlen(b) : strcmp(a, b) > 0;
}

/* Returns the highest name and msg_id that have expired in a name's bucket. The name is NULL if there are none. */
static struct tag
highest_expired(const struct named_sessions *table, const char *name)
{
	return decode_tag(json_object_get(table->expired, bucket_of(name).key));
}

static void
expire_oldest(struct named_sessions *table)
{
	void *first = json_object_iter(table->live);
	const char *name = json_object_iter_key(first);
	struct tag tag = {.name = name, .msg_id = json_integer_value(json_object_iter_value(first))};
	const struct tag highest = highest_expired(table, name);

	if (highest.name != NULL) {
		tag.name = comes_after(name, highest.name) ? name : highest.name;
		tag.msg_id = MAX(tag.msg_id, highest.msg_id);
	}
	json_object_set_new(table->expired, bucket_of(name).key, json_pack("[s, I]", tag.name, tag.msg_id));
	json_object_del(table->live, name);
}

static void
put(struct named_sessions *table, struct tag tag)
{
	json_object_del(table->live, tag.name);
	if (json_object_size(table->live) == table->count_max)
		expire_oldest(table);
	json_object_set_new(table->live, tag.name, json_integer(tag.msg_id));
}

/* A name that was refused became live again, with its bucket's msg_id. */
json_t *
named_sessions_recall(struct named_sessions *table, const json_t *json)
{
	const struct tag tag = decode_tag(json);
	const struct tag highest = highest_expired(table, tag.name);
	const json_t *last = json_object_get(table->live, tag.name);

	if (last != NULL ? tag.msg_id > json_integer_value(last)
			 : highest.name == NULL || comes_after(tag.name, highest.name) || tag.msg_id > highest.msg_id)
		return NULL;
	if (last == NULL)
		put(table, (struct tag){.name = tag.name, .msg_id = highest.msg_id});
	return node_error_body(ERROR_TIMEOUT, "this request may have been performed");
}

void
named_sessions_record(struct named_sessions *table, const json_t *tag)
{
	put(table, decode_tag(tag));
}

struct named_sessions *
named_sessions_new(size_t count_max)
{
	struct named_sessions *table = memory_alloc(sizeof(*table));

	*table = (struct named_sessions){.live = json_object(), .expired = json_object(), .count_max = count_max};
	return table;
}

void
named_sessions_free(struct named_sessions *table)
{
	json_decref(table->live);
	json_decref(table->expired);
	free(table);
}

void
named_sessions_snapshot(struct named_sessions *table, json_t *snapshot)
{
	json_auto_t *live = json_array();
	const char *name;
	json_t *msg_id;

	if (json_object_size(table->live) == 0)
		return;
	json_object_foreach (table->live, name, msg_id)
		json_array_append_new(live, json_pack("[s, O]", name, msg_id));
	json_object_set(snapshot, "live", live);
	json_object_set_new(snapshot, "expired", json_copy(table->expired));
}

bool
named_sessions_restore(struct named_sessions *table, const json_t *snapshot)
{
	const json_t *live = json_object_get(snapshot, "live");
	const json_t *tag;
	size_t i;

	if (live == NULL)
		return true;
	if (!json_is_array(live) || json_object_update(table->expired, json_object_get(snapshot, "expired")) != 0)
		return false;
	json_array_foreach (live, i, tag) {
		if (!client_sessions_is_named(tag))
			return false;
		named_sessions_record(table, tag);
	}
	return true;
}
