/* A server as a whole: its beginning and end, its timer, and what Zab calls. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "shapes.h"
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
tick(struct node *, void *arg)
{
	struct zookeeper *server = arg;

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

static json_t *
describe_transaction(json_t *transaction)
{
	const char *type = "?", *path = NULL;
	json_auto_t *text = NULL;

	json_unpack(transaction, "{s:s, s?s}", "type", &type, "path", &path);
	text = path != NULL ? json_sprintf("%s %s", type, path) : json_string(type);
	return shape_brief(text);
}

/* Returns the watched paths. A watch on the children of a znode says so. */
static json_t *
describe_watches(const struct zookeeper *server)
{
	json_t *watches = json_array(), *value;
	const struct zk_connection *c;
	const char *path;

	TAILQ_FOREACH (c, &server->connections, entry) {
		json_object_foreach (c->watches[ZK_WATCH_DATA], path, value)
			json_array_append_new(watches, json_string(path));
		json_object_foreach (c->watches[ZK_WATCH_CHILDREN], path, value)
			json_array_append_new(watches, json_sprintf("children of %s", path));
	}
	return watches;
}

/* Shows the data of the znodes at the top of the tree, and how many znodes are below each of them. */
static void
describe_znodes(const struct zookeeper *server, json_t *described)
{
	json_auto_t *all = zk_describe_tree(server->tree), *top = json_object(), *below = json_object();
	const char *path;
	json_t *data;

	json_object_foreach (all, path, data) {
		json_auto_t *first = json_stringn(path, 1 + strcspn(path + 1, "/"));
		const char *name = json_string_value(first);

		if (strcmp(name, path) == 0)
			json_object_set(top, name, data);
		else
			json_object_set_new(
			    below, name, json_integer(json_integer_value(json_object_get(below, name)) + 1));
	}
	shape_add_values(described, "znodes", top);
	/* Those below the top count as omitted, too. */
	shape_add_some(described, "znodes", json_incref(json_object_get(described, "znodes")), json_object_size(all));
	shape_add_values(described, "znodes_below", below);
}

json_t *
zookeeper_describe(const struct zookeeper *server)
{
	json_auto_t *watches = describe_watches(server);
	json_t *described = zab_describe(server->zab);
	int sessions = 0;

	for (struct zk_session *session = NULL; (session = zk_next_session(server->tree, session)) != NULL;)
		sessions++;
	json_object_set_new(described, "sessions", json_integer(sessions));
	json_object_set_new(described, "history", zab_describe_history(server->zab, describe_transaction));
	describe_znodes(server, described);
	return shape_add_set(described, "watches", watches);
}
