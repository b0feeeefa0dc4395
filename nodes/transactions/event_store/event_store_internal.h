/*
 * What the modules of the event store offer each other. Programs include event_store.h instead.
 *
 * The keys in lin-kv:
 *
 *	["commit", version]	{"id", "events": [...]}		from version 1 on, without gaps; never changed
 *	"snapshot"		{"version", "projection"}	the projection after so many commits
 *
 * Optimistic concurrency: a node that has applied all commits up to a version appends by creating the key of the next
 * one. Only one node can. So creating the key is both the check of the expected version and the write.
 *
 * An append whose answer is lost may have happened, or may still happen. It is a compare-and-set from the commit to
 * itself, which creates the key if there is none. That succeeds exactly if the key ends up with this commit, whichever
 * attempt has put it there. So the node repeats it until there is an answer, and that answer is the truth. The commit's
 * "id" keeps it from being equal to another node's commit of the same events.
 *
 * A node works in rounds, one at a time, for all clients that wait:
 *
 *	1. catch up	read the commits behind the projection, until one does not exist	projection.c
 *	2. answer	the queries that came before the round began				commands.c
 *	3. append	the events of all commands as one commit; if that fails, begin anew	commands.c
 *
 * A commit that does not exist, or that this node could create, proves that the projection was at the end of the log at
 * some moment after the request for it left. All who had asked before may be answered as of that moment.
 */
#ifndef EVENT_STORE_INTERNAL_H
#define EVENT_STORE_INTERNAL_H

#include <sys/queue.h>

#include "event_store.h"

constexpr int WINDOW_MAX = 32;                    /* commits that are read at once */
constexpr int64_t VERSION_MAX = (int64_t)1 << 62; /* no log gets there by counting */

/* Gets the answer to a call: what a read has found (borrowed), or NULL; whether a compare-and-set has succeeded. */
typedef void found_fn(struct event_store *, int64_t version, json_t *value);
typedef void swapped_fn(struct event_store *, bool has_succeeded);

/* A command or a query that waits. */
struct operation {
	TAILQ_ENTRY(operation) entry;
	struct request *request;
	int64_t arrived_ms;
	bool is_in_round; /* it came before the current round began */

	event_query_fn *query; /* NULL for a command */
	event_command_fn *decide;
	json_t *command;
	json_t *reply; /* once it is decided; it counts only if the append succeeds */
};

TAILQ_HEAD(operations, operation);

enum activity { IDLE, READING_SNAPSHOT, READING_COMMITS, APPENDING };

/* The commits behind the projection that are being read at once. */
struct window {
	int size, pending;
	json_t *events[WINDOW_MAX]; /* of each; NULL if it does not exist, or is pending */
};

struct event_store {
	struct node *node;
	struct event_store_options options;
	enum activity activity;
	uint64_t poll_timer;

	/* projection.c */
	event_apply_fn *apply;
	json_t *projection;
	int64_t version;       /* so many commits are in it */
	bool is_rebuilt;       /* it has reached the end of the log once */
	int64_t round_version; /* where the round's reading began: the version then, or that of a later snapshot */
	int64_t round_events;  /* how many it has applied since */
	int expected;          /* commits that the next round is likely to find */
	struct window window;

	/* commands.c */
	struct operations waiting; /* in the order of arrival */
	size_t waiting_count;
	json_t *appending; /* the events of the commit that is under way, or NULL */

	/* snapshots.c */
	json_t *saving; /* the snapshot that is being stored, or NULL */
};

/* ---- event_store.c ---------------------------------------------------------------------- */

/* Begins the next round if clients wait, or else at the next poll. */
void event_store_end_round(struct event_store *);

/* ---- projection.c ----------------------------------------------------------------------- */

/* Each brings the projection to the end of the log, and then calls event_store_serve(). */
void event_store_rebuild(struct event_store *);
void event_store_catch_up(struct event_store *);
/* Applies the events (borrowed) of the next commit. */
void event_store_apply(struct event_store *, json_t *events);

/* ---- commands.c ------------------------------------------------------------------------- */

/* Answers and appends what it can, now that the projection has caught up, and ends the round. */
void event_store_serve(struct event_store *);
/* Frees an operation that waits, and leaves its request alone. */
void event_store_remove(struct event_store *, struct operation *);
/* Drops the operations whose clients have given up. An append that is under way goes on. */
void event_store_drop_closed(struct event_store *);

/* ---- snapshots.c ------------------------------------------------------------------------ */

/* Replaces the projection by a stored snapshot (borrowed; may be NULL), if that is ahead of it, and says so. */
bool event_store_restore(struct event_store *, json_t *snapshot);
/* Stores the projection in the background, unless an earlier snapshot is still under way. */
void event_store_take_snapshot(struct event_store *);

/* ---- storage.c. Each call is repeated until the service has said what happened ----------- */

void event_store_read_commit(struct event_store *, int64_t version, found_fn *);
/* Borrows the events. */
void event_store_append(struct event_store *, int64_t expected_version, json_t *events, swapped_fn *);
void event_store_read_snapshot(struct event_store *, found_fn *);
/* Borrows both. `from` is NULL if there was no snapshot. */
void event_store_swap_snapshot(struct event_store *, json_t *from, json_t *to, swapped_fn *);

#endif
