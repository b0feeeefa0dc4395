/*
 * Zab, ZooKeeper's atomic broadcast. It replicates the results of requests, where Raft and Paxos replicate the requests
 * themselves. The leader works out what a request changes, and broadcasts that as a transaction. It does so while
 * earlier transactions are still under way. So each transaction makes sense only after exactly those that its leader
 * had. Zab keeps this primary order through every change of the leader.
 *
 *	s->zab = zab_new(n, &program);      in start()
 *	zab_receive(s->zab, m);             in the handler that you give to ZAB_ROUTES
 *	zab_submit(s->zab, request);        at any node that is serving
 *	zab_free(s->zab);                   in stop()
 *
 * A node serves while it is part of a majority that follows one leader. With --data-dir any node may be killed and
 * started again, and the program has nothing to store itself. Without it, no node may be started again.
 *
 * Source: Junqueira, Reed and Serafini, Zab: High-performance broadcast for primary-backup systems (DSN 2011), as the
 * ZooKeeper project has specified it in TLA+. nodes/systems/zab/README.md is a tour through this folder.
 */
#ifndef ZAB_H
#define ZAB_H

#include "node.h"

/* A transaction's id, its zxid, is its leader's epoch times this, plus a counter from 1. So 3000017 is easy to read. */
#define ZAB_EPOCH_SIZE 1000000

struct zab; /* one node's part in the cluster */

enum zab_service { ZAB_NOT_SERVING, ZAB_SERVING_AS_FOLLOWER, ZAB_SERVING_AS_LEADER };

/* All JSON arguments are borrowed. None of these functions may call one of Zab's. */
struct zab_program {
	void *arg; /* the first argument of each */

	/*
	 * At the leader: returns the transaction for a request (a new reference), or NULL if it needs none. It must
	 * take all earlier transactions into account, also those that are not delivered yet.
	 */
	json_t *(*prepare)(void *arg, int64_t zxid, json_t *request);
	/* At every node, in the same order: applies a committed transaction. After a restart they come again. */
	void (*deliver)(void *arg, int64_t zxid, json_t *transaction);
	/* Returns the state after the delivered transactions (a new reference). Later ones must not change it. */
	json_t *(*snapshot)(void *arg);
	/* Replaces the state of a node that is not serving. Returns false, and changes nothing, if it is malformed. */
	bool (*restore)(void *arg, json_t *snapshot);
	/* The node begins or stops to serve. When a leader begins, it has delivered all transactions that it has. */
	void (*on_service)(void *arg, enum zab_service);
};

/*
 * Copies the program. May call restore() and deliver(), with what is in --data-dir, and in a cluster of one node
 * on_service(). One message must hold a snapshot, 512 transactions, and all those that are not committed yet.
 */
struct zab *zab_new(struct node *, const struct zab_program *);
/* Calls none of the program's functions. Does nothing with NULL. */
void zab_free(struct zab *);

/*
 * Passes a request (stolen) to the leader. The node must be serving. The leader prepares a node's requests once each,
 * and in their order. If the node stops serving, the fate of the last ones is unknown. At the leader, prepare() is
 * called before this returns, and in a cluster of one node deliver() is, too.
 */
void zab_submit(struct zab *, json_t *request);

/* Takes a message of any type in ZAB_ROUTES. Ignores one that is malformed. A client's gets error 10. */
void zab_receive(struct zab *, const struct message *);

#define ZAB_ROUTES(handler)                                                                                   \
	{"propose", handler}, {"ack", handler}, {"commit", handler}, {"ping", handler}, {"request", handler}, \
	    {"looking", handler}, {"leading", handler}, {"follower_info", handler}, {"new_epoch", handler},   \
	    {"ack_epoch", handler},                                                                           \
	{                                                                                                     \
		"new_leader", handler                                                                         \
	}

/* Returns a new object with the node's role, its epochs and the ends of its history, for a program's describe(). */
json_t *zab_describe(const struct zab *);
/* Returns the last transactions as a new object, with a log for each epoch. text_of() returns a new string. */
json_t *zab_describe_history(const struct zab *, json_t *(*text_of)(json_t *transaction));

#endif
