/*
 * A ZooKeeper server: a tree of small znodes, which all nodes keep equal with Zab (zab.h).
 *
 * A client has a session, and a connection to one server. That server answers reads from its own tree, and keeps the
 * client's watches. It passes writes on to the leader, and answers them when it has applied them itself.
 * The leader ends the sessions that have fallen silent, and their ephemeral znodes go with them.
 * workloads/zookeeper/README.md has the clients' protocol.
 *
 *	s->server = zookeeper_new(n);        in start()
 *	zookeeper_receive(s->server, m);     in the handler that you give to ZOOKEEPER_ROUTES
 *	zookeeper_free(s->server);           in stop()
 *
 * Source: Hunt, Konar, Junqueira and Reed, ZooKeeper: Wait-free coordination for Internet-scale systems (USENIX ATC
 * 2010). nodes/systems/zookeeper/README.md is a tour through this folder.
 */
#ifndef ZOOKEEPER_H
#define ZOOKEEPER_H

#include "node.h"
#include "zab.h"

#define ZOOKEEPER_SESSION_EXPIRED 1000 /* the code of that error */

#define ZOOKEEPER_PATH_MAX       1024               /* bytes */
#define ZOOKEEPER_DATA_BYTES     ((size_t)32 << 10) /* of a znode's data, as JSON */
#define ZOOKEEPER_PENDING_BYTES  ((size_t)8 << 20)  /* of the writes that are not committed yet */
#define ZOOKEEPER_SESSIONS_MAX   4096               /* in the cluster */
#define ZOOKEEPER_WATCHES_MAX    1024               /* of each kind, in one session */
#define ZOOKEEPER_TIMEOUT_MIN_MS 1000               /* of a session */
#define ZOOKEEPER_TIMEOUT_MAX_MS 600000
#define ZOOKEEPER_WAIT_MAX_MS    2000

struct zookeeper; /* one server */

struct zookeeper *zookeeper_new(struct node *);
/* Call it in stop(), and only there. Does nothing with NULL. */
void zookeeper_free(struct zookeeper *);

/* Takes a message of any type in ZOOKEEPER_ROUTES: a client's request, or one of Zab's. */
void zookeeper_receive(struct zookeeper *, const struct message *);

#define ZOOKEEPER_ROUTES(handler)                                                                              \
	ZAB_ROUTES(handler), {"connect", handler}, {"create", handler}, {"delete", handler}, {"set", handler}, \
	    {"get", handler}, {"children", handler}, {"sync", handler}, {"wait", handler},                     \
	{                                                                                                      \
		"close", handler                                                                               \
	}

/* For a program's describe(): Zab's state and history, the number of sessions, the top znodes and the watches. */
json_t *zookeeper_describe(const struct zookeeper *);

#endif
