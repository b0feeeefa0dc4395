/*
 * A coordination service modelled on ZooKeeper: a tree of small znodes, with sessions, ephemeral and sequential
 * znodes, and watches. zookeeper.h is the server, and zab.h the protocol that keeps the servers in sync.
 *
 * Promises: writes are linearizable. Reads are answered by one node and may be stale, unless a sync comes before
 * them. But a session never sees an older state than it has seen before, and a watch fires before its client sees the
 * change. An ephemeral znode lasts as long as its session. A node serves while it is part of a connected majority, if
 * the other nodes are down or cut off completely.
 *
 * Assumes: with --data-dir, disks keep what they have synced. Without it, no node is restarted.
 *
 * Differences from the paper: clients send one request at a time, and get events with replies. There is no `exists`.
 * nodes/systems/zookeeper/README.md lists the other differences.
 *
 * Source: Hunt, Konar, Junqueira and Reed, ZooKeeper: Wait-free coordination for Internet-scale systems (USENIX ATC
 * 2010).
 */
#include "zookeeper.h"

struct state {
	struct zookeeper *server;
};

static struct zookeeper *
server_of(struct node *n)
{
	struct state *s = node_state(n);

	return s->server;
}

static void
handle(struct node *n, const struct message *m)
{
	zookeeper_receive(server_of(n), m);
}

static void
start(struct node *n)
{
	struct state *s = node_state(n);

	s->server = zookeeper_new(n);
}

static void
stop(struct node *n)
{
	zookeeper_free(server_of(n));
}

static json_t *
describe(struct node *n)
{
	return zookeeper_describe(server_of(n));
}

static const struct route routes[] = {ZOOKEEPER_ROUTES(handle), {}};

const struct program zookeeper_program = {
    .name = "zookeeper",
    .summary = "znodes, sessions and watches on Zab: linearizable writes, and fast reads that never go back",
    .state_size = sizeof(struct state),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("zookeeper"),
};
