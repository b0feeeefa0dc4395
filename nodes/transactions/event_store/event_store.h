/*
 * Event sourcing on the service lin-kv: one append-only log of events for the whole cluster, and at each node a
 * projection that follows it. The projection is a JSON object, into which the program folds the events.
 *
 * A command decides from the projection, and its event is appended only if the log has not grown meanwhile. A query
 * waits until the projection has reached the end of the log. So both are linearizable. A node stores nothing itself.
 *
 * nodes/transactions/bank-events.c is an example, and names the sources. nodes/transactions/event_store/README.md is a
 * tour through this folder.
 */
#ifndef EVENT_STORE_H
#define EVENT_STORE_H

#include "node.h"

#define EVENT_STORE_WAITING_MAX 256  /* commands and queries that wait at a node; further ones get error 11 */
#define EVENT_STORE_RETRY_MS    3000 /* a command that loses a race when it is older gets error 30 */

struct event_store_options {
	int64_t poll_ms;        /* how long an idle projection waits before it asks for newer events; above 0 */
	int64_t snapshot_every; /* versions from one snapshot to the next; 0: none */
};

/* The program's functions borrow their arguments, keep no part of the projection, and depend on nothing else. */

/* Changes a projection by an event. */
typedef void event_apply_fn(json_t *projection, json_t *event);
/*
 * Decides a command, and returns the body of its reply. Unless it refuses, it sets *event to a new event. It changes
 * nothing, and is called again if another node appends first.
 */
typedef json_t *event_command_fn(json_t *projection, json_t *command, json_t **event);
/* Returns the body of the reply to a query. */
typedef json_t *event_query_fn(json_t *projection);

struct event_store; /* one node's client of the log, with its projection */

/* For start(): begins the rebuild. Steals `initial`, the projection of an empty log, and copies the options. */
struct event_store *event_store_new(
    struct node *, json_t *initial, event_apply_fn *, const struct event_store_options *);
/* For stop(). Clients that still wait are left unanswered. NULL is ignored. */
void event_store_free(struct event_store *);

/*
 * Each answers the client's message later. A command (stolen) takes effect at most once. While the service is silent
 * the client gets error 0 at its deadline, and an append that was under way may still happen.
 */
void event_store_command(struct event_store *, const struct message *, event_command_fn *, json_t *command);
void event_store_query(struct event_store *, const struct message *, event_query_fn *);

/* Returns the projection as it is (borrowed), which may lag behind the log; or NULL until it is rebuilt. */
json_t *event_store_projection(const struct event_store *);

/* For describe(): the projection, its version, and what the node waits for. */
json_t *event_store_describe(const struct event_store *);

#endif
