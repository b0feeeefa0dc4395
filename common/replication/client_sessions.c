/*
 * A client's tag is [session, msg_id, fingerprint]. A snapshot has "clients", an array of such tags, and
 * "expired_up_to". A tag there is followed by its result, if that is known. The oldest result comes first, so a
 * restored table drops the same results as the original.
 */
#include "client_sessions.h"

#include <sys/param.h>
#include <sys/queue.h>

#include <inttypes.h>

#include "client_sessions_internal.h"
#include "encode.h"
#include "fingerprint.h"
#include "map.h"
#include "ordinal.h"

struct client_session {
	int64_t id;
	int64_t msg_id;      /* of its last request; no request up to this one is performed any more */
	int64_t fingerprint; /* of that request */
	json_t *result;      /* owned; NULL: it is not known */
	size_t bytes;        /* of the result */
	MAP_LINK(client_session);
	TAILQ_ENTRY(client_session) by_result;
};

MAP_BY_NUMBER(session_map, client_session, id);
TAILQ_HEAD(session_list, client_session);

struct client_sessions {
	struct session_map map;
	struct session_list by_result; /* those that have a result, the oldest first */
	size_t count, count_max;
	size_t bytes, bytes_max;
	int64_t expired_up_to; /* all sessions in the map have higher identifiers */
	struct relay_sessions *relays;
	struct named_sessions *named;
};

/* ---- tags ------------------------------------------------------------------- */

struct tag {
	int64_t session, msg_id, fingerprint;
};

/* The result may be NULL. */
static json_t *
encode_tag(struct tag tag, json_t *result)
{
	return json_pack(
	    "[I, I, I, O*]", (json_int_t)tag.session, (json_int_t)tag.msg_id, (json_int_t)tag.fingerprint, result);
}

static bool
decode_tag(const json_t *json, struct tag *tag)
{
	*tag = (struct tag){
	    .session = json_integer_value(json_array_get(json, 0)),
	    .msg_id = json_integer_value(json_array_get(json, 1)),
	    .fingerprint = json_integer_value(json_array_get(json, 2)),
	};
	return tag->session > 0 && tag->fingerprint > 0;
}

json_t *
client_sessions_tag(const struct message *m)
{
	if (m->session == 0 || m->msg_id == -1)
		return NULL;
	return encode_tag(
	    (struct tag){.session = m->session, .msg_id = m->msg_id, .fingerprint = fingerprint(m->body)}, NULL);
}

/* ---- the sessions of clients ------------------------------------------------ */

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

/* A result that is too large for the table must not displace the others. */
static void
keep_result(struct client_sessions *table, struct client_session *session, json_t *result)
{
	session->bytes = encode_length(result);
	if (session->bytes > table->bytes_max)
		return;
	while (!TAILQ_EMPTY(&table->by_result) && table->bytes + session->bytes > table->bytes_max)
		drop_result(table, TAILQ_FIRST(&table->by_result));
	session->result = json_incref(result);
	table->bytes += session->bytes;
	TAILQ_INSERT_TAIL(&table->by_result, session, by_result);
}

static void
expire_lowest(struct client_sessions *table)
{
	struct client_session *session = RB_MIN(session_map, &table->map);

	table->expired_up_to = session->id;
	drop_result(table, session);
	session_map_remove(&table->map, session);
	table->count--;
}

/* Makes this request the last one of its session. The result may be NULL. */
static void
put(struct client_sessions *table, struct tag tag, json_t *result)
{
	struct client_session *session = session_map_get(&table->map, tag.session);

	if (session == NULL) {
		session = session_map_add(&table->map, tag.session);
		table->count++;
	}
	drop_result(table, session);
	session->msg_id = tag.msg_id;
	session->fingerprint = tag.fingerprint;
	if (result != NULL)
		keep_result(table, session, result);
	if (table->count > table->count_max)
		expire_lowest(table);
}

static json_t *
recall(const struct client_sessions *table, struct tag tag)
{
	const struct client_session *session = session_map_get(&table->map, tag.session);

	if (tag.session <= table->expired_up_to)
		return node_error_body(ERROR_TIMEOUT,
		    "all sessions up to %" PRId64 " have expired: this request may have been performed",
		    table->expired_up_to);
	if (session == NULL || tag.msg_id > session->msg_id)
		return NULL;
	if (tag.msg_id == session->msg_id && tag.fingerprint != session->fingerprint)
		return node_error_body(ERROR_MALFORMED_REQUEST,
		    "session %" PRId64 " has used msg_id %" PRId64 " for another request", tag.session, tag.msg_id);
	if (tag.msg_id == session->msg_id && session->result != NULL)
		return json_incref(session->result);
	return node_error_body(ERROR_TIMEOUT,
	    "session %" PRId64 " is at msg_id %" PRId64 ": this request may have been performed", tag.session,
	    session->msg_id);
}

/* ---- tags of all kinds ------------------------------------------------------ */

json_t *
client_sessions_recall(struct client_sessions *table, const json_t *json)
{
	struct tag tag;

	if (json_is_object(json))
		return relay_sessions_recall(table->relays, json);
	if (client_sessions_is_named(json))
		return named_sessions_recall(table->named, json);
	return decode_tag(json, &tag) ? recall(table, tag) : NULL;
}

void
client_sessions_record(struct client_sessions *table, const json_t *json, json_t *result)
{
	struct tag tag;

	if (json == NULL || ordinal(result, "code") == ERROR_TEMPORARILY_UNAVAILABLE)
		return;
	if (json_is_object(json))
		relay_sessions_record(table->relays, json, result);
	else if (client_sessions_is_named(json))
		named_sessions_record(table->named, json);
	else if (decode_tag(json, &tag))
		put(table, tag, result);
}

/* ---- the table as a whole --------------------------------------------------- */

struct client_sessions *
client_sessions_new(const struct node *node)
{
	struct client_sessions *table = memory_zero(sizeof(*table));

	TAILQ_INIT(&table->by_result);
	table->count_max = node_limit(node, "client sessions", CLIENT_SESSIONS_MAX, 2);
	table->bytes_max = node_limit(node, "client session bytes", CLIENT_SESSIONS_RESULT_BYTES, 256);
	table->relays = relay_sessions_new(node);
	table->named = named_sessions_new(table->count_max);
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
	relay_sessions_free(table->relays);
	named_sessions_free(table->named);
	free(table);
}

static json_t *
encode_session(const struct client_session *session)
{
	return encode_tag(
	    (struct tag){.session = session->id, .msg_id = session->msg_id, .fingerprint = session->fingerprint},
	    session->result);
}

static json_t *
encode_clients(const struct client_sessions *table)
{
	struct session_map map = table->map; /* the macros take no const tree */
	struct client_session *session;
	json_t *clients = json_array();

	MAP_FOREACH (session, session_map, &map)
		if (session->result == NULL)
			json_array_append_new(clients, encode_session(session));
	TAILQ_FOREACH (session, &table->by_result, by_result)
		json_array_append_new(clients, encode_session(session));
	return clients;
}

json_t *
client_sessions_snapshot(const struct client_sessions *table)
{
	json_auto_t *snapshot = json_object();

	if (table->count > 0)
		json_object_set_new(snapshot, "clients", encode_clients(table));
	if (table->expired_up_to > 0)
		json_object_set_new(snapshot, "expired_up_to", json_integer(table->expired_up_to));
	relay_sessions_snapshot(table->relays, snapshot);
	named_sessions_snapshot(table->named, snapshot);
	return json_object_size(snapshot) > 0 ? json_incref(snapshot) : NULL;
}

static bool
restore_clients(struct client_sessions *table, const json_t *snapshot)
{
	const json_t *clients = json_object_get(snapshot, "clients");
	const int64_t expired_up_to = MAX(json_integer_value(json_object_get(snapshot, "expired_up_to")), 0);
	const json_t *session;
	size_t i;

	table->expired_up_to = expired_up_to;
	json_array_foreach (clients, i, session) {
		json_t *result = json_array_get(session, 3);
		struct tag tag;

		if (!decode_tag(session, &tag) || tag.session <= expired_up_to ||
		    (result != NULL && !json_is_object(result)))
			return false;
		if (tag.session > table->expired_up_to) /* a table with a lower limit is full before the end */
			put(table, tag, result);
	}
	return clients == NULL || json_is_array(clients);
}

struct client_sessions *
client_sessions_restore(const struct node *node, const json_t *snapshot)
{
	struct client_sessions *table = client_sessions_new(node);

	if (snapshot == NULL ||
	    (json_is_object(snapshot) && restore_clients(table, snapshot) &&
		relay_sessions_restore(table->relays, snapshot) && named_sessions_restore(table->named, snapshot)))
		return table;
	client_sessions_free(table);
	return NULL;
}
