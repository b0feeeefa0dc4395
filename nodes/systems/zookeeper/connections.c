/* A server's connections, with their watches and events (section 4.4). None of this is replicated. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "zookeeper_internal.h"

struct zk_connection *
zk_open(struct zookeeper *server, struct request *client, const struct zk_operation *connect)
{
	struct zk_connection *c = memory_alloc(sizeof(*c));
	json_t *watch;
	size_t i;

	*c = (struct zk_connection){
	    .server = server,
	    .session = connect->session,
	    .watches = {json_object(), json_object()},
	    .events = json_array(),
	    .client = client,
	    .asked_ms = node_now_ms(server->node),
	    .timeout = connect->timeout,
	    .seen_zxid = connect->zxid,
	};
	json_array_foreach (connect->watches, i, watch) {
		bool is_data = strcmp(json_string_value(json_array_get(watch, 0)), zk_watch_kinds[ZK_WATCH_DATA]) == 0;

		json_object_set_new(c->watches[is_data ? ZK_WATCH_DATA : ZK_WATCH_CHILDREN],
		    json_string_value(json_array_get(watch, 1)), json_true());
	}
	TAILQ_INSERT_TAIL(&server->connections, c, entry);
	server->connection_count++;
	return c;
}

void
zk_disconnect(struct zk_connection *c, const char *why)
{
	struct zookeeper *server = c->server;

	if (c->client != NULL && why != NULL)
		request_error(c->client, ERROR_TIMEOUT, "%s", why);
	node_cancel(server->node, c->timer);
	TAILQ_REMOVE(&server->connections, c, entry);
	server->connection_count--;
	for (int kind = 0; kind < ZK_WATCH_KINDS; kind++)
		json_decref(c->watches[kind]);
	json_decref(c->events);
	free(c);
}

struct zk_connection *
zk_find_connection(struct zookeeper *server, int64_t session)
{
	struct zk_connection *c;

	TAILQ_FOREACH (c, &server->connections, entry)
		if (c->id != 0 && c->session == session)
			return c;
	return NULL;
}

void
zk_reply(struct zk_connection *c, json_t *body)
{
	assert(c->client != NULL);
	json_object_set_new(body, "zxid", json_integer(c->server->zxid));
	json_object_set_new(body, "events", c->events);
	c->events = json_array();
	request_reply(c->client, body);
	node_cancel(c->server->node, c->timer);
	c->client = NULL;
	c->ticket = 0;
	c->timer = 0;
}

/* ---- watches ------------------------------------------------------------------- */

bool
zk_watch(struct zk_connection *c, enum zk_watch_kind kind, const char *path)
{
	if (json_object_size(c->watches[kind]) >= ZOOKEEPER_WATCHES_MAX &&
	    json_object_get(c->watches[kind], path) == NULL)
		return false;
	json_object_set_new(c->watches[kind], path, json_true());
	return true;
}

/* A watch fires once. */
static void
fire(struct zk_connection *c, enum zk_watch_kind kind, const char *path)
{
	if (json_object_get(c->watches[kind], path) == NULL)
		return;
	json_array_append_new(c->events, json_pack("[s, s]", zk_watch_kinds[kind], path));
	json_object_del(c->watches[kind], path);
}

/* A connection that is not established yet may have seen this change at another server. */
void
zk_trigger(struct zookeeper *server, enum zk_watch_kind kind, const char *path)
{
	struct zk_connection *c;

	TAILQ_FOREACH (c, &server->connections, entry)
		if (c->id != 0)
			fire(c, kind, path);
}

void
zk_trigger_missed(struct zk_connection *c)
{
	const char *path;
	json_t *value;
	void *next;

	for (enum zk_watch_kind kind = 0; kind < ZK_WATCH_KINDS; kind++)
		json_object_foreach_safe (c->watches[kind], next, path, value) {
			const struct zk_znode *znode = zk_find(c->server->tree, path);

			if (znode == NULL || znode->changed[kind] > c->seen_zxid)
				fire(c, kind, path);
		}
}
