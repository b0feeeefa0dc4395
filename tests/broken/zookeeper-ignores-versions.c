/* A ZooKeeper server that drops the expected version of a set. So a client overwrites what it has never read. */
#include "zookeeper.h"

static void
handle(struct node *n, const struct message *m)
{
	struct zookeeper **server = node_state(n);

	json_object_del(m->body, "version");
	zookeeper_receive(*server, m);
}

static void
start(struct node *n)
{
	struct zookeeper **server = node_state(n);

	*server = zookeeper_new(n);
}

static void
stop(struct node *n)
{
	struct zookeeper **server = node_state(n);

	zookeeper_free(*server);
}

static const struct route routes[] = {ZOOKEEPER_ROUTES(handle), {NULL, NULL}};

const struct program zookeeper_ignores_versions_program = {
    .name = "zookeeper-ignores-versions",
    .summary = "sets a znode's data whatever version the client expects",
    .state_size = sizeof(struct zookeeper *),
    .start = start,
    .stop = stop,
    .routes = routes,
};
