/*
 * A coordination service after ZooKeeper: a tree of small znodes, with sessions, ephemeral and sequential znodes, and
 * watches. zookeeper.h is the server, and zab.h the protocol that keeps the servers equal.
 *
 * Promises: writes are linearizable. Reads are answered by one node and may be stale, unless a sync comes before them.
 * But a session never goes back, and a watch fires before its client sees the change. An ephemeral znode lasts as long
 * as its session. A node serves while it is part of a connected majority, if the other nodes are down or cut off
 * completely.
 *
 * Assumes: with --data-dir, that disks keep what they have synced. Without it, no node is started again.
 *
 * Differences from the paper: clients send one request at a time, and get events with replies. There is no `exists`.
 * nodes/systems/zookeeper/README.md has the others.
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

static const struct route routes[] = {ZOOKEEPER_ROUTES(handle), {NULL, NULL}};

static const struct node_about about = {
    .workload = "zookeeper",
    .faults = NODE_ALL_FAULTS,
    .core = "majority,clean",
    .survives = "majority,clean,survivors",
    .reach = {.nodes = 9,
	.latency_ms = 250,
	.random_ms = 150,
	.because = "its time-outs are fixed, and nodes without a leader keep writing to all others"},

    .title = "ZooKeeper",
    .topic = "Whole systems",
    .order = 1445,
    .algorithm =
	"[ZooKeeper](zookeeper/README.md): znodes, sessions and watches, on the atomic broadcast [Zab](zab/README.md)",
    .source = "Hunt et al. 2010; Junqueira, Reed and Serafini 2011",
    .promise = "writes are linearizable; a session never goes back; a watch fires before its client sees the change",
    .available =
	"in a connected majority, if the other nodes are down or cut off completely; an election takes about 2 s",
    .without_disk = "the node must not be restarted, because it would forget its vote and its log",
    .state_limit = "32 MiB for the tree. While 8 MiB of writes are not committed yet, further ones get error 11",
    .play = "--node-count 3",
    .breaks = {{.assumes = "that a read without a sync may be stale",
	.flags = "--rate 100 --concurrency 4n --time-limit 10 --latency 50 --latency-dist exponential "
		 "--consistency-models linearizable",
	.finding = "zookeeper/stale-read"}},
};

const struct program zookeeper_program = {
    .name = "zookeeper",
    .summary = "znodes, sessions and watches on Zab: linearizable writes, and fast reads that never go back",
    .state_size = sizeof(struct state),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = &about,
};
