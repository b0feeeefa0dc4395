/*
 * Performs each command once, however often it is sent or appears in the agreed order (Castro and Liskov 1999, §4.1).
 *
 * A node has MACHINE_REQUESTS_MAX client sessions. Each is what the papers call a client: it has one request in
 * flight, and gives each request a higher sequence number than the one before. Every replica keeps the last number and
 * result of all sessions of all nodes as a part of the replicated state, and skips requests that are not newer. So
 * this takes a bounded amount of memory.
 *
 * In messages and records a request is {"lane": session, "stamp": sequence number, "command"}. Sessions are numbered
 * across the cluster.
 */
#ifndef SESSIONS_H
#define SESSIONS_H

#include "node.h"
#include "state_machine.h"

/* Identifies a request. */
struct request_id {
	json_int_t session, sequence;
};

/* One of this node's sessions. */
struct session {
	struct request *client; /* NULL: the session is free */
	struct request_id id;
	json_t *request;
	int64_t opened_ms, sent_ms;
	int64_t *results; /* by node: the fingerprint of the result that it has reported; 0: none */
};

/* The last request that was performed in a session. */
struct session_result {
	int64_t sequence;
	json_t *result; /* NULL: there was none */
};

struct sessions {
	struct node *node;
	struct state_machine machine;
	struct session_result *last; /* by session */
	struct session own[MACHINE_REQUESTS_MAX];
	int busy;         /* how many of these sessions are in use */
	int64_t sequence; /* the last sequence number that was given out */
};

/* sessions_init() copies the machine. sessions_free() leaves waiting requests unanswered. */
void sessions_init(struct sessions *, struct node *, const struct state_machine *);
void sessions_free(struct sessions *);

/*
 * Sequence numbers must keep growing across restarts, so 2^40 of them are reserved for each earlier start. Without a
 * disk, they start from the wall clock.
 */
void sessions_start(struct sessions *, int64_t earlier_starts);

/* ---- as a client --------------------------------------------------------- */

/*
 * Makes a request in a free session. Steals the command. If a limit is exceeded, sends the client an error and
 * returns NULL.
 */
struct session *sessions_open(struct sessions *, struct request *client, json_t *command);
/* Returns the session of this node that waits for that request, or NULL. */
struct session *sessions_find(struct sessions *, struct request_id);
/* Sends a result (borrowed) to the session's client, and frees the session. */
void sessions_answer(struct sessions *, struct session *, json_t *result);
/* Frees sessions whose clients have given up, and calls send() with requests that were sent at least `ms` ago. */
void sessions_resend(struct sessions *, int64_t ms, void (*send)(void *arg, json_t *request), void *arg);

/* ---- as a replica -------------------------------------------------------- */

/* Reads the id of a request. Returns false if the value is not a request. */
bool sessions_read(const struct sessions *, json_t *request, struct request_id *);
/* Returns the index of the node that a request's session belongs to. */
int sessions_owner(struct request_id);
/* Returns whether that request, or a later one of its session, was performed. */
bool sessions_done(const struct sessions *, struct request_id);
/* Returns the result of a request (borrowed), or NULL unless it is the last one that was performed in its session. */
json_t *sessions_result(const struct sessions *, struct request_id);
/*
 * Performs a request, and sets its id. Does nothing and returns false if the value is not a request, or was already
 * performed.
 */
bool sessions_perform(struct sessions *, json_t *request, struct request_id *);

/* As in struct state_machine, for the machine together with the last results. */
json_t *sessions_snapshot(const struct sessions *);
bool sessions_restore(struct sessions *, json_t *snapshot);
/*
 * Returns a new reference to a snapshot (borrowed), converted to the form that has this fingerprint, or unchanged if
 * no form has it. This is needed because a certificate stored by an earlier release may cover a different spelling of
 * the machine's keys (canonical.h), and a lagging node accepts only the form that was signed.
 */
json_t *sessions_snapshot_as_signed(json_t *snapshot, int64_t digest);

/* In a simulation: ends the run if another node has performed something else in this slot. */
void sessions_claim(const struct sessions *, int64_t slot, json_t *value);

/* Adds the machine's state to a description (shapes.h) as "state", and returns that same description. */
json_t *sessions_add_state(const struct sessions *, json_t *description);

#endif
