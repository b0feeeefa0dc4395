/*
 * A queue of the clients that are waiting at a node for a lock. Each has sent an
 * "acquire" request, with a time to live in "ttl" (workloads/lock/README.md).
 *
 * A client waits for at most LOCK_PATIENCE_MS, and for no longer than its time to
 * live, since the lock would be of no use to it then. After that it gets error 11.
 *
 *	lock_queue_init(&s->waiting);				in start()
 *	lock_queue_add(n, &s->waiting, m);			in the handler of "acquire"
 *	client = lock_queue_next(&s->waiting);			when the lock is free; then, unless that is NULL:
 *	request_reply(lock_queue_take(&s->waiting, client), ...);
 *	lock_queue_free(&s->waiting);				in stop()
 */
#ifndef LOCK_QUEUE_H
#define LOCK_QUEUE_H

#include <sys/queue.h>

#include "node.h"

#define LOCK_PATIENCE_MS 3000
#define LOCK_TTL_MAX_MS  ((int64_t)1 << 40) /* 34 years; clients that ask for more get error 12 */

/* A waiting client. You may read all members but the first. */
struct lock_client {
	TAILQ_ENTRY(lock_client) entry;
	struct request *request;
	int64_t ttl_ms;   /* how long it wants the lock */
	int64_t read_ms;  /* when the node read the request, by node_now_ms() */
	int64_t until_ms; /* when the client gives up */
};

/* Part of a node's state. */
TAILQ_HEAD(lock_queue, lock_client);

/* Makes the queue empty. Call it before any other function. */
void lock_queue_init(struct lock_queue *);
/* Frees the clients that are still waiting, and leaves them unanswered. Does nothing with NULL. */
void lock_queue_free(struct lock_queue *);

/* Queues the sender of an "acquire". If the request is malformed, replies with an error and returns false. */
bool lock_queue_add(struct node *, struct lock_queue *, const struct message *);
/*
 * Removes the clients that have given up. Returns the client that should have the lock next, which stays in the queue,
 * or NULL if nobody is waiting. It chooses the client that can wait longest, because in a long queue the oldest client
 * would always get the lock just when it gives up.
 */
struct lock_client *lock_queue_next(struct lock_queue *);
/* Removes and frees a client. Returns its request, which you must answer. */
struct request *lock_queue_take(struct lock_queue *, struct lock_client *);

/* Returns how many clients are in the queue. */
int lock_queue_length(const struct lock_queue *);

#endif
