/*
 * Tracks client requests from signing to execution, in clusters where nodes may lie. The node that a client talks to
 * signs the request (sessions.h) and sends it to all replicas. Every replica keeps the request until it is executed, so
 * that it can check that the leader makes progress, and because it may be the next leader. Arguments are borrowed
 * unless stated otherwise.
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
	size_t share;                     /* the most requests kept per node, so that a liar cannot crowd out others */
	size_t bytes_max;                 /* of a valid batch */
	size_t batch_bytes;               /* of a batch that this node proposes, unless it has only one request */
	void (*answer)(void *arg, struct request_id); /* called when a request is executed, and if it arrives again */
	void *arg;

	struct pending_request *requests; /* the oldest first */
	size_t count, capacity;
};

void pending_free(struct pending *);

/* ---- as a client --------------------------------------------------------- */

/*
 * Signs a request and sends it to all replicas. Steals the command. If a limit is exceeded, sends the client an error
 * and returns false.
 */
bool pending_submit(struct pending *, struct request *client, json_t *command);
/* Resends the requests of this node's clients that were last sent at least `ms` ago. */
void pending_resend(struct pending *, int64_t ms);

/* ---- as a replica -------------------------------------------------------- */

/* Keeps a request, if the owner of its session has signed it and it is new. */
void pending_on_request(struct pending *, json_t *message);
/* Relays the oldest request to all nodes, since its sender may have died or may be lying. A request must be pending. */
void pending_relay_oldest(const struct pending *);
/*
 * Relays other nodes' requests to the leader, once each, after they have waited for a moment. The leader may not be
 * able to hear their senders, and each of their clients would otherwise have to wait for a time-out.
 */
void pending_relay_to_leader(struct pending *, int leader);
/* Checks a proposed array of requests. The leader can choose their order, but cannot make one up for another node. */
bool pending_is_valid_batch(const struct pending *, json_t *batch);
/* Executes the requests in a committed batch that have not been executed yet. */
void pending_execute(struct pending *, json_t *batch);
/* Returns whether there is an oldest request, and it has been executed. */
bool pending_oldest_is_done(const struct pending *);
/* Removes the executed requests. */
void pending_forget_done(struct pending *);

/* ---- as the leader ------------------------------------------------------- */

/* Returns whether any request has not been proposed yet. */
bool pending_has_new(const struct pending *);
/* Returns a new array of the oldest such requests, and marks them as proposed. */
json_t *pending_next_batch(struct pending *);
/* Marks all requests as not proposed. Call it when the leader changes. */
void pending_propose_anew(struct pending *);

#endif
