/*
 * A snapshot is {"live": [[client, msg_id, result], ...], "expired": {BUCKET: [client, msg_id], ...}}. The session that
 * was idle longest comes first, so a restored table expires the same sessions as the original. A result may be missing.
 */
#include "client_sessions.h"

#include <sys/param.h>
#include <sys/queue.h>

#include <ctype.h>
#include <stdio.h>

#include "encode.h"
#include "fnv.h"
#include "map.h"

struct client_session {
	char *client;
	int64_t msg_id; /* no request up to this one is performed any more */
	json_t *result; /* of that request; owned. NULL: it is not known */
	size_t bytes;   /* of the result */
	MAP_LINK(client_session);
	TAILQ_ENTRY(client_session) by_use, by_result;
};

MAP_BY_STRING(session_map, client_session, client);
TAILQ_HEAD(session_list, client_session);

struct client_sessions {
	struct session_map map;
	struct session_list by_use;    /* all sessions, the oldest first */
	struct session_list by_result; /* those that have a result, in the same order */
	size_t count, count_max;
	size_t bytes, bytes_max;
	json_t *expired; /* as in a snapshot; owned. Its members are replaced and never changed */
};

/* ---- tags ------------------------------------------------------------------- */

struct tag {
	const char *client;
	int64_t msg_id;
};

static json_t *
encode_tag(struct tag tag)
{
	json_t *json = json_array();

	json_array_append_new(json, json_string(tag.client));
	json_array_append_new(json, json_integer(tag.msg_id));
	return json;
}

static bool
decode_tag(const json_t *json, struct tag *tag)
{
	const json_t *client = json_array_get(json, 0);
	const json_t *msg_id = json_array_get(json, 1);

	*tag = (struct tag){.client = json_string_value(client), .msg_id = json_integer_value(msg_id)};
	return tag->client != NULL && json_string_length(client) <= CLIENT_SESSIONS_NAME_BYTES &&
	       json_is_integer(msg_id);
}

json_t *
client_sessions_tag(const struct message *m)
{
	if (!is_client(m->src) || m->msg_id == -1 || strlen(m->src) > CLIENT_SESSIONS_NAME_BYTES)
		return NULL;
	return encode_tag((struct tag){.client = m->src, .msg_id = m->msg_id});
}

/* ---- expired sessions ------------------------------------------------------- */

struct bucket {
	char key[8];
};

/* The digits of a name count as a number, so that clients with nearby numbers get different buckets. */
static struct bucket
bucket_of(const char *client)
{
	uint64_t letters = FNV_BASIS;
	uint64_t number = 0;
	struct bucket bucket;

	for (; *client != '\0'; client++) {
		if (isdigit((unsigned char)*client))
			number = number * 10 + (uint64_t)(*client - '0');
		else
			letters = fnv_add(letters, (unsigned char)*client);
	}
	snprintf(bucket.key, sizeof(bucket.key), "%u", (unsigned)((letters + number) % CLIENT_SESSIONS_BUCKETS));
	return bucket;
}

/* Shorter names come first, so c9 comes before c10. */
static bool
comes_after(const char *a, const char *b)
{
	return strlen(a) != strlen(b) ? strlen(a) > strlen(b) : strcmp(a, b) > 0;
}

static void
note_expired(struct client_sessions *table, struct tag tag)
{
	const struct bucket bucket = bucket_of(tag.client);
	struct tag highest;

	if (decode_tag(json_object_get(table->expired, bucket.key), &highest)) {
		tag.client = comes_after(tag.client, highest.client) ? tag.client : highest.client;
		tag.msg_id = MAX(tag.msg_id, highest.msg_id);
	}
	json_object_set_new(table->expired, bucket.key, encode_tag(tag));
}

/* Returns whether a client may have had a session that has expired, and sets the highest msg_id that it can have had.
 */
static bool
may_have_expired(const struct client_sessions *table, const char *client, int64_t *msg_id)
{
	struct tag highest;

	if (json_object_size(table->expired) == 0 ||
	    !decode_tag(json_object_get(table->expired, bucket_of(client).key), &highest))
		return false;
	*msg_id = highest.msg_id;
	return !comes_after(client, highest.client);
}

/* ---- live sessions ---------------------------------------------------------- */

static void
drop_result(struct client_sessions *table, struct client_session *session)
{
	if (session->result == NULL)
		return;
	TAILQ_REMOVE(&table->by_result, session, by_result);
	table->bytes -= session->bytes;
	json_decref(session->result);
	session->result = NULL;
}

static void
expire_oldest(struct client_sessions *table)
{
	struct client_session *session = TAILQ_FIRST(&table->by_use);

	note_expired(table, (struct tag){.client = session->client, .msg_id = session->msg_id});
	drop_result(table, session);
	TAILQ_REMOVE(&table->by_use, session, by_use);
	session_map_remove(&table->map, session);
	table->count--;
}

/* A result that is too large for the table must not displace the others. */
static void
keep_result(struct client_sessions *table, struct client_session *session, json_t *result)
{
	session->bytes = encode_length(result);
	if (session->bytes > table->bytes_max)
		return;
	while (table->bytes + session->bytes > table->bytes_max)
		drop_result(table, TAILQ_FIRST(&table->by_result));
	session->result = json_incref(result);
	table->bytes += session->bytes;
	TAILQ_INSERT_TAIL(&table->by_result, session, by_result);
}

/* Makes this request the last one of its session, and that session the newest. The result may be NULL. */
static void
put(struct client_sessions *table, struct tag tag, json_t *result)
{
	struct client_session *session = session_map_get(&table->map, tag.client);

	if (session != NULL) {
		drop_result(table, session);
		TAILQ_REMOVE(&table->by_use, session, by_use);
	} else {
		if (table->count == table->count_max)
			expire_oldest(table);
		session = session_map_add(&table->map, tag.client);
		table->count++;
	}
	session->msg_id = tag.msg_id;
	TAILQ_INSERT_TAIL(&table->by_use, session, by_use);
	if (result != NULL)
		keep_result(table, session, result);
}

/* A client that is refused gets a session again. So the msg_id that it must pass does not rise with its bucket's. */
static json_t *
recall_expired(struct client_sessions *table, struct tag tag)
{
	int64_t highest;

	if (!may_have_expired(table, tag.client, &highest) || tag.msg_id > highest)
		return NULL;
	put(table, (struct tag){.client = tag.client, .msg_id = highest}, NULL);
	return node_error_body(
	    ERROR_TIMEOUT, "the session of %s has expired: this request may have been performed", tag.client);
}

json_t *
client_sessions_recall(struct client_sessions *table, const json_t *json)
{
	const struct client_session *session;
	struct tag tag;

	if (!decode_tag(json, &tag))
		return NULL;
	session = session_map_get(&table->map, tag.client);
	if (session == NULL)
		return recall_expired(table, tag);
	if (tag.msg_id > session->msg_id)
		return NULL;
	if (tag.msg_id == session->msg_id && session->result != NULL)
		return json_incref(session->result);
	return node_error_body(ERROR_TIMEOUT,
	    "the session of %s is at msg_id %lld: this request may have been performed", tag.client,
	    (long long)session->msg_id);
}

void
client_sessions_record(struct client_sessions *table, const json_t *json, json_t *result)
{
	struct tag tag;

	if (decode_tag(json, &tag) &&
	    json_integer_value(json_object_get(result, "code")) != ERROR_TEMPORARILY_UNAVAILABLE)
		put(table, tag, result);
}

/* ---- the table as a whole --------------------------------------------------- */

struct client_sessions *
client_sessions_new(const struct node *node)
{
	struct client_sessions *table = memory_zero(sizeof(*table));

	TAILQ_INIT(&table->by_use);
	TAILQ_INIT(&table->by_result);
	table->count_max = node_limit(node, "client sessions", CLIENT_SESSIONS_MAX, 2);
	table->bytes_max = node_limit(node, "client session bytes", CLIENT_SESSIONS_RESULT_BYTES, 256);
	table->expired = json_object();
	return table;
}

static void
free_result(struct client_session *session)
{
	json_decref(session->result);
}

void
client_sessions_free(struct client_sessions *table)
{
	if (table == NULL)
		return;
	session_map_clear(&table->map, free_result);
	json_decref(table->expired);
	free(table);
}

json_t *
client_sessions_snapshot(const struct client_sessions *table)
{
	const struct client_session *session;
	json_t *live;

	if (table->count == 0)
		return NULL;
	live = json_array();
	TAILQ_FOREACH (session, &table->by_use, by_use)
		json_array_append_new(
		    live, json_pack("[s, I, O*]", session->client, (json_int_t)session->msg_id, session->result));
	return json_pack("{s:o, s:o}", "live", live, "expired", json_copy(table->expired));
}

static bool
take_snapshot(struct client_sessions *table, const json_t *snapshot)
{
	const json_t *live = json_object_get(snapshot, "live");
	json_t *expired = json_object_get(snapshot, "expired");
	const json_t *session;
	size_t i;

	if (!json_is_array(live) || json_object_update(table->expired, expired) != 0)
		return false;
	json_array_foreach (live, i, session) {
		json_t *result = json_array_get(session, 2);
		struct tag tag;

		if (!decode_tag(session, &tag) || (result != NULL && !json_is_object(result)))
			return false;
		put(table, tag, result);
	}
	return true;
}

struct client_sessions *
client_sessions_restore(const struct node *node, const json_t *snapshot)
{
	struct client_sessions *table = client_sessions_new(node);

	if (snapshot == NULL || take_snapshot(table, snapshot))
		return table;
	client_sessions_free(table);
	return NULL;
}
