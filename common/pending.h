/*
 * Client requests where nodes may lie, from their signing to their execution. A client's node signs a request of
 * sessions.h and sends it to all. Every replica keeps it until it is executed: the replica watches that the leader gets
 * that done, and may be the next leader. Arguments are borrowed unless it says otherwise.
 */
#ifndef PENDING_H
#define PENDING_H

#include "record_log.h"
#include "sessions.h"

struct pending_request {
	struct request_id id;
	json_t *json; /* as it was signed */
	int64_t came_ms;
	bool proposed;  /* by this node, since it last became the leader */
	int relayed_to; /* the leader that pending_relay_to_leader() has last given it to; -1: none */
};

struct pending {
	/* The algorithm sets these. */
	struct sessions *sessions;
	const struct record_log *records; /* for signed_send() */
	const char *type;                 /* of the message that carries a request */
	size_t share;                     /* so many requests of one node are kept: a liar cannot crowd out others */
	size_t bytes_max;                 /* of a valid batch */
	size_t batch_bytes;               /* of a batch that this node proposes, unless it has only one request */
	void (*answer)(void *arg, struct request_id); /* called when a request is executed, and if it comes again */
	void *arg;

	struct pending_request *requests; /* the oldest first */
	size_t count, capacity;
};

void pending_free(struct pending *);

/* ---- as a client --------------------------------------------------------- */

/* Signs a request and sends it to all. Steals the command. Beyond a limit it answers, and returns false. */
bool pending_submit(struct pending *, struct request *client, json_t *command);
/* Repeats the requests of this node's clients that were sent `ms` ago or earlier. */
void pending_resend(struct pending *, int64_t ms);

/* ---- as a replica -------------------------------------------------------- */

/* Keeps a request, if the owner of its session has signed it and it is new. */
void pending_on_request(struct pending *, json_t *message);
/* Passes the oldest request on to all, since its sender may have died, or may lie. There must be one. */
void pending_relay_oldest(const struct pending *);
/*
 * Passes the requests of other nodes on to the leader if they have waited for a moment, each only once. The leader may
 * not hear their senders, whose clients would otherwise wait for a time-out each.
 */
void pending_relay_to_leader(struct pending *, int leader);
/* Checks a proposed array of requests. The leader can choose their order, but cannot make one up for another node. */
bool pending_is_valid_batch(const struct pending *, json_t *batch);
/* Executes those requests of a committed batch that are not executed yet. */
void pending_execute(struct pending *, json_t *batch);
/* Returns whether there is an oldest request, and it is executed. */
bool pending_oldest_is_done(const struct pending *);
/* Removes the executed requests. */
void pending_forget_done(struct pending *);

/* ---- as the leader ------------------------------------------------------- */

/* Returns whether any request is not proposed yet. */
bool pending_has_new(const struct pending *);
/* Returns a new array of the oldest such requests, and marks them as proposed. */
json_t *pending_next_batch(struct pending *);
/* Marks all requests as not proposed, when the leader changes. */
void pending_propose_anew(struct pending *);

#endif
