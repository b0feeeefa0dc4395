/*
 * The session of a node that relays requests, at that node and in a table. It has many requests in flight, so each one
 * also names the oldest request that the node still waits for (Ongaro's thesis, §6.3). A table forgets the results
 * below that number, and refuses late copies of those requests.
 *
 * A tag is {"node", "incarnation", "number", "oldest"}. A node's numbers must keep growing although it may restart
 * without a disk, so they begin at its wall clock. If that clock was set back, a table refuses a request and names the
 * number to continue from. The incarnation keeps a number that is used twice from getting the wrong result.
 *
 * A snapshot has "relayed", an array of such tags, each with its "result".
 */
#include <sys/param.h>

#include "client_sessions_internal.h"
#include "map.h"
#include "ordinal.h"

constexpr int NUMBERS_PER_MS = 1000; /* a node relays fewer requests than this */

#define CONTINUE_KEY "continue_from"

struct relayed {
	int64_t number;
	int64_t incarnation; /* in a table */
	json_t *result;      /* in a table; owned */
	MAP_LINK(relayed);
};

MAP_BY_NUMBER(relayed_map, relayed, number);

static void
free_result(struct relayed *request)
{
	json_decref(request->result);
}

struct tag {
	int64_t node, incarnation, number, oldest;
};

static bool
decode_tag(const json_t *json, struct tag *tag)
{
	*tag = (struct tag){
	    .node = ordinal(json, "node"),
	    .incarnation = ordinal(json, "incarnation"),
	    .number = ordinal(json, "number"),
	    .oldest = ordinal(json, "oldest"),
	};
	return tag->node != -1 && tag->incarnation != -1 && tag->oldest != -1 && tag->oldest <= tag->number;
}

/* ---- at the node that relays ------------------------------------------------ */

struct client_relay {
	struct node *node;
	int64_t incarnation; /* 0: it has relayed nothing yet */
	int64_t next;
	struct relayed_map in_flight;
};

struct client_relay *
client_relay_new(struct node *node)
{
	struct client_relay *relay = memory_alloc(sizeof(*relay));

	*relay = (struct client_relay){.node = node, .next = MAX(node_wall_ms(node), 0) * NUMBERS_PER_MS};
	return relay;
}

void
client_relay_free(struct client_relay *relay)
{
	if (relay != NULL)
		relayed_map_clear(&relay->in_flight, free_result);
	free(relay);
}

json_t *
client_relay_begin(struct client_relay *relay)
{
	const int64_t number = relay->next++;

	if (relay->incarnation == 0)
		relay->incarnation = 1 + (int64_t)node_random(relay->node, (uint64_t)1 << 48);
	relayed_map_add(&relay->in_flight, number);

	const struct relayed *oldest = RB_MIN(relayed_map, &relay->in_flight);

	return json_pack("{s:i, s:I, s:I, s:I}", "node", node_index(relay->node), "incarnation",
	    (json_int_t)relay->incarnation, "number", (json_int_t)number, "oldest", (json_int_t)oldest->number);
}

void
client_relay_end(struct client_relay *relay, const json_t *tag, json_t *reply)
{
	struct relayed *request = relayed_map_get(&relay->in_flight, ordinal(tag, "number"));

	if (request == NULL)
		return;
	relayed_map_remove(&relay->in_flight, request);
	relay->next = MAX(relay->next, ordinal(reply, CONTINUE_KEY));
	json_object_del(reply, CONTINUE_KEY);
}

/* ---- in a table ------------------------------------------------------------- */

struct relay_session {
	int64_t node;
	int64_t oldest; /* no request below this number is performed any more */
	struct relayed_map results;
	size_t count;
	MAP_LINK(relay_session);
};

MAP_BY_NUMBER(relay_map, relay_session, node);

struct relay_sessions {
	const struct node *node;
	struct relay_map map;
	size_t count_max; /* of one session's results */
};

struct relay_sessions *
relay_sessions_new(const struct node *node)
{
	struct relay_sessions *table = memory_alloc(sizeof(*table));

	*table = (struct relay_sessions){
	    .node = node, .count_max = node_limit(node, "relayed results", CLIENT_SESSIONS_RELAYED_MAX, 8)};
	return table;
}

static void
free_results(struct relay_session *session)
{
	relayed_map_clear(&session->results, free_result);
}

void
relay_sessions_free(struct relay_sessions *table)
{
	relay_map_clear(&table->map, free_results);
	free(table);
}

static json_t *
refusal(struct relay_session *session)
{
	const struct relayed *newest = RB_MAX(relayed_map, &session->results);
	json_t *body = node_error_body(ERROR_TIMEOUT, "this relayed request is old: it may have been performed");

	json_object_set_new(body, CONTINUE_KEY, json_integer(newest != NULL ? newest->number + 1 : session->oldest));
	return body;
}

json_t *
relay_sessions_recall(struct relay_sessions *table, const json_t *json)
{
	struct relay_session *session;
	const struct relayed *request;
	struct tag tag;

	if (!decode_tag(json, &tag) || (session = relay_map_get(&table->map, tag.node)) == NULL)
		return NULL;
	request = relayed_map_get(&session->results, tag.number);
	if (request != NULL && request->incarnation == tag.incarnation)
		return json_incref(request->result);
	return request != NULL || tag.number < session->oldest ? refusal(session) : NULL;
}

/* Forgets the results that the node no longer waits for, and those for which there is no room. */
static void
forget_old(const struct relay_sessions *table, struct relay_session *session)
{
	struct relayed *first;

	while ((first = RB_MIN(relayed_map, &session->results)) != NULL &&
	       (first->number < session->oldest || session->count > table->count_max)) {
		session->oldest = MAX(session->oldest, first->number + 1);
		free_result(first);
		relayed_map_remove(&session->results, first);
		session->count--;
	}
}

/* Returns false if there is no such node, or the table has that number already. */
static bool
put(struct relay_sessions *table, struct tag tag, json_t *result)
{
	struct relay_session *session = relay_map_get(&table->map, tag.node);
	struct relayed *request;

	if (tag.node < 0 || tag.node >= node_count(table->node))
		return false;
	if (session == NULL)
		session = relay_map_add(&table->map, tag.node);
	if (relayed_map_get(&session->results, tag.number) != NULL)
		return false;
	request = relayed_map_add(&session->results, tag.number);
	request->incarnation = tag.incarnation;
	request->result = json_incref(result);
	session->count++;
	session->oldest = MAX(session->oldest, tag.oldest);
	forget_old(table, session);
	return true;
}

void
relay_sessions_record(struct relay_sessions *table, const json_t *json, json_t *result)
{
	struct tag tag;

	if (decode_tag(json, &tag))
		put(table, tag, result);
}

/* A session always has a result, so each row of a snapshot is one result with the tag that puts it back. */
void
relay_sessions_snapshot(struct relay_sessions *table, json_t *snapshot)
{
	json_auto_t *rows = json_array();
	struct relay_session *session;
	struct relayed *request;

	MAP_FOREACH (session, relay_map, &table->map)
		MAP_FOREACH (request, relayed_map, &session->results)
			json_array_append_new(rows,
			    json_pack("{s:I, s:I, s:I, s:I, s:O}", "node", (json_int_t)session->node, "incarnation",
				(json_int_t)request->incarnation, "number", (json_int_t)request->number, "oldest",
				(json_int_t)session->oldest, "result", request->result));
	if (json_array_size(rows) > 0)
		json_object_set(snapshot, "relayed", rows);
}

bool
relay_sessions_restore(struct relay_sessions *table, const json_t *snapshot)
{
	const json_t *rows = json_object_get(snapshot, "relayed");
	const json_t *row;
	size_t i;

	json_array_foreach (rows, i, row) {
		json_t *result = json_object_get(row, "result");
		struct tag tag;

		if (!decode_tag(row, &tag) || !json_is_object(result) || !put(table, tag, result))
			return false;
	}
	return rows == NULL || json_is_array(rows);
}
