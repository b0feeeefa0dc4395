/* A server as a whole: its beginning and end, its timer, and what Zab calls. */
#include <stdlib.h>

#include "memory.h"
#include "zookeeper_internal.h"

static json_t *
snapshot(void *arg)
{
	struct zookeeper *server = arg;

	return zk_snapshot(server->node, server->tree);
}

static bool
restore(void *arg, json_t *json)
{
	struct zookeeper *server = arg;
	struct zk_tree *tree = zk_restore(server->node, json);

	if (tree == NULL)
		return false;
	zk_tree_free(server->tree);
	server->tree = tree;
	return true;
}

/* A server without a leader may fall behind without limit, so it sends its clients away. */
static void
on_service(void *arg, enum zab_service service)
{
	struct zookeeper *server = arg;
	struct zk_connection *c, *next;

	server->service = service;
	zk_tree_free(server->future);
	server->future = NULL;
	if (service == ZAB_SERVING_AS_LEADER)
		zk_begin_leading(server);
	TAILQ_FOREACH_SAFE (c, &server->connections, entry, next)
		if (c->id != 0 || c->ticket != 0)
			zk_disconnect(c, "this server has lost its leader");
}

static void
tick(struct node *n, void *arg)
{
	struct zookeeper *server = arg;

	(void)n;
	zk_send_connects(server);
	zk_send_touches(server);
	if (server->service == ZAB_SERVING_AS_LEADER)
		zk_expire_sessions(server);
}

struct zookeeper *
zookeeper_new(struct node *n)
{
	struct zookeeper *server = memory_zero(sizeof(*server));
	const struct zab_program program = {
	    .arg = server,
	    .prepare = zk_prepare,
	    .deliver = zk_deliver,
	    .snapshot = snapshot,
	    .restore = restore,
	    .on_service = on_service,
	};

	server->node = n;
	server->tree = zk_tree_new();
	TAILQ_INIT(&server->connections);
	server->zab = zab_new(n, &program);
	node_every(n, ZK_TICK_MS, tick, server, NULL);
	return server;
}

void
zookeeper_free(struct zookeeper *server)
{
	struct zk_connection *c, *next;

	if (server == NULL)
		return;
	TAILQ_FOREACH_SAFE (c, &server->connections, entry, next)
		zk_disconnect(c, NULL);
	zab_free(server->zab);
	zk_tree_free(server->future);
	zk_tree_free(server->tree);
	free(server);
}

void
zookeeper_receive(struct zookeeper *server, const struct message *m)
{
	struct zk_operation op = {.type = zk_client_type(m->type)};
	enum zab_service before = server->service;

	if (op.type == ZK_TYPES)
		zab_receive(server->zab, m);
	else if (zk_unpack(server->node, m, &op))
		zk_serve(server, m, &op);
	if (server->service != before)
		zk_send_connects(server);
}

json_t *
zookeeper_describe(const struct zookeeper *server)
{
	json_t *described = zab_describe(server->zab), *sessions = json_array(), *connections = json_array();
	const struct zk_connection *c;

	for (struct zk_session *session = NULL; (session = zk_next_session(server->tree, session)) != NULL;)
		json_array_append_new(sessions, json_integer(session->id));
	TAILQ_FOREACH (c, &server->connections, entry)
		json_array_append_new(connections,
		    json_pack("{s:I, s:o, s:o}", "session", (json_int_t)c->session, "data",
			json_copy(c->watches[ZK_WATCH_DATA]), "children", json_copy(c->watches[ZK_WATCH_CHILDREN])));
	json_object_set_new(described, "sessions", sessions);
	json_object_set_new(described, "connections", connections);
	json_object_set_new(described, "znodes", zk_describe_tree(server->tree));
	return described;
}
